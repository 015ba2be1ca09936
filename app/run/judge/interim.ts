import { History } from '../../../src/history/history.js';
import type { Checker } from '../../../src/plugin/checker.js';
import { deadlineIn } from '../../../src/time/deadline.js';
import { judge } from '../../registry/built-ins.js';
import { DEFAULT_LIMITS } from '../../registry/models.js';
import type { StoredPlan } from '../../store/schema.js';
import type { RunParts } from '../record/provision.js';

/** Checks the history of a run that is still going on. Errors are left to the final check. */
export function interimJudge(plan: StoredPlan, checkers: readonly Checker[]): NonNullable<RunParts['interim']> {
  const { nemeses, concurrency, livenessBoundMs } = plan;
  const nodes = Array.from({ length: plan.nodes }, (_, i) => `n${i + 1}`);
  return async (ops, timeLimitMs) => {
    const limits = { ...DEFAULT_LIMITS, timeLimitMs, deadline: deadlineIn(timeLimitMs) };
    const context = { ...limits, nodes, nemeses, concurrency, livenessBoundMs };
    const judgement = await judge(checkers, History.from(ops), context).catch(() => undefined);
    return judgement?.valid === false && judgement.kind === 'safety' ? judgement.summary : undefined;
  };
}
