/** Looks for an answer that no serial order gives. It is mostly harmless while the state is right, so it only warns. */
import { isDeepStrictEqual } from 'node:util';
import { andList, plural } from '../../../runner/index.js';
import type { Operation } from '../../../src/history/op.js';
import { READ } from '../../file.js';
import { hasSucceeded, racesIn, requestsOf } from '../../round.js';
import type { Comparison } from '../../serial/comparison.js';
import { differingFields } from '../../serial/fields.js';
import { answersOf, type Candidate, type Fit } from '../../serial/fit.js';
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
  const answers = answersByFunction(references);
  const hasJobs = references.all.some((reference) => references.hasChanged(reference));
  // A read may rightly come between an action and its job.
  const isHeeded = (call: Operation): boolean =>
    call.invoke.f === READ ? !hasJobs : test.ignore?.includes(answersOf(call)) !== true;
  let first: Oddity | undefined;
  let alike = 0;
  for (const fit of comparison.compared()) {
    if (fit.verdict !== 'fits' || orderedCallsOf(fit.round).some(isInDoubt)) continue;
    const calls = racesIn(fit.round).flat().filter(isHeeded);
    const oddities = calls.flatMap((call) => oddityOf(call, fit, references, answers.get(call.invoke.f)) ?? []);
    first ??= oddities[0];
    alike += oddities.filter(({ call }) => call.invoke.f === first?.call.invoke.f).length;
  }
  if (first === undefined) return undefined;
  const { f } = first.call.invoke;
  const count = plural(alike, 'call');
  const where = first.fields.some(isWhole) ? '' : ` (${andList(first.fields, MAX_FIELDS)})`;
  return `${count} of ${f} got an answer that no serial order gives${where}, but the state was right`;
}

/** The first read of a round is as young as one that meets an action. */
function answersByFunction({ all, test }: References): ReadonlyMap<string, Answers> {
  const byFunction = new Map<string, Answers>();
  for (const pair of repeatsIn(all)) {
    const [left = [], right = []] = pair.map(({ calls, round }) => [...calls, ...lateReadsOf(round).slice(0, 1)]);
    for (const [i, call] of left.entries()) {
      if (!isComparable(call)) continue;
      const { f } = call.invoke;
      const answers = byFunction.get(f) ?? new Answers(new Variation(test.ignore));
      byFunction.set(f, answers);
      answers.variation.learn(stateOf(call), stateOf(right[i] as Operation));
    }
  }
  return byFunction;
}

/** A call of several requests does not see one instant. */
function isComparable(call: Operation): boolean {
  return hasSucceeded(call) && requestsOf(call).length <= 1;
}

/** Masks the answers of one function. It remembers those of the references, with which every round is compared. */
class Answers {
  readonly #masks = new WeakMap<Operation, unknown>();

  constructor(readonly variation: Variation) {}

  maskOf(call: Operation): unknown {
    if (!this.#masks.has(call)) this.#masks.set(call, this.variation.mask(stateOf(call)));
    return this.#masks.get(call);
  }
}

function oddityOf(call: Operation, fit: Fit, references: References, answers?: Answers): Oddity | undefined {
  if (answers === undefined || !isComparable(call)) return undefined;
  const answer = answers.maskOf(call);
  const isSame = (twin: Operation): boolean => isDeepStrictEqual(answers.maskOf(twin), answer);
  if (fit.candidates.some((candidate) => twinsIn(candidate, call).some(isSame))) return undefined;
  // An order that was not played, or that gives the call another kind of answer, may explain it too.
  if (fit.sequences.some((sequence) => references.of(sequence).length === 0)) return undefined;
  const twins = fit.candidates.flatMap((candidate) => twinsIn(candidate, call));
  const [twin] = twins;
  if (twin === undefined || !twins.every(hasSucceeded)) return undefined;
  return { call, fields: differingFields(answer, answers.maskOf(twin)) };
}

/** The same call in an order. Only a read that comes last is missing from it. */
function twinsIn({ order, reference }: Candidate, call: Operation): readonly Operation[] {
  const twin = reference.calls[order.indexOf(call)];
  return twin === undefined ? lateReadsOf(reference.round) : [twin];
}
