/** Counts the operations for the picture of a run's progress. */
import type { History } from '../../../src/history/history.js';
import type { Key } from '../../../src/history/op.js';
import type { OperationList } from '../../../src/history/operation-list.js';
import { OUTCOME } from '../../../src/history/table/index.js';
import type { AnalyzedHistory } from '../../analysis/analyzed-history.js';

/** The run is drawn in this many slices, however long it is. */
export const SLICES = 160;

/** Present for a stuck run, with the key that is stuck if there is only one. */
export type Stuck = { readonly key?: Key } | undefined;

/** Operations that share a row. For each outcome, it has the number of completions in each slice. */
export interface Group extends Readonly<Record<'ok' | 'fail' | 'unknown', Uint32Array>> {
  readonly name: string;
  readonly total: number;
  /** The time of the last success, or 0 if there was none. */
  readonly lastOk: number;
}

/** A group for each function. A stuck run has one for each node instead, and one for the key that is stuck. */
export function groupsOf(history: AnalyzedHistory, stuck: Stuck): readonly Group[] {
  const { recorded, clients, spans } = history;
  const { names, f } = recorded.table;
  const placeOf = stuck && placesIn(history);
  const byName = clients.groupBy((row) => placeOf?.(row) ?? (names[f[row] as number] as string));
  const groups = [...byName].map(([name, members]) => groupOf(name, members, recorded, spans.end));
  if (stuck?.key === undefined) return groups;
  return [...groups, groupOf(`key ${stuck.key}`, history.onKey(stuck.key), recorded, spans.end)];
}

export function sliceAt(time: number, end: number): number {
  return Math.min(SLICES - 1, Math.floor((time / end) * SLICES));
}

/** The failures of clients that pick their nodes have no node, so those are grouped by the one they were given. */
function placesIn({ recorded, clients, spans }: AnalyzedHistory): (row: number) => string | undefined {
  const { isRouted, sentTo, answeredBy } = recorded.table;
  if (clients.rows.some((row) => isRouted(row))) return (row) => `given ${spans.names.of(String(sentTo(row)))}`;
  return (row) => {
    const node = answeredBy(row);
    return node && spans.names.of(node);
  };
}

function groupOf(name: string, { rows }: OperationList, history: History, end: number): Group {
  const { outcome } = history.table;
  const ok = new Uint32Array(SLICES);
  const fail = new Uint32Array(SLICES);
  const unknown = new Uint32Array(SLICES);
  const byOutcome = [ok, fail, unknown];
  let lastOk = 0;
  for (let position = 0; position < rows.length; position++) {
    const row = rows[position] as number;
    const time = history.completedAt(row);
    if (time === Infinity) continue;
    const counts = byOutcome[outcome[row] as number] as Uint32Array;
    (counts[sliceAt(time, end)] as number)++;
    if (outcome[row] === OUTCOME.ok) lastOk = Math.max(lastOk, time);
  }
  return { name, total: rows.length, lastOk, ok, fail, unknown };
}
