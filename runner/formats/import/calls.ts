import { callOrder } from '../../../src/history/call-order.js';
import { wholeNumber } from '../../../src/history/exact-number.js';
import type { ProcessId } from '../../../src/history/op.js';
import { Ties } from '../../../src/history/ties.js';

const NONE = -1;
/** New processes are numbered after the others, except for those too large to count on from, like the name `3e81`. */
export const MAX_COUNTED = 2 ** 52;

/** The start or the end of a call. */
export interface Moment {
  /** The number that was added with the call. */
  readonly content: number;
  readonly isInvoke: boolean;
  readonly process: ProcessId;
  /** On a start, the client as the record names it. */
  readonly client: ProcessId | undefined;
  /** Set on a start if the process is made up, because the client is unknown or has another call open. */
  readonly isStray: boolean;
  /** Since the first start. */
  readonly time: number;
}

/** The times and clients of whole operations, in columns. It puts their starts and ends in order. */
export class Calls {
  #size = 0;
  #start = new Float64Array(16);
  /** Infinity for a call that never returned. */
  #end = new Float64Array(16);
  /** The ID of the client, or NONE. Once a call has started, its process: such an ID, or `~n` for the nth new one. */
  #client = new Int32Array(16);
  #content = new Int32Array(16);
  readonly #clients: ProcessId[] = [];
  readonly #clientIds = new Map<ProcessId, number>();

  /** Makes room for this many more calls. Memory that is never touched costs nothing. */
  expect(calls: number): void {
    const length = this.#size + calls;
    const resized = <T extends Float64Array | Int32Array>(column: T, wider: T): T => {
      wider.set(column.subarray(0, this.#size));
      return wider;
    };
    this.#start = resized(this.#start, new Float64Array(length));
    this.#end = resized(this.#end, new Float64Array(length));
    this.#client = resized(this.#client, new Int32Array(length));
    this.#content = resized(this.#content, new Int32Array(length));
  }

  /** `content` is an integer by which the caller finds the rest of the call. */
  add(start: number, end: number, client: ProcessId | undefined, content: number): void {
    if (this.#size === this.#start.length) this.expect(this.#size);
    const row = this.#size++;
    this.#start[row] = start;
    this.#end[row] = end;
    this.#client[row] = client === undefined ? NONE : this.#idOf(client);
    this.#content[row] = content;
  }

  /** The clients, the first start, and the last start or end. */
  summary(): { readonly clients: readonly ProcessId[]; readonly first: number; readonly last: number } {
    let first = Infinity;
    let last = -Infinity;
    for (let row = 0; row < this.#size; row++) {
      const start = this.#start[row] as number;
      const end = this.#end[row] as number;
      first = Math.min(first, start);
      last = Math.max(last, end === Infinity ? start : end);
    }
    return { clients: this.#clients, first, last };
  }

  /** Call it once, after the last `add`. */
  moments(ties = new Ties()): IterableIterator<Moment> {
    const start = this.#start.subarray(0, this.#size);
    const end = this.#end.subarray(0, this.#size);
    const events = callOrder({ start, end, client: this.#client, clients: this.#clients.length }, ties);
    const processes = new Processes(this.#clients, this.#client, end);
    const firstStart = start[(events[0] ?? 0) >> 1] ?? 0;
    const momentOf = (event: number): Moment => {
      const row = event >> 1;
      const isInvoke = (event & 1) === 0;
      const id = isInvoke ? (this.#client[row] as number) : NONE;
      const client = id === NONE ? undefined : this.#clients[id];
      const isStray = isInvoke && processes.assign(row);
      if (!isInvoke) processes.hasEnded[row] = 1;
      const time = ((isInvoke ? start : end)[row] as number) - firstStart;
      return { content: this.#content[row] as number, isInvoke, process: processes.of(row), client, isStray, time };
    };
    // Unlike a generator, this can be inlined into the caller's loop.
    let n = 0;
    return {
      next: () =>
        n < events.length ? { done: false, value: momentOf(events[n++] as number) } : { done: true, value: undefined },
      [Symbol.iterator]() {
        return this;
      },
    };
  }

  #idOf(client: ProcessId): number {
    const known = this.#clientIds.get(client);
    if (known !== undefined) return known;
    this.#clientIds.set(client, this.#clients.length);
    return this.#clients.push(client) - 1;
  }
}

/** Gives each call a process, which can have only one open operation. */
class Processes {
  /** By row, 1 once the end of the call has had its turn. */
  readonly hasEnded: Uint8Array;
  readonly #clients: readonly ProcessId[];
  /** By row, the ID of the client, which `assign` replaces. */
  readonly #column: Int32Array;
  readonly #end: Float64Array;
  /** The row of each client's last call. */
  readonly #last: Int32Array;
  /** The number of the first new process, and how many there are. */
  readonly #firstNew: number;
  #added = 0;

  constructor(clients: readonly ProcessId[], column: Int32Array, end: Float64Array) {
    this.#clients = clients;
    this.#column = column;
    this.#end = end;
    this.hasEnded = new Uint8Array(end.length);
    this.#last = new Int32Array(clients.length).fill(NONE);
    const numbers = clients.map(Number).filter((number) => number < MAX_COUNTED);
    this.#firstNew = 1 + numbers.reduce((most, number) => Math.max(most, number), 0);
  }

  /** Calls must come in the order of their starts. Returns whether this one is outside its client's sequence. */
  assign(row: number): boolean {
    const column = this.#column;
    const client = column[row] as number;
    const last = client === NONE ? NONE : (this.#last[client] as number);
    const lastEnd = last === NONE ? -Infinity : (this.#end[last] as number);
    const overlapsLast = lastEnd !== Infinity && this.hasEnded[last] === 0;
    if (client === NONE || overlapsLast) {
      column[row] = ~this.#added++;
      return true;
    }
    // As in Jepsen, a client goes on as a new process after a call that never returned.
    if (lastEnd === Infinity) column[row] = ~this.#added++;
    else if (last !== NONE) column[row] = column[last] as number;
    this.#last[client] = row;
    return false;
  }

  of(row: number): ProcessId {
    const id = this.#column[row] as number;
    return id < 0 ? this.#firstNew + ~id : (this.#clients[id] as ProcessId);
  }
}

/** The time from which the others count, so that nanoseconds since 1970 stay exact. */
export class Origin {
  /** As the file has it. */
  readonly exact: number;
  readonly #time: number;
  readonly #whole: number | bigint | undefined;
  readonly #asBigint: bigint;
  /** The exact time minus its double, for an integer above 2^53. */
  readonly #roundingError: number = 0;

  /** `time` may be an ExactNumber. */
  constructor(time: number) {
    this.exact = time;
    this.#time = Number(time);
    this.#whole = wholeNumber(time);
    this.#asBigint = BigInt(this.#whole ?? 0);
    if (typeof this.#whole === 'bigint') this.#roundingError = Number(this.#whole - BigInt(this.#time));
  }

  /** The same as `since`, for any finite number. */
  sinceExact(time: number): number {
    if (typeof time === 'number' && !Number.isInteger(time)) return time - this.#time;
    const whole = wholeNumber(time);
    if (whole === undefined || this.#whole === undefined) return time - this.#time;
    if (typeof whole === 'number' && typeof this.#whole === 'number') return whole - this.#whole;
    return this.sinceWhole(BigInt(whole));
  }

  sinceWhole(time: bigint): number {
    return this.#whole === undefined ? Number(time) - this.#time : Number(time - this.#asBigint);
  }

  /**
   * How long after the origin a time is. Above 2^53, the exact time is `time + roundingError`. Returns NaN if the
   * answer needs `sinceExact`.
   */
  since(time: number, roundingError: number): number {
    const origin = this.#time;
    const isLarge = time > Number.MAX_SAFE_INTEGER;
    if (!isLarge) return Math.abs(origin) <= Number.MAX_SAFE_INTEGER ? time - origin : NaN;
    // The difference of two doubles is exact if neither is more than twice the other.
    const isExact = typeof this.#whole === 'bigint' && time <= 2 * origin && origin <= 2 * time;
    return isExact ? time - origin + (roundingError - this.#roundingError) : NaN;
  }
}
