import { groupBy } from '../../src/history/group-by.js';
import type { Miss } from '../../src/history/rounds.js';
import { NS_PER_MS } from '../../src/time/clock.js';
import { MISS_WORDS } from '../analysis/miss-words.js';
import { showSpan } from '../analysis/round-words.js';
import { andList, plural, showCount, showTime } from '../shared/text.js';
import { COMPLETE } from '../store/families.js';
import type { PlayedRounds } from '../store/rounds.js';
import type { StoredPlan, StoredResults } from '../store/schema.js';
import { isOpenEnded } from '../store/timing.js';

/** At a higher rate than this, the history of a complete run may not fit into memory. */
const LONG_RUN_RATE = 200;
const NOTABLE_START_MS = 1000;
/** The last of these hides the most bugs. */
const BY_URGENCY: readonly Miss[] = ['lease', 'known-log-limit', 'snapshot', 'compaction', 'known-leader', 'overlap'];

/** What the rounds achieved, in one line. It gives the length of an election only if that was measured. */
export function roundsLine({ failovers, aimed, list, measured, unitMs, loadMs }: PlayedRounds): string {
  const played = `${plural(list.length, 'round')} of faults`;
  if (failovers === undefined || failovers + aimed === 0) return `The run had ${played} in ${showSpan(loadMs)}.`;
  const length = measured === true ? ` A failover takes ${showSpan(unitMs)}.` : '';
  return `${showCount(failovers)} of ${played} caused at least one failover.${length}`;
}

/** Says why the load ended before its time, if it did. */
export function earlyEndText(results: StoredResults): string | undefined {
  const { rounds } = results;
  const loadMs = results.shortenedToMs ?? (rounds?.shortened && rounds.loadMs);
  if (loadMs === undefined) return undefined;
  const length = loadWords(loadMs, results.shortenedLoadBeganMs);
  return `The load ended after ${length} because of a violation.`;
}

/** The times of findings include the start of the nodes. If that took long, a length alone would contradict them. */
function loadWords(loadMs: number, beganMs = 0): string {
  if (beganMs < NOTABLE_START_MS) return showSpan(loadMs);
  const from = showTime(beganMs * NS_PER_MS, 1);
  const to = showTime((beganMs + loadMs) * NS_PER_MS, 1);
  return `${showSpan(loadMs)} (from ${from} to ${to})`;
}

/** Says what is left for other runs, if anything. Only the full text says how to get steered elections. */
export function untestedText(rounds: PlayedRounds, isFull = false): string | undefined {
  const { racesNote } = rounds;
  const note = isFull ? racesNote : racesNote && briefReason(racesNote);
  const gaps = gapsIn(rounds, isFull);
  const { missingExports = [], compactFailure } = rounds.untested ?? {};
  const sentences = [
    ...(gaps.length === 0 ? [] : [`Not tested: ${gaps.join('; ')}.`]),
    ...missedGroups(rounds)
      .slice(0, isFull ? Infinity : 1)
      .map(missedText),
    ...(missingExports.length === 0 ? [] : [`To test more, export ${andList(missingExports)} from the client file.`]),
    ...(compactFailure === undefined ? [] : [`No compaction succeeded (${compactFailure}).`]),
    ...(note === undefined ? [] : [`Races in elections were not tested, because ${note}`]),
  ];
  return sentences.length === 0 ? undefined : sentences.join(' ');
}

/** Sequences that were played, and did not count for the same reason. */
export interface MissedGroup {
  readonly miss: Miss;
  readonly sequences: readonly string[];
}

/** The reasons that the user can do something about come first. */
export function missedGroups({ untested }: PlayedRounds): readonly MissedGroup[] {
  const groups = [...groupBy(untested?.missed ?? [], ({ miss }) => miss)].map(([miss, alike]) => ({
    miss,
    sequences: alike.map(({ sequence }) => sequence),
  }));
  return groups.toSorted((a, b) => BY_URGENCY.indexOf(b.miss) - BY_URGENCY.indexOf(a.miss));
}

function missedText({ miss, sequences }: MissedGroup): string {
  const { why, remedy } = MISS_WORDS[miss];
  const [only, ...others] = sequences;
  const subject = others.length === 0 ? `The sequence ${only}` : plural(sequences.length, 'sequence');
  return `${subject} did not count, because ${why}. ${remedy}`;
}

function gapsIn({ unreached = [], untested }: PlayedRounds, namesSequences: boolean): readonly string[] {
  const { sequences = [], allSequences = 0, longestLag, neededLag } = untested ?? {};
  const { membership, longestPauseMs = 0, leaseMs } = untested ?? {};
  const faults = unreached.filter((name) => name !== 'members' || membership !== true);
  const names = namesSequences ? ` (${sequences.join(', ')})` : '';
  const gaps: string[] = [];
  if (sequences.length > 0) gaps.push(`${sequences.length} of ${plural(allSequences, 'fault sequence')}${names}`);
  if (faults.length > 0) gaps.push(`${andList(faults)} faults`);
  if (membership === true) gaps.push('membership changes');
  if (untested?.missingExports?.includes('transfer') === true) gaps.push('leader handovers');
  if (neededLag !== undefined) gaps.push(`snapshots, which need a lag of ${plural(neededLag, 'write')}`);
  else if (longestLag === 0) gaps.push('snapshots');
  else if (longestLag !== undefined) gaps.push(`snapshots, unless a lag of ${plural(longestLag, 'write')} needs one`);
  if (longestPauseMs > 0) gaps.push(`pauses over ${showSpan(longestPauseMs)}`);
  else if (untested?.longestPauseMs === 0 && !faults.includes('pause')) gaps.push('pauses');
  if (leaseMs !== undefined) gaps.push(`leases over ${showSpan(leaseMs)}`);
  return gaps;
}

/** The command that plays the sequences that a valid run has left out, if there are any. */
export function restCommand(plan: StoredPlan, results: StoredResults): string | undefined {
  const { command, schedule = [], rate } = plan;
  const sequences = results.rounds?.untested?.sequences ?? [];
  if (results.verdict !== 'valid' || sequences.length === 0 || command === '') return undefined;
  // A run that names its sequences has left none out.
  if (sequences.every((name) => schedule.includes(name))) return undefined;
  // What such a run has left out does not fit the system, or has missed its goal at every try.
  if (schedule.includes(COMPLETE) && isOpenEnded(plan)) return undefined;
  const dropped = ['--seed', '--time', '--part', '--budget', ...(rate > LONG_RUN_RATE ? ['--rate'] : [])];
  const open = dropped.reduce((text, flag) => text.replace(new RegExp(` ${flag} \\S+`), ''), command);
  return open.replace(` --schedule ${schedule.join()}`, ` --schedule ${COMPLETE}`);
}

/** Drops the remedy. Of "cannot do this without that: a tool is missing", it keeps only the last part. */
function briefReason(note: string): string {
  return note.replace(/\. .*/s, '.').replace(/^[^:]* without [^:]*: /, '');
}
