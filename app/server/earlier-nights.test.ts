import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { syntheticRun } from '../report/testing/synthetic-run.js';
import { addToIndex, INDEX_FILE } from '../store/run-index.js';
import { runRow, type RunRow } from '../store/run-row.js';
import { TestResults } from './testing/results-folder.js';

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
  expect(await text('/')).toMatch(/1 of 1 run failed.*valid until rev1, invalid since rev2.*remembers 2 more runs/);
  const trends = await text('/trends');
  expect(trends).toMatch(/3 runs: 2 valid, 1 invalid.*Broken valid until rev1, invalid since rev2/);
  expect(trends).not.toMatch(/Compare the two|leave out/);
  expect(await text('/runs/nightly/1')).toMatch(/Revision rev1.*Only the index remembers/);
  rmSync(join(folder.root, INDEX_FILE));
  expect(await text('/trends')).toContain('1 run: 1 invalid');
});

it('does not call it a failure if a run found the bug that it was expected to find', async () => {
  using folder = new TestResults();
  const text = artifact(folder, { expected: 'invalid' });
  expect(await text('/')).toContain('1 of 1 run passed');
  expect(await text('/trends')).toMatch(/This test passed.*Fixed/);
});
