// @module-tag waiting
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it, onTestFinished } from 'vitest';
import { sweepRun } from '../../clusters/docker/clean.js';
import { connectEngine } from '../../clusters/docker/engine/connect.js';
import { composeImages, composeObstacle } from '../../clusters/docker/testing/compose-images.js';
import { engineProxy, type EngineProxy } from '../../clusters/docker/testing/engine-proxy.js';
import { EXIT } from '../../src/internal.js';
import { BIN, scratchFolder } from '../support/command.js';

const obstacle = await composeObstacle();
const { folder, file } = scratchFolder();
const compose = file(
  'compose.yaml',
  `services:
    redis:
      image: \${REDIS_IMAGE}
      command: redis-server --protected-mode no --appendonly yes --appendfsync always
      volumes: [/data]`,
);
const REDIS = `--compose ${compose} --crash-points off`;
let runs = 0;

/** Runs a test through a proxy for the engine, and lets `disturb` use that once the load has begun. */
async function disturbed(flags: string, disturb: (proxy: EngineProxy) => unknown) {
  await using proxy = await engineProxy();
  const results = join(folder, `${++runs}`);
  const read = (name: string): string => readFileSync(join(results, 'latest', name), 'utf8');
  const env = { ...(await composeImages()), DOCKER_HOST: proxy.address, FAULTLINE_PULL: 'never' };
  const argv = [...flags.split(' '), '--rate', '50', '--results', results];
  const running = execa({ env, reject: false, all: true })`node ${BIN} test ${argv}`;
  onTestFinished(async () =>
    sweepRun((await connectEngine()).docker, (JSON.parse(read('run.json')) as { id: string }).id),
  );
  const loading = expect.poll(() => read('runner.log'), { timeout: 200_000, interval: 200 }).toContain('phase load');
  await Promise.race([loading, running.then(({ all }) => expect.unreachable(all))]);
  await disturb(proxy);
  const { exitCode, all } = await running;
  return { exitCode, all: all.replaceAll(/\s+/g, ' '), read };
}

describe.skipIf(obstacle !== undefined)('a run whose engine', { timeout: 300_000 }, () => {
  it('refuses connections is void', async () => {
    const { exitCode, all } = await disturbed(`${REDIS} --nemesis kill --time 5s`, (proxy) =>
      proxy[Symbol.asyncDispose](),
    );
    expect(all).toMatch(/The Docker engine has not answered since second \d+/);
    expect(exitCode).toBe(EXIT.crash);
  });

  it('closes its connections goes on, if none of them was attached', { tags: 'long' }, async () => {
    const { exitCode, all, read } = await disturbed(`${REDIS} --nemesis none --time 5s`, (proxy) => proxy.cut());
    expect(exitCode, all).toBe(EXIT.valid);
    expect(all).not.toContain('crashed');
    expect(read('nodes/n1/log/redis.log').match(/Ready to accept/g)).toHaveLength(1);
  });

  it.each([`${REDIS} --nemesis kill,clock`, '--cluster docker --nemesis power'])(
    'closes the connections of its helpers is void: %s',
    { tags: 'long' },
    async (flags) => {
      const { exitCode, all } = await disturbed(`${flags} --time 10s`, (proxy) => proxy.cut());
      expect(all).toContain('A connection to the Docker engine was closed');
      expect(exitCode).toBe(EXIT.crash);
    },
  );
});
