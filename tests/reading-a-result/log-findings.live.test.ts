// @module-tag long
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { StoredResults } from '../../runner/store/schema.js';
import { faultline, scratchFolder } from '../support/command.js';
import { repeatIfUnknown } from '../support/repeat.js';

const ADAPTER = join(import.meta.dirname, '../fixtures/brittle/adapter.mjs');
const scratch = scratchFolder().folder;
const PATIENT = { timeout: 400_000 };

async function killed(brittle: boolean): Promise<StoredResults> {
  const flags = ['--system', 'brittle', '-o', `brittle=${brittle}`, '--nemesis', 'kill', '--results', scratch];
  const { stdout, stderr } = await repeatIfUnknown(3, (time) =>
    faultline('test', '--plugin', ADAPTER, ...flags, '--json', '--time', time),
  );
  expect(stdout, stderr).not.toBe('');
  return (JSON.parse(stdout) as { results: StoredResults }).results;
}

it('a process that fails an assertion after a kill makes the run invalid', PATIENT, async () => {
  const { verdict, headline, cause, advice } = await killed(true);
  expect([verdict, headline]).toEqual(['invalid', 'n1 crashed: "store.c:41: recover: Assertion `!locked` failed".']);
  expect(`${cause} ${advice}`).toMatch(/n1 killed.* the folder nodes\/n1\/log\//);
});

it('its correct twin is valid', PATIENT, async () => {
  expect((await killed(false)).verdict).toBe('valid');
});
