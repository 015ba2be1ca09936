import { isAdminEvent } from '../../../src/history/admin.js';
import { isClientOp, isLongReader, type Op } from '../../../src/history/op.js';
import type { FaultEnd, FaultValue } from '../../../src/plugin/nemesis.js';

const NEMESIS = 'nemesis/';

/** Follows what the nemeses and the clients of a run are doing. Times are in nanoseconds on the run's clock. */
export class Activity {
  /** When a client last succeeded. */
  servedNs = 0;
  successes = 0;
  /** The number of long readers in progress. */
  longReaders = 0;
  /** Set from the start of a fault inside operations until all faults are healed. */
  needsWideLoad = false;
  /** Set while such a fault begins. */
  needsSpareClients = false;
  /** Set during an administrative call. */
  isAdministering = false;
  /** The nemeses whose fault has started and is not known to be healed. */
  readonly #inForce = new Set<string>();
  /** The nemeses that are starting or stopping a fault. */
  readonly #busy = new Set<string>();
  readonly #startedNs = new Map<string, number>();
  /** The nemeses whose latest fault `awaitsReads`. */
  readonly #awaitingReads = new Set<string>();

  /** `widening` names the nemeses whose faults hit operations midway. */
  constructor(private readonly widening: readonly string[] = []) {}

  observe(op: Op): void {
    if (isClientOp(op)) {
      if (isLongReader(op)) this.longReaders += op.type === 'invoke' ? 1 : -1;
      if (op.type !== 'ok') return;
      this.servedNs = op.time;
      this.successes++;
      return;
    }
    if (typeof op.process !== 'string' || !op.process.startsWith(NEMESIS)) return;
    if (isAdminEvent(op)) return void (this.isAdministering = op.type === 'invoke');
    const name = op.process.slice(NEMESIS.length);
    const isWidening = this.widening.includes(name);
    if (isWidening) this.needsSpareClients = op.type === 'invoke' && op.f === 'start';
    if (op.type === 'invoke') {
      this.#busy.add(name);
      this.needsWideLoad ||= isWidening;
      return;
    }
    this.#busy.delete(name);
    this.#awaitingReads.delete(name);
    if (op.f === 'start') {
      this.#inForce.add(name);
      this.#startedNs.set(name, op.time);
      if ((op.value as FaultValue | null)?.awaitsReads === true) this.#awaitingReads.add(name);
    } else if (isHealed(op)) this.#inForce.delete(name);
    if (this.isQuiet) this.needsWideLoad = false;
  }

  hasFault(nemesis: string): boolean {
    return this.#inForce.has(nemesis);
  }

  isIdle(nemesis: string): boolean {
    return !this.#inForce.has(nemesis) && !this.#busy.has(nemesis);
  }

  /** Returns true once for a fault that awaits reads, when it is the only one. */
  takeAwaitedReads(): boolean {
    const [only = '', ...others] = this.#inForce;
    return others.length === 0 && this.#busy.size === 0 && this.#awaitingReads.delete(only);
  }

  /** Whether a nemesis is starting or stopping a fault. */
  isBusy(nemesis: string): boolean {
    return this.#busy.has(nemesis);
  }

  /** Whether no fault is starting, in force or being healed. */
  get isQuiet(): boolean {
    return this.#inForce.size === 0 && this.#busy.size === 0;
  }

  /** Whether a nemesis has started a fault after this time. */
  hasStartedSince(nemesis: string, timeNs: number): boolean {
    return (this.#startedNs.get(nemesis) ?? -Infinity) > timeNs;
  }
}

/** A fault counts as healed unless its stop has failed or reports otherwise. */
function isHealed({ value, error }: Op): boolean {
  if (error !== undefined) return false;
  return (value as Partial<FaultEnd> | null)?.healed?.observed !== false;
}
