/** Checks a model with several next states with small sets of them first. See Breadth. */
import type { CheckResult } from '../../src/internal.js';
import { invalidParts, type Check, type Task } from './task.js';

/** The share of the memory limit that large sets may take. */
const MEMORY_SHARE = 0.5;

/** Reports a violation only if no possible state was left out on the way to it. */
export function withEnoughBreadth(task: Task, check: Check): CheckResult {
  const { table, model, options } = task;
  const { breadth } = model;
  if (breadth === undefined) return check(task);
  const tried = (part: Task, bytes: number): { readonly result: CheckResult; readonly isSure: boolean } => {
    breadth.allow(bytes);
    const result = check(part);
    return { result, isSure: result.valid !== false || !breadth.isCut };
  };
  const narrow = tried(task, 0);
  if (narrow.isSure) return narrow.result;
  // The large sets of one key must not hide the violation of another.
  for (const part of table.keys.length === 1 ? [] : invalidParts(narrow.result, table)) {
    const { result, isSure } = tried({ ...task, table: part }, 0);
    if (isSure && result.valid === false) return asOnlyViolation(result, narrow.result);
  }
  const wide = tried(task, MEMORY_SHARE * options.memoryLimitBytes);
  return wide.isSure ? wide.result : tooManyStates(model.name);
}

/** The other keys that seemed invalid count as undecided. */
function asOnlyViolation(ofKey: CheckResult, { extent }: CheckResult): CheckResult {
  if (extent === undefined) return ofKey;
  const undecided = (extent.undecided ?? 0) + (extent.affected ?? 1) - 1;
  return { ...ofKey, extent: { ...extent, affected: 1, undecided } };
}

function tooManyStates(name: string): CheckResult {
  const message = `the states that the model ${name} allows at one point do not fit the memory limit`;
  const advice = 'Let anyOf return fewer states, change keys after a few timeouts, or raise --memory-limit.';
  const reason = { kind: 'memory-limit', message, advice } as const;
  return { valid: 'unknown', summary: `undecided: ${message}`, anomalies: [], reason };
}
