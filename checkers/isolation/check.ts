/** Checks the transactions of a table, for runs, history files and the library. */
import {
  ifTimeAllows,
  transactionsOf,
  type CheckResult,
  type FaultlineError,
  type OpTable,
  type Transactions,
} from '../../src/internal.js';
import type { CheckOptions } from '../linearizable/judge.js';
import type { TransactionModel } from '../linearizable/models/index.js';
import { budgetOf, inTime } from '../shared/budget.js';
import { awaited, type Stages } from '../shared/stages.js';
import { detailsByGroup } from './by-group.js';
import { decideIsolation } from './decide.js';
import { levelFor } from './default-level.js';
import { unlessNothingSeen, withRemark } from './evidence.js';
import type { IsolationLevel } from './levels.js';
import { STRICT } from './names.js';
import { repeatedError } from './repeated.js';
import { isolationResult } from './result.js';
import { asTypeSlip, withTypeSlips } from './type-slips.js';

/** Searches for a linearization. */
type Search = (table: OpTable, model: TransactionModel, options: CheckOptions) => CheckResult | Promise<CheckResult>;

/**
 * Checks a history that is not of a run. Without a promise, it is judged as strictly as it can be. If values repeat,
 * only the strict level can be decided, and it proves the others. Throws FaultlineError (usage) for a malformed
 * transaction, and if the history cannot be judged at the promised level.
 */
export function* checkTransactions(
  table: OpTable,
  model: TransactionModel,
  promise: IsolationLevel | undefined,
  options: CheckOptions,
  search: Search,
): Stages<CheckResult> {
  const result = inTime(options, () => judged(table, model, promise, options));
  if ('repeated' in result) {
    const found = table.hasTime === false ? undefined : yield* searched(table, model, options, search);
    if (found !== undefined && (found.valid === true || (promise ?? STRICT) === STRICT)) return found;
    throw result.repeated;
  }
  if (result.valid !== false || result.details?.levels === undefined) return result;
  return promise === undefined ? withRemark(result, 'no --promise was given') : result;
}

/** The verdict of the dependency graph, or the error that names a value which was written twice. */
export function judged(
  table: OpTable,
  model: TransactionModel,
  promise: IsolationLevel | undefined,
  options: CheckOptions & { readonly firstFault?: number | undefined },
): CheckResult | { readonly repeated: FaultlineError } {
  let transactions: Transactions;
  try {
    transactions = transactionsOf(table, { hasLists: model === 'list-append', initial: options.initial });
  } catch (error) {
    return asTypeSlip(error, model, options);
  }
  const level = levelFor(table, promise);
  const decision = decideIsolation(transactions, level, budgetOf(options));
  if ('repeated' in decision) return { repeated: repeatedError(transactions, decision) };
  const worded = isolationResult(transactions, decision, level, options.firstFault);
  const result =
    worded.valid !== false
      ? worded
      : (ifTimeAllows(() => withTypeSlips(worded, transactions, options.initial)) ?? worded);
  const details = { model, operations: table.size, ...detailsByGroup(table, result.anomalies), ...result.details };
  return unlessNothingSeen({ ...result, details }, decision);
}

/** The search accepts repeated values, but knows only the strict level and operations named `txn`. */
export function* searched(
  table: OpTable,
  model: TransactionModel,
  options: CheckOptions,
  search: Search,
): Stages<CheckResult> {
  const result = yield* awaited(
    inTime(options, () => search({ ...table, names: table.names.map(() => 'txn') }, model, options)),
  );
  const summary = result.valid === true ? 'No violation of strict serializability.' : result.summary;
  return withRemark({ ...result, summary }, 'values repeat, so only strict serializability was checked');
}
