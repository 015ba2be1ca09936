// @module-tag own-process
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { describedSystem } from '../../targets/system.js';
import { warningsAbout } from '../../targets/warnings.js';
import { usePlugins } from '../../runner/registry/registered.js';
import type { StoredDeployed } from '../../runner/store/deployed.js';
import { RunFolder } from '../../runner/store/run-folder.js';
import { defineSystem, EXIT } from '../../src/internal.js';
import { faultline, scratchFolder } from '../support/command.js';
import { planRun, runInMemory, useCode } from '../support/implied-target.js';

const ADAPTER = join(import.meta.dirname, '../fixtures/brittle/adapter.mjs');
const scratch = scratchFolder().folder;
const { signal } = new AbortController();
beforeAll(() => usePlugins([ADAPTER]));

it.each([
  [true, 'invalid'],
  [false, 'valid'],
])('a search finds a failed assertion without storing the run (brittle: %s)', async (brittle, verdict) => {
  const options = { system: 'brittle', cluster: 'sim', nodes: 1, nemesis: ['kill'], option: { brittle }, time: 10_000 };
  expect((await runInMemory(planRun(options, 1, 0), signal)).results.verdict).toBe(verdict);
});

it('a stored run is checked by the patterns in its plan', async () => {
  const flags = ['--system', 'brittle', '--cluster', 'sim', '--nodes', '1', '--nemesis', 'kill', '--seed', '1'];
  const first = await faultline('test', '--plugin', ADAPTER, ...flags, '--results', scratch, '--name', 'runs');
  expect([first.exitCode, first.stderr]).toEqual([EXIT.invalid, expect.stringContaining('n1 crashed: ')]);
  const folder = RunFolder.open(/stored in (.*)/.exec(first.stderr)?.[1] ?? '');
  expect(readFileSync(folder.path('report.html'), 'utf8')).toMatch(/<h1>.*n1 crashed.*Assertion.*program\.log:3/s);
  const again = await faultline('check', folder.dir, '--json');
  const { headline, cause } = folder.results();
  expect(JSON.parse(again.stdout)).toMatchObject({ verdict: 'invalid', headline, cause });

  writeFileSync(
    folder.path('plan.json'),
    JSON.stringify({ ...folder.plan(), logPatterns: undefined, checksCrashes: undefined }),
  );
  const without = await faultline('check', folder.dir);
  expect(without.exitCode).not.toBe(EXIT.invalid);
  expect(without.stdout).toMatch(/n1 exited during the run/);
});

it('the planted bugs of paxos are left to show their own symptoms', () => {
  expect(planRun({ system: 'paxos', cluster: 'sim' }, 1, 0).logPatterns).toBeDefined();
  expect(planRun({ system: 'paxos', cluster: 'sim', bug: ['skip-gaps'] }, 1, 0).logPatterns).toBeUndefined();
});

it('a client file adds to the patterns of a known database, and gets a warning that --at has no logs', async () => {
  const client = join(scratch, 'patterns.mjs');
  writeFileSync(client, "export const logPatterns = ['mine']; export const ignoredLogPatterns = [/planned/];");
  const code = await useCode({ client });
  const database = { name: 'etcd', summary: '', settings: { electionMs: 1000 } };
  const { logPatterns, ignoredLogPatterns } = describedSystem({ database } as unknown as StoredDeployed, code);
  expect(logPatterns).toEqual(expect.arrayContaining([/^panic: /, 'mine']));
  expect(ignoredLogPatterns).toContainEqual(/planned/);
  expect(warningsAbout(code, 'at')).toEqual([expect.stringContaining('--at cannot read the logs')]);
  expect(warningsAbout(code, 'compose')).toEqual([]);
});

it.each([[/panic/], [['']], [[/a|/]], [[7]]])('refuses the patterns %o', (logPatterns) => {
  const draft = { name: 'db', workloads: ['register'], start: () => undefined, client: { open: () => undefined } };
  expect(() => defineSystem({ ...draft, logPatterns } as never)).toThrow('expected a list of regular expressions');
});
