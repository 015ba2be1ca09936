import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import type { TestOptions } from '../../../src/options/test-options.js';
import { planRun, useCode } from '../../../tests/support/implied-target.js';
import { dryRun } from '../record/testing/dry-run.js';

const folder = mkdtempSync(join(tmpdir(), 'faultline-plan-'));
afterAll(() => rmSync(folder, { recursive: true }));

const at = ['127.0.0.1:1'];
const deployed = {
  name: 'shop',
  deployment: { at },
  instances: [{ service: 'a', label: 'a', hasClients: true }],
  spared: [],
};
const options = { cluster: 'at', at, nodes: 1, nemesis: ['none'], deployed };

it('leaves -o out of the command for a workload that would refuse it', () => {
  const transactions = { product: 'PostgreSQL', isolation: 'read-committed', reads: 'own', layout: 'single' };
  const database = { name: 'postgres', summary: '', settings: { lagging: 'none', transactions } };
  const both = {
    ...{ ...options, deployed: { ...deployed, database } },
    ...{ workload: ['register', 'bank'], option: { isolation: 'serializable' } },
  };
  expect(planRun(both, 1, 0).command).not.toContain('isolation');
  expect(planRun(both, 1, 1).command).toContain('-o isolation=serializable');
});

it.each<[string, { workload?: string[]; promise?: string }, number]>([
  ['', {}, 100],
  ['', { workload: ['list-append'] }, 100],
  ['', { workload: ['list-append'], promise: 'strict-serializable' }, 2000],
  ["export const promise = 'serializable';", {}, 100],
  ["export const promise = 'serializable';", { workload: ['list-append'] }, 2000],
  ['export const multiRegister = { txn };', { workload: ['rw-register'] }, 2000],
])('with --at, a client file with "%s" and %j gets a rate of %i', async (more, asked, rate) => {
  const client = join(mkdtempSync(join(folder, 'client-')), 'client.mjs');
  writeFileSync(client, `export const txn = (db, steps) => steps;\n${more}`);
  await useCode({ client });
  expect(planRun({ ...options, client, ...asked }, 1, 0).rate).toBe(rate);
});

describe('a default run of two servers in a compose project', () => {
  function planWith(arbiters: number, more: Partial<TestOptions>) {
    const transactions = { product: 'PostgreSQL', isolation: 'repeatable-read', reads: 'own', layout: 'replicas' };
    const settings = { lagging: 'replicas', hasPrimary: true, failover: true, durable: true, transactions };
    const nodes = 2 + arbiters;
    const instances = Array.from({ length: nodes }, (_, i) => ({
      service: `s${i}`,
      label: `s${i}`,
      hasClients: i < 2,
    }));
    const database = { name: 'postgres', summary: '', settings };
    const compose = ['compose.yaml'];
    const project = { ...deployed, deployment: { compose }, instances, database };
    return planRun({ cluster: 'compose', compose, nodes, deployed: project, ...more }, 1, 0);
  }

  it.each<[number, Partial<TestOptions>, string]>([
    [0, { workload: ['list-append'] }, 'slow-commits'],
    [0, { workload: ['list-append'], time: 20_000 }, 'depose'],
    [3, {}, 'stale-arbiter'],
    [1, {}, 'tour'],
  ])('with %i arbiters and %j plays %s after the probe', async (arbiters, more, sequence) => {
    expect((await dryRun(planWith(arbiters, more))).sequences[0]).toBe(sequence);
  });

  it('lets transactions meet in one group', () => {
    const plan = planWith(0, { workload: ['list-append'] });
    expect([plan.keys, plan.concurrency]).toEqual([undefined, 12]);
    expect(planWith(0, { crashPoints: 'off' })).toMatchObject({ keys: 2, regularClients: 8, timeMs: 60_000 });
  });
});
