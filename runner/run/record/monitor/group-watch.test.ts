import { describe, expect, it } from 'vitest';
import { leadersByStatus } from '../../../../src/plugin/leaders.js';
import { MAX_GROUPS, type AskStatus } from '../../../../src/plugin/statuses.js';
import type { GroupStatus, NodeStatus, Run } from '../../../../src/plugin/system.js';
import { testRun } from '../../../../src/plugin/testing/run.js';
import { Monitor } from './monitor.js';

type Answers = Readonly<Record<string, NodeStatus>>;

/** A monitor of three nodes. `poll` returns the notes that some answers cause. */
function watched() {
  let answers: Answers = {};
  const noted: (readonly [string, unknown])[] = [];
  const note = (f: string) => (value: unknown) => void noted.push([f, value]);
  const nodes = ['n1', 'n2', 'n3'].map((name) => ({
    name,
    state: async () => 'stopped' as const,
    restart: async () => {},
  }));
  const status: AskStatus = async ({ name }) => answers[name];
  const system = { status, primaries: (run: Run, signal: AbortSignal) => leadersByStatus(status, run, signal) };
  const monitor = new Monitor(testRun({ cluster: { nodes }, system }), {
    leader: note('leader'),
    leading: note('leading'),
    groups: note('groups'),
    groupData: note('group-data'),
  });
  monitor.watchRestarts();
  const poll = async (next: Answers) => {
    answers = next;
    await monitor.poll();
    return noted.splice(0);
  };
  return { monitor, nodes, noted, poll };
}

const led = (leader: string, term = '1'): GroupStatus => ({ leader, term });
const TWO = {
  n1: { groups: { a: led('n1') } },
  n2: { groups: { a: led('n1'), b: led('n3') } },
  n3: { groups: { b: led('n3') } },
};

describe('the monitor of a system with groups', () => {
  it('notes the members and then the leader of each, once', async () => {
    const { poll } = watched();
    expect(await poll(TWO)).toEqual([
      ['groups', { a: ['n1', 'n2'], b: ['n2', 'n3'] }],
      ['leader', { node: 'n1', term: '1', group: 'a' }],
      ['leader', { node: 'n3', term: '1', group: 'b' }],
    ]);
    expect(await poll(TWO)).toEqual([]);
  });

  it('notes an election only for its group, and keeps a silent member', async () => {
    const { poll } = watched();
    await poll(TWO);
    expect(await poll({ n2: { groups: { a: led('n2', '2'), b: led('n3') } }, n3: TWO.n3 })).toEqual([
      ['leader', { node: 'n2', term: '2', group: 'a' }],
    ]);
  });

  it('drops a member that answers without the group, and takes the group up again', async () => {
    const { poll } = watched();
    await poll(TWO);
    expect(await poll({ n1: {}, n2: { groups: { b: led('n3') } }, n3: TWO.n3 })).toEqual([
      ['groups', { b: ['n2', 'n3'] }],
      ['leading', { node: 'n1', term: '1', group: 'a', leads: false }],
    ]);
    expect(await poll(TWO)).toEqual([
      ['groups', { a: ['n1', 'n2'], b: ['n2', 'n3'] }],
      ['leading', { node: 'n1', term: '1', group: 'a', leads: true }],
    ]);
  });

  it('notes that a restarted node leads its groups again', async () => {
    const { poll, nodes } = watched();
    await poll(TWO);
    await nodes[2]?.restart();
    expect(await poll(TWO)).toEqual([['leading', { node: 'n3', term: '1', group: 'b', leads: true }]]);
  });

  it('follows a leader of the whole system beside them', async () => {
    const noted = await watched().poll({ ...TWO, n2: { ...TWO.n2, ...led('n2', '7') } });
    expect(noted).toContainEqual(['leader', { node: 'n2', term: '7' }]);
    expect(noted).toHaveLength(4);
  });

  it('follows only the first of many, and says so', async () => {
    const { poll, monitor } = watched();
    const groups = Object.fromEntries(Array.from({ length: 2000 }, (_, i) => [`r${i + 1}`, led('n1')]));
    const noted = await poll({ n1: { groups } });
    expect(noted).toHaveLength(1 + MAX_GROUPS);
    expect(noted.at(-1)).toEqual(['leader', { node: 'n1', term: '1', group: `r${MAX_GROUPS}` }]);
    expect(await poll({ n1: { groups } })).toEqual([]);
    expect(monitor.warnings()).toEqual([expect.stringContaining('2,000 groups, and only the first 64 by name')]);
  });
});

type Gauges = Readonly<Record<string, number>>;

it.each<[string, readonly Gauges[], Gauges, boolean | undefined]>([
  ['had keys for a while', [{ keys: 0 }, { keys: 2 }], { keys: 0 }, true],
  ['had keys only at the end', [], { keys: 2 }, true],
  ['committed but never had keys', [{ keys: 0, commit: 1 }, { commit: 9 }], { keys: 0 }, false],
  ['committed during the load', [{ commit: 3 }, { commit: 9 }, { commit: 0 }], {}, true],
  ['committed only after the load', [{ commit: 3 }, { commit: 3 }], { commit: 9 }, false],
  ['committed only the entries of an election', [{ commit: 3 }, { commit: 5 }], {}, false],
  ['showed its commit index once', [{ commit: 3 }], { commit: 3 }, undefined],
  ['has neither gauge', [{ lag: 1 }, { lag: 2 }], {}, undefined],
])('knows whether a group that %s has data', async (_, duringLoad, afterLoad, expected) => {
  const { poll, monitor, noted } = watched();
  for (const gauges of duringLoad) await poll({ n1: { groups: { a: { gauges } } } });
  monitor.endLoad();
  await poll({ n1: { groups: { a: { gauges: afterLoad } } } });
  await monitor.finish();
  expect(noted).toEqual(expected === undefined ? [] : [['group-data', { a: expected }]]);
});
