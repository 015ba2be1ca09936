import { pairFaults, type Checker, type CheckResult, type FaultlineError } from '../../src/internal.js';
import { checkHistory } from '../check-history.js';
import { modelOf, type TransactionModel } from '../linearizable/models/index.js';
import { withoutLosses } from '../lost/symptoms.js';
import { budgetOf, within } from '../shared/budget.js';
import { runAsync } from '../shared/stages.js';
import { judged, searched } from './check.js';
import { isLocal, type IsolationLevel } from './levels.js';
import { LEVEL_SENTENCES, STRICT } from './names.js';

/** Options of the checker `isolation`. */
export interface IsolationOptions {
  readonly model: TransactionModel;
  readonly level: IsolationLevel;
  /** The state of a register that was never written. Defaults to the context's initial value, or null. */
  readonly init?: unknown;
}

/** Checks that the transactions of a run keep a level. */
export function isolation({ model, level, init }: IsolationOptions): Checker {
  return {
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
      const ifRepeated = async (error: FaultlineError): Promise<CheckResult> => {
        const found = await runAsync(searched(table, model, options, checkHistory));
        if (level === STRICT || found.valid === true) return found;
        const reason = { kind: 'repeated-values', message: error.message, advice: error.hint ?? '' } as const;
        return { valid: 'unknown', summary: error.message, anomalies: [], reason };
      };
      const outcome = judged(table, model, level, { ...options, firstFault });
      const result = 'repeated' in outcome ? await ifRepeated(outcome.repeated) : outcome;
      return within(budgetOf(options), () => withoutLosses(result, history)) ?? result;
    },
  };
}
