import type { LimitsNote } from '../../../src/history/notes.js';
import type { RoundEnd } from '../../../src/history/rounds.js';
import type { CheckContext } from '../../../src/plugin/checker.js';
import { askedKinds, scopedFaults } from '../../store/fault-names.js';
import type { Plan } from '../../store/schema.js';
import { clientNodesOf, tiersOf } from '../../store/tiers.js';
import { livenessBoundOf } from '../../store/timing.js';

/** What the checkers of a run are told about it. `round` is the latest that has ended. */
export function planContext(
  plan: Plan,
  round: RoundEnd | undefined,
  limits?: LimitsNote,
): Omit<CheckContext, 'timeLimitMs' | 'memoryLimitBytes'> {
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
    livenessBoundMs: livenessBoundOf(plan, round, limits),
    concurrency: plan.concurrency,
    sqlBegin: plan.sqlBegin,
    leaseMs: plan.leaseMs,
  };
}
