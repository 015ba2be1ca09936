import { isClientOp, type Op, type ProcessId } from '../../../../src/history/op.js';

/** Tracks how well the clients are being served. */
export class Service {
  /** The number of successful operations other than reads. */
  writes = 0;
  #succeeded = 0;
  #completed = 0;
  readonly #open = new Map<ProcessId, Op>();
  /** For the clients of each node, when their latest successful operation, read or write was invoked. */
  readonly #servedNs = new Map<string, number>();
  readonly #readNs = new Map<string, number>();
  readonly #wroteNs = new Map<string, number>();

  observe(op: Op): void {
    if (!isClientOp(op)) return;
    if (op.type === 'invoke') return void this.#open.set(op.process, op);
    const { node = '', time } = this.#open.get(op.process) ?? op;
    this.#open.delete(op.process);
    this.#completed++;
    if (op.type !== 'ok') return;
    this.#succeeded++;
    this.#servedNs.set(node, time);
    if (op.f === 'read') return void this.#readNs.set(node, time);
    this.writes++;
    this.#wroteNs.set(node, time);
  }

  /** The share of all operations that succeeded. */
  get share(): number {
    return this.#succeeded / Math.max(1, this.#completed);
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
}

function since(times: ReadonlyMap<string, number>, timeNs: number): readonly string[] {
  return [...times].flatMap(([node, time]) => (time >= timeNs ? node : []));
}
