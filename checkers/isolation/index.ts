import { pairFaults, type FaultlineError, type Checker, type CheckResult, type OpTable } from '../../src/index.js';
import { ifTimeAllows, transactionsOf, type Transactions } from '../../src/internal.js';
import { checkHistory } from '../check-history.js';
import type { CheckOptions } from '../linearizable/judge.js';
import { modelOf, type TransactionModel } from '../linearizable/models/index.js';
import { withMonitor } from '../linearizable/monitor.js';
import { withoutLosses } from '../lost/symptoms.js';
import { budgetOf, inTime, within } from '../shared/budget.js';
import { detailsByGroup } from './by-group.js';
import { levelFor } from './default-level.js';
import { decideIsolation } from './decide.js';
import { unlessNothingSeen, withRemark } from './evidence.js';
import { isLocal, type IsolationLevel } from './levels.js';
import { LEVEL_SENTENCES, STRICT } from './names.js';
import { repeatedError } from './repeated.js';
import { isolationResult } from './result.js';
import { asTypeSlip, withTypeSlips } from './type-slips.js';

/** Options of the checker `isolation`. */
export interface IsolationOptions {
  readonly model: TransactionModel;
  readonly level: IsolationLevel;
  /** The state of a register that was never written. Defaults to the context's initial value, or null. */
  readonly init?: unknown;
}

/** Checks that the transactions of a run keep a level. Only the strict level can be monitored. */
export function isolation({ model, level, init }: IsolationOptions): Checker {
  const checker: Checker = {
    name: 'isolation',
    description: `Transactions satisfy the promised isolation level (${level}). ${LEVEL_SENTENCES[level]}`,
    judges: 'safety',
    model: modelOf(model),
    // Without real time, a transaction that begins later may still write that value.
    stands: ({ kind }) => level === STRICT || kind !== 'never-written',
    independentKeys: isLocal(level),
    check: async (history, { initial, timeLimitMs, memoryLimitBytes, deadline }) => {
      const options = { initial: init === undefined ? initial : init, timeLimitMs, memoryLimitBytes, deadline };
      const { table } = history;
      const firstFault = pairFaults(history.noteOperations).faults[0]?.start.invoke.index;
      const result = await judged(table, model, level, { ...options, firstFault }, async (error) => {
        const found = await searched(table, model, options);
        if (level === STRICT || found.valid === true) return found;
        const reason = { kind: 'repeated-values', message: error.message, advice: error.hint ?? '' } as const;
        return { valid: 'unknown', summary: error.message, anomalies: [], reason };
      });
      return within(budgetOf(options), () => withoutLosses(result, history)) ?? result;
    },
  };
  return level === STRICT ? withMonitor(checker, modelOf(model), init) : checker;
}

/**
 * Checks a history file. Without a promise, it is judged as strictly as it can be. If values repeat, only the strict
 * level can be decided, and it proves the others. Throws FaultlineError (usage) for a malformed transaction, and if the
 * history cannot be judged at the promised level.
 */
export async function checkTransactions(
  table: OpTable,
  model: TransactionModel,
  promise: IsolationLevel | undefined,
  options: CheckOptions,
): Promise<CheckResult> {
  const result = await inTime(options, () =>
    judged(table, model, promise, options, async (error, { hasTime }) => {
      const found = hasTime ? await searched(table, model, options) : undefined;
      if (found !== undefined && (found.valid === true || (promise ?? STRICT) === STRICT)) return found;
      throw error;
    }),
  );
  if (result.valid !== false || result.details?.levels === undefined) return result;
  return promise === undefined ? withRemark(result, 'no --promise was given') : result;
}

async function judged(
  table: OpTable,
  model: TransactionModel,
  promise: IsolationLevel | undefined,
  options: CheckOptions & { readonly firstFault?: number | undefined },
  ifRepeated: (error: FaultlineError, transactions: Transactions) => CheckResult | Promise<CheckResult>,
): Promise<CheckResult> {
  let transactions: Transactions;
  try {
    transactions = transactionsOf(table, { hasLists: model === 'list-append', initial: options.initial });
  } catch (error) {
    return asTypeSlip(error, model, options);
  }
  const level = levelFor(table, promise);
  const decision = decideIsolation(transactions, level, budgetOf(options));
  if ('repeated' in decision) return ifRepeated(repeatedError(transactions, decision), transactions);
  const worded = isolationResult(transactions, decision, level, options.firstFault);
  const result =
    worded.valid !== false
      ? worded
      : (ifTimeAllows(() => withTypeSlips(worded, transactions, options.initial)) ?? worded);
  const details = { model, operations: table.size, ...detailsByGroup(table, result.anomalies), ...result.details };
  return unlessNothingSeen({ ...result, details }, decision);
}

/** The search accepts repeated values, but knows only the strict level and operations named `txn`. */
async function searched(table: OpTable, model: TransactionModel, options: CheckOptions): Promise<CheckResult> {
  const result = await checkHistory({ ...table, names: table.names.map(() => 'txn') }, model, options);
  const summary = result.valid === true ? 'No violation of strict serializability.' : result.summary;
  return withRemark({ ...result, summary }, 'values repeat, so only strict serializability was checked');
}
