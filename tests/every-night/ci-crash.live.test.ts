// @module-tag long
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { TestResults } from '../../commands/server/testing/results-folder.js';
import { storeRuns } from '../../commands/server/testing/stored-runs.js';
import { addToIndex, INDEX_FILE, indexRows } from '../../runner/store/run-index.js';
import { BIN } from '../support/command.js';
import { put, textOf } from '../fixtures/nightly/machine.js';

it('reports a night whose server never starts as crashed, everywhere', { timeout: 120_000 }, async () => {
  using folder = new TestResults();
  const at = (name: string): string => join(folder.around, name);
  const cli = async (line: string, env = {}) =>
    (await execa(process.execPath, [BIN, ...line.split(' ')], { cwd: folder.around, env, reject: false, all: true }))
      .all;
  await cli('init adapter db');
  put(at('db/server.mjs'), 'console.error("Error: no config\\n  at start"); process.exit(1);');
  put(at('s.yaml'), 'name: nightly\nentries: [{ name: a, plugin: db/adapter.mjs, system: db, seeds: 2 }]');
  storeRuns(at('earlier'), { count: 1 });
  for (const row of indexRows(at('earlier')))
    addToIndex(folder.root, { ...row, entry: 'a', verdict: 'valid', revision: 'old' });

  await cli('test --suite s.yaml --revision new --artifact all', {
    GITHUB_ACTIONS: 'true',
    GITHUB_STEP_SUMMARY: at('summary.md'),
  });
  const summary = textOf(at('summary.md'));
  expect(summary).toMatch(/valid until old, crashed since new.*same as for.* serve --results/s);
  expect(summary.match(/no config/g)).toHaveLength(1);
  const last = indexRows(folder.root).at(-1);
  expect(last).toMatchObject({ verdict: 'unfinished', crashed: true });

  for (const hasIndex of [true, false]) {
    if (!hasIndex) rmSync(join(folder.root, INDEX_FILE));
    const page = async (path: string) => await (await folder.app().request(path)).text();
    expect(await page('/')).toMatch(/2 of 2 runs crashed.*no config/s);
    expect(await page('/trends')).toMatch(/This test crashed.*no config/s);
    expect(await page(`/runs/${last?.dir}`)).toMatch(/card crashed.*no config.*at start/s);
    expect(await page(`/events/${last?.dir}`)).toContain('event: end');
    expect(await cli('list')).toMatch(/2 runs crashed: .*no config/);
  }
});
