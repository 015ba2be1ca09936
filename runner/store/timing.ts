import { z } from 'zod';
import type { Timing } from '../../src/history/rounds.js';
import { budgetLeftMs, type Budgeted } from './budget.js';
import { COMPLETE } from './families.js';

export const timingSchema = z.object({
  failover: z.boolean(),
  isPrimaryFixed: z.literal(true).exactOptional(),
  isFailoverHidden: z.literal(true).exactOptional(),
  needsFailover: z.literal(true).exactOptional(),
  namesLeader: z.boolean(),
  quietMs: z.number(),
  declared: z
    .object({ ms: z.number(), by: z.enum(['--fault-length', 'detectionMs', 'electionTimeoutMs']) })
    .exactOptional(),
  needsLeaderCut: z.literal(true).exactOptional(),
  adaptsBound: z.boolean(),
}) satisfies z.ZodType<Timing>;

/** The default of `Timing.quietMs`. Stock databases notice a lost primary within 5 to 15 s. */
export const QUIET_MS = 30_000;
/** Without --time, a load lasts this long, unless failovers are very quick or the owed rounds take longer. */
export const USUAL_LOAD_MS = 60_000;
/** The length of an election if none has been measured or declared. */
export const GUESSED_ELECTION_MS = 1000;
/** A load on real nodes begins with this many milliseconds without faults. */
export const CALM_MS = 3000;
/** Without a contention, --time or --rate, the calm has this rate, because some replicas lag only under load. */
export const BURST_RATE = 1000;
/** Without --rate, a run with rounds has this many operations a second, unless its workload has a rate of its own. */
export const ROUNDS_RATE = 200;
/** Without --time, the load lasts this many elections, within the bounds of the plan. */
const ELECTIONS_IN_LOAD = 150;
/** Without --time, the load ends after this long, or this multiple of its usual length, whatever it still owes. */
export const LONG_LOAD_MS = 900_000;
const LIMIT_FACTOR = 3;
/** The limit for `--schedule complete`, which has room for elections of half a minute. */
export const COMPLETE_LIMIT_MS = 7_200_000;
/** However long the probe took, the other rounds get this many elections, up to the limit. */
const AFTER_PROBE = { elections: 6, mostMs: 150_000 };
/** A correct system may need several attempts to elect a leader after its faults. */
export const ELECTIONS_TO_RECOVER = 5;

interface Lengths extends Budgeted {
  readonly schedule?: readonly string[] | undefined;
  readonly part?: { readonly of: number } | undefined;
  readonly timeMs: number;
  readonly leastTimeMs?: number | undefined;
  readonly timing?: Timing | undefined;
  readonly timeoutFactor?: number | undefined;
}

/** Whether the load goes on past `timeMs` until it owes no more rounds. */
export function isOpenEnded({ leastTimeMs }: Lengths): boolean {
  return leastTimeMs !== undefined;
}

/** Whether the load goes on for as long as it takes to see a failover. */
export function awaitsFailover(plan: Lengths): boolean {
  return isOpenEnded(plan) && plan.timing?.failover === true;
}

/** The time after which the load ends in any case. */
export function loadLimitMs(plan: Lengths): number {
  return Math.min(limitWithoutBudgetMs(plan), budgetLeftMs(plan));
}

function limitWithoutBudgetMs(plan: Lengths): number {
  if (!isOpenEnded(plan)) return plan.timeMs;
  // On a slow host, a single round can take minutes.
  const longMs = LONG_LOAD_MS * (plan.timeoutFactor ?? 1);
  const limitMs = Math.max(longMs, LIMIT_FACTOR * plan.timeMs);
  return isComplete(plan) ? Math.max(limitMs, COMPLETE_LIMIT_MS / (plan.part?.of ?? 1)) : limitMs;
}

function isComplete({ schedule }: Lengths): boolean {
  return schedule?.includes(COMPLETE) === true;
}

/** The length of a load that owes nothing, if an election takes `unitMs` and the probe has ended `probedMs` into it. */
export function usualLoadMs(plan: Lengths, { unitMs, probedMs }: { unitMs: number; probedMs: number }): number {
  const { timeMs, leastTimeMs = timeMs } = plan;
  // The parts of a run share its length. Those of a complete run are meant to be thorough, and fill it with repeats.
  const sharers = isComplete(plan) ? 1 : (plan.part?.of ?? 1);
  const usualMs = Math.min(timeMs, Math.max(leastTimeMs, ELECTIONS_IN_LOAD * unitMs)) / sharers;
  const restMs = Math.max(leastTimeMs / sharers, Math.min(AFTER_PROBE.mostMs, AFTER_PROBE.elections * unitMs));
  return Math.round(awaitsFailover(plan) ? Math.max(usualMs, probedMs + restMs) : usualMs);
}
