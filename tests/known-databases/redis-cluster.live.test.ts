import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import type { StoredResults } from '../../runner/store/schema.js';
import { composeObstacle } from '../../clusters/docker/testing/compose-images.js';
import { imageVariables } from '../../clusters/docker/testing/stand-in.js';
import { standIn as redis } from '../../clusters/docker/testing/stand-ins/redis.js';
import { BIN, scratchFolder } from '../support/command.js';
import { ROOT } from '../support/doc-commands.js';

const { folder } = scratchFolder();
const node = execa({ cwd: ROOT, env: { FAULTLINE_RESULTS: folder }, reject: false });

async function test(flags: string, env: Record<string, string>) {
  const { exitCode, stdout, stderr } = await node({ env })`node ${BIN} test --json --seed 1 ${flags.split(' ')}`;
  expect(stdout, stderr).not.toBe('');
  const { results } = JSON.parse(stdout) as { results: StoredResults };
  const checker = (name: string) => results.checkers.find((one) => one.name === name);
  return { exitCode, results, checker };
}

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
    const failures = (checker('admin')?.anomalies ?? []).map(({ message }) => message).join('\n');
    // Kills can leave a key at both ends of a move. No slot moves after that, so the verdict may be unknown.
    const exitCodes = failures.includes('keeps both copies') ? [0, 2] : [0];
    expect(exitCodes, `${results.headline}\n${failures}`).toContain(exitCode);
    expect(checker('lost')?.valid).toBe(true);
    expect(failures).toContain('has not finished moving');
  });
});
