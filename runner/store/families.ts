/** The families of rounds in a stored plan. `runner/run/plan/families.ts` decides which ones a run gets. */
import { z } from 'zod';
import { PROBE, type Round } from './rounds.js';

/** The schedule that owes every sequence. */
export const COMPLETE = 'complete';

/** Owed rounds are played in this order. `points` are a single node's. A `repeat` takes a round to a further shard. */
export const PRIORITY = { probe: 0, requested: 1, points: 1.75, early: 2, eachPart: 3, usual: 4, repeat: 5 } as const;

export const familySchema = z.object({
  name: z.string(),
  /** Of the families that are owed a round, the one with the lowest number plays. */
  priority: z.number(),
  /** Families of equal rank divide the time in proportion to their shares. */
  share: z.number().positive(),
  /** Once the family has had this much time, the run owes it nothing more. That matters in slow systems. */
  budgetMs: z.number().exactOptional(),
  /**
   * The family whose budget this one shares. Once that one is owed nothing more, the rounds of this one no longer
   * extend the load, but have the first claim to the time that is left.
   */
  joins: z.string().exactOptional(),
  /** Set if the family gets no time beyond its budget, even in a long or complete run. */
  isCapped: z.literal(true).exactOptional(),
  /**
   * Where its rounds play. By default, the groups or tiers with elections take turns. `leader` and `each-minority` are
   * the two ways to measure a failover. `each-group` plays every round in every group that the system reports.
   * `each-node` treats every node as the leader of a shard that the system does not report.
   */
  where: z.enum(['leader', 'each-minority', 'each-group', 'each-node']).exactOptional(),
});

export type StoredFamily = z.infer<typeof familySchema>;

export interface Family extends StoredFamily {
  readonly rounds: readonly Round[];
}

/** The fields of a plan that hold its rounds. */
interface PlannedRounds {
  readonly rounds?: readonly Round[];
  readonly families?: readonly StoredFamily[];
  readonly timeMs: number;
  readonly leastTimeMs?: number;
}

/** The run owes the rounds of a plain list until they have taken this multiple of the planned time. */
const LIST_EXTENSION = 1.5;

/** The families of a plan with their rounds. Rounds without a family are a plain list, which is played in order. */
export function familiesOf(plan: PlannedRounds): readonly Family[] {
  const { rounds = [], families = [] } = plan;
  const roundsOf = (name?: string): readonly Round[] => rounds.filter(({ family }) => family === name);
  const named = families.map((family) => ({ ...family, rounds: roundsOf(family.name) }));
  if (rounds[0]?.family !== undefined) return named;
  return [...listFamilies({ ...plan, rounds: roundsOf(undefined) }), ...named.filter((one) => one.rounds.length > 0)];
}

/** Shrinking and simulated races make plain lists. */
function listFamilies({ rounds = [], timeMs, leastTimeMs }: PlannedRounds): readonly Family[] {
  const probe = rounds.slice(0, 1).filter(({ sequence }) => sequence === PROBE);
  const list = owedFamily('rounds', rounds.slice(probe.length), PRIORITY.usual);
  const cutsPriority = leastTimeMs === undefined ? PRIORITY.probe : PRIORITY.usual;
  return [
    { ...owedFamily('probe', probe, PRIORITY.probe), where: 'leader' },
    // When the list starts over, the probe is an ordinary round.
    { ...list, rounds: [...list.rounds, ...probe], budgetMs: LIST_EXTENSION * timeMs },
    { ...owedFamily('blind-probe', probe, cutsPriority), where: 'each-minority' },
  ];
}

function owedFamily(name: string, rounds: readonly Round[], priority: number): Family {
  return { name, priority, share: 1, rounds: rounds.map((round) => ({ ...round, owed: 'once' })) };
}
