// @module-tag long
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { composeImages, composeObstacle } from '../../clusters/docker/testing/compose-images.js';
import { BIN, scratchFolder } from '../support/command.js';
import { longerRuns } from '../support/long-runs.js';

const { folder, file } = scratchFolder();

/** The stand-in does not start as root, so it could not take over a tmpfs on its usual folder. */
const PROJECT = `
services:
  db:
    image: \${POSTGRES_IMAGE}
    environment: { POSTGRES_PASSWORD: secret, PGDATA: /memory/data }
    tmpfs: /memory:size=512m
`;
const REASON = 'db keeps its data on a tmpfs (/memory)';

async function testWith(options: string) {
  const args = ['test', '--compose', file('compose.yaml', PROJECT), ...options.split(' ')];
  return execa(process.execPath, [BIN, ...args], { cwd: folder, env: await composeImages(), reject: false, all: true });
}

longerRuns(await composeObstacle(), () => {
  it('a healthy PostgreSQL on a tmpfs is VALID, because it is never stopped', async () => {
    const { exitCode, all } = await testWith('--time 20s --seed 1');
    expect(exitCode, all).toBe(0);
    expect(all).toContain(`Faults that stop a node are skipped: ${REASON}`);
  });

  it('a power failure is refused, with the reason given once', async () => {
    const { exitCode, all } = await testWith('--nemesis power');
    expect(exitCode, all).toBe(254);
    expect(all.split(`but ${REASON}`)).toHaveLength(2);
  });
});
