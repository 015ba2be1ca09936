import { countRankedBelow } from '../shared/sorted.js';
import type { Order } from './promises.js';

/** Columns by message. `sent` and `confirmed` are indices of events; a message in doubt is confirmed after all. */
export interface Arrivals {
  readonly producer: ArrayLike<number>;
  readonly sent: ArrayLike<number>;
  readonly confirmed: ArrayLike<number>;
  /** The bounds of its arrival: the begin and the end of its first delivery, or twice its offset. */
  readonly from: ArrayLike<number>;
  readonly to: ArrayLike<number>;
}

/** `late` was confirmed before `early` was sent, yet `early` arrived before it. */
export interface Overtaking {
  readonly late: number;
  readonly early: number;
}

/**
 * Finds every message of one queue or partition that was overtaken, with the first message that overtook it. Leave out
 * those that were sent more than once. Takes linear time if `messages` are almost in the order of their arrival.
 */
export function overtakings(messages: readonly number[], arrivals: Arrivals, order: Order): Overtaking[] {
  if (order === 'any' || messages.length < 2) return [];
  const { producer, sent, confirmed, from, to } = arrivals;
  const sortedBy = (place: ArrayLike<number>): number[] =>
    messages.toSorted((a, b) => (place[a] as number) - (place[b] as number));
  const begun = sortedBy(from);
  const ended = to === from ? begun : sortedBy(to);
  // For each producer, the arrived messages that were sent later than all that arrived before them.
  const fronts = new Map<number, number[]>();
  const frontOf = (message: number): number[] => {
    const name = order === 'fifo' ? 0 : (producer[message] as number);
    let front = fronts.get(name);
    if (front === undefined) {
      front = [];
      fronts.set(name, front);
    }
    return front;
  };
  const latest = (front: readonly number[]): number =>
    front.length === 0 ? -1 : (sent[front[front.length - 1] as number] as number);
  const pairs: Overtaking[] = [];
  let next = 0;
  for (const late of begun) {
    for (; next < ended.length && (to[ended[next] as number] as number) < (from[late] as number); next++) {
      const early = ended[next] as number;
      const front = frontOf(early);
      if ((sent[early] as number) > latest(front)) front.push(early);
    }
    const front = frontOf(late);
    const since = confirmed[late] as number;
    if (latest(front) > since) pairs.push({ late, early: front[countRankedBelow(front, sent, since + 1)] as number });
  }
  return pairs;
}
