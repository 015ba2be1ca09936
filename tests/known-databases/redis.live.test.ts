import { execa } from 'execa';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { engineObstacle } from '../../clusters/docker/testing/engine.js';
import { longerRuns } from '../support/long-runs.js';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const results = mkdtempSync(join(tmpdir(), 'faultline-redis-'));
afterAll(() => rmSync(results, { recursive: true, force: true }));

/** The reason for skipping the tests on real servers, if any. */
const obstacle =
  process.platform !== 'linux'
    ? 'who dials can only be told on Linux'
    : spawnSync('redis-server', ['--version']).status === 0
      ? undefined
      : 'there is no redis-server on the PATH';

const noEngine = await engineObstacle();

interface Results {
  readonly verdict: string;
  readonly nodes: readonly { readonly unexpectedExits: readonly string[] }[];
  readonly checkers: readonly {
    readonly name: string;
    readonly valid: unknown;
    readonly anomalies: readonly { readonly message: string }[];
  }[];
}

// After a slow election, the cut ends before the new master's sentinel names it. The length then makes the cut count.
// The load ends with the cut, so the final reads have to wait until the former master is no longer used.
const CUT = '--plugin examples/redis/cut-master.mjs --nemesis cut-master --fault-length 4s --time 6s'.split(' ');
// A busy machine must not cause a failover before the cut, which would then hit a master without clients.
const PATIENT = ['-o', 'downAfterMs=2500'];

async function test(
  suite: string,
  ...more: readonly string[]
): Promise<{ readonly exitCode: number | undefined; readonly results: Results }> {
  const argv = [
    'bin/faultline.js',
    'test',
    '--system',
    'redis',
    '--nodes',
    '3',
    '--workload',
    'set',
    '--seed',
    '1',
    '--results',
    results,
    '--name',
    suite,
    ...more,
  ];
  const { exitCode } = await execa(process.execPath, argv, {
    cwd: ROOT,
    reject: false,
    timeout: 150_000,
    killSignal: 'SIGKILL',
  });
  return {
    exitCode,
    results: JSON.parse(readFileSync(join(results, suite, 'latest/results.json'), 'utf8')) as Results,
  };
}

/** Checks the findings of a run in which the master was cut off. */
function expectLoss({ exitCode, results: { verdict, checkers } }: Awaited<ReturnType<typeof test>>): void {
  const lost = checkers.find(({ name }) => name === 'lost');
  expect([exitCode, verdict, lost?.valid], JSON.stringify(checkers).slice(0, 3000)).toEqual([1, 'invalid', false]);
  expect(lost?.anomalies[0]?.message).toMatch(
    new RegExp(
      /^\d+ acknowledged elements are gone: no final read contains them\. /.source +
        /All were acknowledged by n1 between .* cut off from n2 and n3/.source,
    ),
  );
  expect(checkers.find(({ name }) => name === 'coverage')?.valid).toBe(true);
}

describe.skipIf(obstacle !== undefined)(
  `Redis with Sentinel${obstacle === undefined ? '' : ` (skipped: ${obstacle})`}`,
  { timeout: 160_000, concurrent: true },
  () => {
    it('loses what a cut-off master acknowledged while another took over, and the report says so', async () => {
      expectLoss(await test('cut', '--links', 'relays', ...CUT, ...PATIENT));
    });

    it('keeps everything when nothing goes wrong', async () => {
      // A busy machine must not look like a master that is down.
      const { exitCode, results } = await test('calm', '--nemesis', 'none', '--time', '3s', '-o', 'downAfterMs=10000');
      expect([exitCode, results.verdict]).toEqual([0, 'valid']);
    });
  },
);

longerRuns(noEngine, () => {
  beforeAll(async () => {
    await execa(process.execPath, ['bin/faultline.js', 'image', 'build', '--offline', '--system', 'redis'], {
      cwd: ROOT,
    });
  }, 600_000);

  it('Redis in containers loses writes in the same way, and no program crashes', async () => {
    const run = await test('containers', '--cluster', 'docker', ...CUT, ...PATIENT);
    expectLoss(run);
    expect(run.results.nodes.flatMap(({ unexpectedExits }) => unexpectedExits)).toEqual([]);
  }, 160_000);
});
