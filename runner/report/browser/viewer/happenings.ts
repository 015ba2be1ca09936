/** The lines that the log has for the tracks above it, and for the incident. */
import type { Track } from './format.js';
import type { Run } from './load.js';

/** The log passes over a shorter time in which a node gave no answer, in microseconds. */
const BRIEF_SILENCE = 1e6;

/** The tracks whose spans get only one line. The next phase ends a phase, and a hit says how long it lasts. */
const WITHOUT_END: readonly string[] = ['phase', 'hit'];

type TrackSpan = Track['spans'][number];

export interface Happening {
  readonly time: number;
  readonly source: string;
  readonly words: string;
  /** The CSS classes: an outcome, `fault`, `leader`, `role`, `admin`, `phase`, `incident` or `log`. */
  readonly look: string;
}

/** The starts and ends of faults, roles, leaderships and phases, in no particular order. */
export function happeningsOf(run: Run): readonly Happening[] {
  const ofTracks = run.tracks.flatMap((track) => {
    if (track.group === 'node') return [];
    return track.group === 'role' ? roleChanges(track, run.end) : startsAndEnds(track, run.end);
  });
  if (run.incident === undefined) return ofTracks;
  const { time, source, words } = run.incident;
  return [...ofTracks, { time, source, words: `✗ ${words}`, look: 'incident' }];
}

/** A leader that falls silent has not stepped down, so its last line only says when it was last seen. */
export function roleChanges({ label: source, spans }: Track, end: number): readonly Happening[] {
  return spans.flatMap((span, n) => {
    const [from, to, words, kind] = span;
    const before = spans[n - 1];
    const isNews = !adjoins(before, span) || before?.[2] !== words;
    const isLost = kind === 'leads' && to < end && !adjoins(span, spans[n + 1]);
    const look = kind === 'leads' ? 'leader' : 'role';
    return [
      ...(isNews ? [{ time: from, source, words: `role: ${words}`, look }] : []),
      ...(isLost ? [{ time: to, source, words: `last seen as ${words}`, look: 'role' }] : []),
    ];
  });
}

function adjoins(first: TrackSpan | undefined, second: TrackSpan | undefined): boolean {
  return first !== undefined && second !== undefined && second[0] - first[1] < BRIEF_SILENCE;
}

function startsAndEnds({ label: source, group, spans }: Track, end: number): readonly Happening[] {
  const look = group === 'hit' ? 'fault' : group;
  return spans.flatMap(([from, to, words], n) => {
    const start = { time: from, source, words: startWords(group, words), look };
    // A leader may well go on leading after its successor has been seen.
    const isReplaced = group === 'leader' && spans[n + 1]?.[0] === to;
    if (WITHOUT_END.includes(group) || to >= end || isReplaced) return [start];
    const change = group === 'leader' ? 'no longer seen to lead' : 'ended';
    return [start, { time: to, source, words: `${change}: ${words}`, look }];
  });
}

function startWords(group: Track['group'], words: string): string {
  if (group === 'hit') return words;
  if (group === 'phase') return `phase: ${words}`;
  return group === 'leader' ? `leads: ${words}` : `began: ${words}`;
}
