import type { System } from '../../../src/plugin/system.js';
import { isBuiltInSystem } from '../../registry/built-ins.js';
import type { StoredPlan } from '../../store/schema.js';

export function isBundled({ deployed, system }: StoredPlan): boolean {
  return deployed === undefined && isBuiltInSystem(system);
}

/** Whether faultline knows how the system works inside, and not only how to talk to it. */
export function isWellKnown(plan: StoredPlan, { mayHaveLeases = false }: System): boolean {
  return isBundled(plan) || (plan.deployed?.database !== undefined && !mayHaveLeases);
}
