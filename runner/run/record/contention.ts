import type { LoadFlag } from '../../../src/generator/context.js';
import { isFaultEvent } from '../../../src/history/faults.js';
import { isClientOp, type Op } from '../../../src/history/op.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import { budgetLeftMs } from '../../store/budget.js';
import { CONTENTION, type ContentionNote } from '../../store/contention-note.js';
import type { Plan } from '../../store/schema.js';
import { CALM_MS } from '../../store/timing.js';
import { Crowd } from './crowd.js';
import { needsMoreCalm } from './longer-calm.js';
import type { Recording } from './recording.js';
import type { Bursts } from './rounds/bursts.js';
import { Maintenance } from './rounds/compaction.js';

type Burst = NonNullable<Plan['burst']>;
type Planned = Burst & Required<Pick<Burst, 'contention'>>;

const POLL_MS = 20;
/** The faults keep the rest of a load that `shrink` has shortened, and of --budget. */
const MOST_SHARE = { ofLoad: 0.5, ofBudget: 0.25 };

/**
 * The start of a load on nodes that faultline owns. Many clients contend at the highest rate, and then the load of
 * changing shapes may get some time for itself.
 */
export class Contention {
  /** What the workload is asked for at present. Undefined once the load is as usual. */
  flag: LoadFlag | undefined = 'isContended';
  readonly #crowd: Crowd;
  readonly #startNs: number;
  readonly #earlierExits: number;
  #successes = 0;
  #hasMetFault = false;

  /** Undefined if the plan has no contention. A script names its operations and their times itself. */
  static of(recording: Recording, bursts: Bursts): Contention | undefined {
    const { burst, script } = recording.plan;
    if (burst?.contention === undefined || script?.load !== undefined) return undefined;
    return new Contention(recording, bursts, { ...burst, contention: burst.contention });
  }

  private constructor(
    private readonly recording: Recording,
    private readonly bursts: Bursts,
    private readonly planned: Planned,
  ) {
    const { plan, run, answerMs: callTimeoutMs } = recording;
    const { concurrency: threads, regularClients: regular = threads } = plan;
    this.#crowd = new Crowd({ regular, most: Math.min(threads, planned.contention.clients), threads, callTimeoutMs });
    this.#startNs = run.clock.now();
    this.#earlierExits = run.cluster.unexpectedExits().length;
  }

  /** The number of clients that may work. Undefined once the load is as usual. */
  get clients(): number | undefined {
    return this.flag && this.#crowd.size;
  }

  /** Whether spare clients have joined, which may still hold their connections. */
  get hadSpareClients(): boolean {
    return this.#crowd.hasGrown;
  }

  observe(op: Op): void {
    if (this.flag === undefined) return;
    if (isFaultEvent(op)) this.#hasMetFault = true;
    if (!isClientOp(op)) return;
    if (op.type === 'ok') this.#successes++;
    this.#crowd.observe(op);
  }

  /** Resolves when the load is as usual, or soon after the signal has aborted. */
  async play(signal: AbortSignal): Promise<void> {
    const { rate, ms, contention } = this.planned;
    const { operations, shapingMs = 0 } = contention;
    const share = Math.min(1, this.#mostMs / (ms + shapingMs));
    const isTimeUp = (): boolean => this.#elapsedMs >= share * ms && !needsMoreCalm(this.recording, this.#elapsedMs);
    using _burst = rate === undefined ? this.bursts.sustain() : undefined;
    await this.#until(() => this.#successes >= operations || isTimeUp(), signal);
    this.#note();
    if (shapingMs > 0) await this.#shape(share * shapingMs, signal);
    this.flag = undefined;
  }

  /** Maintenance comes second, so that it has data to work on, and so that the store also grows undisturbed. */
  async #shape(ms: number, signal: AbortSignal): Promise<void> {
    const endMs = this.#elapsedMs + ms;
    this.flag = 'isShaping';
    if (!(await this.#until(() => this.#elapsedMs >= endMs - ms / 2, signal))) return;
    using _maintenance = new Maintenance(this.recording, signal);
    await this.#until(() => this.#elapsedMs >= endMs, signal);
  }

  /** Returns false if the wait was cut short. A node may exit by itself, and the faults of a script do not wait. */
  async #until(isOver: () => boolean, signal: AbortSignal): Promise<boolean> {
    const { clock, cluster } = this.recording.run;
    while (!signal.aborted && !this.#hasMetFault && cluster.unexpectedExits().length === this.#earlierExits) {
      if (isOver()) return true;
      await clock.sleep(POLL_MS, signal).catch(() => undefined);
    }
    return false;
  }

  #note(): void {
    const clients = this.#crowd.served.size;
    const note: ContentionNote = { clients, operations: this.#successes, ms: Math.round(this.#elapsedMs) };
    this.recording.recorder.note('runner', CONTENTION, note);
  }

  get #mostMs(): number {
    const { plan } = this.recording;
    const ofLoadMs = plan.nemeses.length === 0 ? Infinity : MOST_SHARE.ofLoad * plan.timeMs;
    return Math.max(CALM_MS, Math.min(ofLoadMs, MOST_SHARE.ofBudget * budgetLeftMs(plan, this.#startNs)));
  }

  get #elapsedMs(): number {
    return (this.recording.run.clock.now() - this.#startNs) / NS_PER_MS;
  }
}
