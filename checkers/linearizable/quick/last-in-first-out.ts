import type { ObjectHistory } from '../object-history.js';
import type { Contents, Discipline, State } from './replay.js';
import { NONE } from './shared.js';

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
  const { from, to, value: values, wants } = contents;
  const lastInserted = lastInsertions(history, contents);
  const isThere = (element: number, now: number): boolean => (to[element] as number) < now;
  const last = ({ closed }: State, element: number, now: number): number => {
    let moment = Math.min(to[element] as number, now);
    for (let i = closed.length - 2; i >= 0; i -= 2) {
      const [begin, end] = [closed[i] as number, closed[i + 1] as number];
      if (moment >= begin && moment <= end) moment = begin - 1;
    }
    return moment;
  };
  const first = ({ closed }: State, element: number): number => {
    let moment = (from[element] as number) + 1;
    for (let i = 0; i < closed.length; i += 2) {
      const [begin, end] = [closed[i] as number, closed[i + 1] as number];
      if (moment >= begin && moment <= end) moment = end + 1;
    }
    return moment;
  };
  const equalTo = ({ left }: State, value: number): readonly number[] =>
    left.filter((element) => values[element] === value);
  const above = (state: State, element: number, now: number): number => {
    const moment = element === NONE ? -Infinity : last(state, element, now);
    let found = NONE;
    let highest = moment;
    for (const other of state.left) {
      if (other === element || !isThere(other, now)) continue;
      const at = first(state, other);
      if (at > highest) [found, highest] = [other, at];
    }
    return found;
  };
  const candidates = (state: State, value: number, now: number): readonly number[] => {
    const equal = equalTo(state, value).map((element) => ({
      element,
      there: isThere(element, now),
      begins: first(state, element),
      at: last(state, element, now),
      ends: to[element] as number,
    }));
    equal.sort((a, b) => Number(b.there) - Number(a.there) || b.at - a.at || a.ends - b.ends);
    const isBetter = (one: (typeof equal)[number], other: (typeof equal)[number]): boolean =>
      one.at >= other.at && other.begins <= one.begins && (one.there || other.ends >= one.ends);
    const kept = equal.filter((one, i) => !equal.slice(0, i).some((other) => isBetter(other, one)));
    return kept.map(({ element }) => element);
  };
  return {
    candidates,
    blocker: (state, _op, element, now) => above(state, element, now),
    atOnce: (state, op, now) => {
      const equal = equalTo(state, wants[op] as number);
      return equal.length === 1 && (lastInserted[op] as number) < now ? (equal[0] as number) : NONE;
    },
    urgent: (state, element, op, now) => {
      const begins = first(state, element);
      const isBelow = (other: number): boolean => isThere(other, now) && last(state, other, now) < begins;
      // The first element taken may lie above, with only the next equal element below.
      const value = wants[op] as number;
      return equalTo(state, value).some(isBelow) ? candidates(state, value, now) : [];
    },
    taken: (state, element, now) => {
      if (element === NONE) {
        state.closed = [-Infinity, now - 1];
        return;
      }
      const moment = last(state, element, now);
      const before = state.closed.findIndex((at, i) => i % 2 === 0 && at > moment);
      const kept = before < 0 ? state.closed : state.closed.slice(0, before);
      state.closed = moment + 1 < now ? [...kept, moment + 1, now - 1] : kept;
    },
  };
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
