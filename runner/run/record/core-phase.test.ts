import { describe, expect, it } from 'vitest';
import type { LinkFault } from '../../../src/control/links.js';
import { rememberGroups } from '../../../src/plugin/known-groups.js';
import { Random } from '../../../src/random/random.js';
import { AILMENTS, Ailments, drawCore, type Ailment } from './core-phase.js';
import type { Run } from '../../../src/plugin/system.js';
import { testRun } from '../../../src/plugin/testing/run.js';

/** A stub run that records the actions on its nodes. */
function runOf(
  count: number,
  { quorum, slowDisks = true }: { readonly quorum?: number; readonly slowDisks?: boolean } = {},
): { readonly run: Run; readonly done: string[] } {
  const done: string[] = [];
  const node = (name: string) => ({
    name,
    signal: async (signal: string) => void done.push(`${signal} ${name}`),
    disk: {
      slow: async () => {
        done.push(`slow ${name}`);
        return { end: async () => ({ observed: done.push(`fast ${name}`) > 0 }) };
      },
    },
  });
  const net = {
    apply: async (owner: string, faults: readonly LinkFault[]) => {
      done.push(`${owner}: ${faults.map(({ from, to, drop }) => `${from}>${to} ${drop}`).join(', ')}`);
      return {};
    },
    clear: async (owner: string) => void done.push(`${owner} cleared`),
  };
  const nodes = Array.from({ length: count }, (_, i) => node(`n${i + 1}`));
  const cluster = { nodes, net, supports: () => slowDisks };
  return {
    run: testRun({
      cluster,
      system: quorum === undefined ? { oneLeaderPerTerm: true } : { quorum: () => quorum },
    }),
    done,
  };
}

describe('the quorum of the core phase', () => {
  const plans = (leader?: string, options: Parameters<typeof runOf>[1] = {}, count = 5) =>
    Array.from({ length: 300 }, (_, seed) => {
      const plan = drawCore(runOf(count, options).run, Random.fromSeed(seed), leader);
      if (plan === undefined) throw new Error('no plan');
      return plan;
    });

  it('is a majority or the size that the system declares, and all other nodes are faulty', () => {
    for (const [options, size] of [
      [{}, 3],
      [{ quorum: 4 }, 4],
      [{ quorum: 2 }, 2],
    ] as const) {
      for (const { core, ailments } of plans(undefined, options)) {
        expect(core.length).toBe(size);
        expect([...core, ...Object.keys(ailments)].sort()).toEqual(['n1', 'n2', 'n3', 'n4', 'n5']);
      }
    }
  });

  it('is not drawn for a system that may have shards, until it reports them', () => {
    const run = testRun({ ...runOf(5).run, system: {} });
    expect(drawCore(run, Random.fromSeed(1), 'n1')).toBeUndefined();
    rememberGroups(run, { a: ['n1', 'n2', 'n3', 'n4', 'n5'] });
    expect(drawCore(run, Random.fromSeed(1), 'n1')?.core).toHaveLength(3);
  });

  it('has no killed node beside it if the system keeps its data in memory', () => {
    const run = testRun({ ...runOf(5).run, system: { durable: false, oneLeaderPerTerm: true } });
    const drawn = Array.from({ length: 50 }, (_, seed) => drawCore(run, Random.fromSeed(seed), 'n1')?.ailments ?? {});
    expect(drawn.flatMap(Object.values)).not.toContain('killed');
  });

  it('is not drawn if it would include every node', () => {
    expect(drawCore(runOf(5, { quorum: 5 }).run, Random.fromSeed(1), 'n1')).toBeUndefined();
    expect(drawCore(runOf(2).run, Random.fromSeed(1), 'n1')).toBeUndefined();
  });

  it('keeps a majority of each tier, and all nodes of a tier that is not replicated', () => {
    const tier = (name: string, nodes: string[], keepsData = true) => ({ name, nodes, hasClients: true, keepsData });
    const tiers = [tier('web', ['n1', 'n2', 'n3'], false), tier('db', ['n4', 'n5', 'n6']), tier('queue', ['n7'])];
    const run = { ...runOf(7).run, tiers };
    const drawn = Array.from({ length: 30 }, (_, seed) => drawCore(run, Random.fromSeed(seed), 'n7'));
    const outsiders = drawn.map((plan) => Object.keys(plan?.ailments ?? {}).join());
    expect(new Set(outsiders)).toEqual(new Set(['n4', 'n5', 'n6']));
  });

  it('keeps a majority of each group', () => {
    const { run } = runOf(5);
    rememberGroups(run, { a: ['n1', 'n2', 'n3'], b: ['n3', 'n4', 'n5'] });
    const drawn = Array.from({ length: 60 }, (_, seed) => drawCore(run, Random.fromSeed(seed), undefined));
    const outsiders = drawn.map((plan) => Object.keys(plan?.ailments ?? {}).join());
    expect(new Set(outsiders)).toEqual(new Set(['n3', 'n1,n4', 'n1,n5', 'n2,n4', 'n2,n5']));
  });

  it('can be any set of nodes, with any supported fault on the others', () => {
    expect(new Set(plans().map(({ core }) => core.join())).size).toBe(10);
    expect(new Set(plans().flatMap(({ ailments }) => Object.values(ailments)))).toEqual(new Set(AILMENTS));
    expect(new Set(plans(undefined, { slowDisks: false }).flatMap(({ ailments }) => Object.values(ailments)))).toEqual(
      new Set(AILMENTS.filter((ailment) => ailment !== 'disk')),
    );
  });

  it('usually excludes the previous leader', () => {
    const without = plans('n2').filter(({ core }) => !core.includes('n2')).length / 300;
    // The leader is excluded on purpose in 70% of draws, and by chance in 40% of the rest.
    expect(without).toBeGreaterThan(0.72);
    expect(without).toBeLessThan(0.92);
  });
});

describe('isolating the quorum', () => {
  const cases: readonly (readonly [Ailment, readonly string[], readonly string[]])[] = [
    ['cut', ['core: n1>n3 stall, n2>n3 stall, n3>n1 stall, n3>n2 stall'], ['core cleared']],
    ['deaf', ['core: n1>n3 stall, n2>n3 stall'], ['core cleared']],
    ['mute', ['core: n3>n1 stall, n3>n2 stall'], ['core cleared']],
    ['paused', ['SIGSTOP n3'], ['core cleared', 'SIGCONT n3']],
    ['killed', ['SIGKILL n3'], ['core cleared']],
    ['disk', ['slow n3'], ['core cleared', 'fast n3']],
  ];

  it.each(cases)('injects and heals %s', async (ailment, begun, ended) => {
    const { run, done } = runOf(3);
    const phase = new Ailments(run, { core: ['n1', 'n2'], ailments: { n3: ailment } });
    await phase.begin();
    expect(done).toEqual(begun);
    await phase.end();
    expect(done.slice(begun.length)).toEqual(ended);
  });

  it('applies all link faults at once', async () => {
    const { run, done } = runOf(5);
    await new Ailments(run, { core: ['n1', 'n2', 'n3'], ailments: { n4: 'deaf', n5: 'mute' } }).begin();
    expect(done).toEqual([
      'core: n1>n4 stall, n2>n4 stall, n3>n4 stall, n5>n4 stall, n5>n1 stall, n5>n2 stall, n5>n3 stall, n5>n4 stall',
    ]);
  });
});

describe('the core phase', () => {
  it('releases hung disk calls when it ends', async () => {
    const slowed: number[] = [];
    let ended = 0;
    const disk = {
      slow: async (delayMs: number) => {
        slowed.push(delayMs);
        return { by: 'test', end: async () => ({ observed: ++ended > 0, evidence: '' }) };
      },
    };
    const run = testRun({
      cluster: {
        nodes: [
          { name: 'n1', disk },
          { name: 'n2', disk },
        ],
        net: { apply: async () => ({}), clear: async () => undefined },
      },
    });
    const phase = new Ailments(run, { core: ['n2'], ailments: { n1: 'disk' } });
    await phase.begin();
    // A long finite delay would not work, because a sync in progress always waits out its delay.
    expect([slowed, ended]).toEqual([[Infinity], 0]);
    await phase.end();
    expect(ended).toBe(1);
  });
});
