import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { nemeses } from '../../runner/registry/built-ins.js';
import { PLAIN_NAMES } from '../../runner/report/console/plain-faults.js';
import { run } from '../../tests/support/command.js';
import { TestResults } from '../server/testing/results-folder.js';

const SIMULATION = '--cluster sim --workload register --nemesis none --time 2s --rate 100 --seed 5'.split(' ');

const test = ({ root }: TestResults, ...more: string[]) => run(['test', ...SIMULATION, '--results', root, ...more]);

it('is written and named by a repeated run, but not by a single one', async () => {
  using folder = new TestResults();
  const page = join(folder.root, 'index.html');
  await test(folder);
  expect(existsSync(page)).toBe(false);
  const { err } = await test(folder, '--runs', '2', '--jobs', '1', '--bug', 'local-read', '--keep-going');
  expect(err).toContain(page);
  const text = readFileSync(page, 'utf8');
  const [, report = 'none'] = /href="([^"]*)">Open its clearest run/.exec(text) ?? [];
  expect(readFileSync(join(folder.root, report), 'utf8')).toContain('INVALID');
});

it("leaves a user's own index.html alone, and keeps the verdict", async () => {
  using folder = new TestResults();
  const page = join(folder.root, 'index.html');
  writeFileSync(page, 'mine');
  const { code, err } = await test(folder, '--runs', '2', '--jobs', '1', '--bug', 'local-read');
  expect([code, readFileSync(page, 'utf8')]).toEqual([1, 'mine']);
  expect(err.match(/index\.html.*/g)).toEqual([expect.stringContaining('cannot be written')]);
});

it('has plain words for every built-in fault', () => {
  const faults = Object.keys(nemeses).filter((name) => name !== 'admin');
  expect([...PLAIN_NAMES.keys()].sort()).toEqual(faults.sort());
});
