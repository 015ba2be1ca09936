/** Applies `always`, `eventually` and `sometimes` to a read. */
import { showValue } from '../../runner/index.js';
import { isBigintError, USE_BIGINT } from '../../src/history/large-integer.js';
import type { Operation } from '../../src/history/op.js';
import type { AppCall, AppRule } from '../../src/plugin/app-tests.js';
import { messageWithPlace } from '../../src/plugin/client-errors.js';
import { mistake } from '../../targets/client-file/mistake.js';
import { complaintOf, isFailedAssertion, type Complaint } from './assertion.js';
import { meaningOfUndefined } from './code/asserting.js';
import type { Test } from '../file.js';
import { SecretNeeded, withOriginals } from './originals.js';
import { endOf, hasSucceeded, isAction, isAnswered, statusOf, upTo, wasRefused } from '../round.js';
import { withCalls } from '../proof/steps.js';

export type RuleName = 'always' | 'eventually' | 'sometimes';

/** How a rule has said no. */
export interface Breach {
  readonly complaint?: Complaint;
  /** Set if it has neither asserted nor returned anything. */
  readonly isSilent?: true;
}

/** A rule that the test lacks holds. Throws a usage error for a mistake in the rule. */
export function holds(test: Test, name: RuleName, read: Operation, round: readonly Operation[]): boolean {
  return breachOf(test, name, read, round) === undefined;
}

/** Like `holds`, but tells how the rule was broken. */
export function breachOf(test: Test, name: RuleName, read: Operation, round: readonly Operation[]): Breach | undefined {
  const rule = test[name];
  if (rule === undefined) return undefined;
  const calls = upTo(read, round);
  const actions = calls.filter(isAction).map((call) => asSeenBy(read, call));
  const value = read.completion?.value;
  let verdict: unknown;
  try {
    verdict = withOriginals({ value, actions }, (real) => rule(real.value, real.actions));
  } catch (error) {
    if (error instanceof SecretNeeded) throw error;
    if (isFailedAssertion(error)) return { complaint: complaintOf(error, { value, actions }) };
    throw mistake(
      withCalls(`${test.name}: ${name} threw for ${showValue(value)}: ${messageWithPlace(error)}`, calls),
      isBigintError(error)
        ? USE_BIGINT
        : 'A rule returns true or false, or uses assert or expect. It also gets the body of a 4xx. If that body is ' +
            'no answer, use refusedBy in read.',
    );
  }
  if (verdict === undefined) return breachByUndefined(rule, `${test.name}: ${name}`);
  if (!(verdict instanceof Promise)) return verdict ? undefined : {};
  verdict.catch(() => undefined);
  throw mistake(
    `${test.name}: ${name} returned a promise`,
    'Remove async. A rule only judges a value: fetch what it needs in read.',
  );
}

function breachByUndefined(rule: AppRule, label: string): Breach | undefined {
  const meaning = meaningOfUndefined(rule);
  if (meaning !== 'unclear') return meaning === 'holds' ? undefined : { isSilent: true };
  throw mistake(
    `${label} returned undefined, which may mean false, or that its assertions have held`,
    'Let it only assert, or let it return true or false on every path.',
  );
}

function asSeenBy(read: Operation, call: Operation): AppCall {
  const { invoke, completion } = call;
  return {
    action: invoke.f,
    n: Number(invoke.value),
    ok: hasSucceeded(call) && endOf(call) < read.invoke.index,
    refused: wasRefused(call),
    status: statusOf(call),
    result: isAnswered(call) ? completion?.value : undefined,
  };
}
