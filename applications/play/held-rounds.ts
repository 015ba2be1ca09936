/** Rounds that are set up in advance, so that a fault can meet their actions. */
import * as gen from '../../src/generator/index.js';
import type { Run } from '../../src/plugin/system.js';
import { SETUP } from '../file.js';
import type { Turn } from './play.js';
import { isAction, isAnswered } from '../round.js';
import type { Steering } from './steering.js';
import { ALL_ENDED, atMost } from './waiting.js';

/** No call of a stage begins after this time, or after this share of the load. A slow application gets fewer rounds. */
const STAGE = { ms: 15_000, share: 1 / 15 };

/** Makes as many of these calls as the application can take in time, and waits for them. */
export function stage(calls: readonly gen.OpSpec[], limit: () => number, { timeMs, rate }: Run): gen.Generator {
  const paced = gen.delay(rate === 0 ? 0 : 1000 / rate, atMost(limit, calls));
  return gen.concat(gen.timeLimit(Math.min(STAGE.ms, STAGE.share * timeMs), paced), ALL_ENDED);
}

export function setUp(turns: readonly Turn[], { capacity }: Steering, run: Run): gen.Generator {
  const setups = turns.filter(({ test }) => test.setup !== undefined).map(({ key }) => ({ f: SETUP, key }));
  return stage(setups, () => capacity.setups, run);
}

export function isSetUp(turn: Turn, steering: Steering): boolean {
  return turn.test.setup === undefined || steering.callsOf(turn).some(isAnswered);
}

export function endAll(turns: readonly Turn[], steering: Steering): void {
  for (const turn of turns) {
    if (steering.callsOf(turn).some(isAction)) steering.end(turn);
    else steering.discard(turn);
  }
}
