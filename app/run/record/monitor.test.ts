import { describe, expect, it } from 'vitest';
import type { ClocksNote, LeaderNote } from '../../../src/history/notes.js';
import { realClock } from '../../../src/time/clock.js';
import { ClockNotes, offsetMs, Monitor, CounterTotals, fingerprintOf } from './monitor.js';
import type { NodeStatus, Run } from '../../../src/plugin/system.js';

const WALL_MS = Date.UTC(2020, 0);

/** A stub run with only node names, statuses and a clock. */
function runOf(statusOf: (node: string) => NodeStatus | undefined, nowNs: () => number): Run {
  const nodes = ['n1', 'n2'].map((name) => ({ name }));
  return {
    cluster: { nodes },
    clock: { ...realClock(), now: nowNs, wallMs: () => WALL_MS },
    system: { status: async ({ name }: { readonly name: string }) => statusOf(name) },
  } as unknown as Run;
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
    ])('after a restart of %s, which was %s, has noted %s', async (restarted, state, expected) => {
      const nodes = ['n1', 'n2'].map((name) => ({ name, state: async () => state, restart: async () => undefined }));
      const run = { cluster: { nodes }, clock: realClock(), system } as unknown as Run;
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
    const run = { cluster: { nodes }, clock: realClock(), system: { primaries: async () => ['n1'] } } as unknown as Run;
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
    expect(monitor.slow()).toBeUndefined();
    await monitor.poll();
    expect(monitor.slow()).toBe('n1 returned no status within 20 ms; raise statusMs in the adapter of mydb');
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

describe('ClockNotes', () => {
  it('ignores changes that slow responses explain', () => {
    const notes = new ClockNotes();
    expect(notes.due({ n1: 0 }, 0)).toBe(true);
    expect(notes.due({ n1: 4 }, 1e8)).toBe(false);
    expect(notes.due({ n1: 5.1 }, 2e8)).toBe(true);
    expect(notes.due({ n1: 5.1 }, 11e8)).toBe(false);
    expect(notes.due({ n1: 5.1 }, 12e8)).toBe(true);
  });

  it('records nothing until a node has responded', () => {
    const notes = new ClockNotes();
    expect(notes.due({}, 0)).toBe(false);
    expect(notes.due({ n1: 0 }, 1)).toBe(true);
    expect(notes.due({}, 2)).toBe(true);
  });
});

describe('offsetMs', () => {
  it('uses the midpoint of the round trip and rounds to a tenth', () => {
    expect(offsetMs(1500, 1000, 1001)).toBe(499.5);
    expect(offsetMs(1000, 1000, 1010)).toBe(-5);
  });
});

describe('totals of counters', () => {
  it('add up over nodes', () => {
    const totals = new CounterTotals();
    totals.note('n1', { elections: 2, reads: 5 });
    totals.note('n2', { elections: 1 });
    totals.note('n1', { elections: 3, reads: 5 });
    expect(totals.totals()).toEqual({ elections: 4, reads: 5 });
  });

  it('add up across incarnations, detected by ID or by a decreasing counter', () => {
    const totals = new CounterTotals();
    totals.note('n1', { reads: 5, writes: 1 }, '1');
    totals.note('n1', { reads: 7, writes: 2 }, '2');
    totals.note('n2', { reads: 4, writes: 4 });
    totals.note('n2', { reads: 1, writes: 9 });
    expect(totals.totals()).toEqual({ reads: 17, writes: 16 });
  });

  it('include counters that stayed at zero', () => {
    const totals = new CounterTotals();
    totals.note('n1', { snapshots: 0 });
    expect(totals.totals()).toEqual({ snapshots: 0 });
  });
});

import fc from 'fast-check';

const status = fc
  .record({
    role: fc.constantFrom('leader', 'follower', 'candidate'),
    leader: fc.option(fc.constantFrom('n1', 'n2'), { nil: undefined }),
    term: fc.constantFrom('1.1', '2.1', '3.2'),
    gauges: fc.record({ committed: fc.nat(5), applied: fc.nat(5) }),
  })
  .map(({ leader, ...rest }): NodeStatus => ({ ...rest, ...(leader === undefined ? {} : { leader }) }));
const statuses = fc.array(fc.option(status, { nil: undefined }), { minLength: 1, maxLength: 5 });

function node(role: string, committed: number, more: Partial<NodeStatus> = {}): NodeStatus {
  return { role, term: '1.1', gauges: { committed }, ...more };
}

describe('the fingerprint of a cluster', () => {
  it('does not depend on the order of nodes', () => {
    fc.assert(
      fc.property(
        statuses.chain((all) => fc.tuple(fc.constant(all), fc.shuffledSubarray(all, { minLength: all.length }))),
        ([all, others]) => {
          expect(fingerprintOf(others)).toBe(fingerprintOf(all));
        },
      ),
    );
  });

  it('depends on relative progress, not on absolute values', () => {
    fc.assert(
      fc.property(statuses, fc.nat(100), fc.integer({ min: 1, max: 4 }), (all, more, times) => {
        const later = all.map(
          (each) =>
            each && {
              ...each,
              gauges: Object.fromEntries(
                Object.entries(each.gauges ?? {}).map(([name, value]) => [name, value * times + more]),
              ),
            },
        );
        expect(fingerprintOf(later)).toBe(fingerprintOf(all));
      }),
    );
  });

  it('ranks terms by their numbers', () => {
    const cluster = (older: string, newer: string) =>
      fingerprintOf([node('leader', 5, { term: newer }), node('follower', 5, { term: older })]);
    expect(cluster('9.1', '10.1')).toBe(cluster('1.1', '2.1'));
    expect(cluster('9.2', '9.10')).toBe(cluster('1.1', '2.1'));
    expect(cluster('2.1', '1.1')).not.toBe(cluster('1.1', '2.1'));
  });

  it('distinguishes roles, ranks, silent nodes, knowledge of a leader and cluster sizes', () => {
    const all = [
      [node('follower', 5), node('follower', 5)],
      [node('leader', 5), node('follower', 5)],
      [node('leader', 5), node('follower', 4)],
      [node('leader', 4), node('follower', 5)],
      [node('leader', 5, { term: '2.1' }), node('follower', 5)],
      [node('leader', 5, { leader: 'n1' }), node('follower', 5)],
      [node('leader', 5), undefined],
      [undefined, undefined],
      [node('leader', 5)],
      [node('leader', 5), node('follower', 5), node('follower', 5)],
      [],
    ];
    expect(new Set(all.map(fingerprintOf)).size).toBe(all.length);
  });

  it('works for systems with a minimal status', () => {
    expect(fingerprintOf([{}, {}])).toBe(fingerprintOf([{}, {}]));
    expect(fingerprintOf([{}, {}])).not.toBe(fingerprintOf([{}, { role: 'leader' }]));
  });
});
