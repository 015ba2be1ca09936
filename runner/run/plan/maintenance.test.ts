import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { CAPABILITIES } from '../../../src/control/capability.js';
import type { HostReport } from '../../../src/control/host-report.js';
import { planRun, useCode } from '../../../tests/support/implied-target.js';
import { warningsAbout } from '../../../targets/warnings.js';
import { dryRun } from '../record/testing/dry-run.js';
import { MAINTENANCE } from './sequences.js';

const folder = mkdtempSync(join(tmpdir(), 'faultline-maintenance-'));
afterAll(() => rmSync(folder, { recursive: true }));

const BASICS = 'export const read = (db, key) => 1, write = (db, key, value) => 1, status = (node) => ({});';
const CONTROLS =
  'export const members = { remove(node) {}, add(node) {} }, compact = (node) => 1, transfer = (leader) => 1;';

async function clientWith(source: string): Promise<string> {
  const client = join(mkdtempSync(join(folder, 'client-')), 'client.mjs');
  writeFileSync(client, BASICS + source);
  await useCode({ client });
  return client;
}

async function planWith(source: string, cluster = 'compose', more = {}) {
  const deployment = cluster === 'compose' ? { compose: ['compose.yaml'] } : { attach: 'db' };
  const instances = [1, 2, 3, 4, 5].map((i) => ({ service: 'db', label: `db-${i}`, hasClients: true }));
  const deployed = { name: 'db', deployment, instances, spared: [] };
  const offered = Object.keys(CAPABILITIES).filter((name) => name !== 'membership' && name !== 'transfer');
  const host = { provider: cluster, capabilities: new Map(offered.map((name) => [name, { ok: true }])) };
  const options = { cluster, ...deployment, nodes: 5, deployed, client: await clientWith(source), ...more };
  return planRun(options, 1, 0, host as unknown as HostReport);
}

it('owes the exports of a client file their rounds', async () => {
  const plan = await planWith(CONTROLS.replace('add(node) {}', '$&, shrinksToOne: true'), 'compose', {
    crashPoints: 'off',
  });
  const { sequences } = await dryRun(plan, { electionMs: 2000 });
  expect(sequences).toEqual(expect.arrayContaining([...Object.keys(MAINTENANCE), 'outcast', 'catch-up', 'handover']));
  expect(plan.missingExports).toBeUndefined();
});

it('shrinks a cluster to one node only if the file allows that', async () => {
  expect(JSON.stringify((await planWith(CONTROLS)).rounds)).not.toContain('remove-all-but-one');
});

it('plays none of them without the exports, or in a bundled system', async () => {
  for (const { rounds } of [await planWith(''), planRun({ links: 'relays' }, 1, 0)])
    expect(rounds?.filter(({ sequence }) => sequence in MAINTENANCE)).toEqual([]);
});

it('notes the missing exports that the run could have used', async () => {
  expect((await planWith('')).missingExports).toEqual(['members', 'compact', 'transfer']);
  expect((await planWith('', 'attach')).missingExports).toEqual(['compact', 'transfer']);
});

it.each([
  [CONTROLS, 'attach', { nemesis: ['members'] }, 'only in a private copy'],
  ['', 'compose', { nemesis: ['members'] }, 'no client file says how'],
  ['', 'compose', { schedule: ['half-compacted'] }, 'faults that this run does not have'],
])('refuses what cannot be played (%#)', async (source, cluster, more, message) => {
  await expect(planWith(source, cluster, more)).rejects.toThrow(message);
});

it.each([
  ['compose', []],
  ['attach', ['members']],
  [undefined, ['members']],
  ['at', ['members', 'compact', 'transfer']],
] as const)('with %s, warns that it ignores %j', async (cluster, names) => {
  const warnings = warningsAbout(await useCode({ client: await clientWith(CONTROLS) }), cluster);
  expect(warnings.map((text) => /ignoring (\w+)/.exec(text)?.[1])).toEqual(names);
});
