/** The checkers for history files. Separate from built-ins.ts so that `check` loads no cluster, system or nemesis. */
import { MODELS, type ModelRow } from '../../checkers/model-table.js';
import type { Limits } from '../../checkers/shared/budget.js';
import type { Deadline } from '../../src/time/deadline.js';

export { checkHistory } from '../../checkers/check-history.js';
export { weighed, type Weighed } from '../../checkers/judgment/weighing.js';
export type { AnyModel } from '../../checkers/linearizable/model.js';
export { models, ownName, TRANSACTION_MODELS } from '../../checkers/linearizable/models/index.js';
export {
  modelFor,
  MODELS,
  ownRow,
  PROMISES,
  promisesOf,
  type Guarantee,
  type ModelRow,
} from '../../checkers/model-table.js';
export { withUnknownResults } from '../../checkers/own-model/missing-results.js';
export { assertOrdered } from '../../checkers/misreading/sets.js';
export { assertShapes } from '../../checkers/misreading/shapes.js';
export { beforePrinting, outOfTime, UNEXPLAINED } from '../../checkers/shared/budget.js';
export { runAsync } from '../../checkers/shared/stages.js';
export type { Evidence } from '../../checkers/stats/evidence.js';

/** What a file can be checked as: the built-in models, and the workloads of the loaded plug-ins. */
export const fileModels: Record<string, ModelRow> = { ...MODELS };

/** Limits of the checkers. */
export interface JudgeLimits extends Limits {
  /** False if nothing will show the `details` of the result. */
  readonly details?: boolean;
}

/** The limits for a history whose time is running. */
export type TimedLimits = JudgeLimits & { readonly deadline: Deadline };

export const DEFAULT_LIMITS: JudgeLimits = { timeLimitMs: 60_000, memoryLimitBytes: 2 * 1024 ** 3 };

/** A run gets the default time limit for every 100 MB of history, because `test` has no option to raise it. */
const BYTES_PER_LIMIT = 100e6;

/** The default limits for a run whose history has this size. */
export function limitsFor(historyBytes: number): JudgeLimits {
  const parts = Math.max(1, Math.ceil(historyBytes / BYTES_PER_LIMIT));
  return { ...DEFAULT_LIMITS, timeLimitMs: parts * DEFAULT_LIMITS.timeLimitMs };
}
