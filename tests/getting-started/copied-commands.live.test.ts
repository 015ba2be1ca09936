// @module-tag long
import { mkdirSync, readFileSync, realpathSync, renameSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { COMMANDS } from '../../commands/cli/commands.js';
import { runnable, setInvocation } from '../../runner/shared/invocation.js';
import { BIN, scratchFolder } from '../support/command.js';

const { folder, file } = scratchFolder();

it('gives every command its prefix once, and leaves prose alone', () => {
  setInvocation('npx faultline');
  for (const { name } of COMMANDS)
    expect(runnable(runnable(`faultline says: faultline ${name} list`))).toBe(
      `faultline says: npx faultline ${name} list`,
    );
});

it("repeats a runner's run in another checkout", { timeout: 120_000 }, async () => {
  const [runner, desk] = [join(realpathSync(folder), 'runner'), join(folder, 'desk')];
  const faultline = (cwd: string, words: string) =>
    execa('node_modules/.bin/faultline', words.split(' '), { cwd, reject: false, env: { GITHUB_ACTIONS: '' } });
  mkdirSync(join(runner, 'node_modules/.bin'), { recursive: true });
  symlinkSync(BIN, join(runner, 'node_modules/.bin/faultline'));
  file('runner/mine.mjs', readFileSync('examples/cluster/children.mjs', 'utf8'));

  const night = await faultline(runner, `test --plugin ${runner}/mine.mjs --cluster sim --seed 7 --time 3s --json`);
  expect(night.stdout).toMatch(/"command":"faultline test --plugin mine.mjs [^"]*--time 3s/);
  for (const text of [night.stderr, readFileSync(join(runner, 'results/latest/report.html'), 'utf8')])
    expect(text).toContain('npx faultline test --plugin mine.mjs');

  renameSync(runner, desk);
  const replay = await faultline(desk, 'replay results/latest');
  expect(replay.stderr).toContain('Using mine.mjs for');
  expect(replay.exitCode).toBe(0);
  renameSync(join(desk, 'mine.mjs'), join(desk, 'moved.mjs'));
  expect((await faultline(desk, 'check results/latest')).stderr).toContain('name the file with --plugin');
  expect((await faultline(desk, 'check results/latest --plugin moved.mjs')).exitCode).toBe(0);
});
