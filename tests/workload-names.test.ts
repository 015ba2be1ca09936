import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { WORKLOADS } from '../workloads/index.js';
import { namesIn } from './workload-names.js';

const APP = join(import.meta.dirname, '../app');
const NAMES = new Set(WORKLOADS.flatMap(({ name, operations }) => [name, ...Object.keys(operations)]));
// In the application, this is the nemesis that transfers leadership.
NAMES.delete('transfer');
// And this is what a node or the runner writes.
NAMES.delete('log');

/** These readers know the operations in others' files: those of Jepsen, Porcupine, dbcop and users' harnesses. */
const FORMATS = [
  'check/map/draft.ts',
  'check/map/other-field.ts',
  'check/map/paths.ts',
  'check/map/written.ts',
  'formats/broker-fields.ts',
  'formats/import/assemble.ts',
  'formats/import/dbcop.ts',
  'formats/import/operations.ts',
  'formats/outcome.ts',
  'formats/scan/log-scanner.ts',
];

/** Here, `queue` is the queue of a campaign. */
const JOB_QUEUE = /^(batch\/queue\/[\w-]+|cli\/worker)\.ts: queue in /;

/** Here, `read` is a field of a test in a test file. */
const TEST_FIELD = /^(deployed\/application\/file|report\/app-steps)\.ts: read in /;

/** The places where such a word means something else. */
const HOMONYMS = [
  "analysis/unsuccessful-calls.ts: write in mentioned.length > 0 ? 'other write' : '",
  'batch/batch-console.ts: write in write: (text) => context.err(text)',
  'batch/search-runs.ts: write in write: (text) => context.err(text)',
  'check/history-input.ts: delete in Object.values(models) .flatMap(({ operat',
  "cli/standard-output.ts: drain in stream.once('drain', resolve)",
  "cli/test.ts: queue in flags['queue']",
  "cli/test.ts: queue in name === 'queue'",
  'deployed/application/exchange.ts: delete in delete: (path, ...rest) => this.#bodyOf(',
  'deployed/application/exchange.ts: send in send: (method, path, ...rest) => this.#f',
  'deployed/application/originals.ts: set in set: onLostRead',
  'deployed/client-file/advice.ts: read in /read.?only|not.{0,9}(leader|primary|mas',
  "deployed/client-file/workloads.ts: delete in ['del', 'delete']",
  'formats/formats.ts: read in read: async (...input) => (await import(',
  'formats/map/mapper.ts: add in this.#whole.operations.add',
  'formats/map/records.ts: add in add: ({ place, ...event }) => read(event',
  'formats/map/records.ts: read in read',
  "report/console/parallel-progress.ts: write in 'write'",
  'run/report.ts: write in write: (text) => context.err(text)',
  "store/older-results.ts: write in unit: 'write'",
];

it('the application knows no workload or operation by name', () => {
  const found = readdirSync(APP, { recursive: true, encoding: 'utf8' })
    .map((file) => file.replaceAll('\\', '/'))
    .filter((file) => file.endsWith('.ts') && !FORMATS.includes(file) && !/\.test\.ts$|(^|\/)testing\//.test(file))
    .flatMap((file) => namesIn(readFileSync(join(APP, file), 'utf8'), NAMES).map((place) => `${file}: ${place}`))
    .filter((place) => !JOB_QUEUE.test(place) && !TEST_FIELD.test(place));
  expect([...new Set(found)].sort(), 'Use changesData, or a field of Workload.').toEqual(HOMONYMS);
});

it.each([
  ["op.f === 'read'", 'read'],
  ['const writes = [`cas`]', 'cas'],
  ['const rows = { queue: 1 }', 'queue'],
  ["const rows = { 'list-append': 1 }", 'list-append'],
  ['const rows = { drain() {} }', 'drain'],
  ['/^(put|\\benqueue)$/.test(f)', 'enqueue'],
  ['session.functions.txn', 'txn'],
  ["workloads['lock']", 'lock'],
  ['`Use --workload register with ${system}.`', 'register'],
  ["'Try the counter workload.'", 'counter'],
])('finds the name in %s', (source, name) => {
  expect(namesIn(source, NAMES)).toEqual([expect.stringMatching(`^${name} in `)]);
});

it('overlooks comments, methods and English', () => {
  expect(namesIn("/* 'read' */ keys.add(plural(n, 'write')); log('cannot read the lock file');", NAMES)).toEqual([]);
});
