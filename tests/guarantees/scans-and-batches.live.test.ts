// @module-tag waiting
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { EXIT } from '../../src/internal.js';
import { faultline, scratchFolder } from '../support/command.js';

const CLIENT = join(import.meta.dirname, '../fixtures/ordered/client.mjs');
/** Its first shape has long keys and large batches, so even a slow machine gets to those. */
const SEED = '18';
const LONG_KEY = /"key":"f\d+(v\d+)?x{100}/;
const { folder, file } = scratchFolder();

async function test(name: string, client: string, ...words: string[]) {
  const results = join(folder, name);
  const fixed = ['--nemesis', 'none', '--time', '3s', '--rate', '400', '--seed', SEED, '--results', results];
  const { exitCode, stdout, stderr } = await faultline('test', '--client', client, ...fixed, ...words);
  const stored = (path: string): string => readFileSync(join(results, 'latest', path), 'utf8');
  return { exitCode, output: (stdout + stderr).replaceAll(/\s+/g, ' '), stored };
}

describe.concurrent('a store with scans and batches', () => {
  it('is valid with long keys, although it refuses large batches', async () => {
    const { exitCode, output, stored } = await test('correct', CLIENT);
    expect(exitCode, output).toBe(EXIT.valid);
    expect(stored('history.ndjson')).toMatch(LONG_KEY);
    for (const f of ['scan', 'batch']) expect(stored('history.ndjson')).toContain(`"type":"ok","f":"${f}"`);
  });

  it('gets only short keys if it cuts long ones off', async () => {
    const { exitCode, output, stored } = await test('cuts', CLIENT, '-o', 'bug=cuts');
    expect(exitCode, output).toBe(EXIT.valid);
    expect(stored('history.ndjson')).not.toMatch(LONG_KEY);
  });

  it('is invalid if a backward scan skips a key', async () => {
    const { exitCode, output, stored } = await test('skips', CLIENT, '-o', 'bug=skips');
    expect(exitCode, output).toBe(EXIT.invalid);
    expect(output).toMatch(/INVALID A scan at n1 skipped f\d+\S+, which had been written\./);
    expect(stored('report.html')).toContain('made a backward scan for up to');
  });

  it('is not blamed if its client ignores the direction of a scan', async () => {
    const client = file(
      'forward.mjs',
      `import { scan as plain } from ${JSON.stringify(CLIENT)};
      export * from ${JSON.stringify(CLIENT)};
      export const recoveryMs = 1000;
      export const scan = (db, from, to, limit, backward, signal) => plain(db, from, to, limit, false, signal);`,
    );
    const { exitCode, output } = await test('forward', client);
    expect(exitCode, output).toBe(EXIT.usage);
    expect(output).toContain('With `backward`, begin at the last key before `to`.');
  });
});
