import type { ObjectHistory } from '../object-history.js';
import type { Contents, Discipline, State } from './replay.js';
import { NONE } from './shared.js';

/** An element that a pop may take, with the moments at which it can have been pushed. */
interface Candidate {
  readonly element: number;
  /** Whether its push has ended, and the position at which it ends. */
  readonly isPresent: boolean;
  readonly pushEnd: number;
  /** The first and the last moment that are open to it. */
  readonly first: number;
  readonly last: number;
}

/**
 * The last-in, first-out discipline. Moment m lies just before position m. An element pushed at moment p and popped at
 * moment q closes the moments in between to all remaining elements, which must have been pushed before p or after q. It
 * is therefore assumed to have been pushed at the last moment open to it. Any element that is definitely present and
 * has no open moment up to p must be popped first. An empty stack closes all earlier moments.
 *
 * Among equal elements, x can be taken instead of y if x was pushed no earlier and y could have been pushed both as
 * early and as late as x. Then y can take the place of x.
 *
 * Every order found this way is legal. However, the algorithm may miss an order in which a pop must take effect early
 * to keep a moment open for another push, so its violations need confirmation.
 */
export function lastInFirstOut(history: ObjectHistory, contents: Contents): Discipline {
  return new LastInFirstOut(history, contents);
}

class LastInFirstOut implements Discipline {
  readonly #contents: Contents;
  readonly #lastInserted: Int32Array;

  constructor(history: ObjectHistory, contents: Contents) {
    this.#contents = contents;
    this.#lastInserted = lastInsertions(history, contents);
  }

  candidates(state: State, value: number, now: number): readonly number[] {
    const equal = this.#equalTo(state, value).map((element): Candidate => ({
      element,
      isPresent: this.#isPresent(element, now),
      pushEnd: this.#contents.to[element] as number,
      first: this.#firstOpenMoment(state, element),
      last: this.#lastOpenMoment(state, element, now),
    }));
    equal.sort(bestFirst);
    const kept = equal.filter((one, i) => !equal.slice(0, i).some((better) => canBeTakenInstead(better, one)));
    return kept.map(({ element }) => element);
  }

  /** Among the elements that must lie above this one, returns the highest. */
  blocker(state: State, _op: number, element: number, now: number): number {
    let highest = NONE;
    let highestMoment = element === NONE ? -Infinity : this.#lastOpenMoment(state, element, now);
    for (const other of state.left) {
      if (other === element || !this.#isPresent(other, now)) continue;
      const moment = this.#firstOpenMoment(state, other);
      if (moment <= highestMoment) continue;
      highest = other;
      highestMoment = moment;
    }
    return highest;
  }

  atOnce(state: State, op: number, now: number): number {
    const equal = this.#equalTo(state, this.#contents.wants[op] as number);
    const noMoreAreComing = (this.#lastInserted[op] as number) < now;
    return equal.length === 1 && noMoreAreComing ? (equal[0] as number) : NONE;
  }

  urgent(state: State, element: number, op: number, now: number): readonly number[] {
    const earliestPush = this.#firstOpenMoment(state, element);
    const isBelow = (other: number): boolean =>
      this.#isPresent(other, now) && this.#lastOpenMoment(state, other, now) < earliestPush;
    // The first element taken may lie above, with only the next equal element below.
    const value = this.#contents.wants[op] as number;
    return this.#equalTo(state, value).some(isBelow) ? this.candidates(state, value, now) : [];
  }

  /** Closes the moments between an element's push and now. They include every interval that begins after the push. */
  taken(state: State, element: number, now: number): void {
    if (element === NONE) {
      state.closed = [-Infinity, now - 1];
      return;
    }
    const pushed = this.#lastOpenMoment(state, element, now);
    const firstLater = state.closed.findIndex((moment, i) => i % 2 === 0 && moment > pushed);
    const earlier = firstLater < 0 ? state.closed : state.closed.slice(0, firstLater);
    state.closed = pushed + 1 < now ? [...earlier, pushed + 1, now - 1] : earlier;
  }

  #equalTo({ left }: State, value: number): readonly number[] {
    const values = this.#contents.value;
    return left.filter((element) => values[element] === value);
  }

  #isPresent(element: number, now: number): boolean {
    return (this.#contents.to[element] as number) < now;
  }

  /** `closed` holds the first and the last moment of each closed interval, in ascending order. */
  #firstOpenMoment({ closed }: State, element: number): number {
    let moment = (this.#contents.from[element] as number) + 1;
    for (let i = 0; i < closed.length; i += 2) {
      const begin = closed[i] as number;
      const end = closed[i + 1] as number;
      if (moment >= begin && moment <= end) moment = end + 1;
    }
    return moment;
  }

  #lastOpenMoment({ closed }: State, element: number, now: number): number {
    let moment = Math.min(this.#contents.to[element] as number, now);
    for (let i = closed.length - 2; i >= 0; i -= 2) {
      const begin = closed[i] as number;
      const end = closed[i + 1] as number;
      if (moment >= begin && moment <= end) moment = begin - 1;
    }
    return moment;
  }
}

/** Present elements come first, then those that can have been pushed latest, then those whose push ends first. */
function bestFirst(a: Candidate, b: Candidate): number {
  return Number(b.isPresent) - Number(a.isPresent) || b.last - a.last || a.pushEnd - b.pushEnd;
}

/** Whether y can take the place of x, so that a pop need not try to take y. */
function canBeTakenInstead(x: Candidate, y: Candidate): boolean {
  const isPushedNoEarlier = x.last >= y.last;
  const otherCanBeAsEarly = y.first <= x.first;
  const otherCanBeAsLate = x.isPresent || y.pushEnd >= x.pushEnd;
  return isPushedNoEarlier && otherCanBeAsEarly && otherCanBeAsLate;
}

/** For each removal, finds the last insertion of its value that begins before it ends, and returns that position. */
function lastInsertions({ events }: ObjectHistory, { element, wants, value: values }: Contents): Int32Array {
  const last = new Int32Array(element.length).fill(-1);
  const begun = new Map<number, number>();
  for (const [position, event] of events.entries()) {
    const op = event >> 1;
    if (element[op] !== NONE) {
      if ((event & 1) === 0) begun.set(values[element[op] as number] as number, position);
    } else if ((event & 1) === 1) last[op] = begun.get(wants[op] as number) ?? -1;
  }
  return last;
}
