/**
 * A write whose outcome is unknown may complete with another value than it was invoked with. That is usually the zero
 * value of a call without an answer, but it may also be what was really sent.
 */
import { FaultlineError } from '../../src/errors.js';
import { canonical } from '../../src/history/canonical.js';
import { isNumber } from '../../src/history/exact-number.js';
import type { Operation } from '../../src/history/op.js';
import type { OtherWrite } from '../../src/history/table/index.js';
import type { CheckResult } from '../../src/plugin/checker.js';
import type { JudgeLimits } from '../../runner/registry/models.js';
import type { ReadHistory, Reading } from './reading.js';
import { Trials } from './trials.js';

const HINT =
  'The verdict depends on which of them was sent. Put that value into the invocation. If the value of the completion ' +
  'means nothing, drop it with --map, and this module: ' +
  "export default (event) => (event.type === 'info' ? { ...event, value: null } : event);";

/** An operation, and what its completion says in place of its argument. */
interface Doubtful {
  readonly operation: Operation;
  readonly other: OtherWrite;
}

/** `result` goes by the invocations. Throws a usage error if the values of the completions could change it. */
export async function assertIndifferent(
  result: CheckResult,
  history: ReadHistory,
  reading: Reading,
  limits: JudgeLimits,
): Promise<void> {
  const trials = new Trials(history, limits);
  const culprit = await (result.valid === true
    ? excusing(trials, history, reading)
    : accusing(result, trials, history, reading));
  if (culprit !== undefined) throw new FaultlineError('history-line', culprit.message, { kind: 'usage', hint: HINT });
}

/** An invocation without a value would pass for a write of null, which excuses a read that has lost its value. */
async function excusing(trials: Trials, history: ReadHistory, reading: Reading): Promise<OtherWrite | undefined> {
  const { otherWrites = [] } = history.table;
  if (otherWrites.every(({ lacksArgument }) => !lacksArgument)) return undefined;
  const operations = trials.all();
  const doubtful = doubtfulIn(operations, history).filter(({ other }) => other.lacksArgument);
  const replacements = new Map(doubtful.map((one) => [one.operation, asReported(one)]));
  const replaced = operations.map((operation) => replacements.get(operation) ?? operation);
  const { valid } = await trials.onWhole(reading, undefined, () => replaced);
  return valid === false ? doubtful[0]?.other : undefined;
}

/** A violation stands if it remains when each of these operations may have written either value, or both. */
async function accusing(
  result: CheckResult,
  trials: Trials,
  history: ReadHistory,
  reading: Reading,
): Promise<OtherWrite | undefined> {
  const operations = trials.all();
  const doubtful = doubtfulIn(operations, history);
  const firstFree = 1 + history.table.process.reduce((most, process) => Math.max(most, process), 0);
  const twins = doubtful.map((one, n) => ({ invoke: { ...asReported(one).invoke, process: firstFree + n } }));
  const { valid } = await trials.onWhole(reading, undefined, () => renumbered(operations, twins));
  const staysUnknown = result.valid === 'unknown' && valid !== true;
  if (valid === false || staysUnknown) return undefined;
  const returned = returnedValues(operations);
  const seen = doubtful.find((one) => isReturned(one, returned));
  return (valid === true ? (seen ?? doubtful[0]) : seen)?.other;
}

function doubtfulIn(operations: readonly Operation[], { table }: ReadHistory): readonly Doubtful[] {
  const byEvent = new Map(table.otherWrites?.map((other) => [other.event, other]));
  return operations.flatMap((operation) => {
    const other = byEvent.get(operation.completion?.index ?? -1);
    return other === undefined ? [] : [{ operation, other }];
  });
}

function asReported({ operation, other }: Doubtful): Operation {
  return { ...operation, invoke: { ...operation.invoke, value: other.value } };
}

/** A twin begins with its original. This gives each event an index of its own. */
function renumbered(operations: readonly Operation[], twins: readonly Operation[]): readonly Operation[] {
  const doubled = operations.map(({ invoke, completion }) => ({
    invoke: { ...invoke, index: 2 * invoke.index },
    ...(completion && { completion: { ...completion, index: 2 * completion.index } }),
  }));
  return [...doubled, ...twins.map(({ invoke }) => ({ invoke: { ...invoke, index: 2 * invoke.index + 1 } }))];
}

/** The texts of all numbers and strings that operations have returned, each with its key. */
function returnedValues(operations: readonly Operation[]): ReadonlySet<string> {
  const answered = operations.filter(({ completion }) => completion?.type === 'ok');
  return new Set(answered.flatMap(({ invoke, completion }) => leavesOf(completion?.value, invoke.key)));
}

function isReturned({ operation: { invoke }, other }: Doubtful, returned: ReadonlySet<string>): boolean {
  const asked = leavesOf(invoke.value, invoke.key);
  return leavesOf(other.value, invoke.key).some((leaf, n) => leaf !== asked[n] && returned.has(leaf));
}

function leavesOf(value: unknown, key: unknown): readonly string[] {
  if (typeof value !== 'object' || value === null || isNumber(value)) return [canonical([key, value])];
  return Object.values(value).flatMap((part) => leavesOf(part, key));
}
