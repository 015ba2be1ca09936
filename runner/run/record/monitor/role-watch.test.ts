import { describe, expect, it } from 'vitest';
import type { RoleChange } from '../../../../src/history/notes.js';
import type { NodeStatus } from '../../../../src/plugin/system.js';
import { realClock } from '../../../../src/time/clock.js';
import { testRun } from '../../../../src/plugin/testing/run.js';
import { Monitor } from './monitor.js';

type Answers = Readonly<Record<string, NodeStatus>>;

/** A monitor of two nodes. Each poll happens at the next whole number, and returns the changes that it notes. */
function watched(cluster: object = {}) {
  let now = 0;
  let answers: Answers = {};
  let primaries: readonly string[] | undefined;
  const noted: RoleChange[] = [];
  const nodes = ['n1', 'n2'].map((name) => ({ name, state: async () => 'running' as const }));
  const system = {
    status: async ({ name }: { name: string }) => answers[name],
    primaries: async () => primaries ?? Promise.reject(new Error('no answer')),
  };
  const run = testRun({ cluster: { nodes, ...cluster }, clock: { ...realClock(), now: () => now }, system });
  const monitor = new Monitor(run, { leader: () => undefined, roles: (changes) => noted.push(...changes) });
  return async (next: Answers, named?: readonly string[]) => {
    [answers, primaries] = [next, named];
    now += 1;
    await monitor.poll();
    return noted.splice(0);
  };
}

const OLD = { role: 'leader', leader: 'n1', term: '1' };
const NEW = { role: 'leader', leader: 'n2', term: '2' };

describe('the roles of the nodes', () => {
  it('are noted when they change, and an old leader keeps its own', async () => {
    const poll = watched();
    expect(await poll({ n1: OLD, n2: { ...OLD, role: 'follower' } })).toEqual([
      { node: 'n1', after: 1, seen: 1, leads: true, role: 'leader', term: '1' },
      { node: 'n2', after: 1, seen: 1, leads: false, role: 'follower', term: '1' },
    ]);
    expect(await poll({ n1: OLD, n2: NEW })).toEqual([
      { node: 'n2', after: 1, seen: 2, leads: true, role: 'leader', term: '2' },
    ]);
    expect(await poll({ n1: OLD, n2: NEW })).toEqual([]);
  });

  it('end with the last answer of a node', async () => {
    const poll = watched();
    await poll({ n1: OLD });
    expect(await poll({})).toEqual([{ node: 'n1', after: 1, seen: 2 }]);
    expect(await poll({})).toEqual([]);
  });

  it('are those within its group, for a member of only one', async () => {
    const changes = await watched()({ n1: { groups: { a: OLD } }, n2: { groups: { a: OLD, b: NEW } } });
    expect(changes).toEqual([{ node: 'n1', after: 1, seen: 1, leads: true, role: 'leader', term: '1', group: 'a' }]);
  });

  it('come from `primaries` if no status has them, with every node that it names', async () => {
    const poll = watched();
    await poll({}, ['n1']);
    expect(await poll({}, ['n2', 'n1'])).toEqual([{ node: 'n2', after: 1, seen: 2, leads: true, listed: true }]);
  });

  it('are not noted in a simulation, whose events keep their numbers', async () => {
    expect(await watched({ exchange: () => undefined })({ n1: OLD })).toEqual([]);
  });
});
