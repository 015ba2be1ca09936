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
    if ((flags & (ADDED_AGAIN | REMOVED_AGAIN)) !== 0)
      return (flags & (ADDED | ADDED_AGAIN | TAKEN_AGAIN)) === (ADDED | TAKEN_AGAIN) ? 'removed-twice' : 'repeated';
    const stays = (flags & (ADDED | NOT_2)) === ADDED;
    const leaves = (flags & (ADDED | REMOVED | NOT_3)) === (ADDED | REMOVED);
    return (flags & NOT_1) === 0 || stays || leaves ? 'possible' : 'impossible';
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

  #note(element: number, op: number): void {
    const { f, inv, ret, result, result2 } = this.#history;
    const records = this.#records;
    const at = FIELDS * element;
    const end = ret[op] as number;
    const thereBy = records[at + THERE_BY] as number;
    const goneBy = records[at + GONE_BY] as number;
    const afterEntry = (inv[op] as number) > thereBy;
    const afterExit = (inv[op] as number) > goneBy;
    const answered = result[op] !== NONE;
    const isSingle = answered && result2[op] === NONE;
    const saidYes = isSingle && result[op] === this.#yes;
    const saidNo = isSingle && result[op] === this.#no;
    let flags = records[at] as number;
    if (f[op] === this.#add) {
      flags |= (flags & ADDED) === 0 ? ADDED : ADDED_AGAIN;
      if (end !== PENDING) flags |= NOT_1;
      if (saidNo || afterEntry) flags |= NOT_2 | NOT_3;
      if (afterExit) flags |= NOT_3;
      if (end < thereBy) records[at + THERE_BY] = end;
    } else if (f[op] === this.#remove) {
      flags |= (flags & REMOVED) === 0 ? REMOVED : REMOVED_AGAIN;
      if (saidYes) flags |= NOT_1 | NOT_2 | ((flags & TAKEN) === 0 ? TAKEN : TAKEN_AGAIN);
      if (afterEntry && end !== PENDING) flags |= NOT_2;
      if (saidNo || afterExit) flags |= NOT_3;
      if (end < goneBy) records[at + GONE_BY] = end;
    } else if (saidYes) {
      flags |= afterExit ? NOT_1 | NOT_3 : NOT_1;
      if (end < thereBy) records[at + THERE_BY] = end;
    } else if (answered && afterEntry) {
      flags |= NOT_2;
      if (end < goneBy) records[at + GONE_BY] = end;
    }
    records[at] = flags;
  }
}
