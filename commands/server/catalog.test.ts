import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { syntheticRun } from '../../runner/report/testing/synthetic-run.js';
import { addToIndex, INDEX_FILE } from '../../runner/store/run-index.js';
import { RunCatalog } from './catalog.js';
import { storeRuns } from './testing/stored-runs.js';
import { TestResults } from './testing/results-folder.js';

const { plan, run, results } = syntheticRun({ seed: 1, operations: 10 });

it('returns the same list with and without an index, and when repeated', () => {
  using folder = new TestResults();
  storeRuns(folder.root, { count: 20 });
  const catalog = new RunCatalog(folder.root);
  const first = catalog.list();
  expect(first.runs).toHaveLength(20);
  expect(catalog.list()).toEqual(first);
  rmSync(join(folder.root, INDEX_FILE));
  expect(new RunCatalog(folder.root).list()).toEqual(first);
});

it('notices new, finished and removed runs', () => {
  using folder = new TestResults();
  const catalog = new RunCatalog(folder.root);
  const states = (): readonly string[] => catalog.list().runs.map(({ state }) => state);
  expect(states()).toEqual([]);
  folder.write('s/1/plan.json', plan);
  expect(states()).toEqual(['unfinished']);
  folder.write('s/1/run.json', { ...run, controllerPid: process.pid, started: new Date().toISOString() });
  folder.write('s/1/results.json', results);
  expect(states()).toEqual(['valid']);
  rmSync(join(folder.root, 's/1'), { recursive: true });
  expect(states()).toEqual([]);
});

it('reads new index lines, even if one arrives in two parts', () => {
  using folder = new TestResults();
  const catalog = new RunCatalog(folder.root);
  const [dir = ''] = storeRuns(folder.root, { count: 1, index: false });
  const row = catalog.list().runs[0];
  if (row === undefined) throw new Error('no run');
  folder.write('nightly/later/plan.json', 'damaged, and so known from the index alone');
  const line = JSON.stringify({ ...row, dir: 'nightly/later' });
  folder.write(INDEX_FILE, line.slice(0, 50));
  expect(catalog.list().damaged).toHaveLength(1);
  folder.write(INDEX_FILE, `${line}\n`);
  expect(catalog.list().runs.map((listed) => listed.dir)).toEqual([dir, 'nightly/later']);
  addToIndex(folder.root, { ...row, dir: 'nightly/gone' });
  expect(catalog.list().runs).toHaveLength(2);
});

it('distinguishes a running run from a killed one', () => {
  using folder = new TestResults();
  const now = new Date().toISOString();
  for (const [name, controllerPid, started] of [
    ['1-on', process.pid, now],
    ['2-gone', 2 ** 22 + 1, now],
    ['3-another process now', process.pid, '2020-01-01T00:00:00.000Z'],
  ] as const) {
    folder.write(`s/${name}/plan.json`, plan);
    folder.write(`s/${name}/run.json`, { ...run, controllerPid, started });
  }
  const states = Object.fromEntries(new RunCatalog(folder.root).list().runs.map(({ dir, state }) => [dir, state]));
  expect(states['s/1-on']).toBe('running');
  expect(states['s/2-gone']).toBe('unfinished');
  if (process.platform === 'linux') expect(states['s/3-another process now']).toBe('unfinished');
});
