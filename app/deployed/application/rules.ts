/** Applies `always`, `eventually` and `sometimes` to a read. */
import type { Operation } from '../../../src/history/op.js';
import type { AppCall } from '../../../src/plugin/app-tests.js';
import { messageWithPlace } from '../../../src/plugin/client-errors.js';
import { showValue } from '../../shared/text.js';
import { mistake } from '../client-file/mistake.js';
import type { Test } from './file.js';
import { SecretNeeded, withOriginals } from './originals.js';
import { endOf, hasSucceeded, isAction, isAnswered, statusOf, upTo } from './round.js';
import { withCalls } from './steps.js';

export type RuleName = 'always' | 'eventually' | 'sometimes';

/** A rule that the test lacks holds. Throws a usage error if the rule throws or returns a promise. */
export function holds(test: Test, name: RuleName, read: Operation, round: readonly Operation[]): boolean {
  const rule = test[name];
  if (rule === undefined) return true;
  const calls = upTo(read, round);
  const actions = calls.filter(isAction).map((call) => asSeenBy(read, call));
  const value = read.completion?.value;
  let verdict: unknown;
  try {
    verdict = withOriginals({ value, actions }, (real) => rule(real.value, real.actions));
  } catch (error) {
    if (error instanceof SecretNeeded) throw error;
    throw mistake(
      withCalls(`${test.name}: ${name} threw for ${showValue(value)}: ${messageWithPlace(error)}`, calls),
      'A rule returns true or false, also for the body of a 4xx. If that body is no answer, use refusedBy in read.',
    );
  }
  if (!(verdict instanceof Promise)) return Boolean(verdict);
  verdict.catch(() => undefined);
  throw mistake(
    `${test.name}: ${name} returned a promise`,
    'Remove async. A rule only judges a value: fetch what it needs in read.',
  );
}

function asSeenBy(read: Operation, call: Operation): AppCall {
  const { invoke, completion } = call;
  return {
    action: invoke.f,
    n: Number(invoke.value),
    ok: hasSucceeded(call) && endOf(call) < read.invoke.index,
    refused: completion?.type === 'fail' || (isAnswered(call) && !hasSucceeded(call)),
    status: statusOf(call),
    result: isAnswered(call) ? completion?.value : undefined,
  };
}
