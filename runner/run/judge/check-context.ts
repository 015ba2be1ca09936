import type { Op } from '../../../src/history/op.js';
import type { CheckContext } from '../../../src/plugin/checker.js';
import { askedKinds, scopedFaults } from '../../store/fault-names.js';
import { LivenessBound } from '../../store/liveness-bound.js';
import type { Plan } from '../../store/schema.js';
import { clientNodesOf, tiersOf } from '../../store/tiers.js';

/** What the checkers of a run are told about it. */
export function planContext(plan: Plan, notes: readonly Op[]): Omit<CheckContext, 'timeLimitMs' | 'memoryLimitBytes'> {
  const nodes = Array.from({ length: plan.nodes }, (_, i) => `n${i + 1}`);
  const served = clientNodesOf(plan);
  return {
    nodes,
    tiers: tiersOf(plan),
    nemeses: plan.nemeses,
    nemesisTraits: plan.nemesisTraits,
    kinds: askedKinds(plan),
    scoped: scopedFaults(plan),
    timing: plan.timing,
    hasFixedLoad: plan.script?.load !== undefined,
    withoutData: nodes.filter((node) => !served.includes(node)),
    livenessBoundMs: new LivenessBound(plan, notes).ms,
    concurrency: plan.concurrency,
    sqlBegin: plan.sqlBegin,
    leaseMs: plan.leaseMs,
  };
}
