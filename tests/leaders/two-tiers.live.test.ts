import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { StoredResults } from '../../runner/store/schema.js';
import { faultline, scratchFolder } from '../support/command.js';

const { folder } = scratchFolder();
const SYSTEM = ['--plugin', join(import.meta.dirname, '../fixtures/two-tiers/adapter.mjs'), '--system', 'two-tiers'];
const BUG = ['--bug', 'store-keeps-no-log'];
let runs = 0;

async function test(...argv: string[]) {
  const results = join(folder, `${++runs}`);
  const { stdout, stderr } = await faultline('test', ...SYSTEM, '--seed', '1', '--results', results, ...argv);
  const { verdict, kind } = JSON.parse(readFileSync(join(results, 'latest/results.json'), 'utf8')) as StoredResults;
  return { verdict, kind, all: `${stderr}\n${stdout}` };
}

// These runs mostly wait.
describe.concurrent('gateways in front of a store without clients', { timeout: 300_000 }, () => {
  it('lose writes in a default run if the store keeps no log', { tags: 'essential' }, async () => {
    const ran = await test(...BUG);
    expect(ran, ran.all).toMatchObject({ verdict: 'invalid', kind: 'safety' });
    expect(ran.all).toContain('lost write');
  });

  it('hide that bug if only they are killed', { tags: 'long' }, async () => {
    const ran = await test(...BUG, '--nemesis', 'kill/one:gateway', '--time', '10s');
    expect(ran.verdict, ran.all).toBe('valid');
    expect(ran.all).toContain('store got no faults');
  });

  it('are valid in a default run without the bug', { tags: 'essential' }, async () => {
    const ran = await test();
    expect(ran.verdict, ran.all).toBe('valid');
    expect(ran.all).toContain('both tiers and their links got faults');
  });
});
