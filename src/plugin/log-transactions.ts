/** Reads what a log's `txn` returns. Client files, adapters and programs all accept the same forms. */
import { TRANSACTION } from '../history/changes.js';
import { isRecord } from '../history/is-record.js';
import { ABORT, asksToAbort, type LogStep } from '../history/log/transactions.js';
import type { Call, Outcome } from './client.js';
import { badResult, logResult } from './log-results.js';
import { show } from './show.js';
import type { OperationForm } from './operation.js';

/** The error code of a transaction that was rolled back because its last step asked for that. */
export const ABORTED_ON_PURPOSE = 'aborted-on-purpose';
/** In the result of a poll, this names the partitions that were taken from the reader or given to it. */
const REBALANCED = 'rebalanced';

const RESULTS = 'Return an array with the offset of each send, and { [partition]: records } for each poll.';

type Step = readonly unknown[];

export function isLogTransaction(form: OperationForm | undefined, { f }: Call): boolean {
  return form?.spansPartitions === true && f === TRANSACTION;
}

/** The outcome of a transaction whose function has returned. Usage errors begin with `who`. */
export function transactionOutcome(who: string, call: Call, results: unknown): Outcome {
  const steps = call.value as readonly LogStep[];
  const isAborted = asksToAbort(steps);
  const expected = isAborted ? [steps.length - 1, steps.length] : [steps.length];
  if (!Array.isArray(results) || !expected.includes(results.length))
    throw badResult(who, `${show(results)} instead of one result for each step`, RESULTS);
  const done = withResults(who, steps, results);
  return isAborted ? { type: 'fail', error: { code: ABORTED_ON_PURPOSE }, partial: done } : { type: 'ok', value: done };
}

/** Adds the results of the first steps to the outcome of a transaction that broke off, if it has reported any. */
export function withPartialResults(who: string, call: Call, outcome: Outcome, results: unknown): Outcome {
  if (outcome.type === 'ok' || results === undefined || results === null) return outcome;
  const steps = call.value as readonly LogStep[];
  if (!Array.isArray(results) || results.length > steps.length)
    throw badResult(who, `the partial results ${show(results)}`, `${RESULTS} Leave out the steps that were not done.`);
  return { ...outcome, partial: withResults(who, steps, results) };
}

/** The partial results that a thrown error carries. */
export function partialIn(error: unknown): unknown {
  return isRecord(error) ? error['partial'] : undefined;
}

/** Renames the partitions in steps, with or without their results. */
export function withPartitions(steps: readonly Step[], rename: (partition: string) => string): readonly Step[] {
  return steps.map(([f, subject, detail]) => {
    if (f === 'send') return [f, rename(subject as string), detail];
    if (!isRecord(subject)) return [f];
    const records = Object.fromEntries(Object.entries(subject).map(([name, found]) => [rename(name), found]));
    const moved = isRecord(detail) ? (detail[REBALANCED] as readonly string[]) : [];
    return pollStep(records, moved.map(rename));
  });
}

function withResults(who: string, steps: readonly LogStep[], results: readonly unknown[]): readonly Step[] {
  return steps.map((step, n) => {
    if (n >= results.length || step[0] === ABORT) return step;
    if (step[0] === 'poll') return polled(who, results[n]);
    const [f, partition, value] = step;
    return [f, partition, [logResult('offset', who, results[n]), value]];
  });
}

function polled(who: string, result: unknown): Step {
  const byPartition: unknown = result instanceof Map ? Object.fromEntries(result) : result;
  if (!isRecord(byPartition)) throw badResult(who, `${show(result)} for a poll`, RESULTS);
  const { [REBALANCED]: reported, ...found } = byPartition;
  const moved = reported ?? [];
  if (!Array.isArray(moved) || !moved.every((name) => typeof name === 'string'))
    throw badResult(who, `${show(moved)} as ${REBALANCED}`, 'List the names of the partitions, or leave it out.');
  const records = Object.entries(found).map(([name, each]) => [name, logResult('records', who, each)] as const);
  return pollStep(Object.fromEntries(records), [...new Set(moved)]);
}

function pollStep(records: object, moved: readonly string[]): Step {
  return moved.length === 0 ? ['poll', records] : ['poll', records, { [REBALANCED]: moved }];
}
