import { describe, expect, it } from 'vitest';
import { gen, Random, scopeIn, type Nemesis, type Run } from '../src/internal.js';
import { killNemesis } from './kill/index.js';
import { partitionNemesis } from './partition/index.js';
import { pauseNemesis } from './pause/index.js';
import { slowNemesis } from './slow/index.js';
import { AtWork } from './testing/run.js';
import { nodesFrom, OBJECT_STORE, SHARDED, stubRun, tier } from './testing/stub-run.js';

const order = nodesFrom(1, 5);

/** Injects faults of one kind after each other, and returns the scope and the targets of each. */
async function hits(nemesis: Nemesis, run: Run, start: object, count: number): Promise<readonly string[]> {
  const atWork = new AtWork(nemesis, run);
  const values = [];
  for (let i = 0; i < count; i++) values.push(await atWork.start({ order, ...start }));
  return values.map((value) => `${scopeIn(value)?.name}: ${value.targets?.join()}`);
}

function cut(run: Run, start: object) {
  return new AtWork(partitionNemesis, run).start({ order, drop: 'stall', ...start });
}

function scheduledKinds(run: Run): ReadonlySet<unknown> {
  const faults = gen.onNemesis('partition', partitionNemesis.create(run).generator(Random.fromSeed(1)));
  const { ops } = gen.simulate(faults, { threads: 1, nemeses: ['partition'], seed: 1 });
  return new Set(ops.map(({ value }) => (value as { readonly kind?: string } | null)?.kind));
}

describe('faults at the leader', () => {
  it('take turns through the groups', async () => {
    expect(await hits(killNemesis, stubRun(SHARDED), { kind: 'leader' }, 4)).toEqual([
      'a: n1',
      'b: n3',
      'c: n5',
      'a: n1',
    ]);
  });

  it('begin with another group for each nemesis', async () => {
    const run = stubRun(SHARDED, { nemeses: ['kill', 'pause'] });
    expect(await hits(pauseNemesis, run, { kind: 'leader' }, 1)).toEqual(['b: n3']);
  });

  it('keep a group that their start names', async () => {
    const scope = { sort: 'group', name: 'c', nodes: ['n3', 'n4', 'n5'] };
    expect(await hits(killNemesis, stubRun(SHARDED), { kind: 'leader', scope }, 2)).toEqual(['c: n5', 'c: n5']);
  });

  it('visit only the groups within their scope', async () => {
    const scope = { sort: 'service', name: 'east', nodes: nodesFrom(2, 5) };
    const found = await hits(killNemesis, stubRun(SHARDED), { kind: 'leader', scope }, 3);
    expect(found).toEqual(['b: n3', 'c: n5', 'b: n3']);
  });

  it('also visit a replicated tier without groups, which may have a leader of its own', async () => {
    const tiers = [tier('store', order), tier('placement', nodesFrom(6, 8)), tier('web', ['n9'])];
    const found = await hits(killNemesis, stubRun({ ...SHARDED, nodes: 9, tiers }), { kind: 'leader' }, 5);
    expect(found.slice(3)).toEqual(['placement: n6', 'a: n1']);
  });

  it('are the only ones that get a group', async () => {
    expect(await hits(killNemesis, stubRun(SHARDED), { kind: 'one' }, 1)).toEqual(['undefined: n1']);
  });
});

describe('partitions for shards', () => {
  it('cut a leader off from its group alone', async () => {
    const value = await cut(stubRun(SHARDED), { kind: 'leader-from-group', order: order.toReversed() });
    expect(value).toMatchObject({ targets: ['n1'], inside: true, scope: { name: 'a' } });
    expect(value.grudge).toEqual({ n1: ['n2', 'n3'], n2: ['n1'], n3: ['n1'] });
  });

  it('take its tier for the group if no groups are known', async () => {
    const { grudge } = await cut(stubRun(OBJECT_STORE), { kind: 'leader-from-group', order: nodesFrom(3, 9) });
    expect(grudge).toEqual({ n3: ['n4', 'n5'], n4: ['n3'], n5: ['n3'] });
  });

  it('cut one node off from two, preferably of its tier', async () => {
    const { grudge } = await cut(stubRun({ nodes: 5 }), { kind: 'one-from-two' });
    expect(grudge).toEqual({ n1: ['n2', 'n3'], n2: ['n1'], n3: ['n1'] });
    const tiered = await cut(stubRun(OBJECT_STORE), { kind: 'one-from-two', order: ['n6', 'n1', 'n8', 'n3', 'n7'] });
    expect(tiered.grudge?.['n6']).toEqual(['n7', 'n8']);
  });

  it('run by default only where there are groups', () => {
    expect(scheduledKinds(stubRun(SHARDED))).toContain('leader-from-group');
    expect(scheduledKinds(stubRun(SHARDED))).not.toContain('one-from-two');
    expect(scheduledKinds(stubRun({ nodes: 5 }))).not.toContain('leader-from-group');
  });

  it.each(['leader-from-group', 'one-from-two'])('include %s if a round asks for it', (kind) => {
    expect(partitionNemesis.drawFault?.(kind, Random.fromSeed(1), stubRun({ nodes: 4 }))).toHaveProperty('drop');
  });
});

describe('faults on the links of a scope', () => {
  const scope = { sort: 'tier', name: 'filer', nodes: ['n9'] };

  it('deafen a node to all others', async () => {
    const { grudge } = await cut(stubRun(OBJECT_STORE), { kind: 'leader-deaf', scope });
    expect(grudge).toEqual({ n9: nodesFrom(1, 8) });
  });

  it.each(['node-delay', 'all-delay'])('include the links to other tiers with %s', async (kind) => {
    const { links } = await new AtWork(slowNemesis, stubRun(OBJECT_STORE)).start({ kind, order, scope, delayMs: 20 });
    expect(links).toEqual([...nodesFrom(1, 8).map((to) => ['n9', to]), ...nodesFrom(1, 8).map((from) => [from, 'n9'])]);
  });

  it('deafen a minority of each tier if there is no scope', async () => {
    const { targets } = await cut(stubRun(OBJECT_STORE), { kind: 'one-way', order: nodesFrom(3, 9) });
    expect(targets).toEqual(['n3', 'n6']);
  });
});
