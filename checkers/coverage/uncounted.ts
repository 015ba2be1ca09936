import { NS_PER_MS, roundEndNote, type History, type RecordedFault, type Timing } from '../../src/internal.js';
import { isDivided, replicasOf } from '../shared/layout.js';
import { Calls } from './calls.js';
import { electoratesOf } from './cut-off.js';
import { lasted, type Course } from './failover-evidence.js';
import { mayHit, maySplit } from './fault-aim.js';
import { lengthMs, showSeconds } from './fault-words.js';
import { isCut, isPause } from './failovers.js';

/** The timeouts of a system, and the signs that one has expired. */
interface Timeouts {
  /** The shortest timeout that is declared or was measured. */
  readonly shortestMs: number;
  /** The faults that forced a failover. */
  readonly forcing: ReadonlySet<RecordedFault | undefined>;
}

/** Returns the faults that took effect but could not have exposed a bug in this system, each with the reason. */
export function uncountedFaults(history: History, course: Course, timing: Timing): ReadonlyMap<RecordedFault, string> {
  const calls = new Calls(history, course.faults[0]?.from ?? 0);
  const timeouts = timeoutsOf(course, timing);
  const replicas = replicasOf(course.layout);
  const electorates = electoratesOf(course.layout, course.reigns);
  const late = new Set(history.notes.flatMap((op) => roundEndNote(op)?.late ?? []));
  const whyUncounted = (fault: RecordedFault): string | undefined => {
    if (late.has(fault.startIndex)) return 'it came too late for the fault that it was meant to overlap';
    if (fault.harm.state === 'killed') return whyNothingToLose(fault, calls.firstWriteNs);
    if (!isDivided(course.layout)) return whyTooShort(fault, timeouts, calls, timing);
    // No timeout has to expire before the loss of a stateless or single node matters.
    if (!mayHit(fault, replicas)) return undefined;
    const mayCauseElection = electorates.some((electorate) => maySplit(fault, electorate));
    const wasNoticed = !mayCauseElection && calls.wereHeldUpBy(fault);
    return wasNoticed ? undefined : whyTooShort(fault, timeouts, calls, timing);
  };
  const reasons = new Map<RecordedFault, string>();
  for (const fault of course.faults) {
    const reason = whyUncounted(fault);
    if (reason !== undefined) reasons.set(fault, reason);
  }
  return reasons;
}

function timeoutsOf({ failovers }: Course, timing: Timing): Timeouts {
  const measuredMs = failovers.flatMap(({ time, forcedBy }) => (forcedBy ? (time - forcedBy.from) / NS_PER_MS : []));
  return {
    shortestMs: measuredMs.reduce((least, ms) => Math.min(least, ms), timing.declared?.ms ?? timing.quietMs),
    forcing: new Set(failovers.map(({ forcedBy }) => forcedBy)),
  };
}

function whyNothingToLose(kill: RecordedFault, firstWriteNs: number): string | undefined {
  return firstWriteNs > kill.from ? 'no write had been acknowledged yet' : undefined;
}

/** A pause, or a cut in a system with failover, tests something only if it lasts long enough to be noticed. */
function whyTooShort(fault: RecordedFault, timeouts: Timeouts, calls: Calls, { failover }: Timing): string | undefined {
  const needsTime = isPause(fault) || (isCut(fault) && failover);
  if (!needsTime || outlastedTimeout(fault, timeouts, calls)) return undefined;
  if (failover) return `it ended after ${showSeconds(lengthMs(fault))}, before any known timeout`;
  return calls.wereHeldUpBy(fault) ? undefined : 'no operation had to wait for it';
}

function outlastedTimeout(fault: RecordedFault, { shortestMs, forcing }: Timeouts, calls: Calls): boolean {
  return lasted(fault, shortestMs) || forcing.has(fault) || calls.wereDisturbedBy(fault);
}
