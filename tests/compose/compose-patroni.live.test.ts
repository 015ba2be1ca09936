// @module-tag long
import { cpSync, mkdtempSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import type { StoredResults } from '../../runner/store/schema.js';
import { composeObstacle } from '../../clusters/docker/testing/compose-images.js';
import { imageVariables } from '../../clusters/docker/testing/stand-in.js';
import { standIn } from '../../clusters/docker/testing/stand-ins/patroni.js';
import { BIN, scratchFolder } from '../support/command.js';
import { longerRuns } from '../support/long-runs.js';

/** The cut lasts more than twice as long as the primary's lease. */
const CUT_PRIMARY = '--nemesis partition/leader --fault-length 22s --time 29s';
const SHORT_LEASE = { PATRONI_TTL: '10' };

const obstacle = await composeObstacle(standIn.base);
const skipped = obstacle === undefined ? '' : ` (skipped: ${obstacle})`;
const scratch = scratchFolder().folder;

async function test(flags: string, variables: Readonly<Record<string, string>>) {
  const cwd = mkdtempSync(join(scratch, 'patroni-'));
  cpSync(join(import.meta.dirname, '../../examples/compose/patroni'), cwd, { recursive: true });
  const argv = `test --compose compose.yaml --seed 1 ${flags}`.trim().split(' ');
  const env = { ...(await imageVariables(standIn)), ...variables };
  const { exitCode, all } = await execa(process.execPath, [BIN, ...argv], { cwd, env, reject: false, all: true });
  const results = () => JSON.parse(readFileSync(join(cwd, 'results/latest/results.json'), 'utf8')) as StoredResults;
  return { exitCode, output: all.replace(/\s+/g, ' '), results };
}

describe.skipIf(obstacle !== undefined)(`PostgreSQL under Patroni${skipped}`, { timeout: 600_000 }, () => {
  it('loses writes at a failover without synchronous_mode, as announced', async () => {
    const { exitCode, output, results } = await test(`${CUT_PRIMARY} --rate 30`, {
      ...SHORT_LEASE,
      SYNCHRONOUS_MODE: 'false',
    });
    expect(exitCode, output).toBe(1);
    expect(output).toContain('Nodes: pg1, pg2, pg3 (');
    expect(output).toContain('Nodes without clients: etcd1, etcd2, etcd3');
    expect(output).toContain('Patroni fails over within 12 s. A failover can lose acknowledged writes');
    expect(output).not.toContain('example-password');
    expect(results().checkers.find(({ name }) => name === 'append')?.valid, output).toBe(false);
  });
});

// The casebook has a run with the default faults, in a setup that avoids a bug of this version.
longerRuns(obstacle, () => {
  it('Patroni with synchronous_mode is valid through a failover', { timeout: 900_000 }, async () => {
    const { exitCode, output } = await test(`${CUT_PRIMARY} --rate 30`, SHORT_LEASE);
    expect(exitCode, output).toBe(0);
    expect(output).toMatch(/ VALID .* \d+ failovers? /);
  });
});
