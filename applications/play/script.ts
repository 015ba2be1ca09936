/** Draws the calls of a round, and smaller versions of one that has failed. */
import type { Random } from '../../src/random/random.js';
import type { Failure } from '../judge/failure.js';
import { READ, SETUP, type Test } from '../file.js';
import { overlapping, sizeOf, type PlannedCall } from '../round.js';

/** The number of clients in a round. */
export const CLIENTS = 4;

const READ_SHARE = 0.3;
const VOLLEY_SIZES = [1, 2, 2, 3, 4, 4, 4];
/** This share of the rounds has a quarter of the calls. A failure that cannot be repeated is then often short too. */
const SHORT_SHARE = 0.2;
/** The shares of its calls that a smaller round may keep. */
const KEPT_SHARES = [0.2, 0.5, 0.8, 1];
const MAX_DRAWS = 50;

/** The calls between the setup and the last read. Those of one volley leave together. */
export type Script = readonly (readonly PlannedCall[])[];

export function drawScript(test: Test, random: Random): Script {
  const actions = Object.keys(test.actions);
  const length = random.float() < SHORT_SHARE ? Math.max(2, Math.round(test.calls / 4)) : test.calls;
  const calls = Array.from({ length }, (_, i): PlannedCall => {
    const isRead = test.read !== undefined && random.float() < READ_SHARE;
    return isRead ? { f: READ, value: null } : { f: random.pick(actions), value: i + 1 };
  });
  const volleys: PlannedCall[][] = [];
  while (calls.length > 0) volleys.push(calls.splice(0, random.pick(VOLLEY_SIZES)));
  return volleys;
}

/** The script that comes closest to how a failure came about. Every round ends with a read anyway. */
export function scriptOf({ calls }: Failure): Script {
  const groups = overlapping(calls.filter(({ invoke }) => invoke.f !== SETUP));
  const volleys = groups.map((group) => group.map(({ invoke }) => ({ f: invoke.f, value: invoke.value as number })));
  return withoutLastRead(volleys);
}

/** Returns a script with fewer calls, or fewer that overlap. Undefined if there seems to be none. */
export function drawSmaller(script: Script, random: Random): Script | undefined {
  for (let draws = 0; draws < MAX_DRAWS; draws++) {
    const fewer = withFewerCalls(script, random);
    const candidate = withoutLastRead(random.float() < 0.6 ? withOnePair(fewer, random) : fewer);
    const hasAction = candidate.flat().some(({ f }) => f !== READ);
    if (hasAction && sizeOf(candidate) < sizeOf(script)) return candidate;
  }
  return undefined;
}

function withFewerCalls(script: Script, random: Random): Script {
  const ofActions = random.pick(KEPT_SHARES);
  const ofReads = random.pick([0, ofActions]);
  const isKept = ({ f }: PlannedCall): boolean => random.float() < (f === READ ? ofReads : ofActions);
  return script.map((volley) => volley.filter(isKept)).filter(({ length }) => length > 0);
}

/** Lets only two calls overlap. The others of their volley go first, one at a time. */
function withOnePair(script: Script, random: Random): Script {
  const crowded = script.filter(({ length }) => length > 1);
  const chosen = crowded.length === 0 ? undefined : random.pick(crowded);
  return script.flatMap((volley) => {
    const calls = random.shuffle(volley);
    const pair = volley === chosen ? [calls.splice(0, 2)] : [];
    return [...calls.map((call) => [call]), ...pair];
  });
}

function withoutLastRead(script: Script): Script {
  const endsWithRead = script.at(-1)?.every(({ f }) => f === READ) === true;
  return endsWithRead ? withoutLastRead(script.slice(0, -1)) : script;
}
