/** Finds the records that a log may have had before its history began. */
import { canonical, groupBy, isRecord, STEPPED, type Operation } from '../../src/internal.js';

/** A record as a send or a poll shows it. */
export interface LogRecord {
  readonly partition: string;
  /** NaN if it is not known. */
  readonly offset: number;
  readonly value: unknown;
  readonly isSend: boolean;
}

/** The records in front of each partition that none of its sends accounts for. */
export function earlierRecords(operations: readonly Operation[]): readonly LogRecord[] {
  const records = operations.flatMap(recordsOf);
  const earlier = [...groupBy(records, ({ partition }) => partition).values()].flatMap(inFront);
  const sent = valuesOf(records.filter(({ isSend }) => isSend));
  // One record that was sent is more likely a duplicate, or in the wrong partition.
  const values = valuesOf(earlier);
  return values.size === 1 && values.isSubsetOf(sent) ? [] : earlier;
}

/** The records before the first confirmed one, without those at the end that sends without an offset explain. */
function inFront(records: readonly LogRecord[]): readonly LogRecord[] {
  const placed = records.filter(({ offset }) => !Number.isNaN(offset)).sort((a, b) => a.offset - b.offset);
  const confirmed = placed.filter(({ isSend }) => isSend);
  const unplaced = valuesOf(records.filter(({ isSend }) => isSend)).difference(valuesOf(confirmed));
  const before = placed.filter(({ offset }) => offset < (confirmed[0]?.offset ?? Infinity));
  const distinct = [...new Map(before.map((one) => [one.offset, one])).values()];
  return distinct.slice(0, distinct.findLastIndex(({ value }) => !unplaced.has(canonical(value))) + 1);
}

function valuesOf(records: readonly LogRecord[]): ReadonlySet<string> {
  return new Set(records.map(({ value }) => canonical(value)));
}

function recordsOf({ invoke: { f, key, value }, completion }: Operation): readonly LogRecord[] {
  if (!STEPPED.includes(f) && f !== 'consume') return [];
  const result = completion?.type === 'ok' ? completion.value : null;
  if (key !== undefined && !Array.isArray(value))
    return f === 'send' ? [recordOf(key, [result, value], true)] : polled(key, result);
  const sends = listsIn(value).flatMap(([step, to, sent]) => (step === 'send' ? recordOf(to, [null, sent], true) : []));
  const answers = listsIn(result).flatMap(([step, subject, pair]) => {
    if (step === 'send') return listsIn([pair]).map((placed) => recordOf(subject, placed, true));
    return isRecord(subject) ? Object.entries(subject).flatMap(([from, pairs]) => polled(from, pairs)) : [];
  });
  return [...sends, ...answers];
}

function polled(partition: unknown, pairs: unknown): readonly LogRecord[] {
  return listsIn(pairs).map((pair) => recordOf(partition, pair, false));
}

function recordOf(partition: unknown, [offset, value]: readonly unknown[], isSend: boolean): LogRecord {
  return { partition: String(partition), offset: Number(offset ?? NaN), value, isSend };
}

function listsIn(value: unknown): readonly (readonly unknown[])[] {
  return Array.isArray(value) ? value.filter(Array.isArray) : [];
}
