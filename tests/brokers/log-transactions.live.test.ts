// Whole runs of the workload `log` with transactions, on a broker in the memory of the client.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { EXIT } from '../../src/internal.js';
import { startStore } from '../../targets/client-file/testing/store.js';
import { faultline, scratchFolder } from '../support/command.js';

const { folder, file } = scratchFolder();
const BROKER = readFileSync(
  join(import.meta.dirname, '../../targets/client-file/testing/transactional-log.ts'),
  'utf8',
);

/** The server only gives `--at` something to reach. */
async function test(name: string, source: string) {
  const { host, port } = await startStore();
  const results = join(folder, name);
  const { exitCode, stdout, stderr } = await faultline(
    ...['test', '--at', `${host}:${port}`, '--client', file(`${name}.ts`, `${BROKER}\n${source}`)],
    ...['--promise', 'exactly-once', '--time', '2s', '--rate', '300', '--results', results],
  );
  return { exitCode, output: (stdout + stderr).replaceAll(/\s+/g, ' '), latest: join(results, 'latest') };
}

it('records partial results, and finds a correct broker VALID', { timeout: 120_000 }, async () => {
  const { exitCode, output, latest } = await test(
    'correct',
    'export const log = transactionalLog({ breaksEvery: 5 });',
  );
  expect(exitCode, output).toBe(EXIT.valid);
  const history = readFileSync(join(latest, 'history.ndjson'), 'utf8');
  expect(history).toMatch(/"type":"info".*\["send","p\d",\[\d+,\d+\]\]/);
  expect(history).toMatch(/"type":"fail".*\["poll",\{.*\["abort"\]/);
  expect(JSON.parse(readFileSync(join(latest, 'plan.json'), 'utf8'))).toMatchObject({ callTimeoutMs: 10_000 });
});

it('finds a member that goes on after an abort, also in the stored run', { timeout: 120_000 }, async () => {
  const { exitCode, output, latest } = await test('skips', "export const log = transactionalLog({ flaw: 'goes-on' });");
  expect(exitCode, output).toBe(EXIT.invalid);
  expect(output).toContain('did not go back after an abort');
  const again = await faultline('check', latest);
  expect(again.exitCode, again.stdout + again.stderr).toBe(EXIT.invalid);
});
