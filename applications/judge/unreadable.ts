/** Tells a round that can no longer be read from an application that is down or still recovering. */
import { isFaultEvent } from '../../src/history/faults.js';
import { phaseStart } from '../../src/history/notes.js';
import type { Op, Operation } from '../../src/history/op.js';
import { NS_PER_MS } from '../../src/time/clock.js';
import { READ } from '../file.js';
import { endOf, hasLostSession, isAnswered, isServerError, requestsOf } from '../round.js';
import { SteppingNotes } from '../stepping/notes.js';
import { Surroundings } from './surroundings.js';

/** The runner's last read may come slightly before the bound is over. */
export const WAITED_SHARE = 0.95;
/** The share of the bound for which a round must have been tried, if its turn came late. */
const TRIED_SHARE = 0.5;
/** At least this many errors in a row rule out chance, even if the application often answers with an error. */
const BEYOND_CHANCE = 20;

/** What the check of a round must know about the run. */
export interface Course {
  /** The index and the time of the first event of a fault. */
  readonly firstFault: number;
  readonly firstFaultNs: number;
  /** When the faults were over. */
  readonly finalNs: number;
  readonly settleNs: number;
  readonly stepping: SteppingNotes;
  readonly surroundings: Surroundings;
  /** Set if only the part before the first fault is being judged. Then `finalNs` is the end of its load. */
  readonly isFirstPass?: true;
}

export type Recovery = Pick<Course, 'firstFault' | 'finalNs' | 'settleNs'>;

export function courseOf(notes: readonly Op[], settleMs: number): Course {
  const fault = notes.find(isFaultEvent);
  return {
    firstFault: fault?.index ?? Infinity,
    firstFaultNs: fault?.time ?? Infinity,
    finalNs: phaseStart(notes, 'final')?.time ?? Infinity,
    settleNs: settleMs * NS_PER_MS,
    stepping: new SteppingNotes(notes),
    surroundings: new Surroundings(notes),
  };
}

/** When jobs have had this share of their time. At the end of a run, `settleNs` already makes up for its stalls. */
export function dueNsAfter(
  { settleNs, isFirstPass, surroundings }: Course,
  fromNs: number,
  share = WAITED_SHARE,
): number {
  return isFirstPass === true ? surroundings.after(fromNs, share * settleNs) : fromNs + share * settleNs;
}

export function beforeFaults(round: readonly Operation[], { firstFault }: Course): readonly Operation[] {
  return round.filter((call) => endOf(call) < firstFault);
}

/** Whether a call has met neither a fault nor what a lost reply may leave behind. */
export function isCalm(call: Operation, { firstFault, stepping }: Course): boolean {
  return endOf(call) < firstFault && !stepping.mayHaveDisturbed(call);
}

/** Whether a call ended with an error of the application, or threw. A timeout or a broken connection is neither. */
function gotError(call: Operation): boolean {
  const last = requestsOf(call).at(-1);
  if (isAnswered(call) || hasLostSession(call)) return false;
  return call.completion?.error?.code === 'exception' || (last !== undefined && isServerError(last));
}

/** Adds a read that has just ended to the errors that its round has had in a row. */
export function errorsAfter(errors: readonly Operation[], read: Operation): readonly Operation[] {
  if (isAnswered(read)) return [];
  return gotError(read) ? [...errors, read] : errors;
}

/** The reads that got an error since the last one that was answered. */
export function lastErrorsOf(round: readonly Operation[]): readonly Operation[] {
  const reads = round.filter(({ invoke, completion }) => invoke.f === READ && completion !== undefined);
  return reads.sort((a, b) => endOf(a) - endOf(b)).reduce(errorsAfter, []);
}

/**
 * Whether a round's errors have outlasted the time for recovery. A fault may leave a round locked for a while, so that
 * time begins when the faults are over. If the errors began before any fault, it began with them.
 */
export function haveLasted(errors: readonly Operation[], { firstFault, finalNs, settleNs }: Recovery): boolean {
  const [first] = errors;
  const firstFinal = errors.find(({ invoke }) => invoke.time >= finalNs);
  if (first === undefined || firstFinal === undefined) return false;
  const lastNs = errors.at(-1)?.invoke.time ?? 0;
  const isWithoutFault = endOf(first) < firstFault;
  if (isWithoutFault && errors.length >= BEYOND_CHANCE && lastNs - first.invoke.time >= settleNs) return true;
  return lastNs - finalNs >= WAITED_SHARE * settleNs && lastNs - firstFinal.invoke.time >= TRIED_SHARE * settleNs;
}
