/** Whether a file can go on where others have ended, as in a rotated log. */
import { contradictionOf } from '../../../src/history/completions.js';
import type { ProcessId } from '../../../src/history/op.js';
import type { Part, Stint } from './part.js';
import type { Span } from './times.js';

/** The last stint of each client in some files that follow one another. */
export type LastStints = ReadonlyMap<ProcessId, Stint>;

/** How late a record may be logged, as a part of the time that its file covers. */
const MAX_LATE = 0.01;

/** Whether a stint begins with the completion of a call that an earlier file must have. */
export function beginsInCall({ part, first, client, isClient }: Stint): boolean {
  if (part.columns.isInvoke(first)) return false;
  return typeof client === 'number' || (isClient && part.columns.isDecisive(first));
}

export function endsInCall({ part, last }: Stint): boolean {
  return part.columns.isInvoke(last);
}

export function lastStintsOf({ stints }: Part): Map<ProcessId, Stint> {
  return new Map(stints.map((stint) => [stint.client, stint]));
}

/** Whether the first event of a stint completes the call with which another one ends. */
export function completes(stint: Stint, earlier: Stint | undefined): boolean {
  if (earlier === undefined || earlier.part.operations !== undefined) return false;
  if (!endsInCall(earlier) || stint.part.columns.isInvoke(stint.first)) return false;
  const completion = stint.part.eventAt(stint.first);
  return contradictionOf(earlier.part.eventAt(earlier.last), completion) === undefined;
}

/** Whether each client of a file begins only after it has ended in the earlier files. */
export function keepsOrder(earlier: LastStints, { stints, columns: { time } }: Part): boolean {
  return stints.every(({ client, isClient, first }) => {
    const last = isClient ? earlier.get(client)?.last : undefined;
    return last === undefined || (time[last] as number) <= (time[first] as number);
  });
}

/** Whether a client invokes an operation in a file, although it has one open in the earlier files of events. */
export function restarts(earlier: LastStints, { stints, columns }: Part): boolean {
  return stints.some(({ client, isClient, first }) => {
    const before = earlier.get(client);
    const isOpen = before !== undefined && before.part.operations === undefined && endsInCall(before);
    return isClient && isOpen && columns.isInvoke(first);
  });
}

/**
 * Whether one log can have the records of both files in this order. A whole operation is logged when it ends or
 * begins, so such files overlap by the calls that were open at the cut.
 */
export function follows(earlier: Span, later: Span): boolean {
  return overlapOf(earlier, later) <= 0;
}

/** Like `follows`, but allows for threads that log a little late. */
export function nearlyFollows(earlier: Span, later: Span): boolean {
  const shorter = Math.min(earlier.last - earlier.first, later.last - later.first);
  return overlapOf(earlier, later) <= MAX_LATE * shorter;
}

function overlapOf(earlier: Span, later: Span): number {
  if (earlier.part.operations === undefined || later.part.operations === undefined) return earlier.last - later.first;
  const ofStarts = earlier.starts[1] - later.starts[0];
  const ofEnds = earlier.ends[1] - later.ends[0];
  // A file may have only calls that never returned.
  return Number.isFinite(ofEnds) ? Math.min(ofStarts, ofEnds) : ofStarts;
}
