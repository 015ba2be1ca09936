import { describe, expect, it } from 'vitest';
import {
  any,
  clients,
  concat,
  cycle,
  onNemesis,
  repeat,
  simulate,
  sleep,
  stagger,
} from '../../../src/generator/index.js';
import { withBreathers, inTurn, stopsPrograms } from './fault-spacing.js';

const S = 1e9;

/**
 * Returns fault start times in seconds for an outage from 10 s to `untilS`. Each nemesis injects a fault about every
 * 200 ms.
 */
function startsWith(untilS: number, patienceMs: number): readonly (readonly number[])[] {
  const names = ['kill', 'partition'];
  const faults = names.map((name) =>
    withBreathers(onNemesis(name, stagger(100, cycle(concat({ f: 'start' }, { f: 'stop' })))), {
      patienceMs,
      startNs: 0,
      isSimulated: false,
    }),
  );
  const { ops } = simulate(any(clients(stagger(50, repeat({ f: 'read' }))), ...faults), {
    threads: 3,
    nemeses: names,
    seed: 1,
    maxMs: 60_000,
    model: ({ f, time }) => ({
      type: f !== 'read' ? 'info' : time > 10 * S && time < untilS * S ? 'fail' : 'ok',
      latencyMs: 1,
    }),
  });
  return names.map((name) =>
    ops
      .filter(({ process, type, f }) => process === `nemesis/${name}` && type === 'invoke' && f === 'start')
      .map(({ time }) => time / S),
  );
}

const between = (starts: readonly number[], from: number, to: number): number =>
  starts.filter((at) => at > from && at < to).length;

describe('faults with breathers', () => {
  it('continue during a short outage, pause during a long one, and resume one by one', () => {
    const all = startsWith(30, 25_000);
    for (const starts of all) {
      expect(between(starts, 10, 11.5)).toBeGreaterThan(2);
      expect(between(starts, 12, 30)).toBe(0);
      expect(between(starts, 36.5, 60)).toBeGreaterThan(50);
    }
    const [first = 0, second = 0] = all.map((starts) => starts.find((at) => at > 30) ?? 0);
    expect(Math.abs(first - second)).toBeGreaterThan(0.2);
  });

  it('let the first fault of a nemesis start as soon as an outage ends, before the others begin the next', () => {
    const firstStartS = (isSimulated: boolean): number => {
      const faults = onNemesis('kill', concat(sleep(5000), { f: 'start' }));
      const spaced = withBreathers(faults, { patienceMs: 60_000, startNs: 0, isSimulated });
      const { ops } = simulate(any(clients(stagger(5, repeat({ f: 'read' }))), spaced), {
        threads: 3,
        nemeses: ['kill'],
        seed: 1,
        maxMs: 20_000,
        model: ({ f, time }) => ({ type: f !== 'read' ? 'info' : time < 10 * S ? 'fail' : 'ok', latencyMs: 1 }),
      });
      return (ops.find(({ f }) => f === 'start')?.time ?? Infinity) / S;
    };
    expect(firstStartS(false)).toBeCloseTo(10, 1);
    expect(firstStartS(true)).toBeGreaterThan(10.1);
  });

  it('resume for a while if the service does not recover, then pause again', () => {
    for (const starts of startsWith(60, 15_000)) {
      expect(between(starts, 12, 26)).toBe(0);
      expect(between(starts, 26.5, 28)).toBeGreaterThan(2);
      expect(between(starts, 28.5, 42.5)).toBe(0);
    }
  });
});

const NAMES = ['kill', 'pause', 'disk'];

interface Fault {
  readonly name: string;
  readonly from: number;
  readonly to: number;
}

/**
 * Returns the faults of three nemeses that are always ready. The service recovers `backS` seconds after each fault, but
 * never after `deadS`.
 */
function faultsOf(backS: number, deadS = Infinity): readonly Fault[] {
  const turns = { names: NAMES, timeMs: 30_000, patienceMs: 5000, startNs: 0 };
  const faults = NAMES.map((name) =>
    inTurn(name, onNemesis(name, stagger(500, cycle(concat({ f: 'start' }, { f: 'stop' })))), turns),
  );
  let backNs = 0;
  const { ops } = simulate(any(clients(stagger(50, repeat({ f: 'read' }))), ...faults), {
    threads: 2,
    nemeses: NAMES,
    seed: 1,
    maxMs: 60_000,
    model: ({ f, time }) => {
      if (f === 'start') backNs = Infinity;
      if (f === 'stop') backNs = time > deadS * S ? Infinity : time + backS * S;
      return { type: f !== 'read' ? 'info' : time > backNs ? 'ok' : 'fail', latencyMs: 1 };
    },
  });
  const of = (name: string, f: string, type: string): readonly number[] =>
    ops.filter((op) => op.process === `nemesis/${name}` && op.f === f && op.type === type).map(({ time }) => time / S);
  return NAMES.flatMap((name) =>
    of(name, 'start', 'invoke').map((from, i) => ({ name, from, to: of(name, 'stop', 'info')[i] ?? Infinity })),
  ).sort((a, b) => a.from - b.from);
}

const gaps = (faults: readonly Fault[]): readonly number[] =>
  faults.slice(1).map(({ from }, i) => from - (faults[i]?.to ?? Infinity));

describe('nemeses that take turns', () => {
  it('inject one fault at a time, with pauses and in equal numbers', () => {
    const faults = faultsOf(0.2);
    expect(faults.length).toBeGreaterThan(15);
    expect(Math.min(...gaps(faults))).toBeGreaterThan(1.199);
    const counts = NAMES.map((name) => faults.filter((fault) => fault.name === name).length);
    expect(Math.max(...counts) - Math.min(...counts)).toBeLessThanOrEqual(2);
  });

  it('each get a turn before any gets another, even if the service recovers slowly', () => {
    const order = faultsOf(3).map(({ name }) => name);
    for (const first of [0, 3, 6, 9]) expect(new Set(order.slice(first, first + 3))).toEqual(new Set(NAMES));
  });

  it('wait for the service to recover, but not forever', () => {
    expect(Math.min(...gaps(faultsOf(3)))).toBeGreaterThanOrEqual(3);
    const late = faultsOf(0.2, 10).filter(({ from }) => from > 15);
    expect(late.length).toBeGreaterThan(3);
    expect(Math.min(...gaps(late))).toBeGreaterThanOrEqual(5);
  });

  it('are those that stop programs', () => {
    expect(
      [['pause'], ['kill', 'disk-damage'], ['clock'], ['links']].map((needs) => stopsPrograms({ needs } as never)),
    ).toEqual([true, true, false, false]);
  });
});
