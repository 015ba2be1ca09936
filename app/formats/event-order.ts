import type { OpType, ProcessId } from '../../src/history/op.js';

/**
 * Clocks are read before events are put down, so that two threads may do it crosswise: by that much, in nanoseconds,
 * and by such a part of an operation, times go back in sound histories.
 */
const MAX_BACK_NS = 1_000_000;
const MAX_BACK = 0.1;
/** The same if indices say that the order is right. */
const MAX_BACK_INDEXED = 0.5;
/** Processes below this have their place in an array. */
const DENSE_PROCESSES = 1 << 16;

/** What to do about events out of order. */
export const ORDER_HINT =
  'Events must be listed in real-time order, so sort them by index or time. Check separate runs separately. If ' +
  'the order is already correct, remove the index and time fields.';

/** What an event says of its place, that what stands before it does not allow. */
export interface Disorder {
  readonly field: 'index' | 'time';
  readonly message: string;
}

/**
 * Finds events whose index or time contradicts their position. Indices must go up. Times may go back, unless the end of
 * one operation and the beginning of another change their order: then operations that overlap would seem to follow each
 * other, or the other way round.
 */
export class EventOrder {
  #index = -1;
  #indexed = true;
  #time = -1;
  /** The latest end of an operation so far, and when that operation began; the latest beginning. */
  #end = -Infinity;
  #endBegan = -Infinity;
  #begin = -Infinity;
  /** When the open operation of each process began. */
  readonly #began: (number | undefined)[] = [];
  readonly #beganOf = new Map<ProcessId, number | undefined>();
  /** By process: the end that its open operation follows in the file, although it began a little before that. */
  readonly #overtaken = new Map<ProcessId, number>();

  /** An event is in order for certain if its index is above this, */
  get lastIndex(): number {
    return this.#index;
  }

  /** and its time is not below this. */
  get lastTime(): number {
    return Math.max(this.#begin, this.#end);
  }

  /** Takes the next event. `index`, `time`: undefined if it does not say. */
  add(process: ProcessId, type: OpType, index: number | undefined, time: number | undefined): Disorder | undefined {
    if (index === undefined) this.#indexed = false;
    else if (index <= this.#index)
      return { field: 'index', message: `expected a number above ${this.#index}, found ${index}` };
    else this.#index = index;
    if (type === 'invoke') {
      this.#setBegan(process, time);
      if (time !== undefined && time < this.#end && !this.#indexed) this.#overtaken.set(process, this.#end);
      return time === undefined ? undefined : this.#begins(time);
    }
    const began =
      typeof process === 'number' && process < DENSE_PROCESSES ? this.#began[process] : this.#beganOf.get(process);
    this.#setBegan(process, undefined);
    const overtaken = this.#overtaken.size === 0 ? undefined : this.#overtaken.get(process);
    if (overtaken !== undefined) this.#overtaken.delete(process);
    // An operation whose end is not known, or that did nothing, is before no other.
    if (type !== 'ok' || time === undefined) return undefined;
    // One event may be logged late, but not a whole operation.
    if (overtaken !== undefined && time < overtaken) {
      const message = `expected at least ${overtaken}, found ${time}: the whole operation follows one that ended later`;
      return { field: 'time', message };
    }
    return began === undefined ? (this.#begins(time) ?? this.#ends(time, time)) : this.#ends(time, began);
  }

  /** The time to put down for the event that was added last: its own, or else a nanosecond after the one before. */
  timeFor(time: number | undefined): number {
    return (this.#time = time ?? this.#time + 1);
  }

  #begins(time: number): Disorder | undefined {
    if (time > this.#begin) this.#begin = time;
    if (time >= this.#end || this.#end - time <= this.#tolerated(this.#end - this.#endBegan)) return undefined;
    return {
      field: 'time',
      message:
        `expected at least ${this.#end}, found ${time}: an operation that ended at ${this.#end} is listed before ` +
        'one that began earlier',
    };
  }

  #ends(time: number, began: number): Disorder | undefined {
    if (time < this.#begin && this.#begin - time > this.#tolerated(time - began)) {
      return {
        field: 'time',
        message:
          `expected at least ${this.#begin}, found ${time}: an operation that began at ${this.#begin} is listed ` +
          'before the end of one that ended earlier',
      };
    }
    if (time > this.#end) [this.#end, this.#endBegan] = [time, began];
    return undefined;
  }

  #tolerated(duration: number): number {
    return Math.min(MAX_BACK_NS, duration * (this.#indexed ? MAX_BACK_INDEXED : MAX_BACK));
  }

  #setBegan(process: ProcessId, time: number | undefined): void {
    if (typeof process === 'number' && process < DENSE_PROCESSES) this.#began[process] = time;
    else if (time === undefined) this.#beganOf.delete(process);
    else this.#beganOf.set(process, time);
  }
}
