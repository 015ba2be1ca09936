import { z } from 'zod';
import { crashPointSchema } from '../../src/control/point-schemas.js';
import { FILE_ERROR } from '../../src/history/file-errors.js';
import { GOALS, MISSES } from '../../src/history/rounds.js';
import { loadOf, loadSchema } from '../steps/loads/index.js';
import { whenSchema, type When } from '../steps/triggers/index.js';

/** The rounds that measure a failover, that take the first faults to every tier, and that take them to every shard. */
export const PROBE = 'probe';
export const TOUR = 'tour';
export const SHARDS = 'shards';
/** A round with one fault. */
export const SINGLE = 'single';
/** The sequences whose faults hit the messages between clients and nodes. */
export const CONNECTION_SEQUENCES: readonly string[] = ['lost-client-replies', 'held-client-requests', 'reset-clients'];
/** The sequences whose faults hit single calls or messages anywhere, and stop no node. */
export const REQUEST_SEQUENCES: readonly string[] = ['abandoned-calls', 'cut-requests', 'held-requests'];
/** Both sorts. Their rounds play in the whole system, and need no calm. */
export const MESSAGE_SEQUENCES: readonly string[] = [...CONNECTION_SEQUENCES, ...REQUEST_SEQUENCES];
/** The round that cuts the power to a single node, and restarts it at once. */
export const POWER_CYCLE = 'power-cycle';
/** The rounds that crash a node at its file operations, with their family and their schedule. */
export const CRASH_POINTS = 'crash-points';
/** The family of those of them that let the operation fail first. */
export const ERROR_POINTS = 'error-points';

/**
 * `follower`: neither the leader nor a target of an earlier step. `same` and `others`: the targets of another step, or
 * all other nodes. `rest`: nodes that no step has hit. `front`: nodes that have clients.
 */
const aimSchema = z.enum(['leader', 'follower', 'same', 'others', 'rest', 'front', 'any']);

/** A fault with its triggers and its load. Steps that overlap need different nemeses. */
const stepSchema = z.object({
  /** `nemesis/kind` */
  fault: z.string(),
  /** The whole value of the fault's start. Nothing is then drawn or aimed, and `fault` need name no kind. */
  value: z.unknown().exactOptional(),
  /** The tier from which the fault takes its targets. */
  tier: z.string().exactOptional(),
  /** The nodes that the fault takes first, and those that it takes next. */
  at: aimSchema,
  beside: aimSchema.exactOptional(),
  /** The step that `same` and `others` refer to. Defaults to the first. */
  of: z.int().min(0).exactOptional(),
  /** Counted from the start of the round. */
  from: whenSchema.exactOptional(),
  /** Counted from the start of the fault. */
  to: whenSchema,
  /** How long the fault delays messages or fsyncs, in elections. */
  delay: z.number().positive().exactOptional(),
  /** What the clients do, if they do not work as usual. */
  load: loadSchema.exactOptional(),
  /** The nodes that this kill spares must take a write before it ends. Otherwise the load ends. */
  demandsProgress: z.boolean().exactOptional(),
  /** Overrides parameters that the nemesis draws, such as `drop`. */
  with: z.record(z.string(), z.unknown()).exactOptional(),
});

export const roundSchema = z.object({
  sequence: z.string(),
  steps: z.array(stepSchema),
  /** What must be observed for the round to count, apart from the effect of a fault. */
  goals: z.array(z.enum(GOALS)).exactOptional(),
  /** One of the plan's `families`. Rounds without a family are played in order. */
  family: z.string().exactOptional(),
  /** Set if the run owes this round: once, or as long as no fault of its nemesis has taken effect. */
  owed: z.enum(['once', 'until-effective']).exactOptional(),
  /** In a shrunk plan, the group in which the round had played, or the node that had stood in for a leader. */
  group: z.string().exactOptional(),
  node: z.string().exactOptional(),
  /** In a replayed or shrunk plan, the only points at which a round of crash points crashes its node. */
  points: z.array(crashPointSchema).exactOptional(),
  /** The two tiers that the round cuts apart. It is skipped while they have not talked to each other. */
  between: z.array(z.string()).length(2).exactOptional(),
  /** Whether every node gets the liveness bound to serve again. If one does not, the load ends. */
  patient: z.boolean().exactOptional(),
  /**
   * Marks a round that is skipped if it cannot work. A steered one needs a known leader and elections that are quick
   * enough. One with the goal `snapshot` is skipped once another has missed that goal. A workload may
   * also make one needless.
   */
  optional: z.literal(true).exactOptional(),
  /** The least pause after the round, in elections, however soon the service recovers. */
  calm: z.number().min(0),
});

/** What a run has left out, apart from whole nemeses. */
const untestedSchema = z.object({
  /** The sequences that fit the system but have no round that counts, and the number of all that fit. */
  sequences: z.array(z.string()),
  allSequences: z.int(),
  /** For those of them that were played to their end, why their last round did not count. */
  missed: z.array(z.object({ sequence: z.string(), miss: z.enum(MISSES) })).exactOptional(),
  /** Absent for a single node. */
  longestPauseMs: z.number().exactOptional(),
  /** The lease that an application's longest pause has outlasted. */
  leaseMs: z.number().exactOptional(),
  /** The most writes that a replica missed at once. Absent if that is known to have made it need a snapshot. */
  longestLag: z.int().exactOptional(),
  /** The lag that a snapshot needs, if that is known and was not reached. */
  neededLag: z.int().exactOptional(),
  /** Set if the members of a replicated system never changed. */
  membership: z.literal(true).exactOptional(),
  /** The exports that would let the client file of a replicated system test more. */
  missingExports: z.array(z.string()).exactOptional(),
  /** An error of `compact`, if no call of it succeeded. */
  compactFailure: z.string().exactOptional(),
});

/** What the rounds of a run achieved. */
export const playedRoundsSchema = z.object({
  /** The length of an election, and the actual length of the load phase. */
  unitMs: z.number(),
  loadMs: z.number(),
  /** Set if the load ended early, because a check during the run found a violation. */
  shortened: z.literal(true).exactOptional(),
  /** How many rounds waited for another leader, and how many of them got one. */
  aimed: z.int(),
  replaced: z.int(),
  /** How many of all rounds replaced the leader. Absent if the system names none. */
  failovers: z.int().exactOptional(),
  /** Whether `unitMs` is the measured length of an election, rather than a setting, a bound or a guess. */
  measured: z.boolean().exactOptional(),
  /** The nemeses that were available, but that the rounds did not get to test. */
  unreached: z.array(z.string()).exactOptional(),
  untested: untestedSchema.exactOptional(),
  /** The rounds that were to steer elections, those that did, and how often a chosen node was to win and won. */
  races: z.object({ rounds: z.int(), steered: z.int(), elections: z.int(), won: z.int() }).exactOptional(),
  /** Why elections could not be steered in this setup, and how to change that. */
  racesNote: z.string().exactOptional(),
  summary: z.string(),
  list: z.array(z.object({ sequence: z.string(), fromMs: z.number(), text: z.string() })),
});

/** Returns the kind of fault that stands in for one that takes a minority, if there are fewer than five nodes. */
export function forFewerNodes(fault: string): string {
  return fault.replace(/majority-minority$/, 'one-node').replace(/minority$/, 'one');
}

/** Whether a nemesis or a fault only stops programs, and starts them again. */
export function stopsNode(fault: string): boolean {
  return /^(kill|terminate)($|[/:])/.test(fault);
}

/** Whether a round steers an election. */
export function isRace({ steps }: Pick<Round, 'steps'>): boolean {
  return steps.some(({ to }) => to.after === 'played');
}

export function hasFixedFault(step: Step): boolean {
  return 'value' in step;
}

/** Whether a round begins with a pause of all clients. */
export function pausesClients({ steps }: Pick<Round, 'steps'>): boolean {
  return steps.some((step) => loadOf(step)?.holds === 'all');
}

export function hasBurst({ steps }: Pick<Round, 'steps'>): boolean {
  return steps.some(({ load }) => load === 'burst');
}

/** Gives a burst to every step that has no other load, so that the round keeps it if `shrink` removes one. */
export function withBurst(round: Round): Round {
  return { ...round, steps: round.steps.map((step) => ({ ...step, load: step.load ?? 'burst' })) };
}

export function crashesAtPoints({ sequence }: Pick<Round, 'sequence'>): boolean {
  return sequence === CRASH_POINTS;
}

/** Whether a round needs the layer through which faultline sees the file operations of a program. */
export function watchesFiles(round: Pick<Round, 'sequence' | 'steps'>): boolean {
  const points = round.steps.flatMap(({ from, to }) => [from, to]);
  return crashesAtPoints(round) || points.some((when) => when?.after === 'file-operation');
}

/** Whether a round of points lets their operations fail. */
export function failsAtPoints(round: Pick<Round, 'sequence' | 'steps'>): boolean {
  return crashesAtPoints(round) && round.steps[0]?.fault === FILE_ERROR;
}

/** Whether a step cuts a node off only from its own group. */
export function isInsideGroup(step: Step): boolean {
  return step.with?.['inside'] === true;
}

/** Adapts a round to a shard with unknown members. A cut from two random nodes stands in for one from the group. */
export function forHiddenShard(round: Round): Round {
  const standIn = (step: Step): Step => ({ ...step, fault: 'partition/one-from-two', with: { drop: 'stall' } });
  return { ...round, steps: round.steps.map((step) => (isInsideGroup(step) ? standIn(step) : step)) };
}

/** Whether a sequence was played, but missed its goal. */
export function wasMissed(name: string, { missed = [] }: Untested): boolean {
  return missed.some(({ sequence }) => sequence === name);
}

export function nemesesIn(rounds: readonly Round[]): ReadonlySet<string> {
  return new Set(rounds.flatMap(({ steps }) => steps.map(({ fault }) => fault.replace(/[/:].*/s, ''))));
}

export type PlayedRounds = z.infer<typeof playedRoundsSchema>;
export type Untested = z.infer<typeof untestedSchema>;
export type { When };
export type Step = z.infer<typeof stepSchema>;
export type Round = z.infer<typeof roundSchema>;
