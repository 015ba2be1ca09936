import { describe, expect, it } from 'vitest';
import { testClock } from '../../../../clusters/sim/testing/clock.js';
import { Random } from '../../../../src/random/random.js';
import { Breathers } from './breathers.js';

const S = 1e9;
const END_S = 60;

/** A load of a minute, in which a client succeeds every 50 ms while `isUp` says so. Times are in seconds. */
function loadWith(isUp: (nowS: number) => boolean, patienceMs: number) {
  const clock = testClock();
  const nowS = (): number => clock.now() / S;
  const activity = { servedNs: 0 };
  const breathers = new Breathers({
    clock,
    signal: new AbortController().signal,
    activity,
    timeMs: 30_000,
    patienceMs,
  });
  const repeat = async (step: () => Promise<void>): Promise<void> => {
    while (nowS() < END_S) await step();
  };
  void repeat(async () => {
    await clock.sleep(50);
    if (isUp(nowS())) activity.servedNs = clock.now();
  });
  return { clock, nowS, breathers, repeat };
}

describe('faults with breathers', () => {
  /** The starts of two nemeses that want a fault every 200 ms, with an outage from 10 s to `untilS`. */
  function startsWith(untilS: number, patienceMs: number): Promise<readonly (readonly number[])[]> {
    const { clock, nowS, breathers, repeat } = loadWith((s) => s <= 10 || s >= untilS, patienceMs);
    const startsOf = async (name: string): Promise<readonly number[]> => {
      const starts: number[] = [];
      const spread = Random.fromSeed(1).fork(name);
      await repeat(async () => {
        await clock.sleep(200);
        await breathers.outlastOutage(spread);
        starts.push(nowS());
      });
      return starts;
    };
    return Promise.all(['kill', 'partition'].map(startsOf));
  }

  const between = (starts: readonly number[], from: number, to: number): number =>
    starts.filter((at) => at > from && at < to).length;

  it('continue during a short outage, pause during a long one, and resume one by one', async () => {
    const all = await startsWith(30, 25_000);
    for (const starts of all) {
      expect(between(starts, 10, 11.5)).toBeGreaterThan(2);
      expect(between(starts, 12, 30)).toBe(0);
      expect(between(starts, 36.5, 60)).toBeGreaterThan(50);
    }
    const [first = 0, second = 0] = all.map((starts) => starts.find((at) => at > 30) ?? 0);
    expect(Math.abs(first - second)).toBeGreaterThan(0.2);
  });

  it('start as soon as an outage ends, unless they are spread', async () => {
    const { clock, nowS, breathers } = loadWith((s) => s >= 10, 60_000);
    await clock.sleep(5000);
    const endOf = (spread?: Random): Promise<number> => breathers.outlastOutage(spread).then(nowS);
    const [first, later] = await Promise.all([endOf(), endOf(Random.fromSeed(1))]);
    expect(first).toBeGreaterThanOrEqual(10);
    expect(first).toBeLessThan(10.1);
    expect(later).toBeGreaterThan(10.1);
  });

  it('resume for a while if the service does not recover, then pause again', async () => {
    for (const starts of await startsWith(Infinity, 15_000)) {
      expect(between(starts, 12, 26)).toBe(0);
      expect(between(starts, 26.5, 28)).toBeGreaterThan(2);
      expect(between(starts, 28.5, 42.5)).toBe(0);
    }
  });
});

describe('nemeses that take turns', () => {
  const NAMES = ['kill', 'pause', 'disk'];

  interface Fault {
    readonly name: string;
    readonly from: number;
    readonly to: number;
  }

  /** Three nemeses are always ready. The service is back `backS` seconds after each fault, but never after `deadS`. */
  async function faultsWith(backS: number, deadS = Infinity): Promise<readonly Fault[]> {
    let upFromS = 0;
    const { clock, nowS, breathers, repeat } = loadWith((s) => s > upFromS, 5000);
    const faults: Fault[] = [];
    const play = async (name: string): Promise<void> => {
      const from = nowS();
      upFromS = Infinity;
      await clock.sleep(500);
      upFromS = nowS() > deadS ? Infinity : nowS() + backS;
      faults.push({ name, from, to: nowS() });
    };
    await Promise.all(NAMES.map((name) => repeat(() => breathers.inTurn(() => play(name)))));
    return faults;
  }

  const gaps = (faults: readonly Fault[]): readonly number[] =>
    faults.slice(1).map(({ from }, i) => from - (faults[i]?.to ?? Infinity));

  it('inject one fault at a time, with pauses', async () => {
    const faults = await faultsWith(0.2);
    expect(faults.length).toBeGreaterThan(15);
    expect(Math.min(...gaps(faults))).toBeGreaterThan(1.199);
  });

  it('each get a turn before any gets another, even if the service recovers slowly', async () => {
    const order = (await faultsWith(3)).map(({ name }) => name);
    expect(order.slice(0, 12)).toEqual([...NAMES, ...NAMES, ...NAMES, ...NAMES]);
  });

  it('wait for the service to recover, but not forever', async () => {
    expect(Math.min(...gaps(await faultsWith(3)))).toBeGreaterThanOrEqual(3);
    const late = (await faultsWith(0.2, 10)).filter(({ from }) => from > 15);
    expect(late.length).toBeGreaterThan(3);
    expect(Math.min(...gaps(late))).toBeGreaterThan(4.999);
  });
});
