/** The time that --budget gives to the command of a single run. */
import { z } from 'zod';
import { NS_PER_MS } from '../../src/time/clock.js';

export const budgetSchema = z.object({
  ms: z.number(),
  /** The time that is kept for what follows the load: healing, final reads, checking and removing the nodes. */
  endMs: z.number(),
  /** How long the command had been running at the run's time zero. It is set when the run starts. */
  spentMs: z.number().exactOptional(),
});

export interface Budgeted {
  readonly budget?: z.infer<typeof budgetSchema> | undefined;
}

/** The time that is left for the load at `nowNs` on the run's clock. Infinity if the run has no budget. */
export function budgetLeftMs({ budget }: Budgeted, nowNs = 0): number {
  if (budget === undefined) return Infinity;
  const { ms, endMs, spentMs = 0 } = budget;
  return Math.max(0, ms - endMs - spentMs - nowNs / NS_PER_MS);
}

/** Notes how long the command had been running at the run's time zero. */
export function withSpentBudget<P extends Budgeted>(plan: P, spentMs: number): P {
  return plan.budget === undefined ? plan : { ...plan, budget: { ...plan.budget, spentMs: Math.round(spentMs) } };
}

/** The plan for code that counts from `nowNs` on the run's clock, as the rounds do from the start of the load. */
export function withBudgetFrom<P extends Budgeted>(plan: P, nowNs: number): P {
  return withSpentBudget(plan, (plan.budget?.spentMs ?? 0) + nowNs / NS_PER_MS);
}
