/** Carries a finding from the check of part of a history into the result for all of it, together with its drawing. */
import type { Anomaly, CheckResult } from '../../../src/plugin/checker.js';

interface OfKey {
  readonly explained?: { readonly key?: unknown; readonly core?: readonly number[] };
}

/** The data from which the explanation page draws a finding of this result, if there is any. */
export function drawingOf({ key, ops }: Anomaly, result: CheckResult): unknown {
  return [result.details as OfKey | undefined, ...keysOf(result)]
    .map((ofKey) => ofKey?.explained)
    .find((explained) => (key === undefined || explained?.key === key) && ops.includes(explained?.core?.[0] ?? -1));
}

/** Puts a finding ahead of those of a result. */
export function withExample(result: CheckResult, finding: Anomaly, drawing: unknown): CheckResult {
  const anomalies = [finding, ...result.anomalies];
  if (drawing === undefined) return { ...result, anomalies };
  return { ...result, anomalies, details: { ...result.details, examples: [...examplesOf(result), drawing] } };
}

function keysOf({ details }: CheckResult): readonly (OfKey | null)[] {
  return Array.isArray(details?.['findings']) ? (details['findings'] as readonly (OfKey | null)[]) : [];
}

function examplesOf({ details }: CheckResult): readonly unknown[] {
  return Array.isArray(details?.['examples']) ? details['examples'] : [];
}
