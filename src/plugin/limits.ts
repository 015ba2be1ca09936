import { messageOf } from '../errors.js';
import type { Node } from '../control/cluster.js';
import { stretched, timeoutFactor } from '../time/timeout-factor.js';
import type { Run, System } from './system.js';

type Limits = Pick<System, 'recoveryMs' | 'startMs' | 'statusMs' | 'restartDelayMs'>;

/** The system of a run on real nodes, with what the runner knows about its limits. */
export interface LimitedSystem extends Limits, Pick<System, 'name'> {
  /** Set if nobody has stated how soon it recovers. */
  readonly needsPatience?: true;
  /** Set if faultline does not set it up by itself, and so cannot know how long its start takes. */
  readonly isForeign?: true;
  /** Set if its limits come with faultline, so that the user cannot edit them. */
  readonly hasFixedLimits?: true;
}

/** The least time that a system gets before it is blamed, unless a limit was stated for it. */
export const PATIENCE_MS = 120_000;

/** The default for `startMs`: how long a node may take to become ready, in milliseconds. */
const START_MS = 15_000;
/** The default for `recoveryMs`: how soon after healing every client must succeed again, in milliseconds. */
const RECOVERY_MS = 15_000;
/** How long a system may take to report its leader, in milliseconds, unless `statusMs` allows more. */
const PRIMARIES_MS = 500;

/** Returns how long a node may take to become ready after a start or restart, in milliseconds. */
export function startLimitMs({ startMs = START_MS }: Limits): number {
  return startMs;
}

/**
 * Returns how long a run waits for a node that it has started, in milliseconds. The `startMs` of a node that comes with
 * its program is only an estimate.
 */
export function startWaitMs(system: LimitedSystem, { instance }: Pick<Node, 'instance'>): number {
  const isStated = system.startMs !== undefined && instance === undefined;
  return Math.max(startLimitMs(system), system.needsPatience === true && !isStated ? PATIENCE_MS : 0);
}

/** The same for the first start, to which a stated time to recover does not apply. */
export function firstStartWaitMs(system: LimitedSystem, node: Pick<Node, 'instance'>): number {
  return startWaitMs(system.isForeign === true ? { ...system, needsPatience: true } : system, node);
}

/** Returns how the user can raise a limit. `inAdapter` is the answer for a system that the user has defined. */
export function toRaiseLimit({ hasFixedLimits }: LimitedSystem, inAdapter: string): string {
  if (hasFixedLimits !== true) return inAdapter;
  return `use a higher --timeout-factor than ${timeoutFactor()}`;
}

/**
 * Returns how far `startMs` exceeds its default, plus `restartDelayMs`, in milliseconds. Steps that start nodes get
 * this much more time.
 */
export function slowStartMs(system: Limits): number {
  return Math.max(0, startLimitMs(system) - START_MS) + (system.restartDelayMs ?? 0);
}

/**
 * Returns the time after the last fault within which every client must succeed again, in milliseconds. It is at least
 * `startMs`, because nodes may still be starting.
 */
export function recoveryLimitMs({ recoveryMs = RECOVERY_MS, startMs = 0 }: Limits): number {
  return Math.max(recoveryMs, startMs);
}

/** A new member may take this share of the run so far to fetch what has been written. */
const CATCH_UP_SHARE = 0.05;

/**
 * Returns the extra time for a node that joins with an empty disk after `elapsedMs` of a run, in milliseconds. With a
 * fixed limit, every attempt of a long run would be cut short, and the next would begin with an empty disk again.
 */
export function catchUpMs({ cluster, clock }: Pick<Run, 'cluster' | 'clock'>, elapsedMs = clock.now() / 1e6): number {
  const isSimulated = cluster.exchange !== undefined;
  return isSimulated ? 0 : 1000 * Math.floor((CATCH_UP_SHARE * elapsedMs) / 1000);
}

/** Like `catchUpMs`, for restoring the members. That has room for three attempts at each of these nodes. */
export function restoringMs(run: Pick<Run, 'cluster' | 'clock'>, nodes: number, elapsedMs?: number): number {
  return 3 * nodes * catchUpMs(run, elapsedMs);
}

/** A fault lasts up to this many times the requested length. */
export const LONGEST_FAULT = 1.25;
/** How long a fault continues after the system has detected it, so that its reaction is tested, in milliseconds. */
const NOTICED_MS = 1000;

/** Returns how long a fault must last to be detected, in milliseconds, or undefined if the usual length is enough. */
export function noticedFaultMs({ detectionMs }: Pick<System, 'detectionMs'>): number | undefined {
  return detectionMs === undefined ? undefined : Math.round(1.5 * detectionMs) + NOTICED_MS;
}

/** Returns the shortest load phase that has room for a fault of the given length, in milliseconds. */
export function leastLoadMs(faultLengthMs: number): number {
  return faultLengthMs * LONGEST_FAULT + NOTICED_MS;
}

/** Returns how long a system may take to report its leader, in milliseconds. */
export function leaderLimitMs({ statusMs = 0 }: Limits): number {
  return Math.max(PRIMARIES_MS, statusMs);
}

/**
 * Explains why a started node does not respond. If it timed out (`inTime` aborted but `signal` did not), the message
 * names the limit and how to raise it.
 */
export function whySilent(
  error: unknown,
  inTime: AbortSignal,
  signal: AbortSignal,
  system: Pick<System, 'name' | 'startMs'>,
  limitMs = startLimitMs(system),
): string {
  const why = messageOf(error);
  if (!inTime.aborted || signal.aborted) return why;
  const remedy = toRaiseLimit(system, `set startMs in the system ${system.name}`);
  return `${why} (the limit is ${stretched(limitMs) / 1000} s; to raise it, ${remedy})`;
}
