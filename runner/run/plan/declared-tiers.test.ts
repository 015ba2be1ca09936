import { describe, expect, it } from 'vitest';
import { clientNodes, type Cluster } from '../../../src/control/cluster.js';
import { realClock } from '../../../src/time/clock.js';
import { partsOf, planRun } from '../../../tests/support/implied-target.js';
import { planSchema } from '../../store/schema.js';
import { buildRun } from '../record/provision.js';
import { nodeOfThread } from '../record/recording.js';
import { adapter, OBJECT_STORE, tieredAdapter } from './testing/adapter.js';

describe("an adapter's tiers", () => {
  it('are stored in the plan', () => {
    const plan = planRun(tieredAdapter(OBJECT_STORE), 1, 0);
    expect(planSchema.parse(JSON.parse(JSON.stringify(plan))).tiers).toEqual([
      { name: 'volume', nodes: ['n1', 'n2', 'n3'], hasClients: false, keepsData: true },
      { name: 'filer', nodes: ['n4'], hasClients: false, keepsData: true },
      { name: 'gateway', nodes: ['n5', 'n6'], hasClients: true, keepsData: false },
    ]);
  });

  it('may depend on the number of nodes and the options', () => {
    const tier = ({ name }: { name: string }, nodes: number, { fsync }: { fsync: boolean }) =>
      name === `n${nodes}` && fsync ? 'last' : 'other';
    const plan = planRun({ ...adapter({ tier }), nodes: 3 }, 1, 0);
    expect(plan.tiers?.map(({ nodes }) => nodes)).toEqual([['n1', 'n2'], ['n3']]);
  });

  it('decide how many clients there are, and where they connect', () => {
    const options = tieredAdapter(OBJECT_STORE);
    expect(planRun({ ...options, concurrency: { count: 3, perNode: true } }, 1, 0).concurrency).toBe(6);
    const plan = planRun(options, 1, 0);
    expect(plan.regularClients).toBe(4);
    const cluster = { nodes: OBJECT_STORE.map((_, index) => ({ name: `n${index + 1}`, index })) } as unknown as Cluster;
    const run = buildRun(plan, partsOf(plan), { id: 'run', clock: realClock(), cluster, log: () => undefined });
    expect(clientNodes(run.cluster).map(({ tier }) => tier?.name)).toEqual(['gateway', 'gateway']);
    expect([0, 1, 2].map((thread) => nodeOfThread(run, thread).name)).toEqual(['n5', 'n6', 'n5']);
  });

  it('are absent if all nodes are in one', () => {
    expect(planRun(adapter({ tier: () => 'only' }), 1, 0)).toEqual(planRun(adapter(), 1, 0));
  });

  it.each([['premium'], [{ name: 'gold' }]])('are refused with tier: %o', (tier) => {
    expect(() => adapter({ tier })).toThrow(/tier.*expected a function/);
  });

  it.each([
    [() => 3, /"mydb": tier: for n1, it returned 3 instead of one word/],
    [({ index }: { index: number }) => ['a', 'b'][index], /for n3, .* returned undefined/],
    [() => 'a+b', /returned "a\+b"/],
    [() => ({ name: 'a', clients: false }), /instead of one word or \{ name, hasClients, keepsData \}/],
    [(price: string) => price.trim(), /threw an error: .*trim/],
    [() => Promise.reject(new Error('no')), /tier returned a promise/],
  ])('are refused if the function does not give every node a tier (%#)', (tier, message) => {
    expect(() => planRun(adapter({ tier }), 1, 0)).toThrow(message);
  });

  it('are refused if no node gets clients', () => {
    expect(() => planRun({ ...tieredAdapter(OBJECT_STORE), nodes: 3 }, 1, 0)).toThrow(
      /none of the 3 nodes gets clients/,
    );
  });

  it('are refused if the nodes of one differ', () => {
    const options = tieredAdapter(['db', { name: 'db', keepsData: false }, 'web']);
    expect(() => planRun(options, 1, 0)).toThrow(/the nodes of db differ in keepsData/);
  });
});

describe('the faults of a system with tiers', () => {
  const SHOP = [{ name: 'api', keepsData: false }, { name: 'api', keepsData: false }, 'db', 'cache'];

  it('destroy no files if no tier is replicated', () => {
    const options = { ...tieredAdapter(SHOP), nemesis: ['disk/bit-flip'] };
    expect(() => planRun(options, 1, 0)).toThrow(/api keeps no data, and db has too few nodes to keep a majority/);
    expect(planRun({ ...options, damage: 'majority' }, 1, 0).nemeses).toEqual(['disk']);
    const { rounds = [] } = planRun({ ...options, nemesis: ['disk', 'kill'], schedule: ['mixed'] }, 1, 0);
    const faults = rounds.flatMap(({ steps }) => steps.map(({ fault }) => fault));
    expect(faults.filter((fault) => /bit-flip|truncate|lost-directory/.test(fault))).toEqual([]);
    expect(faults.join()).toContain('disk/');
  });

  it('leave out a nemesis that has no tier to hit', () => {
    const options = tieredAdapter(SHOP);
    expect(planRun(options, 1, 0).nemeses).not.toContain('members');
    expect(() => planRun({ ...options, nemesis: ['members'] }, 1, 0)).toThrow(/--nemesis members: api keeps no data/);
  });
});
