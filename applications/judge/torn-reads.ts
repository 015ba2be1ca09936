/** A read of several requests does not see one instant, so an action between them can make a right state look wrong. */
import type { Operation } from '../../src/history/op.js';
import type { RecordedRequest } from '../../src/history/requests.js';
import { NS_PER_S } from '../../src/time/clock.js';
import { READ } from '../file.js';
import { endOf, isAction, isWrite, requestsOf, upTo } from '../round.js';

/** After these statuses, which come from a proxy or a timeout, the application may still be at work. */
const GIVEN_UP = [408, 499, 502, 504];
/** That work is taken to go on for this long. */
const LINGERING_NS = 5 * NS_PER_S;
/** A read that gets one of these is repeated after a new login. */
const DENIALS = [401, 403];

/** The round without the reads of several requests that an action may have come between. */
export function withoutTornReads(round: readonly Operation[]): readonly Operation[] {
  const isTorn = (read: Operation): boolean => upTo(read, round).some((call) => isAction(call) && meets(call, read));
  return round.filter((call) => call.invoke.f !== READ || !hasSeveralParts(requestsOf(call)) || !isTorn(call));
}

/** Takes the requests of a read. */
export function hasSeveralParts(requests: readonly RecordedRequest[]): boolean {
  return requests.filter(({ status = 0 }) => !DENIALS.includes(status)).length > 1;
}

/** The action must have begun before the read ended. */
function meets(action: Operation, { invoke }: Operation): boolean {
  const { completion = action.invoke } = action;
  if (completion.type === 'fail') return false;
  if (endOf(action) > invoke.index) return true;
  return requestsOf(action).some(mayLinger) && invoke.time < completion.time + LINGERING_NS;
}

function mayLinger(request: RecordedRequest): boolean {
  return isWrite(request) && (request.status === undefined || GIVEN_UP.includes(request.status));
}
