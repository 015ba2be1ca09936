import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { faultline, scratchFolder } from '../support/command.js';

const { folder } = scratchFolder();

const test = (name: string, flags: string) =>
  faultline(...`test --nodes 3 --seed 3 --links relays --name ${name} ${flags}`.split(' '), '--results', folder);

describe('faultline test on real processes', () => {
  // The load outlasts a stall of the disk, which would leave nothing to judge.
  it('finds synod valid on relays', async () => {
    const { exitCode, stderr } = await test('synod', '--system synod --nemesis none --time 6s');
    expect(exitCode, stderr).toBe(0);
  });

  it('finds a bug on relays, exits 1 and names the operations by index', async () => {
    const flags = '--bug local-read --fail-fast --time 60s --nemesis partition,pause';
    const { exitCode, stderr } = await test('bug', flags);
    expect(exitCode, stderr).toBe(1);
    expect(stderr).toMatch(/INVALID/);
    expect(stderr).toMatch(/ keys? affected .* why +\S+explain\.html/s);
    const run = join(folder, 'bug/latest');
    expect(JSON.parse(readFileSync(join(run, 'results.json'), 'utf8'))).toMatchObject({ kind: 'safety' });
    expect((await faultline('check', run)).exitCode).toBe(1);
  });
});
