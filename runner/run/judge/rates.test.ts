import { describe, expect, it } from 'vitest';
import { History } from '../../../src/history/history.js';
import type { Op } from '../../../src/history/op.js';
import { NS_PER_S } from '../../../src/time/clock.js';
import { burstSentences, burstsIn, missedRateWarnings } from './rates.js';

const note = (f: string, value: unknown, time = 0): Op => ({
  index: 0,
  time,
  process: 'runner',
  type: 'info',
  f,
  value,
});
const burst = (okPerSecond: number): Op => note('burst', { okPerSecond, ms: 1000, operations: 900 });

/** A load with this many operations in each of its seconds. */
function loadOf(counts: readonly number[]): History {
  const calls = counts.flatMap((count, second) =>
    Array.from({ length: 2 * count }, (_, i): Op => {
      const type = i % 2 === 0 ? 'invoke' : 'ok';
      return { index: 0, time: second * NS_PER_S + i, process: 0, type, f: 'write', value: 1 };
    }),
  );
  const ops = [note('phase', 'load'), ...calls, note('phase', 'heal', counts.length * NS_PER_S)];
  return History.from(ops.map((op, index) => ({ ...op, index })));
}

it('sums up the bursts of a run', () => {
  const notes = [burst(900), note('burst', 'damaged'), burst(2400), burst(1100)];
  expect(burstsIn(notes)).toEqual({ count: 3, medianOkPerSecond: 1100, mostOkPerSecond: 2400 });
  expect(burstsIn([])).toBeUndefined();
  expect(burstSentences([burst(2400)])).toEqual(['The round began with a burst of 2,400 operations a second.']);
});

describe('the warning about a missed rate', () => {
  const plan = { rate: 2000, concurrency: 6 };
  const slow = [900, 1050, 1000];

  it('names both rates', () => {
    expect(missedRateWarnings(plan, {}, loadOf(slow))).toEqual([
      expect.stringContaining('asks for 2,000 operations a second, but the load reached at most 1,050'),
    ]);
  });

  it.each([
    ['only faults kept the rate down', plan, {}, [1900, 0, 300]],
    ['the load was too short to tell', plan, {}, [900]],
    ["the rate is the workload's default", plan, { rate: 2000 }, slow],
    ['the rate is the default of rounds', { ...plan, rate: 200 }, {}, [50, 50, 50]],
    ['the workload sets its own pace', plan, { steersItself: true }, slow],
    ['the run is simulated', { ...plan, world: {} }, {}, slow],
  ] as const)('is left out if %s', (_reason, planned, workload, counts) => {
    expect(missedRateWarnings(planned, workload, loadOf(counts))).toEqual([]);
  });
});
