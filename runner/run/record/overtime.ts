/** Lets a load without --time go on beyond its usual length. One that plays sequences asks its scheduler instead. */
import { playsSequences } from '../../store/script.js';
import type { Recording } from './recording.js';

/** The time for the faults that a nemesis still owes. */
const OWED_MS = 270_000;
/** A slow system may get this many times the usual length of a load. */
const MAX_STRETCH = 3;

/** The longest that the load may overrun its time. Only a run that names kinds of fault waits for owed ones. */
export function mostOvertimeMs({ plan, parts }: Recording): number {
  if (plan.mayRunLonger !== true || playsSequences(plan)) return 0;
  if (plan.nemeses.length === 0) return parts.workload.hasTriedLittle ? (MAX_STRETCH - 1) * plan.timeMs : 0;
  const mayOwe = parts.nemeses.some(({ name, owesFaults }) => owesFaults && plan.paces?.[name] !== undefined);
  return mayOwe && plan.script === undefined ? OWED_MS : 0;
}

/** Whether a load without faults has tried too little to end. */
export function hasTriedLittle({ plan, parts, run }: Recording): boolean {
  return plan.nemeses.length === 0 && parts.workload.hasTriedLittle?.(run) === true;
}
