import { isAbandoned } from '../../../../src/history/abandoned.js';
import { isAnswered, isRefusal } from '../../../../src/history/answered.js';
import { changesData } from '../../../../src/history/changes.js';
import { answeredBy, isClientOp, isLongReader, type Op, type ProcessId } from '../../../../src/history/op.js';
import { Outage } from './outage.js';

const WRITES = Symbol('writes');

/** The calls of one node's clients, or all writes. */
type Sort = string | typeof WRITES;

/** Tracks how well the clients are being served. */
export class ClientProgress {
  /** The number of successful writes. */
  writes = 0;
  begunWrites = 0;
  /** The successes of each node's clients, among the operations that began after `#countedFromNs`. */
  readonly #successes = new Map<string, number>();
  #countedFromNs = 0;
  readonly #open = new Map<ProcessId, Op>();
  /** For the clients of each node, when their latest successful operation, read or write was invoked. */
  readonly #servedNs = new Map<string, number>();
  readonly #readNs = new Map<string, number>();
  readonly #wroteNs = new Map<string, number>();
  /** The same by the node that answered, if that is known. */
  readonly #answeredNs = new Map<string, number>();
  /** The errors that writes also get without faults, such as a deadlock. */
  readonly #usualErrors = new Set<string | undefined>();
  /** For each sort of call, when the latest one was invoked that got an answer, and the latest that got none. */
  readonly #lastAnsweredNs = new Map<Sort, number>();
  readonly #lastFailedNs = new Map<Sort, number>();
  #hasFaults = false;
  /** When a fault was last healed. A write from before then may still suffer from that fault. */
  #healedNs = -Infinity;
  /** Each outage follows the writes that began after the time that it is listed with. */
  readonly #outages = new Map<Outage, number>();

  observe(op: Op): void {
    if (!isClientOp(op)) return this.#observeFault(op);
    if (isLongReader(op)) return;
    if (op.type === 'invoke' && changesData(op)) this.begunWrites++;
    if (op.type === 'invoke') return void this.#open.set(op.process, op);
    // It says nothing about the service.
    if (isAbandoned(op)) return void this.#open.delete(op.process);
    const invoke = this.#open.get(op.process) ?? op;
    const { node = '', time } = invoke;
    if (changesData(invoke)) this.#observeWrite(invoke, op);
    this.#open.delete(op.process);
    this.#observeOutcome(invoke, op);
    if (op.type !== 'ok') return;
    if (time >= this.#countedFromNs) this.#successes.set(node, (this.#successes.get(node) ?? 0) + 1);
    keepLatest(this.#servedNs, node, time);
    keepLatest(this.#answeredNs, answeredBy({ invoke, completion: op }) ?? '', time);
    if (!changesData(invoke)) return keepLatest(this.#readNs, node, time);
    this.writes++;
    keepLatest(this.#wroteNs, node, time);
  }

  /** Whether no write, or no call of one node's clients, has been answered since this time, despite attempts. */
  keepsFailingSince(timeNs: number): boolean {
    const waiting = [...this.#open.values()].flatMap(sortsOf);
    // What has never been answered was not broken by a fault.
    const unanswered = [...this.#lastAnsweredNs].filter(([, answeredNs]) => answeredNs < timeNs);
    return unanswered.some(([sort]) => waiting.includes(sort) || (this.#lastFailedNs.get(sort) ?? -1) >= timeNs);
  }

  #observeOutcome(invoke: Op, completion: Op): void {
    const times = isAnswered({ invoke, completion }) ? this.#lastAnsweredNs : this.#lastFailedNs;
    for (const sort of sortsOf(invoke)) keepLatest(times, sort, invoke.time);
  }

  #observeFault({ f, time }: Op): void {
    if (f === 'start') this.#hasFaults = true;
    if (f === 'stop') this.#healedNs = time;
  }

  #observeWrite({ node = '', time: beganNs }: Op, { type, f, time, error }: Op): void {
    // A deadlock is an answer, even if it leaves the outcome unknown.
    const isRejected = type === 'fail' || (type === 'info' && error?.code.includes('deadlock') === true);
    if (isRejected && !this.#hasFaults && this.writes > 0) this.#usualErrors.add(error?.code);
    if (isRejected && (isRefusal(f, error) || this.#usualErrors.has(error?.code))) return;
    const ok = type === 'ok';
    for (const [outage, sinceNs] of this.#outages) {
      if (ok || beganNs >= sinceNs) outage.observe({ node, endNs: time, ok });
    }
  }

  /** Follows the writes during a fault, until the result is disposed. */
  follow(fault: ConstructorParameters<typeof Outage>[0]): Outage & Disposable {
    const sinceNs = this.#healedNs;
    const waitingSince = (matches: (node: string) => boolean): number => {
      const writes = [...this.#open.values()].filter((op) => changesData(op) && op.time >= sinceNs);
      return Math.min(...writes.filter(({ node = '' }) => matches(node)).map(({ time }) => time));
    };
    const outage = new Outage(fault, waitingSince);
    this.#outages.set(outage, sinceNs);
    return Object.assign(outage, { [Symbol.dispose]: () => void this.#outages.delete(outage) });
  }

  get isWriting(): boolean {
    return [...this.#open.values()].some((op) => changesData(op));
  }

  /** Starts `successes` over, so that it counts only the operations that begin from now on. */
  countFrom(nowNs: number): void {
    this.#countedFromNs = nowNs;
    this.#successes.clear();
  }

  /** The number of successes at each node that has had any. */
  get successes(): readonly number[] {
    return [...this.#successes.values()];
  }

  /** The nodes whose clients have completed an operation that began at this time or later. */
  servedSince(timeNs: number): readonly string[] {
    return since(this.#servedNs, timeNs);
  }

  /** The same for reads. */
  readSince(timeNs: number): readonly string[] {
    return since(this.#readNs, timeNs);
  }

  /** The same for writes. */
  wroteSince(timeNs: number): readonly string[] {
    return since(this.#wroteNs, timeNs);
  }

  /** The nodes that have answered such an operation themselves. A client may be routed away from its own node. */
  answeredSince(timeNs: number): readonly string[] {
    return since(this.#answeredNs, timeNs);
  }
}

function sortsOf(invoke: Op): readonly Sort[] {
  const { node = '' } = invoke;
  return changesData(invoke) ? [node, WRITES] : [node];
}

/** Calls do not complete in the order in which they began. */
function keepLatest<K>(times: Map<K, number>, key: K, timeNs: number): void {
  times.set(key, Math.max(timeNs, times.get(key) ?? 0));
}

function since(times: ReadonlyMap<string, number>, timeNs: number): readonly string[] {
  return [...times].flatMap(([node, time]) => (time >= timeNs ? node : []));
}
