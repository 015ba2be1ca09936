import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { browserRouter } from '../commands/server/browser.js';
import { RUN_COLUMNS } from '../commands/server/run-columns.js';
import { storeRuns, type StoredRunsOptions } from '../commands/server/testing/stored-runs.js';
import { archiveUrl, compareUrl, runFilesUrl, runUrl, trendsUrl } from '../commands/server/urls.js';
import { realClock } from '../src/time/clock.js';

const RUNS = 100_000;
const SLOWEST = 3;

/** Only its own pages read the files of a run that is in the index. Leaving them out saves a gigabyte. */
const older = { after: 2, are: 'empty' } as const;
const SHAPES: Readonly<Record<string, Omit<StoredRunsOptions, 'count'>>> = {
  'one suite of 20 entries, 5,000 batch records': { older, entries: 20, records: true },
  '1,000 suites, 25,000 batch records': { older, suites: 1000, records: true },
  'one entry': { older, entries: 1 },
  '20,000 entries': { older, entries: 20_000, records: true },
  'folders gone': { older: { ...older, are: 'gone' } },
  'no index': { index: false },
};
const FILTERS = ['verdict=invalid', 'suite=nightly', 'system=paxos', 'workload=set', 'nemesis=kill', 'revision=5eed00'];
const ENTRY = 'register under partitions';

/** Measures the start of the results browser and its slowest pages, for several arrangements of many runs. */
export async function benchServe(): Promise<void> {
  for (const [name, shape] of Object.entries(SHAPES)) {
    const root = mkdtempSync(join(tmpdir(), 'faultline-bench-serve-'));
    try {
      const [a = '', b = ''] = storeRuns(root, { count: RUNS, ...shape }).slice(-2);
      process.stdout.write(`${RUNS} stored runs: ${name}\n`);
      for (const { ms, what } of await measure(root, a, b))
        process.stdout.write(`  ${ms.toFixed(0).padStart(6)} ms  ${what}\n`);
    } finally {
      rmSync(root, { recursive: true, force: true });
    }
  }
}

/** The start, then the slowest pages. */
async function measure(root: string, a: string, b: string) {
  const from = performance.now();
  const app = browserRouter({ root, local: true, clock: realClock(), signal: new AbortController().signal });
  const start = { ms: performance.now() - from, what: 'start' };
  const times: (typeof start)[] = [];
  const ask = async (page: string, when = ''): Promise<void> => {
    const asked = performance.now();
    const response = await app.request(page);
    const { byteLength } = await response.arrayBuffer();
    if (response.status >= 400) throw new Error(`${page} has status ${response.status}`);
    times.push({ ms: performance.now() - asked, what: `${page}${when} (${Math.ceil(byteLength / 1000)} kB)` });
  };
  await ask('/', ' as the first request');
  for (const page of pagesOf(a, b)) await ask(page);
  cpSync(join(root, b), join(root, `${b}-copy`), { recursive: true });
  await ask('/', ' after a run was added');
  rmSync(join(root, a), { recursive: true });
  await ask('/trends', ' after a run was deleted');
  return [start, ...times.sort((one, other) => other.ms - one.ms).slice(0, SLOWEST)];
}

function pagesOf(a: string, b: string): readonly string[] {
  const orders = RUN_COLUMNS.flatMap(({ id }) => [`sort=${id}`, `sort=-${id}&page=700`]);
  const lists = [...orders, ...FILTERS, `entry=${ENTRY}`, 'q=paxos+e&sort=-p99'].map((query) => `/?${query}`);
  const ofRuns = [runUrl(a), runFilesUrl(a), archiveUrl(a), compareUrl(a), compareUrl(a, b), '/runs/latest'];
  return ['/trends', trendsUrl('nightly', ENTRY), ...lists, ...ofRuns, '/files/', '/files/nightly'];
}
