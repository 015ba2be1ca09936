import { describe, expect, it } from 'vitest';
import { gen, Random, scopeIn, type Run, type ScopedFault } from '../src/internal.js';
import { pauseNemesis } from './pause/index.js';
import { AtWork } from './testing/run.js';
import { OBJECT_STORE, stubRun } from './testing/stub-run.js';

const GATEWAYS: ScopedFault = {
  label: '*:gateway',
  scope: { sort: 'tier', name: 'gateway', nodes: ['n1', 'n2'] },
  kinds: ['one', 'all'],
};

function runWith(kinds: readonly string[]): Run {
  return stubRun(OBJECT_STORE, { paces: { pause: { quiet: 1, length: 1, kinds, scoped: [GATEWAYS] } } });
}

/** The kind and the scope of each independent fault. */
function scheduled(run: Run): readonly string[] {
  const faults = gen.onNemesis('pause', pauseNemesis.create(run).generator(Random.fromSeed(1)));
  const { ops } = gen.simulate(faults, { threads: 1, nemeses: ['pause'], seed: 1 });
  const starts = ops.filter(({ f, type }) => f === 'start' && type === 'invoke');
  return starts.map(({ value }) => `${(value as { kind: string }).kind} in ${scopeIn(value)?.name ?? 'all'}`);
}

describe('faults that --nemesis aims at a tier', () => {
  it('are drawn from their kinds', () => {
    expect(new Set(scheduled(runWith([])))).toEqual(new Set(['one in gateway', 'all in gateway']));
  });

  it('come before each of the others', () => {
    const [first, second, third] = scheduled(runWith(['majority']));
    expect([first, third]).toEqual([expect.stringContaining('gateway'), expect.stringContaining('gateway')]);
    expect(second).toBe('majority in all');
  });

  it('hit only that tier in a round, and can be repeated without the plan', async () => {
    const drawn = pauseNemesis.drawFault?.(GATEWAYS.label, Random.fromSeed(1), runWith([]));
    const start = { kind: GATEWAYS.label, order: ['n9', 'n8'], ...drawn };
    const { targets = [], scope } = await new AtWork(pauseNemesis, stubRun(OBJECT_STORE)).start(start);
    expect(scope).toEqual(GATEWAYS.scope);
    expect(targets.join()).toMatch(/^n[12](,n[12])?$/);
  });
});
