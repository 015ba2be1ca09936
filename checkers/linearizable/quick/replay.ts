import { expired, type Budget } from '../../shared/budget.js';
import type { ObjectHistory } from '../object-history.js';
import { NONE } from './shared.js';

/** Special results of a removal. NOTHING means that the container was empty, and ANYTHING means unknown. */
export const NOTHING = -1;
export const ANYTHING = -2;
/** The number of steps between checks of the limits. Stored states may use 1 / MEMORY_SHARE of the memory limit. */
const CHECK_EVERY = 1024;
const MEMORY_SHARE = 4;

/** A container with possibly equal elements, as columns. Initial elements have negative history positions. */
export interface Contents {
  /** Each element's local value ID, insertion interval and priority, in order of invocation. */
  readonly value: readonly number[];
  readonly from: readonly number[];
  readonly to: readonly number[];
  readonly priority: readonly (number | bigint)[];
  /** For each operation, the element that it inserts (or NONE) and the value it removes (or NOTHING or ANYTHING). */
  readonly element: Int32Array;
  readonly wants: Int32Array;
  /** The priority of each value. */
  readonly priorities: readonly (number | bigint)[];
}

/** One branch of the search. All events before position `at` have been processed. */
export interface State {
  at: number;
  /** The elements whose insertion has begun and that have not been removed. */
  left: number[];
  /** The open removals that have not taken effect, in order of completion. */
  waiting: number[];
  /** The number of indeterminate removals used so far. */
  spent: number;
  /** The removal that caused this branch, or NONE. */
  serves: number;
  /** For a stack, the intervals in which no remaining element can have been pushed. */
  closed: readonly number[];
}

/** The order in which elements leave a container. `now` is the next position to process. */
export interface Discipline {
  /** Lists the equal elements that a removal may take now, best first. Any other can be swapped for one of these. */
  candidates(state: State, value: number, now: number): readonly number[];
  /**
   * Returns an element that must leave before a removal can take `element` (or find nothing, if that is NONE). If there
   * are several, returns one that is not blocked itself. Returns NONE if there is none.
   */
  blocker(state: State, op: number, element: number, now: number): number;
  /** Returns an element that the removal can safely take as soon as nothing blocks it, or NONE. */
  atOnce(state: State, op: number, now: number): number;
  /** Lists the candidates of a removal that `element` will block once it has definitely entered. */
  urgent(state: State, element: number, op: number, now: number): readonly number[];
  /** Records that an element was taken, or that the container was empty (NONE). */
  taken?(state: State, element: number, now: number): void;
}

/** Whether an order exists and, if not, the position of the first completion that fits no order. */
export type Replayed =
  | { readonly kind: 'valid' }
  | { readonly kind: 'limit' }
  | { readonly kind: 'invalid'; readonly at: number };

/**
 * Decides a container whose elements may be equal. It replays the history chronologically without fixing when an
 * element entered: the element may be present once its insertion begins, and definitely is once it ends. The Discipline
 * determines which element a removal takes, and what must leave before it can take one or find nothing.
 *
 * Most decisions need no branching, because one option permits everything that the other does (swap the two equal
 * elements, or the two removals, from that point on):
 * - A removal can wait until it ends, unless an element that would block it is about to enter.
 * - Among removals of equal elements, the one that ends first is served first.
 * - A blocking element is taken by an open removal of that value, or else by the earliest unused indeterminate removal.
 *
 * Two choices remain and are searched depth-first: which of several equal elements to take, and whether a removal takes
 * effect just before a blocking element enters.
 */
export class Replay {
  readonly #history: ObjectHistory;
  readonly #contents: Contents;
  readonly #discipline: Discipline;
  readonly #budget: Budget;
  /** The values to consider. Undefined means all. */
  readonly #only: ReadonlySet<number> | undefined;
  readonly #unknown: readonly number[];
  readonly #tried = new Set<string>();
  /** The untried branches off the current path, and those that were set aside. */
  readonly #stack: State[] = [];
  readonly #aside: State[] = [];
  /** The blocking element that no removal could take at the last dead end. */
  #inTheWay = NONE;
  #bytes = 0;
  #now = 0;

  constructor(
    history: ObjectHistory,
    contents: Contents,
    discipline: Discipline,
    budget: Budget,
    only?: ReadonlySet<number>,
  ) {
    this.#history = history;
    this.#contents = contents;
    this.#discipline = discipline;
    this.#budget = budget;
    this.#only = only;
    const { element, wants } = contents;
    const unknown = Array.from(wants.keys()).filter((op) => element[op] === NONE && wants[op] === ANYTHING);
    this.#unknown = unknown.map((op) => history.inv[op] as number);
  }

  /** Replays the history up to a position. */
  run(end = this.#history.positions): Replayed {
    const { from, value } = this.#contents;
    const isInitial = (element: number): boolean =>
      (from[element] as number) < 0 && this.#counts(value[element] as number);
    const initial = [...from.keys()].filter(isInitial);
    this.#stack.push({ at: 0, left: initial, waiting: [], spent: 0, serves: NONE, closed: [] });
    let furthest = 0;
    let steps = 0;
    let branched = false;
    for (let state = this.#stack.pop(); state !== undefined; state = this.#next(state.at)) {
      for (;;) {
        if (state.at >= end) return { kind: 'valid' };
        steps++;
        if (steps % CHECK_EVERY === 0 && this.#isOverLimit()) return { kind: 'limit' };
        branched ||= this.#stack.length > 0 || this.#aside.length > 0;
        if (branched && ((this.#history.events[state.at] as number) & 1) === 1 && !this.#isNew(state)) break;
        furthest = Math.max(furthest, state.at);
        if (!this.#step(state)) break;
      }
    }
    return { kind: 'invalid', at: furthest };
  }

  /**
   * Picks the next branch. The most recent one rarely helps, so prefer the last branch that serves the failed removal
   * earlier, or else one that takes its blocker. Branches created after that one are set aside until no others remain.
   */
  #next(failed: number): State | undefined {
    const { wants, value } = this.#contents;
    const op = (this.#history.events[failed] as number) >> 1;
    let at = this.#stack.findLastIndex(({ serves }) => serves === op);
    const cause = this.#inTheWay === NONE ? wants[op] : value[this.#inTheWay];
    if (at < 0) at = this.#stack.findLastIndex(({ serves }) => wants[serves] === cause);
    if (at >= 0) this.#aside.push(...this.#stack.splice(at + 1));
    const next = this.#stack.pop() ?? this.#aside.pop();
    if (next !== undefined) this.#bytes -= bytesOf(next);
    return next;
  }

  /** Saves a branch for later. */
  #keep(state: State): void {
    this.#stack.push(state);
    this.#bytes += bytesOf(state);
  }

  #isOverLimit(): boolean {
    return expired(this.#budget) || this.#bytes > this.#budget.memoryBytes / MEMORY_SHARE;
  }

  #counts(value: number): boolean {
    return this.#only === undefined || value < 0 || this.#only.has(value);
  }

  #isNew({ at, left, waiting, spent, closed }: State): boolean {
    const text = `${at} ${spent} ${waiting.join()} ${left.join()} ${closed.join()}`;
    if (this.#tried.has(text)) return false;
    this.#tried.add(text);
    this.#bytes += text.length + 64;
    return true;
  }

  /** Advances a state by one event. Returns false at a dead end. */
  #step(state: State): boolean {
    const event = this.#history.events[state.at] as number;
    const op = event >> 1;
    const element = this.#contents.element[op] as number;
    const value = element === NONE ? (this.#contents.wants[op] as number) : (this.#contents.value[element] as number);
    this.#now = state.at;
    if (!this.#counts(value)) {
      state.at++;
      return true;
    }
    if ((event & 1) === 0) {
      if (element !== NONE) state.left.push(element);
      else if (value !== ANYTHING) this.#wait(state, op);
    } else if (element !== NONE) {
      if (state.left.includes(element)) this.#beforeComing(state, element);
    } else if (state.waiting.includes(op)) {
      this.#inTheWay = NONE;
      const elements = value === NOTHING ? [NONE] : this.#discipline.candidates(state, value, this.#now);
      const ways = this.#waysFor(state, op, elements);
      const first = ways.shift();
      if (first === undefined) return false;
      for (const way of ways.reverse()) this.#keep({ ...way, at: state.at + 1 });
      Object.assign(state, first);
    }
    state.at++;
    this.#now = state.at;
    this.#settle(state);
    return true;
  }

  #wait({ waiting }: State, op: number): void {
    const { ret } = this.#history;
    const at = waiting.findIndex((other) => (ret[other] as number) > (ret[op] as number));
    waiting.splice(at < 0 ? waiting.length : at, 0, op);
  }

  /** Just before an element definitely enters, adds branches in which the removals that it would block go first. */
  #beforeComing(state: State, element: number): void {
    const { wants } = this.#contents;
    for (const [i, op] of state.waiting.entries()) {
      if (state.waiting.findIndex((other) => wants[other] === wants[op]) !== i) continue;
      const urgent = wants[op] === NOTHING ? [NONE] : this.#discipline.urgent(state, element, op, this.#now);
      // The branch stays at this event, so other removals can also take effect before it.
      for (const way of this.#waysFor(state, op, urgent)) this.#keep(way);
    }
  }

  /** Returns the possible states after a removal takes one of `elements` now (NONE for empty), in the same order. */
  #waysFor(state: State, op: number, elements: readonly number[]): State[] {
    return elements.flatMap((element) => {
      const way = { ...copyOf(state), serves: op };
      if (!this.#clear(way, op, element)) return [];
      // Clearing the blockers may already have served the removal with an equivalent element.
      if (way.waiting.includes(op)) {
        if (element === NONE || !way.left.includes(element)) return [];
        this.#take(way, op, element);
        this.#settle(way);
      }
      return [way];
    });
  }

  /** Lets open removals, and then indeterminate ones, take a removal's blockers. Returns false if there are too few. */
  #clear(state: State, op: number, element: number): boolean {
    for (;;) {
      const blocker = this.#discipline.blocker(state, op, element, this.#now);
      if (blocker === NONE) return true;
      const known = state.waiting.find((other) => this.#contents.wants[other] === this.#contents.value[blocker]);
      if (known !== undefined) this.#take(state, known, blocker);
      else if (state.spent < this.#unknown.length && (this.#unknown[state.spent] as number) < this.#now) {
        state.spent++;
        this.#leave(state, blocker);
      } else {
        this.#inTheWay = blocker;
        return false;
      }
      this.#settle(state);
      if (!state.waiting.includes(op)) return true;
    }
  }

  /** Applies every removal that can safely take effect now. */
  #settle(state: State): void {
    for (let i = 0; i < state.waiting.length; i++) {
      const op = state.waiting[i] as number;
      const findsNothing = this.#contents.wants[op] === NOTHING;
      const element = findsNothing ? NONE : this.#discipline.atOnce(state, op, this.#now);
      if (element === NONE && !findsNothing) continue;
      if (this.#discipline.blocker(state, op, element, this.#now) !== NONE) continue;
      this.#take(state, op, element);
      i = -1;
    }
  }

  #take(state: State, op: number, element: number): void {
    state.waiting.splice(state.waiting.indexOf(op), 1);
    this.#leave(state, element);
  }

  #leave(state: State, element: number): void {
    if (element !== NONE) state.left.splice(state.left.indexOf(element), 1);
    this.#discipline.taken?.(state, element, this.#now);
  }
}

/** Estimates the size of a state in bytes. */
function bytesOf({ left, waiting, closed }: State): number {
  return 256 + 8 * (left.length + waiting.length + closed.length);
}

function copyOf(state: State): State {
  return { ...state, left: [...state.left], waiting: [...state.waiting] };
}
