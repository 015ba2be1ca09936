/**
 * Calls at once may get one value where calls in turn get several. That is a bug for the number of an invoice, and
 * intended for that of a batch. The answers look the same in both cases, so a run asks unless it has further evidence.
 */
import { andList } from '../../../runner/index.js';
import { jsonOf } from '../../../src/history/json.js';
import type { Operation } from '../../../src/history/op.js';
import { mistake } from '../../../targets/client-file/mistake.js';
import { hasOtherStatus, subjectOf } from '../../proof/states.js';
import { withCalls } from '../../proof/steps.js';
import { hasSucceeded, isAction, racesIn } from '../../round.js';
import type { Comparison, Finding } from '../../serial/comparison.js';
import { valuesAt } from '../../serial/equalities.js';
import { columnsOf } from '../../serial/fields.js';
import type { Candidate, Misfit } from '../../serial/fit.js';
import { orderedCallsOf } from '../../serial/orders.js';
import type { References } from '../../serial/references.js';
import { isWhole, labelOf } from '../../serial/variation.js';
import { explain } from '../../statements/explain.js';
import { isCalm } from '../unreadable.js';

/** The id of an item is never that of a group. */
const OWN_ID = /\[\]\.id$/;

/** Whether calls at once have only grouped some items differently, and their statements show no known race. */
export function mayBeBatch({ misfits }: Finding, comparison: Comparison): boolean {
  const showsRace = (misfit: Misfit): boolean => {
    const trace = comparison.traceOf(misfit);
    return trace !== undefined && explain(trace, misfit.round).cure !== undefined;
  };
  return misfits.every((misfit) => hasOnlyRegrouped(misfit, comparison)) && !misfits.some(showsRace);
}

/** Completes "invoices: ". */
export function wordsOfBatch({ shown }: Finding, references: References): string {
  const fields = andList(shown.fields.map(labelOf));
  const isSplit = shown.fields.every((field) => isSplitAt(field, shown, references));
  const change = isSplit
    ? `different values in ${fields}, which are equal`
    : `equal values in ${fields}, which are distinct`;
  return `${subjectOf(shown.round)} left ${change} in every serial order`;
}

export function questionAboutBatch(finding: Finding, references: References): Error {
  const { round, read, fields } = finding.shown;
  const remedy = fields.some(isWhole)
    ? 'let read return something else'
    : `add ignore: [${fields.map(jsonOf).join(', ')}] to the test`;
  const change = wordsOfBatch(finding, references);
  const message = `${references.test.name}: ${change}, and the test fails only if that is wrong`;
  return mistake(
    withCalls(message, [...orderedCallsOf(round), read]),
    `If it is intended, as for the number of a batch, ${remedy}. If it is a bug, as for the number of an invoice, ` +
      'forbid it in always.',
  );
}

function hasOnlyRegrouped(misfit: Misfit, { references, course }: Comparison): boolean {
  const { round, fields, objection, isAboutEquality, candidates } = misfit;
  if (racesIn(round).length === 0 || objection !== undefined || hasOtherStatus(misfit)) return false;
  if (fields.some((field) => OWN_ID.test(field))) return false;
  if (isAboutEquality !== true)
    return (
      candidates.some((one) => isAccepted(one, misfit)) && fields.every((one) => isSharedAt(one, misfit, references))
    );
  // Calls at once are closer together than calls in turn, so only a delay can put them into different batches.
  const mayBeDelayed =
    course.stepping.of(round) !== undefined ||
    !racesIn(round)
      .flat()
      .every((call) => isCalm(call, course));
  return mayBeDelayed || !fields.some((field) => isSplitAt(field, misfit, references));
}

/** Whether an order accepts all actions that have succeeded. If none does, the application forbids equal values. */
function isAccepted({ order, reference }: Candidate, { round }: Misfit): boolean {
  const successes = round.filter((call) => isAction(call) && hasSucceeded(call));
  return successes.every((call) => hasSucceeded(reference.calls[order.indexOf(call)] ?? call));
}

/** Whether items share a value in a field that does not vary, and that no two items share in any serial round. */
function isSharedAt(field: string, { read }: Misfit, references: References): boolean {
  const columnOf = (one: Operation): readonly unknown[] => columnsOf(references.maskOf(one)).get(field) ?? [];
  const hasEquals = (values: readonly unknown[]): boolean => countOfDistinct(values) < values.length;
  const column = columnOf(read);
  const areLabels = column.every((value) => typeof value === 'number' || typeof value === 'string');
  return areLabels && hasEquals(column) && !references.all.some((reference) => hasEquals(columnOf(reference.read)));
}

/** Whether a field that varies has more distinct values than a serial order leaves. */
function isSplitAt(field: string, { read, candidates, isAboutEquality }: Misfit, references: References): boolean {
  const countIn = (one: Operation): number => countOfDistinct(valuesAt(field, one, references));
  const alike = candidates.filter(({ reference }) => references.areAlike(reference.read, read));
  return isAboutEquality === true && alike.every(({ reference }) => countIn(reference.read) < countIn(read));
}

function countOfDistinct(values: readonly unknown[]): number {
  return new Set(values.map(jsonOf)).size;
}
