import { z } from 'zod';
import { playedRoundsSchema } from './rounds.js';

/** What --part or --budget has left of a whole run. */
export const portionSchema = z.object({
  part: z.object({ part: z.int().min(1), of: z.int().min(1) }).exactOptional(),
  /** The value of --budget, if that ended the load. */
  spentBudgetMs: z.number().exactOptional(),
  /** The sequences that the run owed, but did not complete. */
  unfinished: z.array(z.string()),
  /** All that the run did not test. In a part, `rounds.untested` omits what is left to the other parts. */
  untested: playedRoundsSchema.shape.untested,
});

export type Portion = z.infer<typeof portionSchema>;
