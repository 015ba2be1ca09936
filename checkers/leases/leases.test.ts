import { describe, expect, it } from 'vitest';
import { History, NS_PER_MS, type Op } from '../../src/internal.js';
import { checkerOf } from '../index.js';
import { script } from '../testing/script.js';

const checker = checkerOf({ checker: 'linearizable', options: { model: 'owner-mutex' } });
const RUN = { timeLimitMs: 20_000, memoryLimitBytes: 2 ** 29, nodes: ['n1'], nemeses: [], livenessBoundMs: 1000 };

/** The events on one lock, by their time in milliseconds. */
type Timeline = Readonly<Record<number, string>>;

function eventsOf(timeline: Timeline): readonly Op[] {
  const times = Object.keys(timeline).map(Number);
  return script(...Object.values(timeline)).map((op, i) => ({ ...op, key: 'k1', time: (times[i] ?? 0) * NS_PER_MS }));
}

const check = (timeline: Timeline, leaseMs?: number) =>
  checker.check(History.from(eventsOf(timeline)), { ...RUN, leaseMs });
const granted = (owner: number, ms: number): Timeline => ({
  [ms]: `${owner} acquire ${owner}`,
  [ms + 1]: `${owner} ok ${owner}`,
});
const FIRST = granted(1, 0);

describe('a lock with a lease of 2 s', () => {
  it.each<[string, boolean, Timeline]>([
    ['after the lease', true, { ...FIRST, ...granted(2, 2000), 2500: '1 release 1', 2501: '1 fail 1' }],
    ['by a slightly fast clock', true, { ...FIRST, ...granted(2, 1990) }],
    ['within the lease', false, { ...FIRST, ...granted(2, 1900) }],
    ['within the second lease', false, { ...FIRST, ...granted(2, 2000), ...granted(3, 3000) }],
    ['soon after a late answer', true, { 0: '1 acquire 1', 1900: '1 ok 1', ...granted(2, 2000) }],
    ['before the answer to an expired grant', true, { 0: '1 acquire 1', ...granted(2, 2000), 2100: '1 ok 1' }],
    ['to a call that waited out the lease', true, { ...FIRST, 100: '2 acquire 2', 2100: '2 ok 2' }],
    ['to a concurrent call', false, { 0: '1 acquire 1', ...granted(2, 1), 5: '1 ok 1' }],
    ['during a release', true, { ...FIRST, 10: '1 release 1', ...granted(2, 20), 30: '1 ok 1' }],
    ['after a release that timed out', true, { ...FIRST, 10: '1 release 1', 11: '1 info 1', ...granted(2, 20) }],
    ['after a refused release', false, { ...FIRST, 10: '1 release 1', 11: '1 fail 1', ...granted(2, 20) }],
    ['after an acquire that timed out', true, { 0: '1 acquire 1', 1: '1 info 1', ...granted(2, 20) }],
    ['within a renewed lease', false, { ...FIRST, 1000: '1 renew 1', 1001: '1 ok 1', ...granted(2, 2500) }],
    ['after a renewed lease', true, { ...FIRST, 1000: '1 renew 1', 1900: '1 ok 1', ...granted(2, 3000) }],
    ['after a renewal that timed out', true, { ...FIRST, 1000: '1 renew 1', 1001: '1 info 1', ...granted(2, 2500) }],
    ['and then renewed for its old owner', false, { ...FIRST, ...granted(2, 2000), 2100: '1 renew 1', 2101: '1 ok 1' }],
  ])('is granted again %s, and valid is %s', async (_, valid, timeline) => {
    expect((await check(timeline, 2000)).valid).toBe(valid);
    // The check during the load sees each beginning of the history.
    const events = eventsOf(timeline);
    const early = events.map((_, i) => checker.check(History.from(events.slice(0, i + 1)), { ...RUN, leaseMs: 2000 }));
    expect((await Promise.all(early)).every((result) => result.valid === true)).toBe(valid);
  });

  it('says how old the lease was', async () => {
    const { anomalies } = await check({ ...FIRST, ...granted(2, 499) }, 2000);
    expect(anomalies).toMatchObject([{ kind: 'double-grant', key: 'k1', ops: [0, 1, 2, 3] }]);
    expect(anomalies[0]?.brief).toContain('to 2 while 1 held it, at most 500 ms into a lease of 2 s');
  });
});

describe('a double grant without leaseMs', () => {
  it('points to it if a lease would explain the finding', async () => {
    const { anomalies } = await check({ ...FIRST, ...granted(2, 1999) });
    expect(anomalies[0]?.advice).toMatch(/up to 2 s.*leaseMs/);
  });

  it.each<[string, Timeline]>([
    ['it came at once', { ...FIRST, ...granted(2, 10) }],
    ['another grant lasted longer', { ...FIRST, ...granted(2, 1000), 3500: '2 release 2', 3501: '2 ok 2' }],
  ])('does not point to it if %s', async (_, timeline) => {
    const { anomalies } = await check(timeline);
    expect(anomalies.map(({ advice }) => advice)).toEqual([undefined]);
  });
});
