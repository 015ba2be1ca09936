import { DIRTY_READS, isRunnerNote, NS_PER_MS, showMs, type History, type Key } from '../../src/internal.js';
import { listOf } from '../shared/words.js';
import { Elements } from './elements.js';
import { endingOf, endOf, isDone, readerOf, type Done, type Ending, type Setting } from './final-reads.js';
import { EVENTUAL_WRITES, isCounter, type EventualModel } from './promise.js';
import type { Outcome, Subject } from './subject.js';
import { Totals } from './totals.js';

/** The operations on one key. */
export interface Part {
  readonly key: Key | undefined;
  readonly reads: readonly Done[];
  readonly subject: Subject;
  readonly ending: Ending;
  readonly acknowledged: number;
  /** When the last acknowledged write ended. */
  readonly lastWriteAt: number;
}

/** Builds each part when its turn comes, because those of a long run do not fit in memory together. */
export function* partsOf(history: History, model: EventualModel, initial: unknown, setting: Setting): Iterable<Part> {
  const writeNames: readonly string[] = EVENTUAL_WRITES[model];
  const isDirty = history.notes.some((note) => isRunnerNote(note, DIRTY_READS));
  for (const [key, operations] of history.clientsByKey) {
    const ofKey = [...operations];
    const writes = ofKey.filter(({ invoke }) => writeNames.includes(invoke.f));
    const reads = ofKey.filter(({ invoke }) => invoke.f === 'read');
    const done = reads.filter(isDone);
    const subject = isCounter(model)
      ? new Totals(writes, done, initial, isDirty)
      : new Elements(model !== 'set', writes, done, initial, isDirty);
    const acknowledged = writes.filter(isDone);
    const lastWriteAt = acknowledged.reduce((time, write) => Math.max(time, endOf(write)), -Infinity);
    const ending = endingOf(writes, reads, setting);
    yield { key, reads: done, subject, ending, acknowledged: acknowledged.length, lastWriteAt };
  }
}

/**
 * Judges the last reads of one key. If they are wrong when taken at face value, they are judged again with allowance
 * for lag. `patience` is how long after a write or the healing a read may lack it, in nanoseconds.
 */
export function judgePart({ subject, ending }: Part, setting: Setting, patience: number): Outcome {
  const { final, early } = ending;
  const last = [...final, ...early].sort((a, b) => a.invoke.index - b.invoke.index);
  const strict = subject.judge(last, [], Infinity);
  if (!isWrong(strict) && strict.doubt === undefined) return { findings: [], doubt: missingReads(ending) };

  const cutoff = cutoffOf(ending, setting, patience);
  const allowsNothing = early.length === 0 && cutoff === Infinity;
  const lenient = allowsNothing ? strict : subject.judge(final, early, cutoff);
  if (isWrong(lenient)) return lenient;
  if (!isWrong(strict)) return strict;
  return { findings: [], doubt: `the last reads are incomplete or differ, but ${excuseOf(ending, setting, patience)}` };
}

function missingReads({ final, early, unread }: Ending): string | undefined {
  const when = 'after the last write and the last fault';
  if (final.length + early.length === 0) return `no read came ${when}`;
  if (unread.length > 0) return `${listOf(unread)} did not answer a read ${when}`;
  return undefined;
}

/** The time before which a write must have ended for the final reads to owe it. Soon after a fault, they owe none. */
function cutoffOf({ final }: Ending, { healing }: Setting, patience: number): number {
  if (patience === 0) return Infinity;
  const cutoff = (final[0]?.invoke.time ?? 0) - patience;
  const healedAt = healing.last?.time ?? -Infinity;
  return cutoff > healedAt ? cutoff : -Infinity;
}

/** Why the last reads may be wrong without a violation. */
function excuseOf({ early }: Ending, { healing: { unhealed }, run }: Setting, patience: number): string {
  const wait = showMs(patience / NS_PER_MS);
  if (unhealed !== undefined) return `a fault (${unhealed.f}, event ${unhealed.index}) was never healed`;
  if (run !== undefined) return `the nodes had less than ${wait} (--liveness-bound) to catch up`;
  if (early.length > 0)
    return `the last read of ${listOf(early.map(readerOf))} is not final: it is not marked, or it overlaps a write`;
  return `they came within ${wait} of a write or fault, and reads may lag that long here`;
}

export function isWrong({ findings, lost = [] }: Outcome): boolean {
  return findings.length + lost.length > 0;
}
