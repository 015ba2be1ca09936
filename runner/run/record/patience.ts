import { isFaultEvent } from '../../../src/history/faults.js';
import { changesData } from '../../../src/history/changes.js';
import { isClientOp, isLongReader, type Op } from '../../../src/history/op.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import type { PatienceNote } from '../../store/wait-notes.js';

/** A system gets this many times as long as its slowest recovery so far. */
export const SLOWEST_RECOVERIES = 20;
/** After it has used up that time during the load, the last phases give it only this many more. */
export const LAST_RECOVERIES = 4;

/**
 * Decides how long to wait for a system for which nobody has stated a limit. A limit of faultline's own proves nothing
 * unless it is far beyond what this system has ever needed, so it measures each recovery: the time from the end of a
 * fault until the reads, or the writes, of a node's clients succeed again.
 */
export class Patience {
  #note: PatienceNote;
  #isSettled = false;
  /** When the latest fault began to end. Undefined if another has started since. */
  #endedNs: number | undefined;
  /** For the reads and the writes at each node, when the first call after the latest success began. */
  readonly #waitingNs = new Map<string, number>();
  /** Those of them that have succeeded since `#endedNs`. */
  readonly #recovered = new Set<string>();

  /** `onChange` receives what the history must say from then on. */
  constructor(
    private readonly leastMs: number,
    private readonly onChange: (note: PatienceNote) => void,
  ) {
    this.#note = { ms: leastMs };
  }

  get note(): PatienceNote {
    return this.#note;
  }

  /** When the system's present recovery began, if the latest fault has ended. */
  get sinceNs(): number | undefined {
    return this.#endedNs;
  }

  /** Whether a recovery that began at this time has had as long as any node gets to start. */
  hasRunOut(sinceNs: number, nowNs: number): boolean {
    return nowNs - sinceNs >= this.leastMs * NS_PER_MS;
  }

  observe(op: Op): void {
    if (isClientOp(op)) return this.#observeCall(op);
    if (!isFaultEvent(op) || op.type !== 'invoke') return;
    this.#endedNs = op.f === 'stop' ? op.time : undefined;
    this.#recovered.clear();
  }

  /** Fixes the time for the last phases, whose waits are planned in advance. */
  settle(): void {
    this.#isSettled = true;
  }

  /** Notes that the system has stayed stuck for all of its time. Healing may still free it, so it gets some more. */
  runOut(): void {
    this.settle();
    const ms = Math.max(this.leastMs, inWholeSeconds(LAST_RECOVERIES * (this.#note.slowestRecoveryMs ?? 0)));
    if (ms < this.#note.ms) this.#change({ ...this.#note, ms });
  }

  #observeCall(op: Op): void {
    if (isLongReader(op)) return;
    const sort = `${op.node} ${changesData(op)}`;
    const waitingNs = this.#waitingNs.get(sort);
    if (op.type === 'invoke') this.#waitingNs.set(sort, waitingNs ?? op.time);
    if (op.type !== 'ok') return;
    this.#waitingNs.delete(sort);
    if (this.#endedNs === undefined || waitingNs === undefined || this.#recovered.has(sort)) return;
    this.#recovered.add(sort);
    this.#measure(Math.round((op.time - Math.max(this.#endedNs, waitingNs)) / NS_PER_MS));
  }

  #measure(recoveryMs: number): void {
    const { ms, slowestRecoveryMs = this.leastMs / SLOWEST_RECOVERIES } = this.#note;
    if (recoveryMs <= slowestRecoveryMs) return;
    const longerMs = inWholeSeconds(SLOWEST_RECOVERIES * recoveryMs);
    this.#change({ ms: this.#isSettled ? ms : longerMs, slowestRecoveryMs: recoveryMs });
  }

  #change(note: PatienceNote): void {
    this.#note = note;
    this.onChange(note);
  }
}

function inWholeSeconds(ms: number): number {
  return 1000 * Math.ceil(ms / 1000);
}
