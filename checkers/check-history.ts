import type { CheckResult, Operation, OpTable } from '../src/internal.js';
import { LEVELS, weakerPromises } from './consistency/index.js';
import { promisesNear } from './consistency/neighborhood.js';
import { checkInParallel, checkTable } from './linearizable/check.js';
import type { CheckOptions, KeyFinding } from './linearizable/judge.js';
import type { AnyModel } from './linearizable/model.js';
import { modelOf } from './linearizable/models/index.js';
import { builtInName, fitted, interpreted } from './meaning/index.js';
import { audited, auditedAsync } from './own-model/audit.js';
import { checkedByKeys } from './own-model/keys.js';
import { beforePrinting, budgetOf, inTime, withDeadline, within } from './shared/budget.js';
import { runAsync, runSync } from './shared/stages.js';

/** Longer histories are not checked for weaker promises. */
const MAX_FOR_PROMISES = 200_000;
const PROMISES_MS = 10_000;
/** The limit when values repeat. An order must then be found by search, which rarely succeeds in long histories. */
const MAX_TO_SEARCH = 5_000;
const SEARCHED_MS = 300;

/**
 * Checks a history against a model, using all cores if that is faster. For a register that is not linearizable, also
 * reports which weaker promises still hold. Throws the same usage errors as checkTable.
 */
export async function checkHistory(
  table: OpTable,
  model: string | AnyModel,
  options: CheckOptions,
  search = checkPlain,
): Promise<CheckResult> {
  const chosen = modelOf(model);
  const limits = withDeadline(options);
  const check = (keyed: OpTable, written: AnyModel): Promise<CheckResult> =>
    auditedAsync(written, limits.initial, (used) => checkMeaning(keyed, used, limits, search));
  return runAsync(checkedByKeys(table, chosen, limits, check));
}

/** Like checkHistory, but in this thread, and without weaker promises. */
export function checkHistorySync(table: OpTable, model: string | AnyModel, options: CheckOptions): CheckResult {
  const limits = withDeadline(options);
  const check = (keyed: OpTable, written: AnyModel): CheckResult =>
    audited(written, limits.initial, (used) => checkMeaning(keyed, used, limits, checkTable));
  return runSync(checkedByKeys(table, modelOf(model), limits, check));
}

function checkMeaning<R extends CheckResult | Promise<CheckResult>>(
  table: OpTable,
  model: AnyModel,
  limits: CheckOptions,
  search: (table: OpTable, model: AnyModel, options: CheckOptions) => R,
): R | CheckResult {
  const check = (meant: OpTable) => inTime(limits, () => search(meant, fitted(model, meant), limits));
  return inTime(limits, () => interpreted(table, builtInName(model), limits, check));
}

async function checkPlain(table: OpTable, chosen: AnyModel, options: CheckOptions): Promise<CheckResult> {
  const result = await checkInParallel(table, chosen, options);
  if (result.valid !== false || options.explain === false || chosen.register === undefined) return result;
  return withWeakerPromises(result, table, chosen, options);
}

/** Adds to the violation of a register which weaker promises still hold, unless the history is too long for that. */
function withWeakerPromises(result: CheckResult, table: OpTable, chosen: AnyModel, options: CheckOptions): CheckResult {
  const searched = result.details?.searched !== 0;
  if (table.size > (searched ? MAX_TO_SEARCH : MAX_FOR_PROMISES)) return result;
  const limits = beforePrinting(options, result.anomalies.length);
  const how = {
    initial: chosen.init(options.initial),
    linearizable: false,
    timeLimitMs: Math.min(searched ? SEARCHED_MS : PROMISES_MS, options.timeLimitMs),
    memoryLimitBytes: options.memoryLimitBytes,
    deadline: limits.deadline,
  };
  const findings = result.details?.findings as readonly KeyFinding[];
  const suspect = new Set(findings.map(({ key }) => key));
  // A key that was never judged has no finding, but may break a promise.
  const isNear = options.details === false && (result.extent?.undecided ?? 0) === 0;
  const promises = within(budgetOf(limits), () =>
    isNear ? promisesNear(table, chosen, suspect, how) : weakerPromises(operationsIn(table), how),
  );
  if (promises === undefined) return result;
  const isKnown = promises.undecided.length < LEVELS.length;
  return {
    ...result,
    summary: isKnown ? `${result.summary}; weaker promises that hold: ${promises.summary}` : result.summary,
    details: { ...result.details, promises },
  };
}

/** The operations of a table as objects. */
export function operationsIn(table: OpTable): readonly Operation[] {
  return Array.from({ length: table.size }, (_, row) => table.operation(row));
}
