import { describe, expect, it } from 'vitest';
import { Random, scopedRun, type Nemesis, type Run } from '../src/internal.js';
import { diskNemesis } from './disk/index.js';
import { killNemesis } from './kill/index.js';
import { membersNemesis } from './members/index.js';
import { pauseNemesis } from './pause/index.js';
import { powerNemesis } from './power/index.js';
import { raceNemesis } from './race/index.js';
import { AtWork } from './testing/run.js';
import { nodesFrom, OBJECT_STORE, SHARDED, stubRun, tier, type StubSystem } from './testing/stub-run.js';

/** The gateways and the filer come first, and two masters before any volume server. */
const ORDER = ['n1', 'n9', 'n2', 'n3', 'n4', 'n6', 'n7', 'n5', 'n8'];

async function targetsOf(nemesis: Nemesis, run: Run, start: object): Promise<readonly string[] | undefined> {
  return (await new AtWork(nemesis, run).start({ order: ORDER, ...start })).targets;
}

function isPossible(nemesis: Nemesis, kind: string, run: Run, tierName?: string): boolean {
  const { name = '', nodes = [] } = run.tiers?.find(({ name }) => name === tierName) ?? {};
  const view = tierName === undefined ? run : scopedRun(run, { sort: 'tier', name, nodes });
  return nemesis.drawFault?.(kind, Random.fromSeed(1), view) !== undefined;
}

describe('damage to files', () => {
  const lose = { kind: 'lost-directory', whom: 'minority' };

  it('hits a minority of each tier that has one', async () => {
    expect(await targetsOf(diskNemesis, stubRun(OBJECT_STORE), lose)).toEqual(['n3', 'n6']);
  });

  it('hits a tier of one node only with --damage majority', async () => {
    const run = stubRun(OBJECT_STORE, { damage: 'majority' });
    expect(await targetsOf(diskNemesis, run, { ...lose, whom: 'one' })).toEqual(['n9']);
  });

  it('hits at most a minority of each group, whatever the order', async () => {
    for (let seed = 0; seed < 20; seed++) {
      const order = Random.fromSeed(seed).shuffle(nodesFrom(1, 5));
      const targets = (await targetsOf(diskNemesis, stubRun(SHARDED), { ...lose, order })) ?? [];
      const lost = Object.values(SHARDED.groups ?? {}).map((group) => group.filter((node) => targets.includes(node)));
      expect(Math.max(...lost.map(({ length }) => length))).toBe(1);
    }
  });

  it('says why it hits no node if every group is too small', async () => {
    const disk = new AtWork(diskNemesis, stubRun({ nodes: 4, groups: { a: ['n1', 'n2'], b: ['n3', 'n4'] } }));
    await disk.start({ ...lose, order: nodesFrom(1, 4) });
    const { targets, effect } = await disk.stop();
    expect(targets).toEqual([]);
    expect(effect.evidence).toMatch(/no node could lose its data/);
  });

  it('is not drawn in a tier that it must spare', () => {
    const run = stubRun(OBJECT_STORE);
    const tiers = ['gateway', 'filer', 'volume'];
    expect(tiers.filter((name) => isPossible(diskNemesis, 'bit-flip', run, name))).toEqual(['volume']);
    expect(tiers.filter((name) => isPossible(diskNemesis, 'slow-fsync', run, name))).toEqual(['filer', 'volume']);
  });
});

describe('changes of membership', () => {
  const members = { remove: async () => undefined, add: async () => undefined, list: async () => [] };
  const runOf = (system: StubSystem): Run => stubRun(system, { system: { members, ready: async () => undefined } });

  it('remove a minority of each replicated tier', async () => {
    expect(await targetsOf(membersNemesis, runOf(OBJECT_STORE), { kind: 'remove-minority' })).toEqual(['n3', 'n6']);
  });

  it('never wipe one of only two copies', async () => {
    const run = runOf({ nodes: 5, groups: { a: ['n1', 'n2'], b: nodesFrom(3, 5) } });
    expect(await targetsOf(membersNemesis, run, { kind: 'replace', order: nodesFrom(1, 5) })).toEqual(['n3']);
  });
});

describe('a power failure', () => {
  it('of one node hits one with data', async () => {
    expect(await targetsOf(powerNemesis, stubRun(OBJECT_STORE), { kind: 'one' })).toEqual(['n9']);
  });

  it('of all nodes only kills those without data', async () => {
    const power = new AtWork(powerNemesis, stubRun(OBJECT_STORE));
    expect((await power.start({ kind: 'all', order: ORDER })).targets).toEqual(ORDER);
    expect((await power.stop()).effect.evidence).toContain('n1, n2: only killed: it keeps no data');
  });
});

describe('a tier that loses its data when it stops', () => {
  const tiers = [tier('cache', nodesFrom(1, 3), { whyNotStopped: 'it uses a tmpfs' }), tier('db', nodesFrom(4, 6))];
  const runOf = (): Run => stubRun({ nodes: 6, tiers }, { system: { primaries: async () => ['n1'] } });
  const order = nodesFrom(1, 6);

  it.each([
    ['one', ['n4']],
    ['leader', ['n4']],
    ['majority', ['n4', 'n5']],
    ['all', ['n4', 'n5', 'n6']],
  ])('is spared by kill/%s', async (kind, targets) => {
    expect(await targetsOf(killNemesis, runOf(), { kind, order })).toEqual(targets);
  });

  it('is still paused', async () => {
    expect(await targetsOf(pauseNemesis, runOf(), { kind: 'one', order })).toEqual(['n1']);
  });

  it('gets only the races that restart no node', () => {
    expect(isPossible(raceNemesis, 'comeback', runOf())).toBe(false);
    expect(isPossible(raceNemesis, 'comeback', runOf(), 'db')).toBe(true);
    expect(isPossible(raceNemesis, 'seesaw', runOf(), 'cache')).toBe(true);
  });
});
