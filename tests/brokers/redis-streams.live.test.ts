// @module-tag long
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { StoredResults } from '../../runner/store/schema.js';
import { realClock, waitUntil } from '../../src/internal.js';
import { askOnce } from '../../systems/redis/connection.js';
import { freePorts } from '../../systems/shared/testing/free-ports.js';
import { faultline, scratchFolder } from '../support/command.js';
import { repeatIfUnknown } from '../support/repeat.js';

const scratch = scratchFolder().folder;
const hasRedis = process.platform === 'linux' && spawnSync('redis-server', ['--version']).status === 0;
const skipped = hasRedis ? '' : ' (skipped: needs Linux and redis-server on the PATH)';

const BUNDLED = ['--system', 'redis', '--nodes', '3', '--links', 'relays', '--workload', 'log'];
const CUT_MASTER = join(import.meta.dirname, '../../examples/redis/cut-master.mjs');

async function test(seconds: number, ...flags: readonly string[]): Promise<StoredResults> {
  const folder = mkdtempSync(join(scratch, 'results-'));
  const { exitCode, stderr } = await repeatIfUnknown(seconds, (time) =>
    faultline('test', '--results', folder, ...flags, '--time', time),
  );
  expect(exitCode, stderr).toBeLessThanOrEqual(2);
  return JSON.parse(readFileSync(join(folder, 'latest/results.json'), 'utf8')) as StoredResults;
}

async function ask(port: number, ...command: readonly string[]): Promise<unknown> {
  return (await askOnce({ host: '127.0.0.1', port }, [command], AbortSignal.timeout(20_000)))?.[0];
}

async function startServer(port: number, ...flags: readonly string[]): Promise<void> {
  const settings = ['--port', `${port}`, '--bind', '127.0.0.1', '--save', '', '--repl-diskless-sync-delay', '0'];
  const cwd = mkdtempSync(join(scratch, 'server-'));
  const server = execa('redis-server', [...settings, ...flags], { cwd, reject: false, killSignal: 'SIGKILL' });
  onTestFinished(async () => void (server.kill(), await server));
  await waitUntil('Redis', async () => (await ask(port, 'PING')) === 'PONG', { clock: realClock(), timeoutMs: 60_000 });
}

describe.skipIf(!hasRedis)(`Redis${skipped}`, { timeout: 600_000 }, () => {
  it('loses records of its streams at a failover', async () => {
    // A busy machine must not cause a failover before the cut.
    const cut = ['--plugin', CUT_MASTER, '--nemesis', 'cut-master', '--fault-length', '4s', '-o', 'downAfterMs=2500'];
    const { verdict, checkers, headline, advice } = await test(6, ...BUNDLED, ...cut);
    expect(verdict, headline).toBe('invalid');
    // Whether anyone read a record before it was lost depends on timing.
    const kinds = checkers.flatMap(({ anomalies }) => anomalies.map(({ kind }) => kind));
    expect(kinds).toContainEqual(expect.stringMatching(/^(lost-acknowledged|vanished)$/));
    expect(advice).toContain('No setting prevents this');
  });

  it('keeps them exactly once and in order without a failover', async () => {
    const { verdict, headline } = await test(2, ...BUNDLED, '--nemesis', 'none', '-o', 'downAfterMs=60000');
    expect([verdict, headline]).toEqual(['valid', expect.stringContaining('exactly-once+fifo')]);
  });

  it('is eventually consistent at a replica that already runs, and is left without keys', async () => {
    const [primary = 0, replica = 0] = await freePorts(2);
    await startServer(primary);
    await startServer(replica, '--replicaof', '127.0.0.1', `${primary}`);
    await expect.poll(() => ask(replica, 'INFO', 'replication')).toContain('master_link_status:up');
    const at = ['--at', `127.0.0.1:${primary},127.0.0.1:${replica}`];
    for (const flags of ['--workload set --promise eventual', '--workload log', '--workload unique-ids']) {
      const { verdict, headline } = await test(1, ...at, ...flags.split(' '));
      expect(verdict, `${flags}: ${headline}`).toBe('valid');
    }
    expect(await ask(replica, 'INFO', 'commandstats')).toContain('cmdstat_smembers');
    expect(await ask(primary, 'DBSIZE')).toBe(0);
  });
});
