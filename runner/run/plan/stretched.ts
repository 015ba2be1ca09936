import { factorOfEnvironment } from '../../../src/time/timeout-factor.js';
import { clusters } from '../../registry/built-ins.js';
import type { Plan } from '../../store/schema.js';

/** The checkers take two limits from the plan, so it stores them stretched. The repeat command keeps them as given. */
export function withStretchedLimits(plan: Plan, factor = plan.timeoutFactor ?? 1): Plan {
  if (factor === 1) return plan;
  const callTimeoutMs = Math.round(factor * plan.callTimeoutMs);
  return { ...plan, callTimeoutMs, livenessBoundMs: Math.round(factor * plan.livenessBoundMs) };
}

/** Stretches a finished plan further if the environment asks for that, as it may for a replay on a slower host. */
export function withFactorOfEnvironment(plan: Plan): Plan {
  const planned = plan.timeoutFactor ?? 1;
  const timeoutFactor = factorOfEnvironment();
  if (timeoutFactor <= planned || clusters[plan.cluster]?.virtual !== undefined) return plan;
  return withStretchedLimits({ ...plan, timeoutFactor }, timeoutFactor / planned);
}
