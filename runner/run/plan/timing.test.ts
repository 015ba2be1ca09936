import { expect, it } from 'vitest';
import { planRun, subjectOf } from '../../../tests/support/implied-target.js';
import { systems } from '../../registry/built-ins.js';
import type { System } from '../../../src/plugin/system.js';
import { FaultTable } from './fault-table.js';
import { chooseNemeses } from './nemeses.js';

const deployed = {
  name: 'shop',
  deployment: { compose: ['compose.yaml'] },
  instances: ['a', 'b', 'c'].map((service) => ({ service, label: service, hasClients: true })),
  database: { name: 'etcd', summary: '', settings: { electionMs: 3000 } },
  spared: [],
};
const options = { cluster: 'compose', nodes: 3, nemesis: ['partition', 'kill'], time: 30_000, deployed };

it("requires a cut of a known database's leader, also in the command that repeats the run", () => {
  const plan = planRun(options, 1, 0);
  expect(plan.timing?.needsLeaderCut).toBe(true);
  expect(plan.command).not.toContain('--fault-length');
});

it('requires a failover under an operator', () => {
  const instances = deployed.instances.map((each) => ({ ...each, operator: 'EtcdCluster/shop' }));
  expect(planRun({ ...options, deployed: { ...deployed, instances } }, 1, 0).timing?.needsFailover).toBe(true);
  expect(planRun(options, 1, 0).timing?.needsFailover).toBeUndefined();
});

it('accepts any cut of a length that the user has named', () => {
  const plan = planRun({ ...options, faultLength: 7000 }, 1, 0);
  expect(plan.timing?.needsLeaderCut).toBeUndefined();
  expect(plan.command).toContain('--fault-length 7s');
});

it('damages the disks of a leaderless store under eventual only on request', () => {
  const leaderless = { ...(systems['paxos'] as System) };
  delete leaderless.primaries;
  const hasDisk = (system: System, promise?: string, words?: string[]): boolean =>
    chooseNemeses(words, new FaultTable(subjectOf(system), { cluster: 'local', nodes: 3, promise })).nemeses.includes(
      'disk',
    );
  expect(hasDisk(leaderless, 'eventual')).toBe(false);
  expect(hasDisk(leaderless, 'eventual', ['disk'])).toBe(true);
  expect(hasDisk(leaderless)).toBe(true);
  expect(hasDisk(systems['paxos'] as System, 'eventual')).toBe(true);
});
