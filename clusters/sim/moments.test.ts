import { describe, expect, it } from 'vitest';
import { Random } from '../../src/internal.js';
import { Links } from './testing/links.js';

const never = new AbortController().signal;

/** A network that has delivered messages of each of these types, the first type most often. */
async function after(...sorts: readonly string[]): Promise<Links> {
  const links = new Links();
  for (const [i, sort] of sorts.entries()) {
    for (let times = i; times < sorts.length; times++) links.net.send('a', 'b', sort);
  }
  await links.settled();
  return links;
}

describe('a critical moment', () => {
  it('comes when or just after a message of a known type is sent or received', async () => {
    const links = await after('accept', 'accepted', 'prepare');
    for (let seed = 0; seed < 60; seed++) {
      const begun = links.clock.nowMs;
      const moment = links.net.moments.next({ random: Random.fromSeed(seed), patienceMs: 500, onDisk: 0 }, never);
      await links.clock.sleep(50);
      for (const sort of ['accept', 'accepted', 'prepare']) links.net.send('b', 'c', sort);
      const met = await moment;
      expect(met).toMatchObject({ from: 'b', to: 'c' });
      const arrived = links.arrivals.findLast(({ message }) => message === met?.sort)?.atMs ?? NaN;
      const passed = met?.was === 'sent' ? begun + 50 : arrived;
      expect(links.clock.nowMs).toBeCloseTo(passed + (met?.laterMs ?? NaN), 5);
      expect(met?.laterMs).toBeGreaterThan(0);
      await links.settled();
    }
  });

  it('favors rare message types', async () => {
    const links = await after('accept', 'accepted', 'prepare');
    const counts = new Map<string, number>();
    for (let seed = 0; seed < 300; seed++) {
      const moment = links.net.moments.next({ random: Random.fromSeed(seed), patienceMs: 500, onDisk: 0 }, never);
      for (const sort of ['accept', 'accepted', 'prepare']) links.net.send('b', 'c', sort);
      const { sort = '' } = (await moment) ?? {};
      counts.set(sort, (counts.get(sort) ?? 0) + 1);
      await links.clock.sleep(20);
    }
    expect(counts.get('prepare')).toBeGreaterThan(counts.get('accept') ?? 0);
    expect([...counts.keys()].sort()).toEqual(['accept', 'accepted', 'prepare']);
  });

  it('is a write or name change if a disk moment is requested', async () => {
    const links = await after('accept');
    const { moments } = links.net;
    for (const act of ['write', 'rename', 'remove'] as const) moments.act(act, 'c');
    const met = new Set<string>();
    for (let seed = 0; seed < 40; seed++) {
      const moment = moments.next({ random: Random.fromSeed(seed), patienceMs: 500, onDisk: 1 }, never);
      for (const act of ['write', 'rename', 'remove'] as const) moments.act(act, 'b');
      const { sort, was, from, to } = (await moment) ?? {};
      expect([from, to]).toEqual(['b', 'b']);
      met.add(`${sort} ${was}`);
    }
    expect([...met].sort()).toEqual(['remove done', 'rename done', 'write begun']);
    expect(
      await new Links().net.moments.next({ random: Random.fromSeed(1), patienceMs: 300, onDisk: 1 }, never),
    ).toBeUndefined();
  });

  it('is not awaited past the time limit, after the signal, or if nothing was ever sent', async () => {
    const links = await after('accept');
    const begun = links.clock.nowMs;
    expect(
      await links.net.moments.next({ random: Random.fromSeed(1), patienceMs: 300, onDisk: 0 }, never),
    ).toBeUndefined();
    expect(links.clock.nowMs).toBeCloseTo(begun + 300, 3);
    const stop = new AbortController();
    const moment = links.net.moments.next({ random: Random.fromSeed(1), patienceMs: 1e6, onDisk: 0 }, stop.signal);
    stop.abort();
    expect(await moment).toBeUndefined();
    expect(
      await new Links().net.moments.next({ random: Random.fromSeed(1), patienceMs: 300, onDisk: 0 }, never),
    ).toBeUndefined();
  });
});
