/**
 * An action may send back what it has read. Calls at once then send other writes than calls in turn, and even a correct
 * application ends in another state. It is to blame only if it should have refused such a write, so a run asks.
 */
import { groupBy } from '../../../src/history/group-by.js';
import type { Operation } from '../../../src/history/op.js';
import { mistake } from '../../../targets/client-file/mistake.js';
import { wordsOfMisfit } from '../../proof/states.js';
import { withCalls } from '../../proof/steps.js';
import { isAction, isWrite, requestsOf } from '../../round.js';
import type { Finding } from '../../serial/comparison.js';
import type { Candidate, Misfit } from '../../serial/fit.js';
import { orderedCallsOf } from '../../serial/orders.js';
import type { References } from '../../serial/references.js';

/** Whether the application has got other writes than in any serial order, in all rounds of a finding. */
export function isClientRace({ misfits }: Finding): boolean {
  return misfits.every((misfit) => misfit.round.some(readsFirst) && !hasSerialWrites(misfit));
}

export function wordsOfClientRace({ shown }: Finding): string {
  return `${wordsOfMisfit(shown)}, but they sent other writes than in turn, after a read of their own`;
}

export function questionAboutClientRace(finding: Finding, { test }: References): Error {
  const { round, read } = finding.shown;
  return mistake(
    withCalls(`${test.name}: ${wordsOfClientRace(finding)}`, [...orderedCallsOf(round), read]),
    'If the race is in the client, let the action send a write that does not depend on a read. If the application ' +
      'must refuse an outdated write, say in always what must hold.',
  );
}

function readsFirst(call: Operation): boolean {
  return isAction(call) && requestsOf(call).findIndex(isWrite) > 0;
}

function hasSerialWrites({ candidates }: Misfit): boolean {
  return [...groupBy(candidates, ({ order }) => order)].some(([order, played]) => {
    const twinsOf = (call: Operation): readonly Operation[] => played.map((one) => twinIn(one, call));
    const calls = order.filter(readsFirst);
    return calls.every((call) => isLike(call, twinsOf(call))) && played.some((one) => repeatsAlike(calls, one));
  });
}

function twinIn({ order, reference }: Candidate, call: Operation): Operation {
  return reference.calls[order.indexOf(call)] as Operation;
}

/** Ids and tokens differ in every round, so only the words in which all twins agree are compared. */
function isLike(call: Operation, twins: readonly Operation[]): boolean {
  const wordsOf = (one: Operation): readonly string[] => writesOf(one).match(/[\p{L}\p{N}_-]+/gu) ?? [];
  const words = wordsOf(call);
  const usual = twins.map(wordsOf).filter(({ length }) => length === words.length);
  const [first] = usual;
  if (first === undefined) return false;
  return words.every((word, i) => word === first[i] || usual.some((other) => other[i] !== first[i]));
}

/** Two calls that have picked the same item differ from their twins only in that their ids are equal. */
function repeatsAlike(calls: readonly Operation[], candidate: Candidate): boolean {
  const twins = calls.map((call) => twinIn(candidate, call));
  return new Set(calls.map(writesOf)).size === new Set(twins.map(writesOf)).size;
}

function writesOf(call: Operation): string {
  const writes = requestsOf(call).filter((request) => isWrite(request) && request.isRepeat !== true);
  return writes.map(({ method, path, body = '' }) => `${method} ${path} ${body}`).join(' ');
}
