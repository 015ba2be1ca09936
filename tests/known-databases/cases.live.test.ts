// @module-tag heavy
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { composeObstacle } from '../../clusters/docker/testing/compose-images.js';
import { condaObstacle, imageVariables } from '../../clusters/docker/testing/stand-in.js';
import { standIn as dqlite } from '../../clusters/docker/testing/stand-ins/dqlite.js';
import { standIn as minio } from '../../clusters/docker/testing/stand-ins/minio.js';
import { standIn as mongo } from '../../clusters/docker/testing/stand-ins/mongo.js';
import { standIn as nomad } from '../../clusters/docker/testing/stand-ins/nomad.js';
import { standIn as redis } from '../../clusters/docker/testing/stand-ins/redis.js';
import { BIN, scratchFolder } from '../support/command.js';
import { COMPOSE_CASES, ROOT } from '../support/doc-commands.js';

const obstacle = (await composeObstacle()) ?? (await condaObstacle());
const skipped = obstacle === undefined ? '' : ` (skipped: ${obstacle})`;
const { folder } = scratchFolder();
const node = execa({ cwd: ROOT, env: { FAULTLINE_RESULTS: folder }, reject: false, all: true });
/** The load of a default run alone can last 15 minutes. */
const DEFAULT_RUNS = { tags: 'long', timeout: 1_800_000 };

describe.skipIf(obstacle !== undefined)(`the casebook${skipped}`, { timeout: 600_000 }, () => {
  it(
    'finds that MongoDB loses writes at one cut with w=1, and none with w=majority',
    { tags: 'essential' },
    async () => {
      const load = '--time 14s --concurrency 36 --liveness-bound 30s --seed 1';
      const cut = `--nemesis partition/leader --fault-length 8s ${load}`.split(' ');
      const env = await imageVariables(mongo);
      const { exitCode, all } = await node({
        env,
      })`node ${BIN} test --suite examples/cases/mongodb-w1/suite.yaml ${cut}`;
      expect(exitCode, all).toBe(0);
      expect(all).toMatch(/invalid, as expected +unsafe/);
      expect(all).toMatch(/valid +safe.* failover/);
    },
  );

  it.each([
    ['accepts If-Match for a deleted object', '--workload deleted-objects', 1, 'broken: If-Match'],
    ['keeps its other promises', '--workload object-store', 0, 'VALID'],
  ])('a single MinIO server %s', { tags: 'essential' }, async (_, workload, expected, said) => {
    const test = 'test --compose examples/cases/minio-abandoned-overwrite/single.yaml';
    const argv = `${test} ${workload} --nemesis abandon --time 12s --seed 1`;
    const { exitCode, all } = await node({ env: await imageVariables(minio) })`node ${BIN} ${argv.split(' ')}`;
    expect(exitCode, all).toBe(expected);
    expect(all).toContain(said);
  });

  it('finds that Redis Cluster loses writes at one cut, and none without failover', { tags: 'long' }, async () => {
    const argv = 'test --suite examples/cases/redis-cluster/suite.yaml --nemesis partition/leader'.split(' ');
    const env = await imageVariables(redis);
    const { exitCode, all } = await node({ env })`node ${BIN} ${argv} --fault-length 10s --time 15s --seed 1`;
    expect(exitCode, all).toBe(0);
    expect(all).toMatch(/invalid, as expected +unsafe/);
  });

  it(
    'finds half a transaction in a sharded MongoDB with readConcern=local, and names the shards',
    { tags: 'long' },
    async () => {
      const test = 'test --compose examples/cases/mongodb-sharded-local/compose.yaml --workload list-append';
      const argv = `${test} -o readConcern=local --promise snapshot-isolation --nemesis none --seed 1`.split(' ');
      const { exitCode, all } = await node({ env: await imageVariables(mongo) })`node ${BIN} ${argv}`;
      expect(exitCode, all).toBe(1);
      expect(all).toMatch(/These transactions span shards: (east|west) held/);
      expect(all).toMatch(/Use\s+readConcern=snapshot/);
    },
  );

  it.each(COMPOSE_CASES)('the case %s', DEFAULT_RUNS, async (name) => {
    const { exitCode, all } = await node`node dist/bench/cases.js ${name}`;
    expect(exitCode, all).toBe(0);
  });

  it.each([
    ['nomad', 'register', nomad],
    ['nomad', 'lock', nomad],
    ['dqlite', 'list-append', dqlite],
  ])('the example of %s keeps its promise with %s', DEFAULT_RUNS, async (name, workload, standIn) => {
    const files = `--compose examples/compose/${name}/compose.yaml --client examples/compose/${name}/client.mjs`;
    const argv = `test ${files} --workload ${workload} --nemesis partition,pause`.split(' ');
    const { exitCode, all } = await node({ env: await imageVariables(standIn) })`node ${BIN} ${argv}`;
    expect(exitCode, all).toBe(0);
    expect(all).toMatch(/\d failover/);
  });

  it.each([
    ['--workload register', 0, 'VALID'],
    ['--workload register -o readPreference=nearest', 0, 'sequential'],
    ['--workload list-append', 0, 'snapshot isolation'],
    // Without --time, the run could end at a longer cycle, before the first write skew.
    ['--workload list-append --promise serializable --nemesis none --time 20s', 1, 'write skew'],
    ['--workload bank', 0, 'VALID'],
  ])('MongoDB with %s exits with %i', DEFAULT_RUNS, async (flags, expected, said) => {
    const argv = `test --compose examples/cases/mongodb-w1/compose.yaml ${flags}`.split(' ');
    const { exitCode, all } = await node({ env: await imageVariables(mongo) })`node ${BIN} ${argv}`;
    expect(exitCode, all).toBe(expected);
    expect(all).toContain(said);
  });

  it.each([
    '--workload set',
    '--workload counter',
    '--workload register',
    '--workload register -o readConcern=majority',
    '--workload multi-register',
    '--workload bank',
  ])('a sharded MongoDB is valid with %s while chunks move', { tags: 'long' }, async (flags) => {
    const test = 'test --compose examples/cases/mongodb-sharded-local/compose.yaml --nemesis admin --time 20s';
    const { exitCode, all } = await node({
      env: await imageVariables(mongo),
    })`node ${BIN} ${`${test} ${flags}`.split(' ')}`;
    expect(exitCode, all).toBe(0);
  });

  it.each([
    ['snapshot', 'snapshot isolation'],
    ['local', 'no snapshot across shards'],
  ])('a sharded MongoDB is valid under faults with readConcern=%s', DEFAULT_RUNS, async (concern, said) => {
    const test = 'test --compose examples/compose/mongodb/compose.yaml --workload list-append';
    const argv = `${test} -o readConcern=${concern}`;
    const { exitCode, all } = await node({ env: await imageVariables(mongo) })`node ${BIN} ${argv.split(' ')}`;
    expect(exitCode, all).toBe(0);
    expect(all).toContain(said);
  });
});
