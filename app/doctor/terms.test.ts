import { expect, it } from 'vitest';
import { simProvider } from '../../clusters/sim/index.js';
import type { NodeStatus, Run } from '../../src/plugin/system.js';
import { checkLeader } from './checks.js';

async function examine(statuses: Readonly<Record<string, NodeStatus>>, oneLeaderPerTerm = true): Promise<string> {
  const status = async ({ name }: { name: string }) => statuses[name];
  const run = {
    clock: simProvider.virtual?.clock(),
    cluster: { nodes: ['n1', 'n2'].map((name) => ({ name, state: async () => 'running' })) },
    system: { oneLeaderPerTerm, status, primaries: async () => ['n1'] },
  } as unknown as Run;
  const finding = await checkLeader(run, new AbortController().signal);
  return `${finding.status}: ${finding.detail}`;
}

const leading = (term: string): NodeStatus => ({ role: 'leader', term });

it('accepts a leader with a term, also beside a deposed one', async () => {
  expect(await examine({ n1: leading('2'), n2: leading('1') })).toMatch(/^ok/);
});

it('requires a term from the leader itself, if the system declares oneLeaderPerTerm', async () => {
  const statuses = { n1: { role: 'leader' }, n2: { leader: 'n1', term: '1' } };
  expect(await examine(statuses)).toMatch(/^failed.*no node reports that it leads a term/);
  expect(await examine(statuses, false)).toMatch(/^ok/);
});

it('refuses shards whose leaders have the same term', async () => {
  expect(await examine({ n1: leading('1'), n2: leading('1') })).toMatch(/^failed.*n1 and n2 both lead term 1/);
});
