/**
 * What the check during the load has proved is noted in the history. If a later check of that history reaches a limit,
 * it reports those findings instead of none.
 */
import { z } from 'zod';
import { isRunnerNote, PROVED } from '../../../src/history/notes.js';
import type { Op } from '../../../src/history/op.js';
import { checkResultSchema } from '../../../src/plugin/check-result.js';
import type { Anomaly, Checker, CheckResult } from '../../../src/plugin/checker.js';
import type { CheckerOutcome, Judgement } from '../../registry/built-ins.js';
import { defined } from '../../shared/defined.js';
import type { Plan } from '../../store/schema.js';
import type { Proof } from '../record/provision.js';
import { drawingOf, withExample } from './examples.js';

/** A larger drawing is left out, to keep the line of the history short. In characters of JSON. */
const MAX_DRAWING = 50_000;
const LIMITS: readonly unknown[] = ['time-limit', 'memory-limit', 'heap-limit'];
const REMARK = 'proved during the load; this check reached a limit';

const proofSchema = z.object({
  checker: z.string(),
  promise: z.string().exactOptional(),
  finding: checkResultSchema.shape.anomalies.element,
  drawing: z.unknown().optional(),
});

/** A finding of a checker, in the form in which it is noted. */
export function proofOf({ name }: Checker, result: CheckResult, finding: Anomaly, plan: Plan): Proof {
  const drawing = drawingOf(finding, result);
  const fits = JSON.stringify(drawing ?? null).length <= MAX_DRAWING;
  return { checker: name, finding, ...defined({ promise: plan.promise, drawing: fits ? drawing : undefined }) };
}

/** A stored run may be checked for another promise, which the findings need not break. */
export function proofsIn(notes: readonly Op[], { promise }: Plan): readonly Proof[] {
  return notes
    .flatMap((note) => (isRunnerNote(note, PROVED) ? (proofSchema.safeParse(note.value).data ?? []) : []))
    .filter((proof) => proof.promise === promise);
}

/**
 * Adds the proofs that a limit has kept the checkers from repeating. `rejudge` applies the run's doubts about its own
 * side, as to any other result.
 */
export async function withProofs(
  judgement: Judgement,
  checkers: readonly Checker[],
  proofs: readonly Proof[],
  rejudge: (checker: Checker) => Promise<Judgement>,
): Promise<Judgement> {
  let merged = judgement;
  for (const [position, outcome] of judgement.outcomes.entries()) {
    const result = restored(outcome, proofs);
    if (result === undefined) continue;
    const again = await rejudge({ ...(checkers[position] as Checker), check: () => Promise.resolve(result) });
    if (again.valid !== false) continue;
    const outcomes = merged.outcomes.with(position, again.outcomes[0] as CheckerOutcome);
    merged = { ...merged, valid: false, kind: 'safety', summary: again.summary, outcomes };
  }
  return merged;
}

/** Undefined if the outcome lacks none of the proofs. */
function restored(outcome: CheckerOutcome, proofs: readonly Proof[]): CheckResult | undefined {
  if (outcome.status !== 'judged') return undefined;
  const { result } = outcome;
  const isLimited = result.valid === 'unknown' && LIMITS.includes(result.reason?.kind);
  const hasGaps = result.valid === false && (result.extent?.undecided ?? 0) > 0;
  const missing = proofs.filter(
    ({ checker, finding }) =>
      checker === outcome.name && (isLimited || (hasGaps && !result.anomalies.some(({ key }) => key === finding.key))),
  );
  const [first] = missing;
  if (first === undefined) return undefined;
  const { reason: _reason, ...rest } = result;
  const start = isLimited ? { ...rest, valid: false, summary: summaryOf(first), anomalies: [] } : result;
  const whole = missing.reduce<CheckResult>((sum, { finding, drawing }) => withExample(sum, finding, drawing), start);
  return { ...whole, extent: extentOf(result, missing) };
}

function summaryOf({ finding }: Proof): string {
  return finding.brief ?? finding.message;
}

/** The keys of the proofs were among the undecided ones. */
function extentOf({ extent }: CheckResult, proofs: readonly Proof[]): NonNullable<CheckResult['extent']> {
  const remarks = [...(extent?.remarks ?? []), REMARK];
  const { unit = 'key', affected = 0, undecided = 0 } = extent ?? {};
  const keys = unit === 'key' ? Math.min(undecided, new Set(proofs.map(({ finding }) => finding.key)).size) : 0;
  return { ...extent, unit, affected: affected + keys, undecided: undecided - keys, remarks };
}

/** The result of a checker that had no time to begin. Undefined if nothing was proved during the load. */
export function onlyProofs(proofs: readonly Proof[], outOfTime: CheckResult): CheckerOutcome | undefined {
  const name = proofs[0]?.checker ?? '';
  const outcome = { name, judges: 'safety', status: 'judged', result: outOfTime } as const;
  const result = restored(outcome, proofs);
  return result && { ...outcome, result };
}
