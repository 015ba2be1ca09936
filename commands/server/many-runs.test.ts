import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { batchRecordSchema, readRecord, recordFiles, writeRecord } from '../../runner/store/batch-record.js';
import { RecordedBatches } from '../../runner/store/latest-night.js';
import { addLine, indexLines } from '../../runner/store/run-index.js';
import { RunCatalog } from './catalog.js';
import { runsPage } from './pages/runs.js';
import { trendsPage } from './pages/trends.js';
import { parseQuery } from './run-query.js';
import type { ListedRun } from './state.js';
import { TestResults } from './testing/results-folder.js';
import { storeRuns } from './testing/stored-runs.js';

const older = { after: 2, are: 'gone' } as const;

/** How often a page reads a field of the average run, with 1,000 runs of one entry. */
function readsPerRun(changes: Partial<ListedRun>, page: (runs: readonly ListedRun[]) => string): number {
  using folder = new TestResults();
  storeRuns(folder.root, { count: 1000, entries: 1, older });
  let reads = 0;
  const get = (run: ListedRun, field: string): unknown => {
    reads++;
    return Reflect.get(run, field);
  };
  page(new RunCatalog(folder.root).list().history.map((run) => new Proxy({ ...run, ...changes }, { get })));
  return reads / 1000;
}

it('does not pass over the whole history again for each failure in the list', () => {
  const list = (runs: readonly ListedRun[]) =>
    runsPage({ runs, history: runs, damaged: [] }, parseQuery(new URLSearchParams('verdict=invalid')));
  expect(readsPerRun({}, list)).toBeLessThan(60);
});

it('does not pass over a series again for each run of its latest night', () => {
  const trends = (runs: readonly ListedRun[]) => trendsPage({ runs, history: runs, damaged: [] }, {}, Boolean);
  expect(readsPerRun({ verdict: 'valid', state: 'valid', batch: 'one' }, trends)).toBeLessThan(60);
});

it('copies no run for another listing', () => {
  using folder = new TestResults();
  storeRuns(folder.root, { count: 8, older });
  const catalog = new RunCatalog(folder.root);
  const before = new Set(catalog.list().history);
  storeRuns(folder.root, { count: 1, seed: 2 });
  expect(catalog.list().history.filter((run) => !before.has(run))).toHaveLength(1);
});

it('reads a batch record again only while it keeps the night incomplete', () => {
  using folder = new TestResults();
  storeRuns(folder.root, { count: 40, older, records: true });
  const records = new RecordedBatches(folder.root);
  const earlier = batchRecordSchema.parse(readRecord(recordFiles(folder.root)[0] ?? ''));
  const tonight = { ...earlier, id: 'tonight', started: '2027-01-01T00:00:00.000Z' };
  using parse = vi.spyOn(batchRecordSchema, 'safeParse');
  expect([records.isIncomplete('nightly'), parse.mock.calls.length]).toEqual([false, 0]);
  folder.write('batches/tonight.json', { ...tonight, exitCode: undefined });
  expect(records.isIncomplete('nightly')).toBe(true);
  writeRecord(folder.root, tonight);
  expect(records.isIncomplete('nightly')).toBe(false);
});

it('parses only the index lines that have a field', () => {
  using folder = new TestResults();
  storeRuns(folder.root, { count: 20, older });
  for (const line of [{ turn: 1 }, { entry: 'turn' }, { turn: 2 }]) addLine(folder.root, line);
  using parse = vi.spyOn(JSON, 'parse');
  expect([indexLines(folder.root, 'turn'), parse.mock.calls.length]).toEqual([[{ turn: 1 }, { turn: 2 }], 3]);
});

it('divides a long list of folders into pages, and folds a long list of suites', async () => {
  using folder = new TestResults();
  storeRuns(folder.root, { count: 41, suites: 41, entries: 1, older });
  for (let i = 1000; i <= 2000; i++) mkdirSync(join(folder.root, 'many', `r${i}`), { recursive: true });
  const app = folder.app();
  const page = async (path: string) => await (await app.request(path)).text();
  expect((await page('/files/many')).match(/>r\d+\//g)).toHaveLength(1000);
  expect((await page('/files/many?page=2')).match(/>r\d+\//g)).toEqual(['>r2000/']);
  expect(await page('/trends')).toContain('<summary>Suite: nightly-41, one of 41</summary>');
});
