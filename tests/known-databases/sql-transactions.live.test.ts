import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it, onTestFinished } from 'vitest';
import { composeImages, composeObstacle } from '../../clusters/docker/testing/compose-images.js';
import { BIN, scratchFolder } from '../support/command.js';
import { longerRuns } from '../support/long-runs.js';
import { mysqlObstacle, startMysql } from '../support/mysql-servers.js';

const { folder } = scratchFolder();
const EXAMPLE = join(import.meta.dirname, '../../examples/compose/postgres/compose.yaml');

async function faultline(argv: readonly string[], env: Readonly<Record<string, string>> = {}) {
  const { exitCode, all } = await execa(process.execPath, [BIN, ...argv], {
    cwd: folder,
    env,
    reject: false,
    all: true,
  });
  return { exitCode, output: all.replace(/\s+/g, ' ') };
}

longerRuns(await composeObstacle(), () => {
  const test = async (flags: string) =>
    faultline(['test', '--compose', EXAMPLE, '--workload', 'list-append', ...flags.split(' ')], await composeImages());
  const SNAPSHOTS = '--nemesis none -o isolation=repeatable-read';

  it('PostgreSQL shows a long fork between its primary and its standby', { timeout: 1_800_000 }, async () => {
    // Only about one transaction in 1,000 is part of one.
    const { exitCode, output } = await test(`${SNAPSHOTS} --time 180s`);
    expect(exitCode, output).toBe(1);
    expect(output).toContain('(G-nonadjacent)');
    expect(output).toContain('Read only at the primary (-o reads=primary)');
  });

  it('PostgreSQL keeps snapshot isolation with all reads at the primary', async () => {
    const { exitCode, output } = await test(`${SNAPSHOTS} -o reads=primary -o asyncCommits=true`);
    expect(exitCode, output).toBe(0);
    expect(output).toContain('all at the primary. That promises snapshot-isolation.');
  });
});

longerRuns(mysqlObstacle, () => {
  it('MySQL loses updates at its default level, and none at the level that the finding names', async () => {
    const { port, stop } = await startMysql();
    onTestFinished(stop);
    const test = ['test', '--at', `127.0.0.1:${port}`, '--workload', 'list-append'];
    const usual = await faultline(test);
    expect(usual.exitCode, usual.output).toBe(1);
    expect(usual.output).toContain("REPEATABLE READ (the server's default). That promises snapshot-isolation.");
    expect(usual.output).toContain('INVALID Lost update');
    expect(usual.output).toContain('(-o isolation=serializable)');
    const cured = await faultline([...test, '-o', 'isolation=serializable']);
    expect(cured.exitCode, cured.output).toBe(0);
  });
});
