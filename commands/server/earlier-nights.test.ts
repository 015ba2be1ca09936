import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { syntheticRun } from '../../runner/report/testing/synthetic-run.js';
import { addToIndex, INDEX_FILE } from '../../runner/store/run-index.js';
import { runRow, withoutEntry, type RunRow } from '../../runner/store/run-row.js';
import { TestResults } from './testing/results-folder.js';
import { batchId } from '../../runner/store/latest-night.js';
import { writeRecord } from '../../runner/store/batch-record.js';

/** Three nights in the index, of which only the last has its folder, as in a downloaded artifact. */
function artifact(folder: TestResults, changes: Partial<RunRow> = {}) {
  const { plan, run, results } = syntheticRun({ seed: 1, operations: 10, verdict: 'invalid' });
  for (const [i, verdict] of (['valid', 'valid', 'invalid'] as const).entries()) {
    const night = { ...run, entry: 'pauses', revision: `rev${i}`, started: `2026-01-0${i + 1}T00:00:00.000Z` };
    addToIndex(folder.root, { ...runRow(`nightly/${i}`, plan, night, { ...results, verdict }), ...changes });
  }
  folder.write('nightly/2/plan.json', plan);
  const app = folder.app();
  return async (path: string) => (await (await app.request(path)).text()).replace(/<[^>]*>/g, '').replace(/\s+/g, ' ');
}

it('shows earlier nights from the index, until the index is removed', async () => {
  using folder = new TestResults();
  const text = artifact(folder);
  expect(await text('/')).toMatch(/1 of 1 run failed.* \(valid until rev1, invalid since rev2.*lists 2 more runs/);
  const trends = await text('/trends');
  expect(trends).toMatch(/3 runs: 2 valid, 1 invalid.*Broken valid until rev1, invalid since rev2/);
  expect(trends).not.toMatch(/Compare the two|leave out/);
  expect(await text('/runs/nightly/1')).toMatch(/Revision rev1.*only in the index/);
  rmSync(join(folder.root, INDEX_FILE));
  expect(await text('/trends')).toContain('1 run: 1 invalid');
});

it('does not call it a failure if a run found the bug that it was expected to find', async () => {
  using folder = new TestResults();
  const text = artifact(folder, { expected: 'invalid' });
  expect(await text('/')).toContain('1 of 1 run passed');
  expect(await text('/trends')).toMatch(/This test passed.*Fixed/);
});

it.each<[string, Partial<RunRow>, number, string]>([
  ['invalid', { verdict: 'invalid' }, 1, 'failed'],
  ['invalid', { verdict: 'invalid' }, 2, 'failed'],
  ['crashed', { verdict: 'unfinished', crashed: true }, 2, 'crashed'],
  ['killed', { verdict: 'unfinished' }, 2, 'did not finish'],
  ['interrupted', { interrupted: true }, 2, 'did not finish'],
])('does not let a valid run hide one of the same night that was %s (%#)', async (_, first, shard, words) => {
  using folder = new TestResults();
  const { plan, run, results } = syntheticRun({ seed: 1, operations: 10 });
  const row = { ...runRow('s/1', plan, run, results), entry: 'e' };
  const trends = async () => await (await folder.app().request('/trends')).text();
  addToIndex(folder.root, { ...row, ...first, batch: batchId(new Date(0), 1, 1) });
  addToIndex(folder.root, { ...row, dir: 's/2', batch: batchId(new Date(0), 1, shard) });
  expect(await trends()).toContain(`This test ${words}`);
  addToIndex(folder.root, { ...row, dir: 's/3', batch: batchId(new Date(1), 1, 1) });
  expect(await trends()).toContain('This test passed');

  const killed = { id: 'killed', suite: row.suite, started: row.started, durationMs: 0, seed: 1, command: '' };
  writeRecord(folder.root, { ...killed, format: 1, shard: { part: 1, of: 1 }, planned: ['e'], runs: [] });
  expect(await trends()).toContain('has not finished');
});

it('shows the copy of a killed run as unfinished, and finds it as the latest without a link', async () => {
  using folder = new TestResults();
  const { plan, run } = syntheticRun({ seed: 1, operations: 10 });
  folder.write('s/1/plan.json', plan);
  folder.write('s/1/run.json', { ...run, controllerPid: 1, started: new Date(Date.now() - 90_000).toISOString() });
  folder.write('s/1/history.ndjson', '');
  const app = folder.app();
  for (const path of ['/', '/trends']) expect(await (await app.request(path)).text()).toContain('did not finish');
  for (const path of ['/runs/latest', '/runs/s/latest'])
    expect((await app.request(path)).headers.get('location')).toBe('/runs/s/1');
  expect((await app.request('/runs/other/latest')).status).toBe(404);
});

it('does not count a pass at an earlier revision as a pass of the latest one', async () => {
  using folder = new TestResults();
  artifact(folder, { verdict: 'valid', entry: 'lost', dir: 'nightly/old', revision: 'rev0', started: '2026-01-01' });
  const text = artifact(folder, { verdict: 'valid' });
  expect(await text('/trends')).toContain('1 of 2 tests did not run at the latest revision');
});

it('counts a search once a night, and leads to its other runs and to the origin of the shrunk one', async () => {
  using folder = new TestResults();
  const { plan, run, results } = syntheticRun({ seed: 1, operations: 10, verdict: 'invalid' });
  const rowIn = (dir: string) => runRow(dir, { ...plan, suite: 's' }, { ...run, entry: 'e', revision: 'a' }, results);
  addToIndex(folder.root, withoutEntry(rowIn('s/long')));
  addToIndex(folder.root, rowIn('s/small'));
  addToIndex(folder.root, { ...rowIn('s/fixed'), verdict: 'valid', revision: 'b', started: '2099-01-01' });
  folder.write('s/long/plan.json', plan);
  folder.write('s/small/plan.json', { ...plan, origin: '/another/machine/results/s/long' });
  const page = async (path: string) => await (await folder.app().request(path)).text();
  expect(await page('/trends')).toMatch(/This test passed.*2 runs: 1 invalid, 1 valid.*"\/\?suite=s&#38;entry=e"/s);
  expect(await page('/?suite=s&entry=e')).toContain('2 of 2 runs failed');
  expect(await page('/runs/s/small/files')).toContain('<a href="/runs/s/long">Original');
  expect(await page('/runs/s/long/files')).toContain('/trends?suite=s&#38;series=e"');
});
