import { groupBy } from '../../src/internal.js';
import type { Kinds } from './kinds.js';
import { PENDING, pick, type ObjectHistory } from './object-history.js';

/** Bits in a word of a mask. */
export const WORD = 32;

/**
 * One object's history, or a piece of it, laid out for the search. Operations known to have happened are numbered in
 * order of invocation and hold a *slot* while they are open, so a configuration needs bits only for open operations.
 * Indeterminate operations with the same effect are interchangeable. They form a class, and only the number used so far
 * matters.
 */
export interface Timeline {
  /** The operations in order of completion. These are the steps of the search. */
  readonly returns: Int32Array;
  /** Before step t, operations below opened[t] have been invoked. */
  readonly opened: Int32Array;
  /**
   * Each operation's history index, slot, kind, completion step (the number of steps if it does not complete), and a
   * flag that is 1 if it need not happen.
   */
  readonly op: Int32Array;
  readonly slot: Int32Array;
  readonly kind: Int32Array;
  readonly step: Int32Array;
  readonly optional: Uint8Array;
  /** The maximum number of slots in use, which is the concurrency. */
  readonly width: number;
  readonly classes: readonly OptionalClass[];
}

/** Indeterminate operations of one kind. */
export interface OptionalClass {
  readonly kind: number;
  /** History indexes, in order of invocation. */
  readonly members: readonly number[];
  /** The first step at which each member is available. */
  readonly from: Int32Array;
}

/** A range of history positions, from `begin` (inclusive) to `end` (exclusive). */
export interface Piece {
  readonly begin: number;
  readonly end: number;
  /** 1 for each operation that need not have happened. This can only add ways to order the rest. */
  readonly released?: Uint8Array;
}

/** A history with its kinds, and the indeterminate operations that can matter. */
export interface Classified {
  readonly history: ObjectHistory;
  readonly kind: Int32Array;
  readonly kinds: Kinds;
  /** In order of invocation. */
  readonly indeterminate: readonly number[];
  readonly open: OpenOperations;
}

/**
 * Classifies a history. Drops indeterminate observers, and indeterminate register mutators whose value no other
 * operation needs, even transitively. Such a mutator can be removed from any linearization, because only a write can
 * follow it, and a write has no precondition.
 */
export function classify(history: ObjectHistory, kinds: Kinds): Classified {
  const kind = kinds.of(history);
  const needed = neededValues(history, kind, kinds);
  const isWitnessed = kinds.isWitnessed(observersOf(history, kind, kinds));
  const indeterminate: number[] = [];
  for (let i = 0; i < history.size; i++) {
    if (history.ret[i] !== PENDING) continue;
    const of = kind[i] as number;
    const makes = kinds.makes[of] as number;
    if (kinds.observes[of] === 0 && (makes < 0 || needed.has(makes)) && isWitnessed(of)) indeterminate.push(i);
  }
  return { history, kind, kinds, indeterminate, open: new OpenOperations(history) };
}

/** Kinds of the observers that certainly happened, in order of invocation. */
function observersOf({ size, ret }: ObjectHistory, kind: Int32Array, kinds: Kinds): readonly number[] {
  const found = new Set<number>();
  for (let i = 0; i < size; i++)
    if (ret[i] !== PENDING && kinds.observes[kind[i] as number] === 1) found.add(kind[i] as number);
  return [...found];
}

function neededValues({ size, ret }: ObjectHistory, kind: Int32Array, kinds: Kinds): ReadonlySet<number> {
  const needed = new Set<number>();
  const sources = new Map<number, number[]>();
  for (let i = 0; i < size; i++) {
    const of = kind[i] as number;
    const needs = kinds.needs[of] as number;
    if (needs < 0) continue;
    if (ret[i] !== PENDING) needed.add(needs);
    else {
      const makes = kinds.makes[of] as number;
      const list = sources.get(makes);
      if (list === undefined) sources.set(makes, [needs]);
      else if (!list.includes(needs)) list.push(needs);
    }
  }
  // Iterating a Set also visits items added along the way. The writer of a needed value may need a value itself.
  for (const value of needed) for (const source of sources.get(value) ?? []) needed.add(source);
  return needed;
}

/** Pieces longer than this look their operations up in an array over the whole history. */
const LONG = 4096;

/**
 * Lays out a piece of a history. Operations invoked before the piece are optional, and those that complete after it
 * have no obligation.
 */
export function layOut(classified: Classified, { begin, end, released }: Piece): Timeline {
  const { history, indeterminate, open } = classified;
  const { events, inv } = history;
  const carried = begin === 0 ? [] : open.at(begin);
  const builder = new TimelineBuilder(classified, carried.length, end - begin);
  for (const i of carried) builder.invoke(i, false);
  for (let position = begin; position < end; position++) {
    const event = events[position] as number;
    const i = event >> 1;
    if ((event & 1) === 0) builder.invoke(i, released?.[i] !== 1);
    else builder.complete(i);
  }
  return builder.build(indeterminate.filter((i) => (inv[i] as number) < end));
}

/** Fills the columns of a Timeline from the events of a piece. `i` is an operation's index in the history. */
class TimelineBuilder {
  readonly #classified: Classified;
  readonly #op: Int32Array;
  readonly #slot: Int32Array;
  readonly #optional: Uint8Array;
  /** Until `build`, one more than the step, so that 0 means that the operation has not completed. */
  readonly #step: Int32Array;
  readonly #returns: Int32Array;
  readonly #opened: Int32Array;
  /** For each `i`, one more than its number in the timeline. A short piece uses the map, and a long one the array. */
  readonly #numberMap = new Map<number, number>();
  readonly #numberArray: Int32Array | undefined;
  readonly #freeSlots: number[] = [];
  #count = 0;
  #steps = 0;
  #width = 0;

  /** `carried` operations are open when the piece begins. */
  constructor(classified: Classified, carried: number, events: number) {
    this.#classified = classified;
    this.#op = new Int32Array(carried + events);
    this.#slot = new Int32Array(carried + events);
    this.#optional = new Uint8Array(carried + events);
    this.#step = new Int32Array(carried + events);
    this.#returns = new Int32Array(events);
    this.#opened = new Int32Array(events + 1);
    this.#numberArray = events > LONG ? new Int32Array(classified.history.size) : undefined;
  }

  /** Gives an operation a number and a slot, unless it is indeterminate or an observer that need not happen. */
  invoke(i: number, isRequired: boolean): void {
    const { history, kind, kinds } = this.#classified;
    if (history.ret[i] === PENDING) return;
    if (!isRequired && kinds.observes[kind[i] as number] === 1) return;
    const number = this.#count++;
    this.#op[number] = i;
    this.#optional[number] = isRequired ? 0 : 1;
    this.#slot[number] = this.#freeSlots.pop() ?? this.#width++;
    if (this.#numberArray === undefined) this.#numberMap.set(i, number + 1);
    else this.#numberArray[i] = number + 1;
  }

  /** Makes the completion of a numbered operation the next step, and frees its slot. */
  complete(i: number): void {
    const number = (this.#numberArray?.[i] ?? this.#numberMap.get(i) ?? 0) - 1;
    if (number < 0) return;
    const step = this.#steps++;
    this.#returns[step] = number;
    this.#opened[step] = this.#count;
    this.#step[number] = step + 1;
    this.#freeSlots.push(this.#slot[number] as number);
  }

  build(indeterminate: readonly number[]): Timeline {
    const { history, kind } = this.#classified;
    const count = this.#count;
    const steps = this.#steps;
    const op = this.#op.subarray(0, count);
    const step = this.#step.subarray(0, count);
    const returns = this.#returns.subarray(0, steps);
    this.#opened[steps] = count;
    for (let number = 0; number < count; number++)
      step[number] = step[number] === 0 ? steps : (step[number] as number) - 1;
    return {
      op,
      slot: this.#slot.subarray(0, count),
      step,
      optional: this.#optional.subarray(0, count),
      returns,
      opened: this.#opened.subarray(0, steps + 1),
      width: this.#width,
      kind: pick(kind, op, new Int32Array(count)),
      classes: classesOf(indeterminate, kind, history, returns, op),
    };
  }
}

function classesOf(
  members: readonly number[],
  kind: Int32Array,
  { inv, ret }: ObjectHistory,
  returns: Int32Array,
  op: Int32Array,
): readonly OptionalClass[] {
  const byKind = groupBy(members, (i) => kind[i] as number);
  const firstStepAfter = (position: number): number => {
    let low = 0;
    let high = returns.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((ret[op[returns[middle] as number] as number] as number) > position) high = middle;
      else low = middle + 1;
    }
    return low;
  };
  return [...byKind].map(([of, list]) => ({
    kind: of,
    members: list,
    from: Int32Array.from(list, (i) => firstStepAfter(inv[i] as number)),
  }));
}

/** The number of positions between snapshots of the open operations. */
const SNAPSHOT_INTERVAL = 1024;

/** Finds the successful operations that are open at a position, without scanning the whole history each time. */
class OpenOperations {
  readonly #history: ObjectHistory;
  #kept: readonly (readonly number[])[] | undefined;

  constructor(history: ObjectHistory) {
    this.#history = history;
  }

  /** Operations invoked before the position that complete at it or after it, in order of invocation. */
  at(position: number): readonly number[] {
    this.#kept ??= this.#snapshots();
    const from = Math.floor(position / SNAPSHOT_INTERVAL);
    const open = new Set(this.#kept[from]);
    for (let at = from * SNAPSHOT_INTERVAL; at < position; at++) this.#advance(open, at);
    return [...open];
  }

  #snapshots(): readonly (readonly number[])[] {
    const kept: (readonly number[])[] = [];
    const open = new Set<number>();
    for (let at = 0; at <= this.#history.positions; at++) {
      if (at % SNAPSHOT_INTERVAL === 0) kept.push([...open]);
      if (at < this.#history.positions) this.#advance(open, at);
    }
    return kept;
  }

  /** A Set preserves insertion order, which here is the order of invocation. */
  #advance(open: Set<number>, position: number): void {
    const event = this.#history.events[position] as number;
    if ((event & 1) === 1) open.delete(event >> 1);
    else if (this.#history.ret[event >> 1] !== PENDING) open.add(event >> 1);
  }
}
