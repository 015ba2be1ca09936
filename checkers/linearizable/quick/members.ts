import { PENDING, type ObjectHistory } from '../object-history.js';
import { ElementIds } from './element-ids.js';
import { elementsIn, nameOf, NONE } from './shared.js';

/** What an element's operations have shown so far. */
const ADDED = 1;
const REMOVED = 2;
const ADDED_AGAIN = 4;
const REMOVED_AGAIN = 8;
/** A removal returned true, and so did another. */
const TAKEN = 16;
const TAKEN_AGAIN = 32;
/** The forms of order that they rule out; see Members. */
const NOT_1 = 64;
const NOT_2 = 128;
const NOT_3 = 256;

/** An element's record: its flags, and the positions by which it must have entered and, in case 3, left. */
const THERE_BY = 1;
const GONE_BY = 2;
const FIELDS = 3;

/** Whether an element's operations have an order. `repeated` elements are left undecided. */
export type Standing = 'possible' | 'impossible' | 'removed-twice' | 'repeated';

/**
 * Decides each element of a set that is added and removed at most once, in one pass over a history without full reads.
 * Let A be its addition, R its removal, F the lookups that found it, and M those that missed it. An initial element
 * counts as added before the history. Every order has one of three forms:
 *
 * 1. There is no A. Neither a lookup nor R found the element.
 * 2. No R follows A. The order is M and R in any order, then A, then F.
 * 3. A precedes R. The order is some of M, then A, F, R, and the rest of M.
 *
 * Any order works within a part, and the order of the parts respects real time if no operation ended before one in an
 * earlier part began. Operations come in order of invocation, so it is enough to remember the earliest ends. In case 3,
 * a miss goes in front if none of A, F and R ended before it began, and at the back otherwise. A miss m2 at the back
 * cannot have ended before a miss m1 in front began: m1 began before any of A, F and R ended, so m2 would have too and
 * would be in front.
 *
 * An indeterminate operation never ends and may be omitted (A in case 1, R in case 2). A returns true in cases 2 and 3,
 * since the element was absent. R returns true only in case 3, and false only in cases 1 and 2.
 */
export class Members {
  readonly #history: ObjectHistory;
  readonly #ids: ElementIds;
  readonly #records: Int32Array;
  readonly #add: number;
  readonly #remove: number;
  readonly #yes: number;
  readonly #no: number;
  #count = 0;

  constructor(history: ObjectHistory, initial: unknown) {
    const initialElements = elementsIn(initial);
    this.#history = history;
    this.#ids = new ElementIds(history);
    this.#records = new Int32Array(FIELDS * (initialElements.length + history.size + 1));
    this.#add = nameOf(history, 'add');
    this.#remove = nameOf(history, 'remove');
    this.#yes = history.values.find(true);
    this.#no = history.values.find(false);
    for (const value of initialElements)
      if (this.#ids.setValue(value, this.#count)) this.#start(this.#count++, ADDED | NOT_1, -1);
    this.#noteAll();
  }

  /** The number of elements. They are numbered in order of first appearance. */
  get count(): number {
    return this.#count;
  }

  elementOf(op: number): number {
    return this.#ids.get(this.#history.argument[op] as number, this.#history.argument2[op] as number);
  }

  standingOf(element: number): Standing {
    const flags = this.#records[FIELDS * element] as number;
    if ((flags & (ADDED_AGAIN | REMOVED_AGAIN)) !== 0) {
      const isAddedOnce = (flags & (ADDED | ADDED_AGAIN)) === ADDED;
      const isTakenTwice = (flags & TAKEN_AGAIN) !== 0;
      return isAddedOnce && isTakenTwice ? 'removed-twice' : 'repeated';
    }
    const mayNeverEnter = (flags & NOT_1) === 0;
    const mayStay = (flags & (ADDED | NOT_2)) === ADDED;
    const mayLeave = (flags & (ADDED | REMOVED | NOT_3)) === (ADDED | REMOVED);
    return mayNeverEnter || mayStay || mayLeave ? 'possible' : 'impossible';
  }

  /** Judges some operations on an element that starts absent, as if there were no others. */
  standingWith(operations: readonly number[]): Standing {
    this.#start(this.#count, 0, PENDING);
    for (const op of operations.toSorted((a, b) => a - b)) this.#note(this.#count, op);
    return this.standingOf(this.#count);
  }

  #start(element: number, flags: number, thereBy: number): void {
    this.#records[FIELDS * element] = flags;
    this.#records[FIELDS * element + THERE_BY] = thereBy;
    this.#records[FIELDS * element + GONE_BY] = PENDING;
  }

  #noteAll(): void {
    const { size, argument, argument2 } = this.#history;
    for (let op = 0; op < size; op++) {
      let element = this.elementOf(op);
      if (element === NONE) {
        element = this.#count++;
        this.#ids.set(argument[op] as number, argument2[op] as number, element);
        this.#start(element, 0, PENDING);
      }
      this.#note(element, op);
    }
  }

  /** Updates an element's record with its next operation. */
  #note(element: number, op: number): void {
    const f = this.#history.f[op];
    const record = FIELDS * element;
    if (f === this.#add) this.#noteAddition(record, op);
    else if (f === this.#remove) this.#noteRemoval(record, op);
    else if (this.#returned(op, this.#yes)) this.#noteFind(record, op);
    else if (this.#history.result[op] !== NONE) this.#noteMiss(record, op);
  }

  #noteAddition(record: number, op: number): void {
    let flags = this.#records[record] as number;
    flags |= (flags & ADDED) === 0 ? ADDED : ADDED_AGAIN;
    if (this.#history.ret[op] !== PENDING) flags |= NOT_1;
    const wasThereBefore = this.#returned(op, this.#no) || this.#beganAfter(op, record + THERE_BY);
    if (wasThereBefore) flags |= NOT_2 | NOT_3;
    if (this.#beganAfter(op, record + GONE_BY)) flags |= NOT_3;
    this.#records[record] = flags;
    this.#lowerToEnd(op, record + THERE_BY);
  }

  #noteRemoval(record: number, op: number): void {
    let flags = this.#records[record] as number;
    flags |= (flags & REMOVED) === 0 ? REMOVED : REMOVED_AGAIN;
    if (this.#returned(op, this.#yes)) {
      flags |= (flags & TAKEN) === 0 ? TAKEN : TAKEN_AGAIN;
      flags |= NOT_1 | NOT_2;
    }
    const followsAddition = this.#history.ret[op] !== PENDING && this.#beganAfter(op, record + THERE_BY);
    if (followsAddition) flags |= NOT_2;
    const foundNothing = this.#returned(op, this.#no) || this.#beganAfter(op, record + GONE_BY);
    if (foundNothing) flags |= NOT_3;
    this.#records[record] = flags;
    this.#lowerToEnd(op, record + GONE_BY);
  }

  #noteFind(record: number, op: number): void {
    let flags = (this.#records[record] as number) | NOT_1;
    if (this.#beganAfter(op, record + GONE_BY)) flags |= NOT_3;
    this.#records[record] = flags;
    this.#lowerToEnd(op, record + THERE_BY);
  }

  /** A miss that can go in front shows nothing. Any other shows that the element has left. */
  #noteMiss(record: number, op: number): void {
    if (!this.#beganAfter(op, record + THERE_BY)) return;
    this.#records[record] = (this.#records[record] as number) | NOT_2;
    this.#lowerToEnd(op, record + GONE_BY);
  }

  /** Whether an operation's result is the single value with this ID. */
  #returned(op: number, id: number): boolean {
    const { result, result2 } = this.#history;
    return result[op] === id && id !== NONE && result2[op] === NONE;
  }

  /** Whether an operation began after the position in a field of the records. */
  #beganAfter(op: number, field: number): boolean {
    return (this.#history.inv[op] as number) > (this.#records[field] as number);
  }

  /** Lowers the position in a field of the records to the end of an operation. */
  #lowerToEnd(op: number, field: number): void {
    const end = this.#history.ret[op] as number;
    if (end < (this.#records[field] as number)) this.#records[field] = end;
  }
}
