import { describe, expect, it } from 'vitest';
import { any, clients, flipFlop, onNemesis, repeat, simulate, stagger } from '../../../src/generator/index.js';
import { withBreathers } from './breather.js';

const S = 1e9;

/**
 * When faults begin, in seconds, while the service is down from 10 s until `untilS`. Each nemesis makes a fault about
 * every 200 ms.
 */
function startsWith(untilS: number, patienceMs: number): readonly (readonly number[])[] {
  const names = ['kill', 'partition'];
  const faults = names.map((name) =>
    withBreathers(
      onNemesis(name, stagger(100, flipFlop(repeat({ f: 'start' }), repeat({ f: 'stop' })))),
      patienceMs,
      0,
    ),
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
  it('go on during a short outage, not during a long one, and come back one by one', () => {
    const all = startsWith(30, 25_000);
    for (const starts of all) {
      expect(between(starts, 10, 11.5)).toBeGreaterThan(2);
      expect(between(starts, 12, 30)).toBe(0);
      expect(between(starts, 36.5, 60)).toBeGreaterThan(50);
    }
    const [first = 0, second = 0] = all.map((starts) => starts.find((at) => at > 30) ?? 0);
    expect(Math.abs(first - second)).toBeGreaterThan(0.2);
  });

  it('do not wait for ever for a service that should have come back, and give it another chance', () => {
    for (const starts of startsWith(60, 15_000)) {
      expect(between(starts, 12, 26)).toBe(0);
      expect(between(starts, 26.5, 28)).toBeGreaterThan(2);
      expect(between(starts, 28.5, 42.5)).toBe(0);
    }
  });
});
