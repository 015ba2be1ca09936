import { ADMIN, adminWords, type RecordedCall } from '../../../src/history/admin.js';
import { groupBy } from '../../../src/history/group-by.js';
import type { Anomaly, Checker, CheckResult } from '../../../src/plugin/checker.js';
import { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import { plural } from '../../shared/text.js';
import type { Plan } from '../../store/schema.js';
import { isCalm } from './calm.js';

type PlannedAdmin = NonNullable<Plan['admin']>;

/** The kind of finding for a call that `--nemesis` names, and that never or hardly ever succeeded. */
export const ADMIN_UNTESTED = 'admin-untested';

/** A call that succeeds less often than this was hardly tested, unless faults explain its failures. */
export const MIN_SUCCESS_SHARE = 0.2;
/** Fewer failures without a fault may be chance. */
export const MIN_CALM_FAILURES = 5;

const FIX_THE_CALL = 'Fix the call, or raise --admin-timeout if it only needs more time.';

export const ADMIN_CALLS = {
  name: ADMIN,
  description: 'Checks that the administrative calls that were requested by name have succeeded often enough.',
  judges: 'coverage',
} as const;

/** Counts the administrative calls. Their errors are only noted, unless a named call has hardly anything else. */
export function adminChecker(admin: PlannedAdmin): Checker {
  return {
    ...ADMIN_CALLS,
    check: async (history) => review(new AnalyzedHistory(history, undefined), admin),
  };
}

function review(history: AnalyzedHistory, admin: PlannedAdmin): CheckResult {
  const calls = history.adminCalls;
  const gaps = gapsOf(calls, admin, history);
  const failed = calls.filter(({ hasSucceeded }) => !hasSucceeded);
  const succeeded = calls.length - failed.length;
  const remarks = calls.length === 0 ? [] : [`${succeeded} of ${plural(calls.length, 'admin call')} succeeded`];
  return {
    valid: gaps.length > 0 ? 'unknown' : true,
    summary: gaps.length > 0 ? gaps.map(({ message }) => message).join('; ') : summaryOf(calls, admin),
    anomalies: [...gaps, ...failed.map(failureNote)],
    extent: { unit: 'call', remarks },
    details: { calls: calls.length, succeeded },
  };
}

function gapsOf(calls: readonly RecordedCall[], admin: PlannedAdmin, history: AnalyzedHistory): readonly Anomaly[] {
  if (admin.named === undefined) return [];
  if (admin.named === 'all' && !calls.some(({ hasSucceeded }) => hasSucceeded)) return [neverSucceeded(ADMIN, calls)];
  const byName = groupBy(calls, ({ name }) => name);
  return admin.calls.flatMap((name) => gapOf(`${ADMIN}/${name}`, byName.get(name) ?? [], history) ?? []);
}

function gapOf(word: string, calls: readonly RecordedCall[], history: AnalyzedHistory): Anomaly | undefined {
  const successes = calls.filter(({ hasSucceeded }) => hasSucceeded).length;
  if (successes === 0) return neverSucceeded(word, calls);
  if (successes >= MIN_SUCCESS_SHARE * calls.length) return undefined;
  const unexplained = calmFailures(calls, history);
  if (unexplained.length < Math.max(MIN_CALM_FAILURES, successes)) return undefined;
  const failures = `${word} failed in ${plural(unexplained.length, 'call')} while no fault was active`;
  return {
    kind: ADMIN_UNTESTED,
    brief: `Only ${successes} of ${calls.length} calls of ${word} succeeded, so it was hardly tested.`,
    message: `${failures}, first with: ${errorOf(unexplained[0])}`,
    advice: `${FIX_THE_CALL} It must cope with what an earlier call has left half done.`,
    ops: unexplained.map(({ invoke }) => invoke.index),
  };
}

function neverSucceeded(word: string, calls: readonly RecordedCall[]): Anomaly {
  return {
    kind: ADMIN_UNTESTED,
    brief: `No call of ${word} succeeded, so it was not tested.`,
    message: `${word} ${whyNoSuccess(calls)}`,
    ...(calls.length > 0 && { advice: FIX_THE_CALL }),
    ops: calls.map(({ invoke }) => invoke.index),
  };
}

/** The failures that no fault explains. The recovery from one explains them only if the call worked again later. */
function calmFailures(calls: readonly RecordedCall[], history: AnalyzedHistory): readonly RecordedCall[] {
  const lastSuccess = calls.findLastIndex(({ hasSucceeded }) => hasSucceeded);
  return calls.filter(({ invoke, completion, hasSucceeded }, position) => {
    if (hasSucceeded || completion === undefined) return false;
    if (position < lastSuccess) return isCalm(history, invoke.time, completion.time);
    return history.faultsDuring(invoke.time, completion.time).length === 0;
  });
}

function whyNoSuccess(calls: readonly RecordedCall[]): string {
  if (calls.length === 0) return 'was never called';
  return `failed in ${plural(calls.length, 'call')}, first with: ${errorOf(calls[0])}`;
}

function errorOf(call: RecordedCall | undefined): string {
  const error = call?.completion?.error;
  return error?.message ?? error?.code ?? 'no answer';
}

/** `7 of 9 calls succeeded (5 × reshard, 2 × compact)`, followed by the calls that never did. */
function summaryOf(calls: readonly RecordedCall[], { calls: names }: PlannedAdmin): string {
  if (calls.length === 0) return 'no call was made';
  const succeeded = calls.filter(({ hasSucceeded }) => hasSucceeded);
  const successes = groupBy(succeeded, ({ name }) => name);
  const counts = [...successes].map(([name, { length }]) => `${length} × ${name}`);
  const which = counts.length === 0 ? '' : ` (${counts.join(', ')})`;
  const byName = groupBy(calls, ({ name }) => name);
  const untested = names.filter((name) => !successes.has(name));
  return [
    `${succeeded.length} of ${plural(calls.length, 'call')} succeeded${which}`,
    ...untested.map((name) => `${name} ${whyNoSuccess(byName.get(name) ?? [])}`),
  ].join('; ');
}

function failureNote({ invoke, completion = invoke }: RecordedCall): Anomaly {
  return { kind: 'admin-failed', message: adminWords(completion), ops: [completion.index] };
}
