import {
  changesData,
  isAnswered,
  isLongReader,
  NS_PER_MS,
  type History,
  type Operation,
  type RecordedFault,
  type Timing,
} from '../../src/index.js';
import { isAbandoned } from '../../src/internal.js';
import { isDivided, replicasOf } from '../shared/layout.js';
import { electoratesOf } from './cut-off.js';
import { lasted, type Course } from './failover-evidence.js';
import { mayHit, maySplit } from './fault-aim.js';
import { lengthMs, showSeconds } from './fault-words.js';
import { isCut, isPause, type Failover } from './failovers.js';

/** The timeouts of a system, and the signs that one has expired. */
interface Timeouts {
  /** The shortest timeout that is declared or was measured. */
  readonly shortestMs: number;
  readonly failovers: readonly Failover[];
  /** The calls that went unanswered with an error that did not occur before the first fault. */
  readonly disturbed: readonly Operation[];
}

/** Returns the faults that took effect but could not have exposed a bug in this system, each with the reason. */
export function uncountedFaults(history: History, course: Course, timing: Timing): ReadonlyMap<RecordedFault, string> {
  // A long reader outlasts a fault without being held up by it.
  const calls = history.clientOperations().filter(({ invoke }) => !isLongReader(invoke));
  const firstWrite = calls.find(({ invoke, completion }) => changesData(invoke) && completion?.type === 'ok');
  const firstWriteNs = firstWrite?.completion?.time ?? Infinity;
  const timeouts = timeoutsOf(calls, course, timing);
  const replicas = replicasOf(course.layout);
  const electorates = electoratesOf(course.layout, course.reigns);
  const whyUncounted = (fault: RecordedFault): string | undefined => {
    if (fault.harm.state === 'killed') return whyNothingToLose(fault, firstWriteNs);
    if (!isDivided(course.layout)) return whyTooShort(fault, timeouts, calls, timing);
    // No timeout has to expire before the loss of a stateless or single node matters.
    if (!mayHit(fault, replicas)) return undefined;
    const mayCauseElection = electorates.some((electorate) => maySplit(fault, electorate));
    const wasNoticed = !mayCauseElection && heldUpClient(fault, calls);
    return wasNoticed ? undefined : whyTooShort(fault, timeouts, calls, timing);
  };
  const reasons = new Map<RecordedFault, string>();
  for (const fault of course.faults) {
    const reason = whyUncounted(fault);
    if (reason !== undefined) reasons.set(fault, reason);
  }
  return reasons;
}

function timeoutsOf(calls: readonly Operation[], { faults, failovers }: Course, timing: Timing): Timeouts {
  const unanswered = calls.filter((call) => !isAnswered(call) && !isAbandoned(call.completion));
  const firstFaultNs = faults[0]?.from ?? 0;
  const earlyFailures = unanswered.filter(
    ({ completion }) => completion?.type === 'fail' && completion.time < firstFaultNs,
  );
  const usualErrors = new Set(earlyFailures.map(errorCodeOf));
  const measuredMs = failovers.flatMap(({ time, forcedBy }) => (forcedBy ? (time - forcedBy.from) / NS_PER_MS : []));
  return {
    shortestMs: Math.min(timing.declared?.ms ?? timing.quietMs, ...measuredMs),
    failovers,
    disturbed: unanswered.filter((call) => !usualErrors.has(errorCodeOf(call))),
  };
}

function errorCodeOf({ completion }: Operation): string | undefined {
  return completion?.error?.code;
}

function whyNothingToLose(kill: RecordedFault, firstWriteNs: number): string | undefined {
  return firstWriteNs > kill.from ? 'no write had been acknowledged yet' : undefined;
}

/** A pause, or a cut in a system with failover, tests something only if it lasts long enough to be noticed. */
function whyTooShort(
  fault: RecordedFault,
  timeouts: Timeouts,
  calls: readonly Operation[],
  { failover }: Timing,
): string | undefined {
  const needsTime = isPause(fault) || (isCut(fault) && failover);
  if (!needsTime || outlastedTimeout(fault, timeouts)) return undefined;
  if (failover) return `it ended after ${showSeconds(lengthMs(fault))}, before any known timeout`;
  return heldUpClient(fault, calls) ? undefined : 'no operation had to wait for it';
}

function outlastedTimeout(fault: RecordedFault, { shortestMs, failovers, disturbed }: Timeouts): boolean {
  if (lasted(fault, shortestMs)) return true;
  if (failovers.some(({ forcedBy }) => forcedBy === fault)) return true;
  return disturbed.some(
    ({ invoke, completion }) =>
      completion !== undefined && invoke.time >= fault.from && completion.time <= fault.undoing,
  );
}

/** Whether a call lasted through the second half of a fault. */
function heldUpClient({ from, undoing }: RecordedFault, calls: readonly Operation[]): boolean {
  const middle = (from + undoing) / 2;
  return calls.some(({ invoke, completion }) => invoke.time < middle && (completion?.time ?? 0) >= undoing);
}
