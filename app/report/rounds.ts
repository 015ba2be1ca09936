import { showSpan } from '../analysis/round-words.js';
import { plural } from '../shared/text.js';
import type { PlayedRounds } from '../store/rounds.js';
import type { StoredResults } from '../store/schema.js';

/** What the rounds achieved, in one line. It gives the length of an election only if that was measured. */
export function roundsLine({ failovers, aimed, list, measured, unitMs, loadMs }: PlayedRounds): string {
  const played = `${plural(list.length, 'round')} of faults`;
  if (failovers === undefined || failovers + aimed === 0) return `The run had ${played} in ${showSpan(loadMs)}.`;
  const length = measured === true ? ` A failover takes ${showSpan(unitMs)}.` : '';
  return `${failovers} of ${played} caused at least one failover.${length}`;
}

/** Says why the load ended before its time, if it did. */
export function earlyEndText(results: StoredResults): string | undefined {
  const { endedEarly, rounds } = results;
  if (endedEarly !== undefined) return `Ended early by --fail-fast, at event #${endedEarly.event}.`;
  const loadMs = results.shortenedToMs ?? (rounds?.shortened && rounds.loadMs);
  if (loadMs === undefined) return undefined;
  return `The test stopped after ${showSpan(loadMs)} because it found a violation. Set --time to keep going.`;
}

/** Says what is left for other runs, if anything. Only the full text says how to get steered elections. */
export function unreachedText({ unreached = [], racesNote }: PlayedRounds, isFull = false): string | undefined {
  const note = isFull ? racesNote : racesNote && briefReason(racesNote);
  const sentences = [
    ...(unreached.length === 0 ? [] : [`Faults not tested in this run: ${unreached.join(', ')}.`]),
    ...(note === undefined ? [] : [`Races in elections were not tested, because ${note}`]),
  ];
  return sentences.length === 0 ? undefined : sentences.join(' ');
}

/** Drops the remedy. Of "cannot do this without that: a tool is missing", it keeps only the last part. */
function briefReason(note: string): string {
  return note.replace(/\. .*/s, '.').replace(/^[^:]* without [^:]*: /, '');
}
