/**
 * An application may keep a record of a conflict. No serial order shows that, so a run cannot tell whether it is
 * intended, and asks.
 */
import { andList } from '../../../runner/index.js';
import { isNumber } from '../../../src/history/exact-number.js';
import { jsonOf } from '../../../src/history/json.js';
import { mistake } from '../../../targets/client-file/mistake.js';
import { hasOtherStatus, subjectOf } from '../../proof/states.js';
import { withCalls } from '../../proof/steps.js';
import { racesIn } from '../../round.js';
import { disturbedIn, type Finding } from '../../serial/comparison.js';
import { columnsOf } from '../../serial/fields.js';
import type { Misfit } from '../../serial/fit.js';
import { orderedCallsOf } from '../../serial/orders.js';
import { earlierReadsOf, type References } from '../../serial/references.js';
import { isList, isWhole } from '../../serial/variation.js';

/** Whether calls at once have only added something to fields that are the same after all serial calls. */
export function mayBeRecord({ shown, misfits }: Finding, references: References): boolean {
  if (racesIn(shown.round).length === 0) return false;
  // A field that a job changes is no record, although it ends the same in all serial rounds.
  const reads = references.all.flatMap((reference) => [...earlierReadsOf(reference), reference.read]);
  const states = [...new Set(reads.map((read) => references.maskOf(read)))].map(columnsOf);
  // If no action changes anything, such a field is all that the test is about.
  return states.length > 1 && misfits.every((misfit) => hasOnlyAdded(misfit, references, states));
}

export function questionAboutRecords(findings: readonly [Finding, ...Finding[]], { test }: References): Error {
  const [{ shown }] = findings;
  const fields = [...new Set(findings.flatMap((finding) => finding.shown.fields))];
  const change = `${subjectOf(shown.round)} changed ${andList(fields)}, which no serial order changes`;
  return mistake(
    withCalls(`${test.name}: ${change}, and the test fails only if that is wrong`, [
      ...orderedCallsOf(shown.round),
      shown.read,
    ]),
    `If it is intended, as a log of conflicts is, add ignore: [${fields.map(jsonOf).join(', ')}] to the test. ` +
      'If it must never happen, say so in always.',
  );
}

function hasOnlyAdded(misfit: Misfit, references: References, states: readonly ReturnType<typeof columnsOf>[]) {
  const { round, read, fields, objection, isAboutEquality } = misfit;
  if (objection !== undefined || isAboutEquality === true || hasOtherStatus(misfit)) return false;
  if (disturbedIn(round).length === 0) return false;
  const columns = columnsOf(references.maskOf(read));
  return fields.every((field) => {
    const [usual, ...others] = states.flatMap((state) => state.get(field) ?? []);
    const isConstant = others.every((other) => jsonOf(other) === jsonOf(usual));
    const isInAll = field.includes('[]') || usual === undefined || states.every((state) => state.has(field));
    const odd = columns.get(field)?.filter((value) => jsonOf(value) !== jsonOf(usual)) ?? [];
    return !isWhole(field) && isConstant && isInAll && odd.length > 0 && odd.every((one) => isAddition(usual, one));
  });
}

/** A total that the actions should keep is no record if it moves, and nor is a list that loses or doubles an item. */
function isAddition(usual: unknown, value: unknown): boolean {
  if (isNumber(usual)) return usual === 0 && isNumber(value) && !jsonOf(value).startsWith('-');
  if (!isList(usual)) return true;
  if (!isList(value)) return false;
  const known = usual.map(jsonOf);
  const kept = value.map(jsonOf).filter((item) => known.includes(item));
  return kept.join() === known.join();
}
