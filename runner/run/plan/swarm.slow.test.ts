import { describe, expect, it } from 'vitest';
import { partsOf } from '../../../tests/support/implied-target.js';
import { nemeses, systems } from '../../registry/built-ins.js';
import { kindsOn, leastNodes, type Nemesis } from '../../../src/plugin/nemesis.js';
import type { StoredPlan } from '../../store/schema.js';
import type { Pinned } from './pinned.js';
import { ordinaryNemeses } from './nemeses.js';
import { swarm } from './swarm.js';
import { basePlan } from '../../../commands/search/testing/plans.js';

const FREE: Pinned = { nodes: false, nemeses: false, time: false, rate: false, options: [] };
const RUNS = 300;

/** Draws a plan with independent faults. */
function drawn(seed: number, pinned: Partial<Pinned> = {}, over: Partial<StoredPlan> = {}): StoredPlan {
  const plan = { ...basePlan(seed), schedule: ['independent'], ...over };
  return swarm(plan, partsOf(plan), { ...FREE, ...pinned });
}

function different<T>(of: (plan: StoredPlan) => T): number {
  return new Set(Array.from({ length: RUNS }, (_, seed) => JSON.stringify(of(drawn(seed))))).size;
}

describe('the plan drawn from a seed', () => {
  it('is reproducible and runnable', () => {
    for (let seed = 0; seed < 50; seed++) {
      const plan = drawn(seed);
      expect(drawn(seed)).toEqual(plan);
      const { systemOptions, provider } = partsOf(plan);
      expect(systemOptions).toBeDefined();
      expect(provider.virtual?.setting.safeParse(plan.world)).toMatchObject({ success: true });
      expect(plan.concurrency).toBe(2 * plan.nodes);
      expect(Object.keys(plan.paces ?? {}).sort()).toEqual([...plan.nemeses].sort());
    }
  });

  it('varies widely', () => {
    expect(different(({ nodes }) => nodes)).toBe(2);
    expect(different(({ timeMs }) => timeMs)).toBe(3);
    expect(different(({ rate }) => rate)).toBe(6);
    expect(different(({ together }) => together)).toBe(4);
    expect(different(({ keys }) => keys)).toBe(3);
    expect(different(({ core }) => core)).toBe(2);
    expect(different(({ world }) => world)).toBe(RUNS);
    expect(different(({ systemOptions }) => systemOptions)).toBeGreaterThan(10);
    expect(different(({ paces }) => paces)).toBeGreaterThan(100);
  });

  it('has every nemesis in some runs and not in others, and at least one in each', () => {
    const plans = Array.from({ length: RUNS }, (_, seed) => drawn(seed));
    for (const { name } of ordinaryNemeses()) {
      const share = plans.filter((plan) => plan.nemeses.includes(name)).length / RUNS;
      expect(share, name).toBeGreaterThan(0.05);
      expect(share, name).toBeLessThan(0.8);
    }
    expect(Math.min(...plans.map((plan) => plan.nemeses.length))).toBe(1);
    expect(new Set(plans.map((plan) => plan.nemeses.length)).size).toBeGreaterThan(5);
  });

  it('has few nemeses with few kinds each in most runs, and often cuts off one leader after another', () => {
    const plans = Array.from({ length: RUNS }, (_, seed) => drawn(seed));
    const few = plans.filter(
      ({ nemeses: names, paces = {} }) =>
        names.length <= 3 &&
        Object.values(paces).every(({ kinds, quiet }) => kinds !== undefined && kinds.length <= 3 && quiet <= 0.3),
    );
    expect(few.length / RUNS).toBeGreaterThan(0.7);
    expect(few.length / RUNS).toBeLessThan(0.9);
    const churning = few.filter(({ paces = {} }) => paces['partition']?.kinds?.join() === 'leader-after-leader');
    expect(churning.length / RUNS).toBeGreaterThan(0.2);
  });

  it('covers every usual kind of every nemesis across runs', () => {
    const kept = Object.fromEntries(Object.keys(nemeses).map((name) => [name, new Set<string>()]));
    for (let seed = 0; seed < 3 * RUNS; seed++) {
      for (const [name, { kinds }] of Object.entries(drawn(seed).paces ?? {}))
        for (const kind of kinds ?? []) kept[name]?.add(kind);
    }
    for (const { name, kinds, kindsIfNamed = [] } of ordinaryNemeses()) {
      const usual = Object.keys(kinds).filter(
        (kind) => !kindsIfNamed.includes(kind) && !/^(mid-update|file-error|evict)/.test(kind),
      );
      expect([...(kept[name] ?? [])].sort(), name).toEqual(usual.sort());
    }
  });
});

it('keeps the world and the explicit options in a plan with rounds', () => {
  const asked = { nodes: 3, concurrency: 7, timeMs: 7000, rate: 17 };
  const pinned = { ...FREE, nodes: true, concurrency: true, time: true, rate: true };
  const base = { ...basePlan(1), ...asked };
  const plan = swarm(base, partsOf(base), pinned);
  const { world, systemOptions } = drawn(1, pinned, asked);
  expect(plan.rounds?.[0]?.sequence).toBe('probe');
  expect(plan).toMatchObject({ ...asked, world, systemOptions });
});

describe('an explicit option', () => {
  const asked = {
    nodes: 7,
    concurrency: 14,
    nemeses: ['kill'],
    timeMs: 1234,
    rate: 17,
    systemOptions: { leaseMs: 123 },
  };

  it('is not overridden', () => {
    for (let seed = 0; seed < 50; seed++) {
      const plan = drawn(seed, { nodes: true, nemeses: true, time: true, rate: true, options: ['leaseMs'] }, asked);
      expect(plan).toMatchObject(asked);
      expect(Object.keys(plan.paces ?? {})).toEqual(['kill']);
    }
  });

  it('sets the theme', () => {
    for (let seed = 0; seed < 30; seed++) {
      expect(drawn(seed, { about: 'duels' })).toMatchObject({
        progress: false,
        core: false,
        systemOptions: { stableLeader: false },
      });
      const { nemeses: names, keys, progress } = drawn(seed, { about: 'time' });
      expect(names).toContain('partition');
      expect(keys).toBeLessThan(3);
      expect(progress).toBeUndefined();
    }
  });

  it.each([1, 2, 3, 4, 5])('sets %i nodes, and every usable nemesis gets a fault kind that fits', (nodes) => {
    const able = Object.keys(nemeses).filter((name) => leastNodes(nemeses[name] as Nemesis) <= nodes);
    for (let seed = 0; seed < 60; seed++) {
      const { paces = {} } = drawn(seed, { nodes: true }, { nodes, nemeses: able });
      for (const [name, { kinds }] of Object.entries(paces)) {
        if (kinds === undefined) continue;
        expect(kinds.length, name).toBeGreaterThan(0);
        expect(kindsOn(nodes, nemeses[name] as Nemesis)).toEqual(expect.arrayContaining([...kinds]));
      }
    }
  });

  it('can disable all nemeses', () => {
    expect(drawn(1, { nemeses: true }, { nemeses: [] })).toMatchObject({ nemeses: [], paces: {} });
  });

  it('keeps a client count that is not a multiple of the node count', () => {
    for (let seed = 0; seed < 20; seed++) expect(drawn(seed, {}, { concurrency: 7 }).concurrency).toBe(7);
  });

  it.each([
    ['nodes', { nodes: true }, { nodes: 5 }],
    ['time', { time: true }, {}],
    ['rate', { rate: true }, {}],
    ['nemeses', { nemeses: true }, {}],
    ['an option', { options: ['leaseMs'] }, { systemOptions: { leaseMs: 0 } }],
  ] as const)('does not affect other draws: %s', (_, pinned, over) => {
    for (let seed = 0; seed < 30; seed++) {
      const free = drawn(seed);
      const bound = drawn(seed, pinned, over);
      expect(bound.world).toEqual(free.world);
      expect(bound.core).toBe(free.core);
      if (!('nodes' in pinned)) expect(bound.nodes).toBe(free.nodes);
      if (!('time' in pinned)) expect(bound.timeMs).toBe(free.timeMs);
      if (!('rate' in pinned)) expect(bound.rate).toBe(free.rate);
      if (!('nemeses' in pinned)) expect(bound.nemeses).toEqual(free.nemeses);
      // The available fault kinds depend on the node count.
      const paceOf = ({ paces }: StoredPlan, name: string): unknown => ({
        ...paces?.[name],
        ...('nodes' in pinned ? { kinds: undefined } : {}),
      });
      for (const name of free.nemeses) expect(paceOf(bound, name)).toEqual(paceOf(free, name));
      const { leaseMs: _free, quorums: _fewer, ...rest } = free.systemOptions;
      expect(bound.systemOptions).toMatchObject(rest);
    }
  });

  it('is the only system option if the system draws none', () => {
    const plan = basePlan(1);
    const { simulate: _, ...system } = { ...partsOf(plan).system };
    expect(swarm(plan, { ...partsOf(plan), system }, FREE).systemOptions).toEqual({});
    expect(systems['paxos']?.simulate).toBeDefined();
  });
});
