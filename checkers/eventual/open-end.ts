/**
 * Judges a history file whose writes go on until it ends, as in Jepsen's `set-full`. Without final reads, an element
 * that is missing may still arrive. It counts as lost only if it had spread, and then stayed away from every reader
 * for much longer than anything lagged, while later writes arrived.
 */
import { groupBy, plural, type Key } from '../../src/internal.js';
import { brief, type Finding } from '../shared/brief.js';
import { countBelow } from '../shared/sorted.js';
import { eventsOf, listOf, showOperation, showSpan, showValue } from '../shared/words.js';
import { endOf, isRetired, readerOf, type Done, type Setting } from './final-reads.js';
import type { Part } from './keys.js';
import type { Absence, Outcome } from './subject.js';

/** An element must stay away for this many times the longest lag of the history. */
const LAG_FACTOR = 2;
/** Each reader must miss it this often, because a single read may have gone to a replica that is behind. */
const LEAST_READS = 2;

/** The longest time for which a write that did arrive was missing, faults included, in nanoseconds. */
export function longestLag(parts: readonly Part[]): number {
  return parts
    .flatMap(({ subject }) => subject.lags ?? [])
    .reduce((longest, { write, lacking }) => Math.max(longest, (lacking?.invoke.time ?? -Infinity) - endOf(write)), 0);
}

/**
 * A load that simply stops may happen to end with a read. That is no final read if other readers made none, and if it
 * follows the last write as closely as reads that lagged.
 */
export function withoutChanceEnding(part: Part, { run, hasMarks }: Setting, lag: number): Part {
  const { final, early, unread } = part.ending;
  const last = final.at(-1);
  if (run !== undefined || hasMarks || last === undefined) return part;
  const hasReaderStopped = part.reads.some((read) => unread.includes(readerOf(read)));
  const mayLag = last.invoke.time - part.lastWriteAt < LAG_FACTOR * lag;
  if (!hasReaderStopped || !mayLag) return part;
  return { ...part, ending: { final: [], early: [...early, ...final], unread } };
}

/** Adds to the outcome of a key whose last reads prove nothing: a finding, or the elements that may be lost. */
export function withAbsences(outcome: Outcome, part: Part, setting: Setting, lag: number): Outcome {
  const suspected = overtakenIn(part.reads.slice(-1), part, lag);
  if (suspected.length === 0) return outcome;

  const byReader = [...groupBy(part.reads, readerOf).values()];
  const readers = byReader.filter((reads) => !isRetired(reads.at(-1) as Done, setting));
  const last = readers.map((reads) => reads.at(-1) as Done).sort((a, b) => a.invoke.index - b.invoke.index);
  const readTimes = part.reads.map(({ invoke }) => invoke.time);
  // A fault may hide the only replica that has an element.
  const isMissedInCalm = (since: number): boolean =>
    setting.healing.calms.some((calm) => {
      const from = Math.max(calm.from, since);
      const to = Math.min(calm.to, last[0]?.invoke.time ?? since);
      const reads = countBelow(readTimes, calm.to) - countBelow(readTimes, from);
      return to - from > LAG_FACTOR * lag && reads >= LEAST_READS * readers.length;
    });
  const isGone = (absence: Absence): boolean => {
    const { index, time } = lastSignOf(absence).completion;
    const hasSpread = new Set(absence.shown.map(readerOf)).size >= Math.min(2, readers.length);
    const isMissedByAll = readers.every((reads) => (reads.at(-LEAST_READS)?.invoke.index ?? -1) > index);
    return hasSpread && isMissedByAll && isMissedInCalm(time);
  };
  const gone = overtakenIn(last, part, lag).filter(isGone);
  return gone.length > 0 ? { findings: [vanished(gone, last)] } : { ...outcome, suspected };
}

/** The elements that some reads lack, although they have later writes and came after the longest lag. */
function overtakenIn(reads: readonly Done[], { subject }: Part, lag: number): readonly Absence[] {
  const [earliest] = reads;
  if (earliest === undefined || subject.absentFrom === undefined) return [];
  return subject.absentFrom(reads).filter((absence) => {
    const { index, time } = lastSignOf(absence).completion;
    return index < absence.newestWrite && earliest.invoke.time - time > lag;
  });
}

/** The last read that has an element, or else its acknowledged write. */
function lastSignOf({ shown, acknowledged }: Absence): Done {
  return (shown.at(-1) ?? acknowledged) as Done;
}

function vanished(gone: readonly Absence[], last: readonly Done[]): Finding {
  const { value, write, shown } = gone[0] as Absence;
  const sighting = shown.at(-1) as Done;
  const culprit = last.at(-1) as Done;
  const more = gone.length === 1 ? '' : ` The same goes for ${plural(gone.length - 1, 'more element')}.`;
  const readers = listOf([...new Set(shown.map(readerOf))], 3);
  return {
    kind: 'vanished',
    message:
      `${showValue(value)}, from ${showOperation(write)}, was read by ${readers}, the last time in ` +
      `${showSpan(sighting)}. No later read has it, such as ${showSpan(culprit)}, although every reader has seen ` +
      `later writes, and no write that arrived took half as long.${more}`,
    ...brief(culprit, 'Reads showed {0} {for key}, but then it was gone for good, while later writes arrived.', value),
    ops: eventsOf([write, sighting, culprit]),
    tally: plural(gone.length, 'element'),
  };
}

/** Names elements that may be lost, as a clause for the reason why there is no verdict. */
export function suspicionWords(suspected: readonly Absence[], key: Key | undefined): string {
  const wereRead = suspected.filter(({ shown }) => shown.length > 0);
  const named = wereRead.length > 0 ? wereRead : suspected;
  const values = listOf(named.map(({ value }) => showValue(value)));
  const where = key === undefined ? '' : ` of key ${key}`;
  const fate = wereRead.length > 0 ? 'read and then never again' : 'acknowledged but never read';
  return `${values}${where} ${named.length === 1 ? 'was' : 'were'} ${fate}, although later writes arrived`;
}
