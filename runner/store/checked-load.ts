import type { Plan } from './schema.js';

/** Whether the history is checked during the load, so that a finding can end it. */
export function isCheckedDuringLoad(plan: Pick<Plan, 'checksDuringLoad' | 'failFast'>): boolean {
  return plan.checksDuringLoad === true || plan.failFast === true;
}
