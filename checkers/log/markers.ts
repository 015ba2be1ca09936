import { NS_PER_MS, plural, type Anomaly, type Checker, type Operation } from '../../src/internal.js';
import { shorten } from '../shared/brief.js';
import { finalPhaseOf } from '../shared/final-phase.js';
import { keyAt } from '../shared/rows.js';

/** The fraction of the liveness bound for which a reader must have got nothing. */
const STALLED = 0.5;

/**
 * Finds readers that are answered but get nowhere. To the checker `liveness`, an empty poll is a success, and to the
 * checker `log`, a record that no reader has passed is only in doubt.
 */
export const markers: Checker = {
  name: 'markers',
  description: 'After healing, the readers of a log send records that mark its end, and must then read up to them.',
  judges: 'liveness',
  check: async (history, { livenessBoundMs, concurrency = Infinity }) => {
    const { table } = history;
    const readerOf = (row: number): string => `${(table.process[row] as number) % concurrency} ${keyAt(table, row)}`;
    const readers = finalPhaseOf(history).operations.groupBy(readerOf);
    const anomalies = [...readers.values()].flatMap((operations) => stall([...operations], livenessBoundMs) ?? []);
    const summary =
      anomalies.length === 0
        ? 'no reader stalled before the end of the log'
        : `stuck: ${plural(anomalies.length, 'reader')} did not reach the end of the log after healing`;
    return { valid: anomalies.length === 0, summary, anomalies };
  },
};

function stall(operations: readonly Operation[], boundMs: number): Anomaly | undefined {
  const answered = operations.filter(({ completion }) => completion?.type === 'ok');
  const progress = answered.findLastIndex(
    ({ invoke, completion }) => invoke.f === 'poll' && !isEmpty(completion?.value),
  );
  const polls = answered.slice(progress + 1).filter(({ invoke }) => invoke.f === 'poll');
  const marker = answered.find(({ invoke }) => invoke.f === 'send')?.invoke;
  const first = polls[0]?.invoke;
  const last = polls.at(-1)?.invoke;
  if (marker === undefined || first === undefined || last === undefined) return undefined;
  const seconds = (last.time - first.time) / NS_PER_MS / 1000;
  if (seconds * 1000 < STALLED * boundMs) return undefined;
  const { key = '', node, routed } = last;
  const reader = node === undefined || routed === true ? 'a reader' : `a reader at ${shorten(node, 16)}`;
  return {
    kind: 'stuck',
    brief: `Stuck: ${reader} got no records from ${key} for ${seconds.toFixed(0)} s, although new ones were confirmed.`,
    message:
      `After healing, record ${String(marker.value)} was confirmed for partition ${key} (#${marker.index}), but ` +
      `${reader} never got it: ${plural(polls.length, 'poll')} in ${seconds.toFixed(1)} s returned nothing, the ` +
      `last from offset ${String(last.value)} (#${last.index}).`,
    key,
    ops: [marker.index, first.index, last.index].sort((a, b) => a - b),
  };
}

function isEmpty(records: unknown): boolean {
  return Array.isArray(records) && records.length === 0;
}
