// @module-tag waiting
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { partitionNemesis } from './partition/index.js';
import { slowNemesis } from './slow/index.js';
import { PARTITION_KINDS } from './partition/kinds.js';
import { AtWork, TestRun } from './testing/run.js';

const ORDER = ['n2', 'n3', 'n1'];

let test: TestRun;

beforeEach(async () => {
  test = await TestRun.start(3);
});

afterEach(async () => {
  await test[Symbol.asyncDispose]();
});

describe('partition', () => {
  let partition: AtWork;

  beforeEach(() => {
    partition = new AtWork(partitionNemesis, test.run);
  });

  it.each(['stall', 'reset'] as const)('by %s takes effect and heals, as observed on the links', async (drop) => {
    const value = await partition.start({ kind: 'one-node', order: ORDER, drop });
    expect(value).toEqual({
      kind: 'one-node',
      targets: ['n2'],
      grudge: { n1: ['n2'], n2: ['n1', 'n3'], n3: ['n2'] },
      drop,
      by: 'relay',
      interval: [expect.any(Number), expect.any(Number)],
    });
    await test.bitten();
    const cut = (await test.run.cluster.net.stats()).filter((link) => link.cut);
    expect(cut.map(({ from, to }) => `${from}${to}`).sort()).toEqual(['n1n2', 'n2n1', 'n2n3', 'n3n2']);
    const end = await partition.stop();
    expect(end).toMatchObject({
      kind: 'one-node',
      effect: { observed: true },
      healed: { observed: true, evidence: '4 of 4 links deliver probes again' },
    });
    const evidence =
      /^\d+ chunks of traffic held, \d+ connections refused or reset on 4 of 4 cut links; no probe passed$/;
    expect(end.effect.evidence).toMatch(evidence);
    expect(test.run.cluster.net.faulty()).toBe(false);
  });

  it.each(['stall', 'reset'] as const)('one-way by %s cuts one direction and leaves the other', async (drop) => {
    test.primaries = async () => ['n3', 'n1'];
    const value = await partition.start({ kind: 'leader-deaf', order: ORDER, drop });
    expect(value).toEqual({
      kind: 'leader-deaf',
      targets: ['n3'],
      leader: 'n3',
      grudge: { n3: ['n1', 'n2'] },
      drop,
      by: 'relay',
      interval: [expect.any(Number), expect.any(Number)],
    });
    const before = await test.delivered();
    await test.bitten();
    await test.carried(['n1n2', 'n2n1', 'n3n1', 'n3n2']);
    const after = await test.delivered();
    expect(['n1n3', 'n2n3'].map((link) => after.get(link))).toEqual(['n1n3', 'n2n3'].map((link) => before.get(link)));
    const end = await partition.stop();
    expect(end).toMatchObject({ effect: { observed: true }, healed: { observed: true } });
    expect(end.effect.evidence).toContain('on 2 of 2 cut links');
  });

  const silence = (): Promise<readonly string[]> => new Promise(() => undefined);
  it.each([
    ['nobody leads', async () => [], 'there is currently no leader'],
    ['the question fails', async () => Promise.reject(new Error('no route')), 'the leader lookup failed (no route)'],
    ['nobody answers', silence, 'gossip did not report its leader within 500 ms (raise statusMs in the adapter)'],
    ['a stranger leads', async () => ['10.0.0.7:7001'], 'the reported leader 10.0.0.7:7001 is not a node of this run'],
  ])('at the leader falls back to the planned node if %s, and reports it', async (_when, primaries, note) => {
    test.primaries = primaries;
    expect(await partition.start({ kind: 'leader', order: ORDER, drop: 'stall' })).toMatchObject({
      targets: ['n2'],
      leader: null,
      note,
    });
  });

  it('that no node tries to cross has no effect, although it holds', async () => {
    for (const node of test.run.cluster.nodes) await node.signal('SIGSTOP');
    await test.quiet();
    await partition.start({ kind: 'one-node', order: ORDER, drop: 'stall' });
    const effect = { observed: false, evidence: 'no node tried to cross any of 4 cut links; no probe passed' };
    expect(await partition.stop()).toMatchObject({ effect, healed: { observed: true } });
  });

  it('lasts a little longer if no traffic has hit it yet', async () => {
    for (const node of test.run.cluster.nodes) await node.signal('SIGSTOP');
    await test.quiet();
    await partition.start({ kind: 'one-node', order: ORDER, drop: 'stall' });
    // The time that the nodes have to wake up does not run out.
    Object.assign(test.run.clock, { now: () => 0 });
    const end = partition.stop();
    for (const node of test.run.cluster.nodes) await node.signal('SIGCONT');
    expect(await end).toMatchObject({ effect: { observed: true }, healed: { observed: true } });
  });

  it('that was removed externally has no effect', async () => {
    test.primaries = async () => [];
    const begun = partition.start({ kind: 'one-node', order: ORDER, drop: 'stall' });
    await begun;
    await test.run.cluster.net.clear('nemesis/partition');
    expect((await partition.stop()).effect).toMatchObject({
      observed: false,
      evidence: expect.stringMatching(/bytes passed links that were cut|probes passed/) as unknown,
    });
  });

  it('that flaps cuts and reconnects repeatedly', async () => {
    await partition.start({ kind: 'flapping', order: ORDER, drop: 'stall', downMs: 20, upMs: 20 });
    const isCut = async (): Promise<boolean> => (await test.run.cluster.net.stats()).some((link) => link.cut);
    for (let times = 0; times < 2; times++) {
      await test.eventually('a whole link', async () => !(await isCut()));
      await test.eventually('a cut', isCut);
    }
    await test.bitten();
    const end = await partition.stop();
    expect(end).toMatchObject({
      effect: {
        observed: true,
        evidence: expect.stringMatching(/^changed \d+ times; \d+ chunks of traffic were blocked/) as unknown,
      },
      healed: { observed: true },
    });
    expect(test.run.cluster.net.faulty()).toBe(false);
  });

  it('that moves cuts different links at each step, without healing in between', async () => {
    const moves = [
      { order: ['n1', 'n2', 'n3'], shape: 'alone' },
      { order: ['n2', 'n1', 'n3'], shape: 'deaf' },
      { order: ['n3', 'n1', 'n2'], shape: 'mute' },
    ];
    await partition.start({ kind: 'moving', order: ORDER, drop: 'stall', stepMs: 60, moves });
    const cuts = async (): Promise<string> =>
      (await test.run.cluster.net.stats())
        .filter((link) => link.cut)
        .map(({ from, to }) => `${from}${to}`)
        .sort()
        .join();
    const seen = new Set<string>();
    await test.eventually('all steps', async () => seen.add(await cuts()).size === 3);
    expect([...seen].sort()).toEqual(['n1n2,n1n3,n2n1,n3n1', 'n1n2,n3n2', 'n3n1,n3n2']);
    expect(await partition.stop()).toMatchObject({ effect: { observed: true }, healed: { observed: true } });
    expect(test.run.cluster.net.faulty()).toBe(false);
  });

  it('that follows the leader isolates each new one, and stays put while there is none', async () => {
    let leaders = ['n1'];
    test.primaries = async () => leaders;
    await partition.start({
      kind: 'leader-after-leader',
      order: ORDER,
      drop: 'stall',
      stepMs: 20,
      moves: [{ order: ORDER, shape: 'alone' }],
    });
    const isAlone = async (node: string): Promise<boolean> =>
      (await test.run.cluster.net.stats()).every((link) => link.cut === (link.from === node || link.to === node));
    expect(await isAlone('n1')).toBe(true);
    leaders = ['n3'];
    await test.eventually('n3 alone', () => isAlone('n3'));
    leaders = [];
    await test.bitten();
    expect(await isAlone('n3')).toBe(true);
    expect(await partition.stop()).toMatchObject({ effect: { observed: true }, healed: { observed: true } });
  });

  it('that swizzles cuts links one by one, and restores them in a different order', async () => {
    const stops = [
      ['n1', 'n2'],
      ['n2', 'n3'],
      ['n3', 'n1'],
    ];
    await partition.start({
      kind: 'swizzle',
      order: ORDER,
      drop: 'stall',
      stepMs: 60,
      stops,
      goesOn: [...stops].reverse(),
    });
    const cuts = async (): Promise<string> =>
      (await test.run.cluster.net.stats())
        .filter((link) => link.cut)
        .map(({ from, to }) => `${from}${to}`)
        .sort()
        .join();
    const seen: string[] = [];
    await test.eventually('a round', async () => {
      const now = await cuts();
      if (now !== seen.at(-1)) seen.push(now);
      return seen.length >= 7;
    });
    expect(seen.slice(0, 7)).toEqual(['n1n2', 'n1n2,n2n3', 'n1n2,n2n3,n3n1', 'n1n2,n2n3', 'n1n2', '', 'n1n2']);
    expect(await partition.stop()).toMatchObject({
      effect: { observed: true },
      healed: { observed: true, evidence: '3 of 3 links deliver probes again' },
    });
  });

  it('does not wait for a target that has crashed', async () => {
    await partition.start({ kind: 'one-node', order: ORDER, drop: 'stall' });
    await test.bitten();
    await test.node('n2').signal('SIGKILL');
    const end = await partition.stop();
    expect(end.effect.observed).toBe(true);
    expect(end.healed).toEqual({ observed: true, evidence: '4 of 4 links deliver probes again' });
  });

  it('and a slow fault share links, and are healed independently', async () => {
    const slow = new AtWork(slowNemesis, test.run);
    await slow.start({ kind: 'all-delay', order: ORDER, delayMs: 10, jitterMs: 10 });
    await partition.start({ kind: 'one-node', order: ORDER, drop: 'stall' });
    await test.bitten();
    expect(await partition.stop()).toMatchObject({ effect: { observed: true }, healed: { observed: true } });
    expect(test.run.cluster.net.faulty()).toBe(true);
    expect(await slow.stop()).toMatchObject({ effect: { observed: true }, healed: { observed: true } });
    expect(test.run.cluster.net.faulty()).toBe(false);
  });

  it('is healed only once', async () => {
    await partition.start({ kind: 'majorities-ring', order: ORDER, drop: 'stall' });
    await test.bitten();
    expect(await partition.heal()).toMatchObject([
      { kind: 'majorities-ring', effect: { observed: true }, healed: { observed: true } },
    ]);
    expect(await partition.heal()).toEqual([]);
    expect(await partition.stop()).toMatchObject({ kind: 'none', effect: { observed: false } });
  });

  it('starts over if the previous fault was not stopped', async () => {
    await partition.start({ kind: 'one-node', order: ORDER, drop: 'stall' });
    await partition.start({ kind: 'leader-mute', order: ['n3', 'n1', 'n2'], drop: 'stall' });
    const cut = (await test.run.cluster.net.stats()).filter((link) => link.cut);
    expect(cut.map(({ from, to }) => `${from}${to}`).sort()).toEqual(['n3n1', 'n3n2']);
  });

  it('rejects an invalid start and continues', async () => {
    const refused: readonly (readonly [unknown, string])[] = [
      [{ kind: 'diagonal', order: ORDER, drop: 'stall' }, 'no kind "diagonal"'],
      [{ kind: 'leader', order: ['n9'], drop: 'stall' }, 'no node "n9"'],
      [{ kind: 'leader', order: ORDER, drop: 'burn' }, 'drop:'],
      [null, 'the start of a partition fault'],
    ];
    for (const [value, message] of refused) await expect(partition.start(value)).rejects.toThrow(message);
    expect(await partition.heal()).toEqual([]);
    expect(test.run.cluster.net.faulty()).toBe(false);
  });

  it('implements every static kind as described', async () => {
    for (const [kind] of Object.entries(PARTITION_KINDS).filter(
      ([, kind]) => !('course' in kind) && !('groups' in kind),
    )) {
      const value = await partition.start({ kind, order: ORDER, drop: 'stall' });
      const grudge = Object.entries(value.grudge ?? {}).flatMap(([to, senders]) =>
        senders.map((from) => `${from}${to}`),
      );
      const cut = (await test.run.cluster.net.stats()).filter((link) => link.cut);
      expect([kind, cut.map(({ from, to }) => `${from}${to}`).sort()]).toEqual([kind, grudge.sort()]);
      expect(grudge.length).toBeGreaterThan(0);
    }
  });
});

describe('slow', () => {
  it.each(Object.keys(slowNemesis.kinds))('%s takes effect and heals', async (kind) => {
    const slow = new AtWork(slowNemesis, test.run);
    test.primaries = async () => ['n1'];
    const slowness = kind.endsWith('bandwidth') ? { bytesPerSecond: 100 } : { delayMs: 20, jitterMs: 20 };
    const value = await slow.start({ kind, order: ORDER, ...slowness });
    expect(value).toMatchObject({ kind, ...slowness });
    expect(value.targets?.[0]).toBe(kind.includes('leader') ? 'n1' : 'n2');
    await test.eventually(
      'slowness',
      async () =>
        (await test.run.cluster.net.stats()).filter((link) => link.delayedChunks > 0).length ===
        (value.links as unknown[]).length,
    );
    expect(await slow.stop()).toMatchObject({ kind, effect: { observed: true }, healed: { observed: true } });
    expect(test.run.cluster.net.faulty()).toBe(false);
  });

  it('that was removed externally has no effect', async () => {
    const slow = new AtWork(slowNemesis, test.run);
    // The delay must exceed the noise on a busy machine.
    await slow.start({ kind: 'all-delay', order: ORDER, delayMs: 300, jitterMs: 0 });
    await test.run.cluster.net.clear('nemesis/slow');
    expect(await slow.stop()).toMatchObject({ effect: { observed: false }, healed: { observed: true } });
  });

  it.each([
    ['node-bandwidth', { bytesPerSecond: 100 }],
    ['all-delay', { delayMs: 20, jitterMs: 0 }],
  ])('%s has no effect on idle links', async (kind, slowness) => {
    const slow = new AtWork(slowNemesis, test.run);
    for (const node of test.run.cluster.nodes) await node.signal('SIGKILL');
    await test.quiet();
    await slow.start({ kind, order: ORDER, ...slowness });
    expect(await slow.stop()).toMatchObject({ effect: { observed: false }, healed: { observed: true } });
  });
});
