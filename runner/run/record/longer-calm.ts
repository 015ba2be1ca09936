import type { Recording } from './recording.js';

/** Nodes that have just started may be slow, so a calm with a burst lasts for this many successes, within a limit. */
const BUSY_CALM = { successes: 300, mostMs: 8000 };
/** A load that steers itself needs longer on a slow system to find its races, and to repeat them with fewer calls. */
const STEERED_CALM = { successes: 2000, mostMs: 20_000 };
/** A workload that has tried little gets at most this long, so that a plain race shows before the first fault. */
const LONGEST_CALM_MS = 45_000;

/** Whether a calm that has lasted its usual time must go on. */
export function needsMoreCalm({ plan, parts, activity, run }: Recording, elapsedMs: number): boolean {
  const lacks = ({ successes, mostMs }: typeof BUSY_CALM): boolean =>
    activity.successes < successes && elapsedMs < mostMs;
  const raisesRate = plan.burst !== undefined && plan.burst.rate !== plan.rate;
  if (parts.workload.steersItself !== true) return raisesRate && lacks(BUSY_CALM);
  if (plan.playsOnce !== true) return false;
  return lacks(STEERED_CALM) || (parts.workload.hasTriedLittle?.(run) === true && elapsedMs < LONGEST_CALM_MS);
}
