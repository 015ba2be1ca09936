import { execa } from 'execa';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, it } from 'vitest';

const ROOT = fileURLToPath(new URL('..', import.meta.url));
const results = mkdtempSync(join(tmpdir(), 'faultline-postgres-'));
afterAll(() => rmSync(results, { recursive: true, force: true }));

/** The reason for skipping the tests, if any. */
function obstacleOf(): string | undefined {
  if (!existsSync('/usr/lib/postgresql') && spawnSync('postgres', ['--version']).status !== 0)
    return 'there is no PostgreSQL; on Debian: apt-get install postgresql';
  if (process.getuid?.() === 0 && spawnSync('unshare', ['--user', '--map-user=1000', 'true']).status !== 0)
    return 'root may not make a user namespace, and PostgreSQL refuses to run as root';
  return undefined;
}

const obstacle = obstacleOf();

describe.skipIf(obstacle !== undefined)(
  `PostgreSQL${obstacle === undefined ? '' : ` (skipped: ${obstacle})`}`,
  { timeout: 100_000 },
  () => {
    const run = (...argv: readonly string[]) =>
      execa(
        process.execPath,
        [
          'bin/faultline.js',
          'test',
          '--system',
          'postgres',
          '--workload',
          'counter',
          '--results',
          results,
          '--seed',
          '1',
          ...argv,
        ],
        { cwd: ROOT, reject: false, timeout: 90_000, killSignal: 'SIGKILL', all: true },
      );

    it('counts correctly under kills and pauses, and loses updates in careless transactions', async () => {
      const [right, careless] = [
        await run('--nemesis', 'kill,pause', '--time', '6s'),
        await run('--nemesis', 'none', '--time', '2s', '--concurrency', '8', '-o', 'careless=true'),
      ];
      expect(right.exitCode, right.all).toBe(0);
      expect([careless.exitCode, careless.all]).toEqual([1, expect.stringContaining('lost add')]);
    });

    it('is replaced by the example adapter of the same name', async () => {
      const { exitCode, all } = await run('--plugin', 'examples/postgres/adapter.mjs', '--dry-run');
      expect([exitCode, all]).toEqual([0, expect.stringContaining('replaces the built-in one')]);
    });
  },
);
