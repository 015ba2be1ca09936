/** A round of a test as the history has it: the operations of one key. */
import type { Key, Operation } from '../src/history/op.js';
import { isUnclear } from '../src/history/refused-calls.js';
import { isSuccess, type RecordedRequest } from '../src/history/requests.js';
import { READ, SETUP, type AppFile, type Test } from './file.js';

export { isUnclear, SKIPPED, wasSkipped } from '../src/history/refused-calls.js';

/** The error code of a read whose session is gone and cannot be renewed, so that its round can no longer be read. */
export const SESSION_LOST = 'session-lost';

/** The name of a call of the export `login`. */
export const LOGIN = 'login';

const SAFE_METHODS = ['GET', 'HEAD', 'OPTIONS'];
/** "Conflict" and "Locked". */
const CONFLICTS = [409, 423];

export interface PlannedCall {
  readonly f: string;
  /** The `n` of an action. */
  readonly value: number | null;
}

export const A_SETUP: PlannedCall = { f: SETUP, value: null };
export const A_READ: PlannedCall = { f: READ, value: null };

/** The key of a round, such as `stock-12`. */
export function keyOf(test: Test, serial: number | string): string {
  return `${test.name}-${serial}`;
}

/** The key of a round whose calls are made one at a time, to show what they should leave. */
export function serialKeyOf(test: Test, serial: number | string): string {
  return keyOf(test, `s${serial}`);
}

export function isSerialKey(key: Key | undefined): boolean {
  return /-s[^-]*$/.test(String(key));
}

/** The key of a round in which a call is interrupted at one of its statements. */
export function heldKeyOf(test: Test, serial: number): string {
  return keyOf(test, `h${serial}`);
}

export function isHeldKey(key: Key | undefined): boolean {
  return /-h[^-]*$/.test(String(key));
}

export function testNameOf(key: Key | undefined): string {
  return String(key).replace(/-[^-]*$/, '');
}

/** Undefined if the file has no such test any more. */
export function testOf(key: Key | undefined, { tests }: Pick<AppFile, 'tests'>): Test | undefined {
  const name = testNameOf(key);
  return tests.find((test) => test.name === name);
}

export function isAction({ invoke }: Operation): boolean {
  return invoke.f !== SETUP && invoke.f !== READ;
}

export function isAnswered({ completion }: Operation): boolean {
  return completion?.type === 'ok';
}

/** The reads that were answered, in the order in which they began. */
export function readsOf(calls: readonly Operation[]): readonly Operation[] {
  return calls.filter((call) => call.invoke.f === READ && isAnswered(call));
}

export function requestsOf({ completion }: Operation): readonly RecordedRequest[] {
  return completion?.requests ?? [];
}

export function isWrite({ method, isReadOnly }: RecordedRequest): boolean {
  return !SAFE_METHODS.includes(method) && isReadOnly !== true;
}

/** The status with which a call ended. A client of `connect` has none. */
export function statusOf(call: Operation): number | undefined {
  return requestsOf(call).at(-1)?.status;
}

export function hasSucceeded(call: Operation): boolean {
  const last = requestsOf(call).at(-1);
  if (!isAnswered(call)) return false;
  return last === undefined || (last.effect === undefined && isSuccess(last));
}

/** Whether one request of an action has changed data, and another was refused. */
export function isPartlyDone(call: Operation): boolean {
  return requestsOf(call).at(-1)?.effect === 'partial';
}

/** Whether a call has certainly had no effect. */
export function wasRefused(call: Operation): boolean {
  if (!isAnswered(call)) return call.completion?.type === 'fail';
  return !hasSucceeded(call) && !isPartlyDone(call) && !isUnclear(call);
}

/** Whether a call may have been refused only because another action was under way, or had left its lock behind. */
export function mayHaveMetConflict(call: Operation, round: readonly Operation[]): boolean {
  const { status = 0, outcome } = requestsOf(call).at(-1) ?? {};
  const isRefused = isAction(call) ? wasRefused(call) : call.invoke.f === READ;
  if (!isRefused || (outcome !== 'refused' && !CONFLICTS.includes(status))) return false;
  const isRival = (other: Operation): boolean => other.completion?.type === 'info' || endOf(other) > call.invoke.index;
  const isRetried = requestsOf(call).some(({ isRepeat }) => isRepeat);
  return isRetried || upTo(call, round).some((other) => other !== call && isAction(other) && isRival(other));
}

/** The same call, with an answer that may be a refusal as well as a success. */
export function asDoubted(call: Operation): Operation & { readonly isDoubted?: true } {
  const { invoke, completion } = call;
  const last = requestsOf(call).at(-1);
  if (completion === undefined || last === undefined) return call;
  const requests = requestsOf(call).with(-1, { ...last, effect: 'unclear' });
  return { invoke, completion: { ...completion, requests }, isDoubted: true };
}

export function isDoubted(call: Operation): boolean {
  return 'isDoubted' in call;
}

export function hasLostSession({ completion }: Operation): boolean {
  return completion?.error?.code === SESSION_LOST;
}

/** Whether a round's session was gone at its last read. */
export function isLost(round: readonly Operation[]): boolean {
  const read = round.findLast(({ invoke }) => invoke.f === READ);
  return read !== undefined && hasLostSession(read);
}

/** Whether the application has answered with a 5xx that the test does not expect, or with what counts like one. */
export function isServerError({ status = 0, outcome, isExpected, isOutside }: RecordedRequest): boolean {
  if (isOutside === true || isExpected === true) return false;
  const isRedirect = status >= 300 && status < 400;
  return outcome === undefined ? status >= 500 : outcome === 'unknown' && !isRedirect;
}

/** Whether a call has succeeded without GraphQL's errors, or got a status that its test expects. */
export function hasWorked(call: Operation): boolean {
  const requests = requestsOf(call);
  const last = requests.at(-1);
  if (last?.isExpected === true) return true;
  if (last?.effect === 'none') return requests.some(({ isExpected }) => isExpected);
  // A login or a setup may try to create what already exists.
  const decisive = call.invoke.f === LOGIN || call.invoke.f === SETUP ? requests.slice(-1) : requests;
  return hasSucceeded(call) && !decisive.some(({ hasErrors, outcome }) => hasErrors && outcome === undefined);
}

/** The index of the event that ended a call. */
export function endOf({ completion }: Operation): number {
  return completion?.index ?? Infinity;
}

/** The calls that began before this one ended, including itself. */
export function upTo(last: Operation, calls: readonly Operation[]): readonly Operation[] {
  return calls.filter(({ invoke }) => invoke.index < endOf(last));
}

/** Divides calls into groups that overlap in time. A call that ran alone is a group of one. */
export function overlapping(calls: readonly Operation[]): readonly (readonly Operation[])[] {
  const groups: Operation[][] = [];
  let end = -1;
  for (const call of calls) {
    if (call.invoke.index < end) groups.at(-1)?.push(call);
    else groups.push([call]);
    end = Math.max(end, endOf(call));
  }
  return groups;
}

/** The groups of calls that overlap, and that are not all reads. */
export function racesIn(round: readonly Operation[]): readonly (readonly Operation[])[] {
  return overlapping(round).filter((group) => group.length > 1 && group.some(isAction));
}

/** A call that overlaps another is as hard to follow as this many that do not. */
const OVERLAP_WEIGHT = 4;

/** The measure by which the smallest round is chosen. */
export function sizeOf(groups: readonly (readonly unknown[])[]): number {
  return groups.reduce((size, { length }) => size + 1 + OVERLAP_WEIGHT * (length - 1), 0);
}
