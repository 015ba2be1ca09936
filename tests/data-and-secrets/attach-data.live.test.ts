/** The owner's data in attached containers. Where a stop is refused, the test stops the container to see the loss. */
import { describe, expect, onTestFinished, test } from 'vitest';
import { composeObstacle } from '../../clusters/docker/testing/compose-images.js';
import { attachTo, docker, startProject } from '../../clusters/docker/testing/running-project.js';
import { EXIT } from '../../src/internal.js';
import { faultline, scratchFolder } from '../support/command.js';

const obstacle = await composeObstacle();
const skipped = obstacle === undefined ? '' : ` (skipped: ${obstacle})`;
const { folder, file } = scratchFolder();
const SLOW = 240_000;
const SOON = { timeout: 60_000, interval: 250 };
const LONG = { tags: 'long' };
const SERVER = 'exec redis-server --protected-mode no';
const DURABLE = `${SERVER} --appendonly yes --appendfsync always`;

const redis = (script: string, more = {}) => ({ image: '${REDIS_IMAGE}', command: ['sh', '-c', script], ...more });

/** Starts a project, and returns the means to work on its service `db`. */
async function owned(services: object) {
  const project = await startProject('owned', [file('owned.json', JSON.stringify({ services }))]);
  onTestFinished(async () => project[Symbol.asyncDispose](), SLOW);
  const { name } = project;
  const container = `${name}-db-1`;
  const kills = `test --attach ${name} --service db --yes-harm-it --nemesis kill --rate 50 --time 6s --seed 1`;
  return {
    name,
    container,
    exec: (...argv: string[]) => docker('exec', container, ...argv),
    testKills: () => faultline(...kills.split(' '), '--results', folder),
  };
}

type Owned = Awaited<ReturnType<typeof owned>>;

async function ownedRedis(db: object, others = {}) {
  const project = await owned({ db, ...others });
  await expect.poll(() => project.exec('redis-cli', 'set', 'order', 'paid'), SOON).toBe('OK');
  return { ...project, read: () => project.exec('redis-cli', 'get', 'order') };
}

async function expectSpared({ container, testKills }: Owned, why: string, read: () => Promise<string>): Promise<void> {
  const { exitCode, stderr } = await testKills();
  expect(stderr.replaceAll(/\s+/g, ' ')).toContain(why);
  expect([exitCode, await read()]).toEqual([EXIT.usage, 'paid']);
  await docker('kill', container);
  await docker('restart', container);
  await expect.poll(read, SOON).toBe('');
}

const startOf = (container: string) => docker('inspect', '--format', '{{.State.StartedAt}}', container);

describe.skipIf(obstacle !== undefined)(`the owner's data${skipped}`, { timeout: SLOW }, () => {
  test('is spared behind a link to a tmpfs', async () => {
    const project = await ownedRedis(redis(`ln -sfn /dev/shm /data/keys; ${DURABLE} --dir /data/keys`));
    await expectSpared(project, 'keeps /dev/shm/appendonly', project.read);
  });

  test('is spared if each start removes it', LONG, async () => {
    const project = await ownedRedis(redis(`rm -rf /data/*; ${DURABLE}`));
    await expectSpared(project, 'may remove /data', project.read);
  });

  test('is spared if only CONFIG SET has turned on the append-only file', LONG, async () => {
    const project = await ownedRedis(redis(SERVER));
    await project.exec('redis-cli', 'config', 'set', 'appendonly', 'yes');
    await expect.poll(() => project.exec('ls', 'appendonlydir'), SOON).toContain('appendonly.aof.manifest');
    await expectSpared(project, 'may restart without its keys', project.read);
  });

  test('is spared in an unlogged table', LONG, async () => {
    const project = await owned({ db: { image: '${POSTGRES_IMAGE}', environment: { POSTGRES_PASSWORD: 'example' } } });
    const sql = (text: string) => project.exec('psql', '-Atc', text);
    await expect.poll(() => sql("create unlogged table orders as select 'paid'"), SOON).toBe('SELECT 1');
    await expectSpared(project, 'has unlogged tables', () => sql('table orders'));
  });

  test("survives kills in the container's own files, beside a tmpfs and a sidecar", LONG, async () => {
    const settings = file('redis.conf', 'protected-mode no\nappendonly yes\nappendfsync always\ndir /var/tmp\n');
    const db = redis('exec redis-server /redis.conf', { tmpfs: ['/tmp'], volumes: [`${settings}:/redis.conf:ro`] });
    const { container, testKills, exec } = await ownedRedis(db, {
      exporter: redis('sleep infinity', { pid: 'service:db' }),
    });
    const started = await startOf(container);
    const { stdout, stderr } = await testKills();
    expect(await startOf(container), stdout + stderr).not.toBe(started);
    expect(await exec('redis-cli', 'keys', '*')).toBe('order');
  });

  test(
    "is not restarted away after a signal of the owner's, nor in a sidecar that is older than its node",
    LONG,
    async () => {
      const cache = redis('sleep infinity', { network_mode: 'service:db', tmpfs: ['/data'] });
      const { name, container, exec, read } = await ownedRedis(redis(`${SERVER} --save ''`, { scale: 3 }), { cache });
      await docker('restart', container);
      await expect.poll(() => exec('redis-cli', 'set', 'order', 'paid'), SOON).toBe('OK');
      const started = await startOf(`${name}-cache-1`);
      {
        await using cluster = await attachTo(name, folder, ['pause']);
        await docker('kill', '--signal', 'WINCH', container);
        await expect(cluster.nodes[0]?.exhaustMemory?.(AbortSignal.timeout(1000))).rejects.toThrow(
          'cannot send SIGKILL',
        );
      }
      expect([await read(), await startOf(`${name}-cache-1`)]).toEqual(['paid', started]);
    },
  );
});
