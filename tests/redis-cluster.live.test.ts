import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { execa } from 'execa';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { StoredResults } from '../app/store/schema.js';
import { composeObstacle } from '../clusters/docker/testing/compose-images.js';
import { imageVariables } from '../clusters/docker/testing/stand-in.js';
import { standIn as redis } from '../clusters/docker/testing/stand-ins/redis.js';
import { freePorts } from '../systems/shared/testing/free-ports.js';
import { BIN, scratchFolder } from './command.js';
import { ROOT } from './doc-commands.js';

const { folder } = scratchFolder();
const node = execa({ cwd: ROOT, env: { FAULTLINE_RESULTS: folder }, reject: false });
const PASSWORD = 'open-sesame';
const cli = execa({ env: { REDISCLI_AUTH: PASSWORD } });

async function test(flags: string, env: Record<string, string>) {
  const { exitCode, stdout, stderr } = await node({ env })`node ${BIN} test --json --seed 1 ${flags.split(' ')}`;
  expect(stdout, stderr).not.toBe('');
  const { results } = JSON.parse(stdout) as { results: StoredResults };
  const checker = (name: string) => results.checkers.find((one) => one.name === name);
  return { exitCode, results, checker };
}

/** Starts a member for one test, and returns its port once it answers. */
async function startMember(port: number, busPort: number): Promise<number> {
  const cluster = `--cluster-enabled yes --cluster-port ${busPort} --cluster-config-file nodes-${port}.conf`;
  const flags = `--bind 127.0.0.1 --port ${port} --requirepass ${PASSWORD} ${cluster}`;
  const server = spawn('redis-server', flags.split(' '), { cwd: folder, stdio: 'ignore' });
  const exited = once(server, 'exit');
  onTestFinished(async () => {
    server.kill('SIGKILL');
    await exited;
  });
  await expect.poll(() => cli`redis-cli -p ${port} ping`, { timeout: 20_000 }).toMatchObject({ stdout: 'PONG' });
  return port;
}

const hasServer = spawnSync('redis-server', ['--version']).status === 0;

describe.skipIf(!hasServer)(`Redis Cluster at addresses${hasServer ? '' : ' (skipped: no redis-server)'}`, () => {
  it('is valid while slots move, and is left whole and empty', { timeout: 120_000 }, async () => {
    const free = await freePorts(6);
    const ports = await Promise.all([0, 2, 4].map((i) => startMember(free[i] ?? 0, free[i + 1] ?? 0)));
    const addresses = ports.map((port) => `127.0.0.1:${port}`);
    await cli`redis-cli --cluster create ${addresses} --cluster-yes`;

    const flags = `--at ${addresses.join()} --nemesis admin/reshard --workload register --time 4s`;
    const { exitCode, results, checker } = await test(flags, { REDISCLI_AUTH: PASSWORD });
    expect(exitCode, results.headline).toBe(0);
    expect(checker('admin')?.summary).toContain('× reshard');

    const { stdout } = await cli`redis-cli --cluster check ${addresses[0] ?? ''}`;
    expect(stdout).toContain('0 keys in 3 masters');
    expect(stdout).not.toContain('WARNING');
  });
});

const obstacle = await composeObstacle();
const skipped = obstacle === undefined ? '' : ` (skipped: ${obstacle})`;
const CASE = 'examples/cases/redis-cluster';

describe.skipIf(obstacle !== undefined)(`Redis Cluster in a copy${skipped}`, { timeout: 600_000, tags: 'long' }, () => {
  it('loses writes on more than one shard', async () => {
    const { exitCode, checker } = await test(`--compose ${CASE}/compose.yaml --time 120s`, await imageVariables(redis));
    expect(exitCode).toBe(1);
    expect(checker('lost')?.extent?.remarks?.join()).toMatch(/shard\d.*shard\d/);
  });

  it('loses none without failover, although faults interrupt its moves', async () => {
    const flags = `--compose ${CASE}/compose.yaml,${CASE}/safe.yaml --nemesis kill,admin --time 60s`;
    const { exitCode, results, checker } = await test(flags, await imageVariables(redis));
    expect(exitCode, results.headline).toBe(0);
    expect(
      checker('admin')
        ?.anomalies.map(({ message }) => message)
        .join(),
    ).toContain('has not finished moving');
  });
});
