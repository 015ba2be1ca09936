import { expect, it } from 'vitest';
import { gen, NS_PER_MS, Random } from '../../../../src/internal.js';
import { faultSchedule, paceFor } from '../../../../src/plugin/fault-schedule.js';
import { PacedFaults } from './paced-faults.js';

const START = { f: 'start', value: null };
const STOP = { f: 'stop', value: null };

/** When each fault is due and how long it lasts, in milliseconds, if playing it takes `extraMs` longer than that. */
function faultsOf(source: gen.Source, extraMs = 0, end?: unknown): readonly (readonly [number, number])[] {
  const faults = new PacedFaults('kill', gen.onNemesis('kill', source), 1, 60_000 * NS_PER_MS);
  const read: [number, number][] = [];
  for (let fault = faults.next(0); fault !== undefined;) {
    read.push([fault.dueNs / NS_PER_MS, fault.lengthMs]);
    fault = faults.next(fault.dueNs + (fault.lengthMs + extraMs) * NS_PER_MS, end);
  }
  return read;
}

it('counts a pause from the real end of the previous fault', () => {
  const twice = gen.concat(...[1, 2].flatMap(() => [gen.sleep(1000), START, gen.sleep(5000), STOP]));
  expect(faultsOf(twice, 700)).toEqual([
    [1000, 5000],
    [7700, 5000],
  ]);
});

it('ends a fault at the next start, and never if nothing follows', () => {
  expect(faultsOf(gen.concat(STOP, START, gen.sleep(300), START))).toEqual([
    [0, 300],
    [300, Infinity],
  ]);
});

it('reads nothing beyond the end of the load', () => {
  expect(faultsOf(gen.cycle(gen.sleep(1000)))).toEqual([]);
  expect(faultsOf(gen.concat(START, gen.sleep(70_000), STOP, START))).toEqual([[0, Infinity]]);
});

it('lets the schedule see that a fault had no effect', () => {
  const pace = paceFor({ timeMs: 30_000, nemeses: ['kill'] }, 'kill');
  const usual = faultSchedule({ random: Random.fromSeed(1), pace, kinds: [{ name: 'one' }], choose: () => null });
  const gapsAfter = (observed: boolean): Set<number> => {
    const faults = faultsOf(usual, 0, { effect: { observed } });
    return new Set(
      faults.slice(1).map(([dueMs], i) => Math.round(dueMs - (faults[i]?.[0] ?? 0) - (faults[i]?.[1] ?? 0))),
    );
  };
  expect(gapsAfter(false)).toEqual(new Set([pace.gap[0]]));
  expect(gapsAfter(true).size).toBeGreaterThan(2);
});
