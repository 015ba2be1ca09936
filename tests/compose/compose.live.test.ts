// @module-tag waiting
import { cpSync, mkdtempSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, describe, expect, it } from 'vitest';
import type { StoredResults } from '../../runner/store/schema.js';
import { findCompose } from '../../clusters/docker/compose/read/resolve.js';
import { connectEngine } from '../../clusters/docker/engine/connect.js';
import { LABEL } from '../../clusters/docker/labels.js';
import { composeImages, composeObstacle } from '../../clusters/docker/testing/compose-images.js';
import { BIN, scratchFolder } from '../support/command.js';
import { longerRuns } from '../support/long-runs.js';

const ROOT = join(import.meta.dirname, '../..');
const PASSWORD = 'never-stored-7f3a';
const COPY = '--compose compose.yaml';
const CLIENT = '--client client.mjs';
const CUT_PRIMARY = '--plugin cut-master.mjs --nemesis cut-master --time 10s';

const obstacle = await composeObstacle();
const skipped = obstacle === undefined ? '' : ` (skipped: ${obstacle})`;
const scratch = scratchFolder().folder;
const env = { ...process.env, POSTGRES_PASSWORD: PASSWORD, REDIS_PASSWORD: PASSWORD };

beforeAll(async () => {
  if (obstacle === undefined) Object.assign(env, await composeImages());
});

/** A project in its own folder. */
function project(name: string, from = `examples/compose/${name}`): string {
  const folder = mkdtempSync(join(scratch, `${name}-`));
  cpSync(join(ROOT, from), folder, { recursive: true });
  cpSync(join(ROOT, 'examples/redis/cut-master.mjs'), join(folder, 'cut-master.mjs'));
  return folder;
}

/** An example project with the client that `init compose NAME` writes. */
async function withTemplate(name: string, edit = (source: string) => source): Promise<string> {
  const cwd = project(name);
  await faultline(cwd, `init compose ${name}`);
  writeFileSync(join(cwd, 'client.mjs'), edit(readFileSync(join(cwd, 'client.mjs'), 'utf8')));
  return cwd;
}

/** Starts a project as its owner would. */
async function original(cwd: string, ...services: string[]) {
  const compose = await findCompose(env);
  const call = (...args: string[]): Promise<string> => compose(args, { cwd });
  const down = async (): Promise<void> => void (await call('down', '--volumes', '--timeout', '0'));
  await call('up', '--wait', ...services).catch(async (error: unknown) => {
    await down();
    throw error;
  });
  return { call, [Symbol.asyncDispose]: down };
}

const faultline = (cwd: string, line: string) =>
  execa(process.execPath, [BIN, ...line.split(' ')], { cwd, env, reject: false, all: true, timeout: 280_000 });

/** Runs a test, which must leave nothing on the engine and no password in its output or results. */
async function test(cwd: string, verdict: 'valid' | 'invalid', flags: string) {
  const { exitCode, all } = await faultline(cwd, `test --seed 1 --rate 50 ${flags}`);
  expect(exitCode, all).toBe(verdict === 'valid' ? 0 : 1);
  const { docker } = await connectEngine();
  const filters = { label: [`${LABEL.folder}=${cwd}`] };
  expect(await docker.listContainers({ all: true, filters })).toEqual([]);
  expect(await docker.listNetworks({ filters })).toEqual([]);
  expect((await docker.listVolumes({ filters })).Volumes).toEqual([]);
  const stored = (path: string): string => readFileSync(join(cwd, 'results', path), 'utf8');
  const leaks = readdirSync(join(cwd, 'results'), { recursive: true, encoding: 'utf8' }).filter(
    (path) => statSync(join(cwd, 'results', path)).isFile() && stored(path).includes(PASSWORD),
  );
  expect(leaks).toEqual([]);
  expect(all).not.toContain(PASSWORD);
  const results = JSON.parse(stored('latest/results.json')) as StoredResults;
  expect(
    results.faults.some(({ effect }) => effect?.observed),
    all,
  ).toBe(!flags.includes('--nemesis none'));
  return { output: all.replace(/\s+/g, ' '), results, stored };
}

async function monotonicReads(flags: string): Promise<void> {
  const cwd = await withTemplate('postgres', (source) =>
    source.replace(/^\/\/ (?=export const (promise|failover))/gm, ''),
  );
  const { stored } = await test(cwd, 'valid', `${COPY} ${flags} --workload register --time 4s`);
  expect(stored('latest/results.json')).toContain('monotonic-reads');
}

describe.skipIf(obstacle !== undefined)(`a copy${skipped}`, { timeout: 300_000 }, () => {
  it('of etcd is valid without a client file', { tags: 'long' }, async () => {
    const { output } = await test(
      project('etcd'),
      'valid',
      // The node may be the leader. The cut must outlast the election, or no operation succeeds during it.
      `${COPY} --nemesis partition/one-node --time 7s --fault-length 5s --workload register`,
    );
    expect(output).toContain('Nodes: etcd1, etcd2, etcd3');
  });

  // The other tests name their workload, which leaves the watches out.
  it("of Debian's etcd 3.4.23 has watches that miss a delete at the compacted revision", async () => {
    const { output } = await test(project('etcd'), 'invalid', `${COPY} --nemesis none --time 5s`);
    expect(output).toContain('A follower missed a delete');
  });

  it.each([
    ['valid', '*', 0, /followers read \d+ records across [1-9]\d* trim/],
    ['invalid', '0-*', 1, /missed by a follower/],
  ] as const)(
    'of Redis gets followers for a client file with trim, and is %s',
    async (verdict, newId, surplus, words) => {
      const cwd = project('redis');
      const driver = JSON.stringify(join(ROOT, 'node_modules/ioredis/built/index.js'));
      writeFileSync(
        join(cwd, 'compose.yaml'),
        'services: { redis: { image: $REDIS_IMAGE, command: redis-server --protected-mode no } }',
      );
      writeFileSync(
        join(cwd, 'client.mjs'),
        `import driver from ${driver};
      export const connect = ({ host, port }) => new driver.Redis({ host, port, retryStrategy: null });
      export const close = (db) => db.disconnect();
      const STEP = 10n ** 9n;
      const offsetOf = (id) => id.split('-').reduce((ms, serial) => BigInt(ms) * STEP + BigInt(serial));
      const idOf = (offset) => BigInt(offset) / STEP + '-' + (BigInt(offset) % STEP);
      export const log = {
        send: async (db, key, value) => offsetOf(await db.xadd(key, '${newId}', 'value', value)),
        poll: async (db, key, offset) =>
          (await db.xrange(key, idOf(offset), '+')).map(([id, [, value]]) => [offsetOf(id), Number(value)]),
        trim: (db, key, offset) => db.xtrim(key, 'MINID', idOf(BigInt(offset) + ${surplus}n)),
      };`,
      );
      const { output } = await test(cwd, verdict, `${COPY} ${CLIENT} --nemesis none --time 4s`);
      expect(output).toMatch(words);
    },
  );

  it('of etcd is valid under a membership change and a compaction', async () => {
    const cwd = project('etcd');
    await test(cwd, 'valid', `${COPY} --schedule restart-changed --time 25s --workload register`);
    const history = readFileSync(join(cwd, 'results/latest/history.ndjson'), 'utf8');
    expect(history).toContain('a member again, and answering');
    expect(history).toMatch(/"compaction".*"nodes":\["n/);
  });

  it.for([
    ['--schedule failed-join', 'added again, and stopped at once'],
    ['--nemesis members/remove-all-but-one', /removed; members: n\d"/],
  ] as const)('of etcd is valid with %s', { tags: 'long' }, async ([faults, evidence]) => {
    const { stored } = await test(project('etcd'), 'valid', `${COPY} ${faults} --time 30s --workload register`);
    expect(stored('latest/history.ndjson')).toMatch(evidence);
  });

  it('of PostgreSQL has monotonic reads without a client file', { tags: 'long' }, () =>
    monotonicReads('--nemesis pause'),
  );

  it('of Redis is valid with a client file and no faults', { tags: 'long' }, async () => {
    const { output } = await test(await withTemplate('redis'), 'valid', `${COPY} ${CLIENT} --nemesis none --time 2s`);
    expect(output).toContain('Nodes without clients: sentinel x3');
  });

  it('of Redis loses writes if its primary is cut off', { tags: 'long' }, async () => {
    const { results } = await test(project('redis'), 'invalid', `${COPY} --workload set ${CUT_PRIMARY}`);
    expect(results.checkers.find(({ name }) => name === 'lost')?.valid).toBe(false);
  });

  // These two mostly wait for the engine, and neither has an election that a delay could disturb.
  it.concurrent(
    'of a database from a plug-in needs no client file, and can be replayed',
    { tags: 'long' },
    async () => {
      const cwd = project('minikv', 'examples/plugins');
      // Every image of these tests has Node.js. The port is neither published nor exposed.
      const kv = {
        image: '${ETCD_IMAGE}',
        entrypoint: ['/opt/minikv', '/server.mjs', '7411', '0.0.0.0'],
        volumes: ['./minikv-server.mjs:/server.mjs:ro', './minikv:/opt/minikv:ro'],
      };
      writeFileSync(join(cwd, 'minikv'), '#!/bin/sh\nexec node "$@"\n', { mode: 0o755 });
      writeFileSync(join(cwd, 'compose.yaml'), JSON.stringify({ services: { kv } }));
      const { output } = await test(cwd, 'valid', `${COPY} --plugin minikv.mjs --nemesis pause --time 4s`);
      expect(output).toContain('Nodes: kv (a database); clients connect to port 7411');
      const replay = await faultline(cwd, 'replay results/latest');
      expect(replay.exitCode, replay.all).toBe(0);
    },
  );

  it.concurrent(
    'of an awkward project runs with the settings from init, and leaves the original alone',
    { tags: 'long' },
    async () => {
      const cwd = project('awkward', 'tests/fixtures/awkward-project');
      await using running = await original(cwd, 'db');
      const state = (): Promise<string> =>
        running.call(
          'exec',
          '-T',
          'db',
          'sh',
          '-c',
          'redis-cli info | grep -E "run_id|sync_full"; cat /etc/db.conf /data/*/*.aof',
        );
      const before = await state();
      await faultline(cwd, 'init compose');
      const { output, stored } = await test(cwd, 'valid', `${COPY} ${CLIENT} --nemesis kill --time 4s`);
      expect(output).toContain('Nodes: db, replica x2 (');
      expect(JSON.parse(stored('latest/plan.json'))).toMatchObject({ deployed: { database: { name: 'redis' } } });
      expect(output).toContain('Empty in the copy: ./data');
      expect(stored('latest/results.json')).not.toContain('not complete after healing');
      expect(stored('latest/services/exporter-1.log')).toContain('yes');
      expect(await state()).toBe(before);
      // These files belong to root.
      await running.call('exec', '-T', 'db', 'sh', '-c', 'redis-cli config set save ""; rm -r /data/*');
    },
  );
});

longerRuns(obstacle, () => {
  it('copied PostgreSQL has monotonic reads with a client file', () =>
    monotonicReads(`${CLIENT} --nemesis partition/one-node`));

  it('copied etcd is valid with a client file', async () => {
    await test(await withTemplate('etcd'), 'valid', `${COPY} ${CLIENT} --nemesis kill --time 4s`);
  });

  it.each([
    ['valid', '--nemesis none --time 10s'],
    ['invalid', `${CLIENT} ${CUT_PRIMARY}`],
  ] as const)('copied redis is %s with %s', async (verdict, flags) => {
    await test(await withTemplate('redis'), verdict, `${COPY} ${flags}`);
  });
});
