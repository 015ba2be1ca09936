/** A run is a series of lives, each on a fresh cluster. Every life is stored like a run of its own. */
import { z } from 'zod';
import { crashPointSchema } from '../../src/control/point-schemas.js';

/** The folder in a run's first life that holds the lives without a finding of their own. */
export const LIVES_FOLDER = 'lives';

/** What a life inherits from the earlier ones. The rounds that are still owed are those of its plan. */
export const lifeSchema = z.object({
  /** Counts from 1. */
  number: z.int().min(1),
  /** Set for a short life that meets its hardest fault first. */
  isYoung: z.literal(true).exactOptional(),
  /** The most young lives that may follow this one, which leaves them their time. */
  young: z.int().min(1).exactOptional(),
  /** How long the loads of the earlier lives have lasted. */
  spentMs: z.number().exactOptional(),
  /** The length of an election, and how it was measured. */
  election: z.object({ ms: z.number(), from: z.enum(['leader', 'outage']) }).exactOptional(),
  /** The points that have had their turn, by the tier and the sort of their round. */
  points: z
    .array(
      z.object({
        tier: z.string().exactOptional(),
        fails: z.literal(true).exactOptional(),
        done: z.array(crashPointSchema).readonly(),
      }),
    )
    .readonly()
    .exactOptional(),
  /** The kinds of file at whose points no node is crashed. */
  withoutFiles: z.array(z.string()).readonly().exactOptional(),
  /** The operations that the load leaves out. */
  withoutOperations: z.array(z.string()).readonly().exactOptional(),
});
export type Life = z.infer<typeof lifeSchema>;

const listedFindingSchema = z.object({
  /** --known accepts it. */
  name: z.string(),
  verdict: z.enum(['invalid', 'stuck']),
  /** These texts have the user's names for the nodes. */
  headline: z.string(),
  cause: z.string().exactOptional(),
  /** The name of the folder with its proof and its report, which lies beside this one. */
  folder: z.string(),
  /** The numbers of the lives that showed it. */
  lives: z.array(z.int()).readonly(),
  /** The other names under which it showed. */
  symptoms: z.array(z.string()).readonly(),
  /** What later lives did to get past it, as in "left out the sequence blackout". */
  avoided: z.array(z.string()).readonly(),
  isKnown: z.literal(true).exactOptional(),
});
export type ListedFinding = z.infer<typeof listedFindingSchema>;

/** The whole run, in the results of the life that gives its verdict. */
export const livesSchema = z.object({
  count: z.int(),
  /** How many of them were young. */
  young: z.int(),
  /** The totals of all lives. */
  operations: z.int(),
  faults: z.int(),
  /** The distinct findings, in the order of their proofs. */
  findings: z.array(listedFindingSchema).readonly(),
  /** Why the run ended although it still owed rounds. */
  stopped: z.string().exactOptional(),
});
export type Lives = z.infer<typeof livesSchema>;
