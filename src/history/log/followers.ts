/**
 * The followers of a log work beside a run's clients, and their events are stored inside notes. An empty poll succeeds
 * even at a node that is cut off, so as a client's event it would pass for a sign that the node serves.
 */
import type { Op } from '../op.js';

/** The process of these notes, and the name of their checker. */
export const FOLLOWERS = 'followers';
/** No workload uses this partition, so the workload's records stay if a system can trim one partition alone. */
export const FOLLOWED_PARTITION = 'followed';
/** The code of a poll that failed because its offset has been discarded. */
export const COMPACTED = 'compacted';
/** The runner's note on a follower that has got neither records nor an error for the whole time to recover. */
export const SILENT_FOLLOWER = 'silent-follower';
/** The longest pause between two polls of a follower. */
export const LONGEST_FOLLOWER_PAUSE_MS = 10_000;

export interface SilentFollowerNote {
  readonly node: string;
  /** How long it has been silent, and how many records its node has confirmed meanwhile. */
  readonly silentMs: number;
  readonly records: number;
}

/** The events that these notes hold, each with the index and the time of its note. */
export function followerEventsIn(notes: readonly Op[]): readonly Op[] {
  const own = notes.filter(({ process }) => process === FOLLOWERS);
  return own.map(({ index, time, value }) => ({ ...(value as Op), index, time }));
}
