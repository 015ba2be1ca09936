import { describe, expect, it } from 'vitest';
import { simProvider } from '../../clusters/sim/index.js';
import { leadersByStatus } from '../../src/plugin/leaders.js';
import type { AskStatus } from '../../src/plugin/statuses.js';
import type { NodeStatus, Run } from '../../src/plugin/system.js';
import { testRun } from '../../src/plugin/testing/run.js';
import type { DoctorFinding } from './finding.js';
import { groupsRemark } from './groups.js';
import { checkLeader } from './leaders.js';

type Statuses = Readonly<Record<string, NodeStatus>>;

function check(statuses: Statuses, oneLeaderPerTerm = true): Promise<DoctorFinding> {
  const status: AskStatus = async ({ name }) => statuses[name];
  const primaries = (run: Run, signal: AbortSignal) => leadersByStatus(status, run, signal);
  const run = testRun({
    clock: simProvider.virtual?.clock(),
    cluster: { nodes: ['n1', 'n2'].map((name) => ({ name, state: async () => 'running' as const })) },
    system: { oneLeaderPerTerm, status, primaries },
  });
  return checkLeader(run, new AbortController().signal);
}

async function examine(statuses: Statuses, oneLeaderPerTerm = true): Promise<string> {
  const { status, detail } = await check(statuses, oneLeaderPerTerm);
  return `${status}: ${detail}`;
}

const leading = (node: string, term = '1'): NodeStatus => ({ role: 'leader', leader: node, term });

it('accepts a leader with a term, also beside a deposed one', async () => {
  expect(await examine({ n1: leading('n1', '2'), n2: leading('n2') })).toMatch(/^ok/);
});

it('requires a term from the leader itself, if the system declares oneLeaderPerTerm', async () => {
  const statuses = { n1: { leader: 'n1' }, n2: { leader: 'n1', term: '1' } };
  expect(await examine(statuses)).toMatch(/^failed.*no node reports that it leads a term/);
  expect(await examine(statuses, false)).toMatch(/^ok/);
});

it('refuses shards whose leaders have the same term', async () => {
  expect(await examine({ n1: leading('n1'), n2: leading('n2') })).toMatch(/^failed.*n1 and n2 both lead term 1/);
});

it('suggests groups if several nodes keep leading', async () => {
  const statuses = { n1: leading('n1'), n2: leading('n2') };
  expect(groupsRemark([await check(statuses, false)])).toMatch(/^n1 and n2 lead at the same time.*return groups/);
  expect(groupsRemark([await check({ n1: leading('n1') })])).toBe('');
});

describe('with groups', () => {
  const follower = { role: 'follower', term: '1' };

  it('shows each with its leader, although all have the same term', async () => {
    const n1 = { ...leading('n1'), groups: { a: leading('n1'), b: follower } };
    const finding = await check({ n1, n2: { ...leading('n2'), groups: { b: leading('n2') } } });
    expect(groupsRemark([finding])).toBe('n1 leads a (n1); n2 leads b (n1, n2).');
  });

  it('says how many a run follows', async () => {
    const groups = Object.fromEntries(Array.from({ length: 1200 }, (_, i) => [`r${i}`, leading('n1')]));
    expect(await examine({ n1: { groups } })).toMatch(/r7 \(n1\); and 1,192 more groups; .* first 64 of these 1,200$/);
  });

  it.each<[NodeStatus, NodeStatus, string]>([
    [follower, follower, 'status shows no leader of the group a'],
    [{ leader: 'db1' }, { leader: 'db1' }, 'the reported leader db1 of group a is none of its members'],
    [leading('n1'), leading('n2'), 'n1 and n2 both lead term 1 of group a'],
    [{ leader: 'n1' }, follower, 'no node reports that it leads a term'],
  ])('refuses the views %j and %j', async (first, second, problem) => {
    const finding = await check({ n1: { groups: { a: first } }, n2: { groups: { a: second } } });
    expect(finding).toMatchObject({ status: 'failed', detail: expect.stringContaining(problem) as unknown });
  });
});
