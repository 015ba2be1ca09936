import { messageOf } from '../errors.js';
import type { System } from './system.js';

type Limits = Pick<System, 'recoveryMs' | 'startMs' | 'statusMs'>;

const START_MS = 15_000;
const RECOVERY_MS = 15_000;
const PRIMARIES_MS = 500;

/** Maximum time from the start or restart of a node until it answers, milliseconds. */
export function startLimitMs({ startMs = START_MS }: Limits): number {
  return startMs;
}

/**
 * How much longer than usual a start may take, milliseconds. Limits for steps that start nodes are extended by this.
 */
export function slowStartMs(system: Limits): number {
  return Math.max(0, startLimitMs(system) - START_MS);
}

/** Maximum time after the last fault until every client is served again, milliseconds. Nodes may still be starting. */
export function recoveryLimitMs({ recoveryMs = RECOVERY_MS, startMs = 0 }: Limits): number {
  return Math.max(recoveryMs, startMs);
}

/** A fault lasts up to this many times the requested length. */
export const LONGEST_FAULT = 1.25;
/** How long a fault goes on after the system has noticed it, so that its reaction is tested, milliseconds. */
const NOTICED_MS = 1000;

/** The length of fault that the system notices, milliseconds; undefined if the usual length is enough. */
export function noticedFaultMs({ detectionMs }: Pick<System, 'detectionMs'>): number | undefined {
  return detectionMs === undefined ? undefined : Math.round(1.5 * detectionMs) + NOTICED_MS;
}

/** The shortest load phase that has room for a fault of the given length, milliseconds. */
export function leastLoadMs(faultLengthMs: number): number {
  return faultLengthMs * LONGEST_FAULT + NOTICED_MS;
}

/** Maximum time for a system to say which node leads, milliseconds. */
export function leaderLimitMs({ statusMs = 0 }: Limits): number {
  return Math.max(PRIMARIES_MS, statusMs);
}

/**
 * Why a started node does not answer. If `inTime` was aborted and `signal` was not, the time was up: the message then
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
  return `${why} (the limit is ${limitMs / 1000} s; startMs in the system ${system.name} sets it)`;
}
