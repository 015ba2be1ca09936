import { expect, it } from 'vitest';
import { NS_PER_MS } from '../../../src/time/clock.js';
import { OverloadWatch, stalledMsIn, staysOverloaded } from './overload-watch.js';

interface Interval {
  readonly ms?: number;
  readonly processors?: number;
  /** How many processors were idle, and the share of the time for which this process waited for one. */
  readonly spare: number;
  readonly waiting?: number;
  /** The share of the time for which all work waited for memory or disks. */
  readonly stalled?: number;
}

/** The lengths of the intervals that count as overloaded. */
function overloads(...intervals: readonly Interval[]): readonly number[] {
  const found: number[] = [];
  const times = { processors: 2, totalMs: 0, spareMs: 0, waitedMs: 0, stalledMs: 0 };
  let nowMs = 0;
  let measure = (): void => undefined;
  const after = (_: number, run: () => void) => {
    measure = run;
    return () => undefined;
  };
  using _watch = new OverloadWatch(
    { now: () => nowMs * NS_PER_MS, after },
    (ms) => found.push(ms),
    () => ({ ...times }),
  );
  for (const { ms = 1000, processors = 2, spare, waiting = 0, stalled = 0 } of intervals) {
    nowMs += ms;
    times.processors = processors;
    times.totalMs += processors * ms;
    times.spareMs += spare * ms;
    times.waitedMs += waiting * ms;
    times.stalledMs += stalled * ms;
    measure();
  }
  return found;
}

it.each([
  ['no spare time', { spare: 0.05 }, [1000]],
  ['half a processor to spare', { spare: 0.5, waiting: 0.1 }, []],
  ['one of 64 processors to spare', { processors: 64, spare: 1 }, []],
  ["idle processors beyond a container's limit", { processors: 64, spare: 60, waiting: 0.6 }, [1000]],
  ['idle processors, because it swaps', { spare: 1.8, stalled: 0.8 }, [1000]],
  ['an occasional wait for its disk', { spare: 1.8, stalled: 0.2 }, []],
  ['no times at all', { processors: 0, spare: 0 }, []],
])('judges a machine with %s', (_, interval, expected) => expect(overloads(interval)).toEqual(expected));

it('judges each interval by itself, and reports how long it really took', () => {
  expect(overloads({ spare: 2 }, { spare: 0, ms: 4000 }, { spare: 1 }, { spare: 0 })).toEqual([4000, 1000]);
});

it.each([
  ['is busy throughout', Infinity, true],
  ['is busy only for the first two seconds', 2000, false],
])('takes one sample of a machine that %s', async (_, busyMs, expected) => {
  let nowMs = 0;
  const clock = { now: () => nowMs * NS_PER_MS, sleep: async (ms: number) => void (nowMs += ms) };
  const read = () => ({ processors: 2, totalMs: 2 * nowMs, spareMs: 2 * Math.max(0, nowMs - busyMs), waitedMs: 0 });
  expect(await staysOverloaded(clock, read)).toBe(expected);
});

it('counts only the time in which all work stood still', () => {
  const file = (us: number): string => `some avg10=1.00 total=9000000\nfull avg10=0.50 total=${us}\n`;
  expect([stalledMsIn(file(2000) + file(5000)), stalledMsIn('')]).toEqual([7, 0]);
});
