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

/** The records that no client has sent, and that precede all those of their partition that one has sent. */
export function earlierRecords(operations: readonly Operation[]): readonly LogRecord[] {
  const records = operations.flatMap(recordsOf);
  const sent = new Set(records.filter(({ isSend }) => isSend).map(({ value }) => canonical(value)));
  return [...groupBy(records, ({ partition }) => partition).values()].flatMap((ofPartition) => {
    const placed = ofPartition.filter(({ offset }) => !Number.isNaN(offset)).sort((a, b) => a.offset - b.offset);
    const firstSent = placed.find(({ value }) => sent.has(canonical(value)))?.offset ?? Infinity;
    return [...new Map(placed.filter(({ offset }) => offset < firstSent).map((one) => [one.offset, one])).values()];
  });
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
