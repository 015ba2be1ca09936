import type { CheckResult, History } from '../../src/internal.js';
import { finalPhaseOf } from '../shared/final-phase.js';
import { lostInTransactions } from './transactions.js';

/** What an isolation checker makes of a write that is gone. A lost update is not among them: it may be the cause. */
export const LOSS_SYMPTOMS = ['incompatible-order', 'stale-read', 'read-your-writes', 'monotonic-reads'];

/** Leaves out the findings that only restate a loss, which the checker `lost` reports. The verdict stays. */
export function withoutLosses(result: CheckResult, history: History): CheckResult {
  if (finalPhaseOf(history).operations.length === 0) return result;
  const symptoms = result.anomalies.filter(({ kind }) => LOSS_SYMPTOMS.includes(kind));
  const mayRepeat = symptoms.length > 0;
  const suspects = new Set(symptoms.map(({ key }) => key));
  const groups = new Set(
    mayRepeat ? lostInTransactions(history, Infinity, suspects).elements.map(({ key }) => key) : [],
  );
  const anomalies = result.anomalies.filter(({ kind, key }) => !LOSS_SYMPTOMS.includes(kind) || !groups.has(key));
  // Without a final phase, a note is all that can be said about a missing write.
  const remarks = result.extent?.remarks?.filter((remark) => !remark.startsWith('note: later reads lack'));
  const onlyLosses = mayRepeat && anomalies.length === 0;
  return {
    ...result,
    anomalies,
    ...(onlyLosses && { details: { ...result.details, onlyLosses } }),
    ...(result.extent && remarks && { extent: { ...result.extent, remarks } }),
  };
}
