/** Whether the nodes of a run elect a leader, and may replace it. */
import { isReplicated } from '../../../src/control/tiers.js';
import type { System } from '../../../src/plugin/system.js';
import { EVENTUAL } from '../../registry/promises.js';
import type { Plan } from '../../store/schema.js';
import { tiersOf } from '../../store/tiers.js';

/**
 * Whether a system may replace its leader. An eventually consistent store that says nothing about a leader has none, so
 * no failover is waited for.
 */
export function mayFailOver(system: System, promise: string | undefined): boolean {
  if (system.failover !== undefined) return system.failover;
  const signsOfLeader = ['primaries', 'detectionMs', 'electionTimeoutMs'] as const;
  return promise !== EVENTUAL || signsOfLeader.some((sign) => system[sign] !== undefined);
}

/** Whether some nodes of a system may elect a leader. Gateways in front of single servers do not. */
export function hasElections(plan: Plan, system: System): boolean {
  const tiers = tiersOf(plan);
  if (tiers === undefined) return plan.nodes > 1;
  return system.primaries !== undefined || tiers.some(isReplicated);
}

/** Whether a run waits for some of its nodes to replace their leader. */
export function expectsFailover(plan: Plan, system: System): boolean {
  return hasElections(plan, system) && mayFailOver(system, plan.promise);
}
