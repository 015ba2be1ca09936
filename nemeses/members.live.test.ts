import { writeFile, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { Random, type GeneratorContext, type Members, type Node } from '../src/internal.js';
import { killNemesis } from './kill/index.js';
import { membersNemesis } from './members/index.js';
import { AtWork, TestRun } from './testing/run.js';

const ORDER = ['n2', 'n3', 'n1', 'n5', 'n4'];

let test: TestRun;
let members: AtWork;
let kill: AtWork;
/** The identity of each member. */
let identities: Map<string, number>;
/** How many of the next requests the cluster will refuse. */
let refusals: { remove: number; add: number };

/** A fake cluster whose members are names in a table. */
function book(): Members {
  let highest = 5;
  const unlessRefused = (what: 'remove' | 'add'): void => {
    if (refusals[what]-- > 0) throw new Error(`no leader to ${what} anybody`);
  };
  return {
    remove: async (nodes) => {
      unlessRefused('remove');
      for (const { name } of nodes) identities.delete(name);
    },
    add: async (node, run) => {
      expect(await node.state()).toBe('stopped');
      unlessRefused('add');
      await node.wipe();
      await run.system.start(node, run);
      identities.set(node.name, ++highest);
    },
    settled: async () => undefined,
    list: async () => [...identities.keys()],
  };
}

beforeEach(async () => {
  test = await TestRun.start(5);
  identities = new Map(test.run.cluster.nodes.map(({ name }, i) => [name, i + 1]));
  refusals = { remove: 0, add: 0 };
  Object.assign(test.run.system, { members: book() });
  for (const node of test.run.cluster.nodes) await writeFile(join(node.dataDir, 'data'), 'old');
  members = new AtWork(membersNemesis, test.run);
  kill = new AtWork(killNemesis, test.run);
});

afterEach(async () => {
  await test[Symbol.asyncDispose]();
});

const filesOf = (node: Node): Promise<readonly string[]> => readdir(node.dataDir);
const allRun = ['running', 'running', 'running', 'running', 'running'];

describe('members', () => {
  it('has no effect if the node stays a member', async () => {
    Object.assign(test.run.system, { members: { ...book(), remove: async () => undefined } });
    await members.start({ kind: 'remove-one', order: ORDER });
    expect((await members.stop()).effect).toEqual({ observed: false, evidence: 'n2: still a member' });
  });

  it.each([
    ['remove-one', ['n2']],
    ['remove-minority', ['n2', 'n3']],
    ['remove-leader', ['n4']],
  ])('%s: removes its targets, leaves them running, and adds them as new members', async (kind, targets) => {
    test.primaries = async () => ['n4'];
    expect(await members.start({ kind, order: ORDER })).toMatchObject({ kind, targets });
    expect([...identities.keys()].sort()).toEqual(
      ['n1', 'n2', 'n3', 'n4', 'n5'].filter((name) => !targets.includes(name)),
    );
    expect(await test.states()).toEqual(allRun);
    const names = targets.join(', ');
    const end = await members.stop();
    expect(end).toMatchObject({
      effect: {
        observed: true,
        evidence: expect.stringMatching(new RegExp(`^${names}: removed; members: n1`)) as unknown,
      },
      healed: { observed: true, evidence: `${names}: a member again, and answering` },
    });
    expect(targets.map((name) => identities.get(name))).toEqual(targets.map((_, i) => 6 + i));
    expect(await test.states()).toEqual(allRun);
    for (const name of targets) expect(await filesOf(test.node(name))).toEqual([]);
    expect(await filesOf(test.node('n1'))).toEqual(['data']);
    expect(test.run.cluster.unexpectedExits()).toEqual([]);
  });

  it('shrinks the cluster to one node, and restores it', async () => {
    await members.start({ kind: 'remove-all-but-one', order: ORDER });
    expect([...identities.keys()]).toEqual(['n4']);
    await members.stop();
    expect([identities.size, await filesOf(test.node('n4'))]).toEqual([5, ['data']]);
  });

  it.each([
    [(node: Node) => node.signal('SIGKILL'), 'added again, and stopped at once'],
    [() => Promise.reject(new Error('refused')), 'did not begin to join again: refused'],
  ])('says how a join went that was meant to fail, and then restores the member (%#)', async (addAndKill, words) => {
    Object.assign(test.run.system, { members: { ...book(), addAndKill } });
    await members.start({ kind: 'remove-one', order: ORDER, failsToJoin: true });
    expect((await members.stop()).effect?.evidence).toContain(words);
    expect(await test.states()).toEqual(allRun);
  });

  it('restarts a removed node with its old data on request', async () => {
    const exiting: Members['remove'] = async (...args) => {
      await book().remove(...args);
      await test.node('n2').signal('SIGKILL');
    };
    Object.assign(test.run.system, { members: { ...book(), remove: exiting } });
    await members.start({ kind: 'remove-one', order: ORDER, restarts: true });
    expect([await filesOf(test.node('n2')), await test.states()]).toEqual([['data'], allRun]);
  });

  it('spares the nodes that the system cannot remove', async () => {
    Object.assign(test.run.system, { members: { ...book(), covers: ({ name }: Node) => name !== 'n2' } });
    expect(await members.start({ kind: 'remove-one', order: ORDER })).toMatchObject({ targets: ['n3'] });
  });

  it('replace: immediately replaces a node that has lost its disk', async () => {
    expect(await members.start({ kind: 'replace', order: ORDER })).toMatchObject({ targets: ['n2'] });
    expect([identities.get('n2'), await filesOf(test.node('n2')), await test.states()]).toEqual([6, [], allRun]);
    expect(await members.stop()).toMatchObject({
      effect: { observed: true, evidence: 'n2: lost its disk; a new member has replaced it' },
      healed: { observed: true },
    });
  });

  it('replace: counts as effective when a delayed change completes', async () => {
    refusals.add = 1;
    expect(await members.start({ kind: 'replace', order: ORDER })).toMatchObject({ targets: ['n2'] });
    expect([identities.get('n2'), await test.node('n2').state()]).toEqual([2, 'stopped']);
    expect(await members.stop()).toMatchObject({
      effect: { observed: true, evidence: 'n2: lost its disk; a new member has replaced it' },
      healed: { observed: true },
    });
    expect([identities.get('n2'), await test.states()]).toEqual([6, allRun]);
  });

  it('replace: is not drawn where the others could not elect a leader without the node', () => {
    const kindsOf = (losses: number): ReadonlySet<unknown> => {
      Object.assign(test.run.system, { members: { ...book(), bearableLosses: () => losses } });
      const threads = ['nemesis/members'];
      const at = (time: number): GeneratorContext => ({
        time,
        threads,
        free: threads,
        processOf: (thread) => thread,
        threadOf: (process) => process,
        path: 0,
        at: () => at(time),
        draw: () => 0,
        on: () => at(time),
      });
      const kinds = new Set<unknown>();
      let generator = membersNemesis.create({ ...test.run, timeMs: 600_000 }).generator(Random.fromSeed(1));
      for (let time = 0; time < 600e9; time += 100e6) {
        const next = generator.next(at(time));
        if (next.kind === 'done') break;
        if (next.kind === 'op' && next.op.f === 'start') kinds.add((next.op.value as { kind: string }).kind);
        generator = next.rest;
      }
      return kinds;
    };
    expect(kindsOf(1)).toEqual(new Set(['remove-one', 'remove-minority', 'remove-leader', 'replace']));
    expect(kindsOf(0)).toEqual(new Set(['remove-one', 'remove-minority', 'remove-leader']));
  });

  it('retries a failed removal before wiping and adding the nodes', async () => {
    refusals.remove = 2;
    expect(await members.start({ kind: 'remove-minority', order: ORDER })).toMatchObject({ targets: ['n2', 'n3'] });
    expect(await members.stop()).toMatchObject({
      effect: { observed: false },
      healed: { observed: false, evidence: 'n2, n3: could not be removed: no leader to remove anybody' },
    });
    for (const name of ['n2', 'n3']) expect(await filesOf(test.node(name))).toEqual(['data']);
    expect(await members.heal()).toMatchObject([{ effect: { observed: true }, healed: { observed: true } }]);
    expect(['n2', 'n3'].map((name) => identities.get(name))).toEqual([6, 7]);
  });

  it('keeps nodes reserved until they can be added', async () => {
    await members.start({ kind: 'remove-one', order: ORDER });
    refusals.add = 1;
    expect((await members.stop()).healed).toEqual({
      observed: false,
      evidence: 'n2: could not be added: no leader to add anybody',
    });
    await kill.start({ kind: 'all', order: ORDER });
    expect((await kill.stop()).effect.evidence).toContain('n2: held by the nemesis members');
    expect(await members.heal()).toMatchObject([
      { healed: { observed: true, evidence: 'n2: a member again, and answering' } },
    ]);
    expect(await members.heal()).toEqual([]);
    expect(await test.states()).toEqual(allRun);
  });

  it('skips nodes that another fault has reserved', async () => {
    await kill.start({ kind: 'all', order: ORDER });
    expect(await members.start({ kind: 'replace', order: ORDER })).toMatchObject({ targets: ['n2'] });
    expect(await members.stop()).toMatchObject({
      effect: { observed: false, evidence: 'n2: held by the nemesis kill' },
      healed: { observed: true },
    });
    await kill.stop();
    expect([...identities.values()]).toEqual([1, 2, 3, 4, 5]);
  });
});
