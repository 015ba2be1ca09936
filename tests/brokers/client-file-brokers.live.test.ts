// @module-tag long
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { startStore } from '../../targets/client-file/testing/store.js';
import { faultline, scratchFolder } from '../support/command.js';
import { pythonClient } from '../fixtures/programs/setting.js';

const { folder, file } = scratchFolder();
const BROKERS = readFileSync(join(import.meta.dirname, '../../targets/client-file/testing/brokers.ts'), 'utf8');

/** One client makes the order of the calls certain. The server only gives `--at` something to reach. */
async function judge(name: string, client: string, promise: string) {
  const { host, port } = await startStore();
  return faultline(
    ...['test', '--at', `${host}:${port}`, '--client', client, '--promise', promise, '--results', join(folder, name)],
    ...['--time', '1s', '--rate', '200', '--concurrency', '1', '--call-timeout', '30s', '--liveness-bound', '60s'],
  );
}

it.each([
  ['queue', '{ leaseMs: 200 }', undefined],
  ['queue', "{ bug: 'loss' }", 'lost-acknowledged'],
  ['queue', "{ bug: 'duplicate' }", 'duplicate'],
  ['queue', "{ bug: 'reordering' }", 'reordered'],
  // The successor of each offset prints like a double that is another integer.
  ['log', '{ first: 10n ** 20n + 99_999n, step: 100_000n }', undefined],
  ['log', "{ bug: 'loss' }", 'lost-acknowledged'],
  ['log', "{ bug: 'duplicate' }", 'duplicate'],
  ['log', "{ bug: 'reordering' }", 'nonmonotonic-send'],
])('judges a %s with %s through a client file', async (workload, options, kind) => {
  const name = `${workload}-${kind ?? 'correct'}`;
  const functions = workload === 'log' ? `logBroker(${options}).functions` : `queueBroker(${options})`;
  const client = file(`${name}.ts`, `${BROKERS}\nexport const ${workload} = ${functions};`);
  const promise = kind === undefined ? 'exactly-once' : 'exactly-once+fifo';
  const { exitCode, stdout, stderr } = await judge(name, client, promise);
  expect(exitCode, stdout + stderr).toBe(kind === undefined ? 0 : 1);
  const results = readFileSync(join(folder, name, 'latest/results.json'), 'utf8');
  if (kind !== undefined) expect(results.replace(/\s/g, '')).toContain(`"kind":"${kind}"`);
});

it('judges a log through a program', async () => {
  const program = pythonClient('file_log', JSON.stringify(folder));
  const { exitCode, stdout, stderr } = await judge('program', file('program.py', program), 'exactly-once+fifo');
  expect(exitCode, stdout + stderr).toBe(0);
});
