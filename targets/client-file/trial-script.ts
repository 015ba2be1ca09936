/** The calls with which a user's client is tried before the load, and what counts as their right results. */
import { isDeepStrictEqual } from 'node:util';
import { hasSteps } from '../../src/history/changes.js';
import type { Call } from '../../src/plugin/client.js';
import type { OperationForm } from '../../src/plugin/operation.js';
import type { TrialStep, Workload } from '../../src/plugin/workload.js';
import { heeding } from '../../src/time/within.js';
import { isBuiltInWorkload } from '../../runner/registry/built-ins.js';

/** What a trial knows about the operations of a client file or an adapter. */
export interface Operations {
  /** Whether the client says that it has this operation. */
  has(f: string): boolean;
  formOf(f: string): OperationForm;
  isWrite(call: Call): boolean;
}

/** The workload's trial, up to the first operation that the client lacks. */
export function scriptOf(workload: Workload, operations: Operations): readonly TrialStep[] {
  const trial = workload.trial?.filter(({ needs = [] }) => needs.every((f) => operations.has(f))) ?? [];
  const end = trial.findIndex(({ f }) => !operations.has(f));
  return end < 0 ? trial : trial.slice(0, end);
}

/** Whether the load makes up ever new keys, so that a client which knows only those can be tried on another one. */
export function hasPlainKeys({ name, fixedKeys, trial = [] }: Workload, operations: Operations): boolean {
  if (!isBuiltInWorkload(name) || fixedKeys !== undefined) return false;
  return trial.every((step) => operations.formOf(step.f).keyless !== true && !hasSteps(step));
}

export function isRight(operations: Operations, { f, expected }: TrialStep, value: unknown): boolean {
  const { result } = operations.formOf(f);
  const sorted = (one: unknown): unknown => (result === 'unordered' && Array.isArray(one) ? one.toSorted() : one);
  const found = result === 'records' ? (value as readonly unknown[][]).map(([, record]) => record) : value;
  return expected?.some((each) => isDeepStrictEqual(sorted(each), sorted(found))) ?? true;
}

/** The operation that must come before a read, with the same argument, if the client has one. */
export function preparationOf(operations: Operations, step: TrialStep): string | undefined {
  const { follows } = operations.formOf(step.f);
  return follows !== undefined && !operations.isWrite(step) && operations.has(follows) ? follows : undefined;
}

export function isEmpty(value: unknown): boolean {
  return value === null || value === 0 || isDeepStrictEqual(value, []);
}

/**
 * Passes a limit on to work. As in the load, its signal never aborts once it is done, because a client may have left
 * the signal to a connection that it keeps.
 */
export async function whileRunning<T>(limit: AbortSignal, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const deadline = new AbortController();
  const abort = (): void => deadline.abort(limit.reason);
  if (limit.aborted) abort();
  limit.addEventListener('abort', abort);
  try {
    return await work(deadline.signal);
  } finally {
    limit.removeEventListener('abort', abort);
  }
}

/** The same, but rejects at the limit even if the work ignores its signal. */
export function untilLimit<T>(limit: AbortSignal, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
  return whileRunning(limit, (signal) => heeding(limit, work(signal)));
}
