import { expect, it } from 'vitest';
import { gen, NS_PER_MS, Random } from '../../../src/internal.js';
import { faultSchedule, paceFor } from '../../../src/plugin/fault-schedule.js';
import { untilPaid } from './owed-faults.js';
import type { Recording } from './recording.js';

const TIME_MS = 10_000;

/** The times of the faults of a nemesis that owes this many, in milliseconds. */
function startsWith(debt: number): readonly number[] {
  let paid = 0;
  const owesFaults = (): boolean => paid < debt;
  const faults = faultSchedule({
    random: Random.fromSeed(1),
    pace: paceFor({ timeMs: TIME_MS, nemeses: ['disk'] }, 'disk'),
    kinds: [{ name: 'truncate' }],
    goesOn: owesFaults,
    choose: () => paid++,
  });
  const parts = { nemeses: [{ name: 'disk', owesFaults }] };
  const recording = {
    restOfPlan: { timeMs: TIME_MS },
    parts,
    activity: { isIdle: () => true },
  } as unknown as Recording;
  const { ops } = gen.simulate(untilPaid(faults, recording, 0), { threads: 1, seed: 1 });
  return ops.filter(({ f, type }) => f === 'start' && type === 'invoke').map(({ time }) => time / NS_PER_MS);
}

it('a load goes on only until the owed faults have come, and within a limit', () => {
  expect(startsWith(0).at(-1)).toBeLessThan(TIME_MS);
  expect(startsWith(30)).toHaveLength(30);
  expect(startsWith(Infinity).at(-1)).toBeLessThan(280_000);
});
