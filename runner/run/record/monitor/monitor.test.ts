import { describe, expect, it } from 'vitest';
import type { ClocksNote, LeaderNote } from '../../../../src/history/notes.js';
import { realClock } from '../../../../src/time/clock.js';
import { Monitor } from './monitor.js';
import type { NodeStatus, Run } from '../../../../src/plugin/system.js';
import { testRun } from '../../../../src/plugin/testing/run.js';

const WALL_MS = Date.UTC(2020, 0);

/** A stub run with only node names, statuses and a clock. */
function runOf(statusOf: (node: string) => NodeStatus | undefined, nowNs: () => number): Run {
  const nodes = ['n1', 'n2'].map((name) => ({ name }));
  return testRun({
    cluster: { nodes },
    clock: { ...realClock(), now: nowNs, wallMs: () => WALL_MS },
    system: { status: async ({ name }: { readonly name: string }) => statusOf(name) },
  });
}

describe('the monitor', () => {
  it('records clocks initially, when one moves or is lost, and once per second', async () => {
    const moved: Record<string, number | undefined> = { n1: 0, n2: 0 };
    let ms = 0;
    const notes: ClocksNote[] = [];
    const run = runOf(
      (name) => (moved[name] === undefined ? undefined : { wallMs: WALL_MS + moved[name] }),
      () => ms * 1e6,
    );
    const monitor = new Monitor(run, { leader: () => undefined, clocks: (note) => notes.push(note) });
    const poll = async (): Promise<number> => {
      ms += 200;
      await monitor.poll();
      return notes.length;
    };
    expect(await poll()).toBe(1);
    expect(await poll()).toBe(1);
    moved['n2'] = -60_000;
    expect(await poll()).toBe(2);
    expect(notes[1]?.['n2']).toBe(-60_000);
    expect(Object.keys(notes[1] ?? {})).toEqual(['n1', 'n2']);
    moved['n1'] = undefined;
    expect(await poll()).toBe(3);
    expect(notes[2]).not.toHaveProperty('n1');
    ms += 1000;
    expect(await poll()).toBe(4);
  });

  it('records leaders but not clocks by default', async () => {
    const leaders: LeaderNote[] = [];
    const monitor = new Monitor(
      runOf(
        () => ({ leader: 'n2', term: '1.2', wallMs: 5 }),
        () => 0,
      ),
      { leader: (note) => leaders.push(note) },
    );
    await monitor.poll();
    await monitor.poll();
    expect(leaders).toEqual([{ node: 'n2', term: '1.2' }]);
  });

  it('notes when the leader steps down, stays silent or leads again', async () => {
    const leader = { leader: 'n2', term: '1' };
    let status: NodeStatus | undefined;
    let noted = '';
    const monitor = new Monitor(
      runOf(
        () => status,
        () => 0,
      ),
      { leader: () => (noted += 'L'), leading: ({ leads }) => (noted += leads ? '+' : '-') },
    );
    for (status of [leader, undefined, leader, undefined, undefined, undefined, leader, { term: '2' }, undefined]) {
      await monitor.poll();
      noted += '.';
    }
    expect(noted).toBe('L.....-.+.-..');
  });

  describe.each<[string, Partial<Run['system']>]>([
    ['primaries', { primaries: async () => ['n1'] }],
    ['a status with a term', { status: async () => ({ leader: 'n1', term: '1' }) }],
    ['a status without a term', { status: async () => ({ leader: 'n1' }) }],
  ])('with %s that always names n1', (_, system) => {
    it.each([
      ['n1', 'stopped', 'L+'],
      ['n1', 'running', 'L'],
      ['n2', 'stopped', 'L'],
    ] as const)('after a restart of %s, which was %s, has noted %s', async (restarted, state, expected) => {
      const nodes = ['n1', 'n2'].map((name) => ({ name, state: async () => state, restart: async () => undefined }));
      const run = testRun({ cluster: { nodes }, system });
      let noted = '';
      const monitor = new Monitor(run, {
        leader: () => (noted += 'L'),
        leading: ({ leads }) => (noted += leads ? '+' : '-'),
      });
      monitor.watchRestarts();
      await monitor.poll();
      await nodes.find(({ name }) => name === restarted)?.restart();
      await monitor.poll();
      await monitor.poll();
      expect(noted).toBe(expected);
    });
  });

  it('finds the leader among frozen nodes', async () => {
    const nodes = [Object.freeze({ name: 'n1', restart: async () => undefined })];
    const run = testRun({ cluster: { nodes }, system: { primaries: async () => ['n1'] } });
    const leaders: string[] = [];
    const monitor = new Monitor(run, { leader: ({ node }) => leaders.push(node) });
    monitor.watchRestarts();
    await monitor.poll();
    expect(leaders).toEqual(['n1']);
  });

  it('reads the clock through the node if the status has none', async () => {
    const notes: ClocksNote[] = [];
    const run = runOf(
      () => ({ role: 'follower' }),
      () => 0,
    );
    Object.assign(run.cluster.nodes[0] ?? {}, { programWallMs: async () => WALL_MS + 60_000 });
    await new Monitor(run, { leader: () => undefined, clocks: (note) => notes.push(note) }).poll();
    expect(Object.keys(notes[0] ?? {})).toEqual(['n1']);
    expect(notes[0]?.['n1']).toBeCloseTo(60_000, -2);
  });

  it('numbers leaders that report no term, even while a deposed leader still claims to lead', async () => {
    const leaders: LeaderNote[] = [];
    let leading: readonly string[] = ['n1'];
    const monitor = new Monitor(
      runOf(
        (name) => ({ leader: leading.includes(name) ? name : 'n3' }),
        () => 0,
      ),
      { leader: (note) => leaders.push(note) },
    );
    for (leading of [['n1'], ['n1'], ['n1', 'n2'], ['n2'], ['n1']]) await monitor.poll();
    expect(leaders).toEqual([
      { node: 'n1', term: '1', counted: true },
      { node: 'n2', term: '2', counted: true },
      { node: 'n1', term: '3', counted: true },
    ]);
  });

  it('uses primaries until a status reports a leader', async () => {
    const leaders: LeaderNote[] = [];
    let [leading, status]: [readonly string[], NodeStatus] = [['n1'], { role: 'follower' }];
    const run = runOf(
      () => status,
      () => 0,
    );
    Object.assign(run.system, { primaries: async () => leading });
    const monitor = new Monitor(run, { leader: (note) => leaders.push(note) });
    for (leading of [['n1'], [], ['n1'], ['n9', 'n2', 'n1'], ['n1']]) await monitor.poll();
    expect(leaders).toEqual([
      { node: 'n1', term: '1', counted: true },
      { node: 'n2', term: '2', counted: true },
      { node: 'n1', term: '3', counted: true, since: 0 },
    ]);
    for (const term of ['1.5', '1.6']) {
      status = { leader: 'n1', term };
      await monitor.poll();
    }
    expect(leaders.slice(3)).toEqual([{ node: 'n1', term: '1.6' }]);
  });

  it('reports running nodes whose status is late, whether or not they honor the signal', async () => {
    const run = runOf(
      () => undefined,
      () => 0,
    );
    const states: Record<string, string> = { n1: 'running', n2: 'paused' };
    for (const node of run.cluster.nodes) Object.assign(node, { state: async () => states[node.name] });
    Object.assign(run.system, { name: 'mydb', statusMs: 20, status: () => new Promise(() => undefined) });
    const monitor = new Monitor(run, { leader: () => undefined });
    await monitor.poll();
    expect(monitor.warnings()).toEqual([]);
    await monitor.poll();
    expect(monitor.warnings()).toEqual(['n1 returned no status within 20 ms; raise statusMs in the adapter of mydb']);
  });

  it('goes on if the state of a late node cannot be read', async () => {
    const run = runOf(
      () => undefined,
      () => 0,
    );
    const state = () => Promise.reject(new Error('the engine did not finish within 30 s'));
    for (const node of run.cluster.nodes) Object.assign(node, { state });
    Object.assign(run.system, { statusMs: 20, status: () => new Promise(() => undefined) });
    await expect(new Monitor(run, { leader: () => undefined }).poll()).resolves.toBeUndefined();
  });

  it('works with systems whose status has no clock', async () => {
    const notes: ClocksNote[] = [];
    const monitor = new Monitor(
      runOf(
        () => ({ role: 'follower' }),
        () => 0,
      ),
      { leader: () => undefined, clocks: (note) => notes.push(note) },
    );
    await monitor.poll();
    expect(notes).toEqual([]);
  });
});
