/**
 * A background job between the requests of a read can make a right state look wrong. So a read of several requests
 * whose answer breaks a rule is repeated at once. Each torn answer takes another step of a job, whereas a wrong state
 * stays wrong.
 */
import { isUsageError } from '../src/errors.js';
import type { Operation } from '../src/history/op.js';
import type { Outcome } from '../src/plugin/client.js';
import { NS_PER_MS, type Clock } from '../src/time/clock.js';
import { READ, type Test } from './file.js';
import { failureIn } from './judge/failure.js';
import { hasSeveralParts } from './judge/torn-reads.js';
import { isAction } from './round.js';

/**
 * `most` is more than the jobs of a round, and rules out chance even if a periodic job tears every other read. If the
 * application stops answering, `least` will do.
 */
const REPEATS = { least: 3, most: 40 };
const CHECK_MS = 100;

export interface ReadSetting {
  readonly test: Test;
  /** Returns the calls of the round so far, including this read, which has no completion yet. */
  readonly roundNow: () => readonly Operation[];
  readonly clock: Pick<Clock, 'now'>;
  /** The time limit of the whole call. */
  readonly limitMs: number;
}

/** Returns the first outcome that does not look wrong, or else the last. */
export async function repeatedWhileWrong(read: () => Promise<Outcome>, setting: ReadSetting): Promise<Outcome> {
  const { clock, limitMs } = setting;
  // The last repeat needs time to end, too.
  const endNs = clock.now() + (limitMs / 2) * NS_PER_MS;
  let outcome = await read();
  for (let repeats = 0; repeats < REPEATS.most && mayBeTorn(outcome, setting); repeats++) {
    if (repeats > 0 && clock.now() >= endNs) break;
    const next = await read();
    if (next.type !== 'ok' && repeats >= REPEATS.least) break;
    outcome = next;
  }
  return outcome;
}

/** A read that an action overlaps is never blamed, so it needs no repeat. */
function mayBeTorn(outcome: Outcome, { test, roundNow, clock }: ReadSetting): boolean {
  if (outcome.type !== 'ok' || (test.always ?? test.model) === undefined) return false;
  if (!hasSeveralParts(outcome.requests ?? [])) return false;
  const round = roundNow();
  // If several reads are under way, the latest is the one that is most likely to be judged.
  const open = round.findLast(({ invoke, completion }) => invoke.f === READ && completion === undefined);
  if (open === undefined) return false;
  const { invoke } = open;
  const read = { invoke, completion: { ...invoke, ...outcome, index: Number.MAX_SAFE_INTEGER, time: clock.now() } };
  const calls = round.map((call) => (call === open ? read : call));
  // Only a model relates a read to the other reads.
  const relevant = test.model === undefined ? calls.filter((call) => call === read || isAction(call)) : calls;
  try {
    const failure = failureIn(test, relevant, CHECK_MS);
    return typeof failure === 'object' && failure.wrong.invoke === invoke;
  } catch (error) {
    // A rule may also throw for a state that never existed. If it keeps throwing, the check reports that.
    if (isUsageError(error)) return true;
    throw error;
  }
}
