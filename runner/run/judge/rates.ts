/** What the bursts and the contention of a load have reached. */
import type { Op } from '../../../src/history/op.js';
import { plural } from '../../shared/text.js';
import { burstNote } from '../../store/burst-note.js';
import { contentionNote } from '../../store/contention-note.js';
import type { StoredResults } from '../../store/schema.js';

/** Undefined if no round had a burst. */
export function burstsIn(notes: readonly Op[]): StoredResults['bursts'] {
  const rates = burstRates(notes).toSorted((a, b) => a - b);
  const median = rates[rates.length >> 1];
  if (median === undefined) return undefined;
  return { count: rates.length, medianOkPerSecond: median, mostOkPerSecond: Math.max(...rates) };
}

/** Undefined if the load had no contention. */
export function contentionIn(notes: readonly Op[]): StoredResults['contention'] {
  return notes.flatMap((op) => contentionNote(op) ?? [])[0];
}

/** What the account of a round says about its burst, given the notes of that round. */
export function burstSentences(notes: readonly Op[]): readonly string[] {
  return burstRates(notes).map((rate) => `The round began with a burst of ${plural(rate, 'operation')} a second.`);
}

function burstRates(notes: readonly Op[]): readonly number[] {
  return notes.flatMap((op) => burstNote(op)?.okPerSecond ?? []);
}
