import { FaultlineError } from '../../src/errors.js';
import type { OpType, ProcessId } from '../../src/history/op.js';
import { mayBeClient } from '../../src/history/table/index.js';
import type { Ties } from '../../src/history/ties.js';
import { Clock } from './clock.js';
import { shortened, type Place } from './import/text-error.js';
import type { Period } from './period.js';

/**
 * Threads read the clock before they log an event, so timestamps can go back slightly in a sound history. The tolerance
 * is limited both in nanoseconds and as a fraction of the operation's duration.
 */
const MAX_BACK_NS = 1_000_000;
const MAX_BACK = 0.1;
/** The tolerated fraction when indices confirm the order. */
const MAX_BACK_INDEXED = 0.5;
/** Process numbers below this are stored in an array instead of a map. */
const DENSE_PROCESSES = 1 << 16;

/** The hint for events that are out of order. */
export const ORDER_HINT =
  'To sort them by index or time, check or convert the events with --order index or --order time. If the lines are ' +
  "in real-time order already, as in Jepsen's files, use --order lines. Check separate runs separately.";

/** What can decide the order of events. */
export const ORDERS = ['lines', 'index', 'time'] as const;
export type Order = (typeof ORDERS)[number];

/** The index and time that an event has in its file. */
export type Stamp = Readonly<Record<'index' | 'time', number | undefined>>;

/** Callbacks that observe the order of a file's events. */
export interface OrderWatch {
  /** Receives the index and time of each event, which may then be in any order. */
  readonly onStamp?: ((stamp: Stamp) => void) | undefined;
  /** Called when an end and a beginning have changed places, even by so little that it is tolerated. */
  readonly onDoubt?: (() => void) | undefined;
  /** Learns when the history happened. */
  readonly period?: Period | undefined;
  /** The clock that the history shares with other files. */
  readonly clock?: Clock | undefined;
  /** Orders the events that have the same time, if the times decide the order. */
  readonly ties?: Ties | undefined;
  /** What decides the order of events. By default, their indices and times must agree with their lines. */
  readonly order?: Order | undefined;
}

/** What the clock of a history needs to know about an event. */
interface Timed {
  readonly process: ProcessId | undefined;
  readonly time?: number | undefined;
  readonly hasZone?: boolean | undefined;
}

/** An index or time that contradicts earlier events. */
export interface Disorder {
  readonly field: 'index' | 'time';
  readonly message: string;
}

/** The usage error for a Disorder. Its code depends on the reader: `history-order` or `history-format`. */
export class OutOfOrder extends FaultlineError {
  readonly field: Disorder['field'];

  /** `position` is that of the event, as in `history.edn:3:1`. */
  constructor(code: string, position: string, { field, message }: Disorder) {
    super(code, `${position}: ${shortened(`${field}: ${message}`)}`, { kind: 'usage', hint: ORDER_HINT });
    this.field = field;
  }
}

/**
 * Finds events whose index or time contradicts their position. Indices must increase. Times may go back unless that
 * swaps the end of one operation with the start of another, which would make concurrent operations look sequential, or
 * vice versa.
 */
export class EventOrder {
  readonly clock: Clock;
  /** The last index, and whether every event so far had one. */
  #index = -1;
  #indexed = true;
  /** The time that was recorded for the last event. */
  #time = -1;
  /** The latest completion time, the start time of that operation, and the latest invocation time. */
  #end = -Infinity;
  #endBegan = -Infinity;
  #begin = -Infinity;
  /** See `restate`. */
  #beginOffset = 0;
  #endOffset = 0;
  /** When the open operation of each process began, or NaN. */
  readonly #began: number[] = [];
  readonly #beganOf = new Map<ProcessId, number>();
  /** For each process, a completion time that was logged before its open operation but is slightly later. */
  readonly #overtaken = new Map<ProcessId, number>();
  readonly #watch: OrderWatch;

  constructor(watch: OrderWatch = {}) {
    this.#watch = watch;
    this.clock = watch.clock ?? new Clock();
  }

  /** Throws FaultlineError `history-format` (usage) if the time of an event counts, and is from another clock. */
  assertSameClock({ process = 0, time, hasZone }: Timed, source: string, place: Place): void {
    const { order = 'time' } = this.#watch;
    if (time === undefined || order !== 'time' || !mayBeClient(process)) return;
    this.clock.note({ field: 'time', time, hasZone }, source, place);
  }

  /** Whether an event is certainly in order. `numbers` has its index and time, with NaN for what it omits. */
  isNext(numbers: Float64Array): boolean {
    const time = numbers[1] as number;
    // A comparison with NaN is false, so a missing number never goes back.
    const goesBack = (numbers[0] as number) <= this.#index || time < this.#begin || time < this.#end;
    return !goesBack && this.clock.fits(time);
  }

  /**
   * Does what `add` and `timeFor` do for such an event, without their checks. `offset` is where its time is written if
   * that may have been rounded, and otherwise 0.
   */
  addNext(numbers: Float64Array, process: ProcessId, isInvoke: boolean, isOk: boolean, offset = 0): number {
    const index = numbers[0] as number;
    const time = numbers[1] as number;
    if (index >= 0) this.#index = index;
    else this.#indexed = false;
    const hasTime = !Number.isNaN(time);
    // Until an event has a time, there is none to forget.
    if (!hasTime && this.#begin === -Infinity) return ++this.#time;
    const began = isOk ? this.#beganAt(process) : NaN;
    this.#setBegan(process, isInvoke ? time : NaN);
    if (!isInvoke && this.#overtaken.size > 0) this.#overtaken.delete(process);
    if (!hasTime) return ++this.#time;
    // An operation whose start is unknown counts as beginning at its end.
    const lacksStart = isOk && Number.isNaN(began);
    if ((isInvoke || lacksStart) && time > this.#begin) {
      this.#begin = time;
      this.#beginOffset = offset;
    }
    if (isOk && time > this.#end) {
      this.#end = time;
      this.#endOffset = offset;
      this.#endBegan = lacksStart ? time : began;
    }
    this.#watch.period?.add(time);
    this.#time = time;
    return time;
  }

  /** A message may quote the latest times. This replaces those that `addNext` got rounded by the exact ones. */
  restate(timeAt: (offset: number) => number): void {
    if (this.#beginOffset > 0) this.#begin = timeAt(this.#beginOffset);
    if (this.#endOffset > 0) this.#end = timeAt(this.#endOffset);
    this.#beginOffset = 0;
    this.#endOffset = 0;
  }

  /** Adds the next event. `index` and `time` are undefined if the event omits them. */
  add(process: ProcessId, type: OpType, index: number | undefined, time: number | undefined): Disorder | undefined {
    if (this.#watch.onStamp !== undefined) {
      this.#watch.onStamp({ index, time });
      return undefined;
    }
    if (index !== undefined && index <= this.#index)
      return { field: 'index', message: `expected a number above ${this.#index}, found ${index}` };
    if (index === undefined) this.#indexed = false;
    else this.#index = index;
    return type === 'invoke' ? this.#addInvocation(process, time) : this.#addCompletion(process, type, time);
  }

  /** Returns the time to record for the last added event: its own, or one nanosecond after the previous event. */
  timeFor(time: number | undefined): number {
    if (time !== undefined) this.#watch.period?.add(Number(time));
    this.#time = time ?? this.#time + 1;
    return this.#time;
  }

  #addInvocation(process: ProcessId, time: number | undefined): Disorder | undefined {
    this.#setBegan(process, Number(time ?? NaN));
    if (time === undefined) return undefined;
    if (time < this.#end && !this.#indexed) this.#overtaken.set(process, this.#end);
    return this.#begins(time);
  }

  #addCompletion(process: ProcessId, type: OpType, time: number | undefined): Disorder | undefined {
    const began = this.#beganAt(process);
    this.#setBegan(process, NaN);
    const overtaken = this.#overtaken.size === 0 ? undefined : this.#overtaken.get(process);
    if (overtaken !== undefined) this.#overtaken.delete(process);
    // A failed or unknown operation does not precede any other.
    if (type !== 'ok' || time === undefined) return undefined;
    // One event may be logged late, but not a whole operation.
    if (overtaken !== undefined && time < overtaken) {
      const message = `expected at least ${overtaken}, found ${time}: the whole operation follows one that ended later`;
      return { field: 'time', message };
    }
    if (Number.isNaN(began)) return this.#begins(time) ?? this.#ends(time, time);
    return this.#ends(time, began);
  }

  /** Notes the start of an operation, which must not be earlier than the latest end. */
  #begins(time: number): Disorder | undefined {
    if (time > this.#begin) this.#begin = time;
    if (time >= this.#end || this.#tolerates(this.#end - time, this.#end - this.#endBegan)) return undefined;
    return {
      field: 'time',
      message:
        `expected at least ${this.#end}, found ${time}: an operation that ended at ${this.#end} is listed before ` +
        'one that began earlier',
    };
  }

  /** Notes the end of an operation, which must not be earlier than the latest start. */
  #ends(time: number, began: number): Disorder | undefined {
    if (time < this.#begin && !this.#tolerates(this.#begin - time, time - began)) {
      return {
        field: 'time',
        message:
          `expected at least ${this.#begin}, found ${time}: an operation that began at ${this.#begin} is listed ` +
          'before the end of one that ended earlier',
      };
    }
    if (time <= this.#end) return undefined;
    this.#end = time;
    this.#endBegan = began;
    return undefined;
  }

  #tolerates(back: number, duration: number): boolean {
    this.#watch.onDoubt?.();
    return back <= Math.min(MAX_BACK_NS, duration * (this.#indexed ? MAX_BACK_INDEXED : MAX_BACK));
  }

  #beganAt(process: ProcessId): number {
    const isDense = typeof process === 'number' && process < DENSE_PROCESSES;
    return (isDense ? this.#began[process] : this.#beganOf.get(process)) ?? NaN;
  }

  #setBegan(process: ProcessId, time: number): void {
    if (typeof process === 'number' && process < DENSE_PROCESSES) this.#began[process] = time;
    else if (Number.isNaN(time)) this.#beganOf.delete(process);
    else this.#beganOf.set(process, time);
  }
}
