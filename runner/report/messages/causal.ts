import type { TracedMessage } from '../../../src/history/trace.js';
import { arrived } from './input.js';

/** The interval of an operation on its client's lane. */
export interface Stretch {
  readonly lane: string;
  readonly fromNs: number;
  readonly toNs: number;
}

/**
 * Returns the messages that may have carried an operation: those causally after its invocation and before its
 * completion (Lamport's happened-before, CACM 21(7), 1978, with lanes as processes). Lost messages never count.
 * `messages` must be in order of sending.
 */
export function messagesBetween(
  messages: readonly TracedMessage[],
  { lane, fromNs, toNs }: Stretch,
): ReadonlySet<TracedMessage> {
  const inside = messages.filter(arrived).filter(({ sentNs, arrivedNs }) => sentNs >= fromNs && arrivedNs <= toNs);
  const reached = new Map([[lane, fromNs]]);
  const after = inside.filter(({ from, to, sentNs, arrivedNs }) => {
    if ((reached.get(from) ?? Infinity) > sentNs) return false;
    reached.set(to, Math.min(reached.get(to) ?? Infinity, arrivedNs));
    return true;
  });
  const needed = new Map([[lane, toNs]]);
  const both = [...after]
    .sort((a, b) => b.arrivedNs - a.arrivedNs)
    .filter(({ from, to, sentNs, arrivedNs }) => {
      if ((needed.get(to) ?? -Infinity) < arrivedNs) return false;
      needed.set(from, Math.max(needed.get(from) ?? -Infinity, sentNs));
      return true;
    });
  return new Set(both);
}
