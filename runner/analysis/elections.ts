/** The leaders that a run saw take office. Nodes are polled, so each was elected a little before it was seen. */
import { claimNote, leaderNote, type LeaderNote } from '../../src/history/notes.js';
import { SpanIndex } from '../../src/history/spans.js';
import { compareTerms } from '../../src/history/terms.js';
import type { AnalyzedHistory } from './analyzed-history.js';
import { isDown, type FaultSpan } from './spans.js';

export interface Election extends LeaderNote {
  readonly time: number;
  /** The term of the leader before it, if that was higher. */
  readonly fellFrom?: string;
}

/** In order of time. A node's own claim often comes before the monitor's note of the same election. */
export function electionsOf({ notes, spans }: AnalyzedHistory): readonly Election[] {
  const elections: Election[] = [];
  const latest = new Map<string | undefined, Election>();
  const faults = new SpanIndex(spans.faults, ({ from, ending }) => [from, ending]);
  for (const op of notes) {
    const note = leaderNote(op) ?? claimNote(op);
    if (note === undefined) continue;
    const { time } = op;
    const previous = latest.get(note.group);
    const order = previous === undefined || previous.counted ? 1 : compareTerms(note.term, previous.term);
    const since = previous?.time ?? 0;
    const isRestart = (one: FaultSpan): boolean => one.from < time && one.ending > since && isDown(one, note.node);
    const isKnown = previous?.node === note.node && previous.term === note.term;
    // Without a restart, a lower term is that of a deposed leader that answered late.
    if ((isKnown || order < 0) && !faults.touching(since, time).some(isRestart)) continue;
    const election = { ...note, time, ...(previous && order < 0 && { fellFrom: previous.term }) };
    elections.push(election);
    latest.set(note.group, election);
  }
  return elections;
}
