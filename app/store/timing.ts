import { z } from 'zod';
import type { RoundEnd, Timing } from '../../src/history/rounds.js';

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
/** Without --time, only a system that fails over slowly gets rounds for longer than this. */
export const USUAL_LOAD_MS = 60_000;
/** A load on real nodes begins with this many milliseconds without faults. */
export const CALM_MS = 3000;
/** Without --time and --rate, the calm has this many operations a second, because some replicas lag only under load. */
export const BURST_RATE = 1000;
/** Without --time, the load lasts this many elections, within the bounds of the plan. */
const ELECTIONS_IN_LOAD = 150;
/** Without --time, steered rounds extend the load by at most this many milliseconds. */
export const RACES_MS = 10_000;
/** Without --time, the rounds for each shard extend the load by at most this many milliseconds. */
export const SHARDS_MS = 90_000;
/** However long the probe took, the other rounds get this many elections, up to the limit. */
const AFTER_PROBE = { elections: 6, mostMs: 150_000 };
/** A correct system may need several attempts to elect a leader after its faults. */
const ELECTIONS_TO_RECOVER = 5;

interface Lengths {
  readonly timeMs: number;
  readonly leastTimeMs?: number | undefined;
  readonly timing?: Timing | undefined;
}

/** Whether the load goes on for as long as it takes to see a failover, even past `timeMs`. */
export function isOpenEnded({ leastTimeMs, timing }: Lengths): boolean {
  return leastTimeMs !== undefined && timing?.failover === true;
}

/** The length of the load phase if an election takes `unitMs`, and the probe has ended `probedMs` into it. */
export function loadMsOf(plan: Lengths, { unitMs, probedMs }: { unitMs: number; probedMs: number }): number {
  const { timeMs, leastTimeMs = timeMs } = plan;
  const usualMs = Math.min(timeMs, Math.max(leastTimeMs, ELECTIONS_IN_LOAD * unitMs));
  const restMs = Math.max(leastTimeMs, Math.min(AFTER_PROBE.mostMs, AFTER_PROBE.elections * unitMs));
  return isOpenEnded(plan) ? Math.max(usualMs, probedMs + restMs) : usualMs;
}

/** The time that the system gets to recover, given the latest round. A slow election must not look like being stuck. */
export function livenessBoundOf(
  { livenessBoundMs, timing }: { readonly livenessBoundMs: number; readonly timing?: Timing | undefined },
  latest: Pick<RoundEnd, 'unitMs' | 'unitFrom'> | undefined,
): number {
  if (timing === undefined || !timing.adaptsBound || !timing.failover) return livenessBoundMs;
  // A system that states its timeout has no excuse for slower elections.
  const isMeasured = latest !== undefined && latest.unitFrom !== 'guess' && timing.declared?.by !== 'electionTimeoutMs';
  const electionMs = isMeasured ? latest.unitMs : timing.declared?.ms;
  const neededMs = electionMs === undefined ? 2 * timing.quietMs : ELECTIONS_TO_RECOVER * electionMs;
  return Math.max(livenessBoundMs, Math.ceil(neededMs / 1000) * 1000);
}
