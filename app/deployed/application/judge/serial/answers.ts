/** Looks for an answer that no serial order gives. It is mostly harmless while the state is right, so it only warns. */
import { isDeepStrictEqual } from 'node:util';
import type { Operation } from '../../../../../src/history/op.js';
import { andList, plural } from '../../../../shared/text.js';
import { READ } from '../../file.js';
import { hasSucceeded, racesIn, requestsOf } from '../../round.js';
import type { Comparison } from '../../serial/comparison.js';
import { differingFields } from '../../serial/fields.js';
import { answersOf, type Fit } from '../../serial/fit.js';
import { isInDoubt, orderedCallsOf } from '../../serial/orders.js';
import { lateReadsOf, repeatsIn, stateOf, type References } from '../../serial/references.js';
import { isWhole, Variation } from '../../serial/variation.js';

const MAX_FIELDS = 3;

interface Oddity {
  readonly call: Operation;
  readonly fields: readonly string[];
}

export function warningAboutAnswers(comparison: Comparison): string | undefined {
  const { test, references } = comparison;
  const variations = variationsOf(references);
  const hasJobs = references.all.some((reference) => references.hasChanged(reference));
  // A read may rightly come between an action and its job.
  const isHeeded = (call: Operation): boolean =>
    call.invoke.f === READ ? !hasJobs : test.ignore?.includes(answersOf(call)) !== true;
  let first: Oddity | undefined;
  let alike = 0;
  for (const fit of comparison.compared()) {
    if (fit.verdict !== 'fits' || orderedCallsOf(fit.round).some(isInDoubt)) continue;
    const calls = racesIn(fit.round).flat().filter(isHeeded);
    const oddities = calls.flatMap((call) => oddityOf(call, fit, references, variations.get(call.invoke.f)) ?? []);
    first ??= oddities[0];
    alike += oddities.filter(({ call }) => call.invoke.f === first?.call.invoke.f).length;
  }
  if (first === undefined) return undefined;
  const { f } = first.call.invoke;
  const count = plural(alike, 'call');
  const where = first.fields.some(isWhole) ? '' : ` (${andList(first.fields, MAX_FIELDS)})`;
  return `${count} of ${f} got an answer that no serial order gives${where}, but the state was right`;
}

/** By function. The first read of a round is as young as one that meets an action. */
function variationsOf({ all, test }: References): ReadonlyMap<string, Variation> {
  const variations = new Map<string, Variation>();
  for (const pair of repeatsIn(all)) {
    const [left = [], right = []] = pair.map(({ calls, round }) => [...calls, ...lateReadsOf(round).slice(0, 1)]);
    for (const [i, call] of left.entries()) {
      if (!isComparable(call)) continue;
      const { f } = call.invoke;
      const variation = variations.get(f) ?? new Variation(test.ignore);
      variations.set(f, variation);
      variation.learn(stateOf(call), stateOf(right[i] as Operation));
    }
  }
  return variations;
}

/** A call of several requests does not see one instant. */
function isComparable(call: Operation): boolean {
  return hasSucceeded(call) && requestsOf(call).length <= 1;
}

function oddityOf(call: Operation, fit: Fit, references: References, variation?: Variation): Oddity | undefined {
  if (variation === undefined || !isComparable(call)) return undefined;
  const twins = twinsOf(call, fit, references);
  if (twins === undefined || twins.length === 0) return undefined;
  const answer = variation.mask(stateOf(call));
  const maskOf = (twin: Operation): unknown => variation.mask(stateOf(twin));
  if (twins.some((twin) => isDeepStrictEqual(maskOf(twin), answer))) return undefined;
  return { call, fields: differingFields(answer, maskOf(twins[0] as Operation)) };
}

/** The same call in each order. Undefined if an order was not played, or gives it another kind of answer. */
function twinsOf(call: Operation, { candidates, sequences }: Fit, references: References) {
  if (sequences.some((sequence) => references.of(sequence).length === 0)) return undefined;
  // Only a read that comes last is missing from an order.
  const twins = candidates.flatMap(
    ({ order, reference }) => reference.calls[order.indexOf(call)] ?? lateReadsOf(reference.round),
  );
  return twins.every(hasSucceeded) ? twins : undefined;
}
