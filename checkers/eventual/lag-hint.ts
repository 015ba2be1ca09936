import { History, type CheckResult, type OpTable } from '../../src/internal.js';
import { operationsIn } from '../check-history.js';
import { FOR_GOOD } from '../lost/losses.js';
import { checkEventual } from './index.js';
import type { EventualModel } from './promise.js';

/** A longer history is not checked a second time. */
const MAX_OPERATIONS = 50_000;
const LOSSES: readonly string[] = ['lost-acknowledged', 'vanished'];

/**
 * Checks whether lag explains why a history is not linearizable. If so, the result names the promise that allows lag.
 * If writes are lost instead, those findings lead.
 */
export function withLagHint(
  result: CheckResult,
  table: OpTable,
  model: EventualModel,
  { initial }: { readonly initial?: unknown },
): CheckResult {
  if (table.size > MAX_OPERATIONS) return result;
  const events = operationsIn(table).flatMap(({ invoke, completion }) => [invoke, completion ?? []].flat());
  const history = History.from(events.sort((a, b) => a.index - b.index));
  const { anomalies, reason } = checkEventual(history, model, { initial, nodes: [], livenessBoundMs: Infinity });
  if (reason?.kind === 'wrong-type') return result;
  if (anomalies.length === 0) {
    const remarks = [...(result.extent?.remarks ?? []), 'if reads may lag, use --promise eventual'];
    return { ...result, extent: { unit: 'key', ...result.extent, remarks } };
  }
  // A read that is impossible in itself, such as one of another type, can make every write look lost.
  if (anomalies.some(({ rank }) => rank !== undefined)) return result;
  const losses = anomalies
    .filter(({ kind }) => LOSSES.includes(kind))
    .map(({ advice: _advice, ...loss }) => ({ ...loss, rank: FOR_GOOD }));
  return { ...result, anomalies: [...result.anomalies, ...losses] };
}
