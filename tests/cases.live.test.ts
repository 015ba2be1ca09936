import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { composeObstacle } from '../clusters/docker/testing/compose-images.js';
import { condaObstacle, imageVariables } from '../clusters/docker/testing/stand-in.js';
import { standIn as mongo } from '../clusters/docker/testing/stand-ins/mongo.js';
import { standIn as redis } from '../clusters/docker/testing/stand-ins/redis.js';
import { BIN, scratchFolder } from './command.js';
import { ROOT } from './doc-commands.js';
import { longerRuns } from './long-runs.js';

const obstacle = (await composeObstacle()) ?? (await condaObstacle());
const skipped = obstacle === undefined ? '' : ` (skipped: ${obstacle})`;
const { folder } = scratchFolder();
const node = execa({ cwd: ROOT, env: { FAULTLINE_RESULTS: folder }, reject: false, all: true });

describe.skipIf(obstacle !== undefined)(`the casebook${skipped}`, { timeout: 600_000 }, () => {
  it('finds that MongoDB loses writes at one cut with w=1, and none with w=majority', async () => {
    // A linearizable read blocks its client at a cut-off primary. With few clients, all may block before one writes.
    const cut = '--nemesis partition/leader --fault-length 8s --time 14s --concurrency 36 --seed 1'.split(' ');
    const env = await imageVariables(mongo);
    const { exitCode, all } = await node({ env })`node ${BIN} test --suite examples/cases/mongodb-w1/suite.yaml ${cut}`;
    expect(exitCode, all).toBe(0);
    expect(all).toMatch(/invalid, as expected +unsafe/);
    expect(all).toMatch(/valid +safe.* failover/);
  });

  it('finds that Redis Cluster loses writes at one cut, and none without failover', { tags: 'long' }, async () => {
    const argv = 'test --suite examples/cases/redis-cluster/suite.yaml --nemesis partition/leader'.split(' ');
    const env = await imageVariables(redis);
    const { exitCode, all } = await node({ env })`node ${BIN} ${argv} --fault-length 10s --time 15s --seed 1`;
    expect(exitCode, all).toBe(0);
    expect(all).toMatch(/invalid, as expected +unsafe/);
  });
});

longerRuns(obstacle, () => {
  it.each(readdirSync(join(ROOT, 'examples/cases')))('the case %s', { timeout: 1_800_000 }, async (name) => {
    const { exitCode, all } = await node`node dist/bench/cases.js ${name}`;
    expect(exitCode, all).toBe(0);
  });

  it.each([
    ['--workload register', 0, 'VALID'],
    ['--workload register -o readPreference=nearest', 0, 'sequential'],
    ['--workload list-append', 0, 'snapshot isolation'],
    ['--workload list-append --promise serializable --nemesis none', 1, 'write skew'],
    ['--workload bank', 0, 'VALID'],
  ])('MongoDB with %s exits with %i', async (flags, expected, said) => {
    const argv = `test --compose examples/cases/mongodb-w1/compose.yaml ${flags}`.split(' ');
    const { exitCode, all } = await node({ env: await imageVariables(mongo) })`node ${BIN} ${argv}`;
    expect(exitCode, all).toBe(expected);
    expect(all).toContain(said);
  });
});
