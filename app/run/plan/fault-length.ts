import { formatDuration } from '../../../src/options/option-spec.js';
import { leastLoadMs, LONGEST_FAULT } from '../../../src/plugin/limits.js';
import type { StoredPlan } from '../../store/schema.js';

/**
 * The length of the faults and of the load phase, for the first line of a run; empty if faults have the usual length.
 */
export function faultLengthText({ faultLengthMs, timeMs }: StoredPlan): string {
  if (faultLengthMs === undefined) return '';
  const most = formatDuration(faultLengthMs * LONGEST_FAULT);
  return `, each for ${formatDuration(faultLengthMs)} to ${most}, in ${formatDuration(timeMs)} of load`;
}

/** A warning, with the remedy, if the load phase is too short for a fault of the requested length. */
export function shortLoadText({ faultLengthMs, timeMs, script }: StoredPlan): string | undefined {
  if (faultLengthMs === undefined || script !== undefined || timeMs >= leastLoadMs(faultLengthMs)) return undefined;
  const [load, fault] = [formatDuration(timeMs), formatDuration(faultLengthMs)];
  const least = Math.ceil(leastLoadMs(faultLengthMs) / 1000);
  const remedy = `give --time ${least}s or more, or a shorter --fault-length`;
  return `the load phase of ${load} is too short for a fault of ${fault}: ${remedy}`;
}
