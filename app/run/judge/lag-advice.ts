/** A user's own store may never have promised that reads see the latest writes. */
import type { History } from '../../../src/history/history.js';
import type { CheckContext, Checker } from '../../../src/plugin/checker.js';
import { judge, workloads } from '../../registry/built-ins.js';
import { promisesOf } from '../../registry/models.js';
import { promisedCheckers } from '../../registry/promised.js';
import { EVENTUAL } from '../../registry/promises.js';
import type { StoredPlan } from '../../store/schema.js';

export const LAG_ADVICE =
  'faultline checks for linearizability by default. All nodes caught up later, so if the system allows stale reads, ' +
  `use --promise ${EVENTUAL}.`;

/** The checkers of eventual consistency, if that may be what the system of a plan really promises. */
export function lagCheckers({ promise, client, plugins = [], workload: name }: StoredPlan): readonly Checker[] {
  const workload = workloads[name];
  const isOwnStore = client !== undefined || plugins.length > 0;
  if (workload === undefined || !isOwnStore || promise !== undefined) return [];
  return EVENTUAL in promisesOf(workload) ? promisedCheckers(workload, EVENTUAL) : [];
}

/** Whether lag explains all that is wrong with a history. It never explains a lost or doubled write, or a fork. */
export async function isExplainedByLag(plan: StoredPlan, history: History, context: CheckContext): Promise<boolean> {
  const checkers = lagCheckers(plan);
  if (checkers.length === 0) return false;
  const judgement = await judge(checkers, history, context).catch(() => undefined);
  return judgement?.valid === true;
}
