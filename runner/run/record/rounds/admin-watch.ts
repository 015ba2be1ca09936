import { isAdminEvent } from '../../../../src/history/admin.js';
import type { Op } from '../../../../src/history/op.js';
import type { Random } from '../../../../src/random/random.js';
import { NS_PER_MS } from '../../../../src/time/clock.js';
import type { RoundTimer } from './round-timer.js';

/** The longest wait for a call, and for a moment within it. */
const PATIENCE_MS = 3000;
const POLL_MS = 2;

/** Follows the calls of administration, so that a fault can start in the middle of one. */
export class AdminWatch {
  /** When the call in progress began. */
  #sinceNs: number | undefined;
  readonly #lengthsMs: number[] = [];

  constructor(private readonly timer: RoundTimer) {}

  get hasCalls(): boolean {
    return this.#lengthsMs.length > 0 || this.#sinceNs !== undefined;
  }

  observe(op: Op): void {
    if (!isAdminEvent(op)) return;
    const { type, time } = op;
    if (this.#sinceNs !== undefined && type !== 'invoke') this.#lengthsMs.push((time - this.#sinceNs) / NS_PER_MS);
    this.#sinceNs = type === 'invoke' ? time : undefined;
  }

  /** Resolves at a random moment of a call, or after a while if none begins. */
  async meetCall(random: Random): Promise<void> {
    const { timer } = this;
    await timer.until(() => this.#sinceNs !== undefined, PATIENCE_MS, POLL_MS);
    if (this.#sinceNs === undefined) return;
    const medianMs = this.#lengthsMs.toSorted((a, b) => a - b)[this.#lengthsMs.length >> 1] ?? 0;
    const aheadMs = random.float() * medianMs - timer.msSince(this.#sinceNs);
    await timer.sleep(Math.min(PATIENCE_MS, aheadMs) / timer.unitMs);
  }
}
