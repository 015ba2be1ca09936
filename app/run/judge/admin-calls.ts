import { ADMIN, adminWords, recordedCalls, type RecordedCall } from '../../../src/history/admin.js';
import { groupBy } from '../../../src/history/group-by.js';
import type { Anomaly, Checker, CheckResult } from '../../../src/plugin/checker.js';
import { plural } from '../../shared/text.js';
import type { StoredPlan } from '../../store/schema.js';

type PlannedAdmin = NonNullable<StoredPlan['admin']>;

/** The kind of finding for a call that `--nemesis` names, and that never succeeded. */
export const ADMIN_UNTESTED = 'admin-untested';

/** Counts the administrative calls. Their errors are only noted, unless a named call has nothing but errors. */
export function adminChecker(admin: PlannedAdmin): Checker {
  return {
    name: ADMIN,
    description: 'Checks that the administrative calls that were requested by name have succeeded at least once.',
    judges: 'coverage',
    check: async (history) => review(recordedCalls(history.ops), admin),
  };
}

function review(calls: readonly RecordedCall[], admin: PlannedAdmin): CheckResult {
  const gaps = gapsOf(calls, admin);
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

function gapsOf(calls: readonly RecordedCall[], { named, calls: names }: PlannedAdmin): readonly Anomaly[] {
  if (named === undefined) return [];
  if (named === 'all') return gapOf(ADMIN, calls);
  const byName = groupBy(calls, ({ name }) => name);
  return names.flatMap((name) => gapOf(`${ADMIN}/${name}`, byName.get(name) ?? []));
}

function gapOf(word: string, calls: readonly RecordedCall[]): readonly Anomaly[] {
  if (calls.some(({ hasSucceeded }) => hasSucceeded)) return [];
  const brief = `No call of ${word} succeeded, so it was not tested.`;
  const ops = calls.map(({ invoke }) => invoke.index);
  return [{ kind: ADMIN_UNTESTED, brief, message: `${word} ${whyNoSuccess(calls)}`, ops }];
}

function whyNoSuccess([first, ...later]: readonly RecordedCall[]): string {
  if (first === undefined) return 'was never called';
  const error = first.completion?.error;
  const tries = plural(1 + later.length, 'call');
  return `failed in ${tries}, first with: ${error?.message ?? error?.code ?? 'no answer'}`;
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
