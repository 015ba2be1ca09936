// @module-tag long
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import type { StoredPlan } from '../../runner/store/schema.js';
import { composeImages, composeObstacle } from '../../clusters/docker/testing/compose-images.js';
import { BIN, scratchFolder } from '../support/command.js';

const obstacle = await composeObstacle();
const skipped = obstacle === undefined ? '' : ` (skipped: ${obstacle})`;
const cwd = scratchFolder().folder;

/** `reports` has the image of the database and names it, and its command could start a replica. */
const PROJECT = `
services:
  store:
    image: \${REDIS_IMAGE}
    command: [redis-server, --protected-mode, 'no']
  reports:
    image: \${REDIS_IMAGE}
    command: [sh, /reports.sh]
    environment: { REPORTS_HOST: store }
    volumes: ['./reports.sh:/reports.sh']
`;

it.skipIf(obstacle !== undefined)(
  `a client that looks like a replica is dropped, and the run has only the server${skipped}`,
  { timeout: 300_000 },
  async () => {
    writeFileSync(join(cwd, 'compose.yaml'), PROJECT);
    writeFileSync(join(cwd, 'reports.sh'), 'sleep 9999\n');
    const flags = 'test --compose compose.yaml --pull never --nemesis none --time 2s --rate 30 --results results';
    const env = await composeImages();
    const { exitCode, all } = await execa(process.execPath, [BIN, ...flags.split(' ')], {
      cwd,
      env,
      reject: false,
      all: true,
    });
    expect(
      all.split('\n').filter((line) => /^(Nodes|Not nodes|reports)/.test(line)),
      all,
    ).toEqual([
      'Nodes: reports, store (a database, same image); clients connect to port 6379',
      'reports was taken for a node, but only sleeps. Choosing the nodes again.',
      'Nodes: store (a database); clients connect to port 6379',
      'Not nodes: reports (only sleeps)',
    ]);
    expect(exitCode, all).toBe(0);
    const results = join(cwd, 'results');
    const path = readdirSync(results, { recursive: true, encoding: 'utf8' }).find((name) => name.endsWith('plan.json'));
    const plan = JSON.parse(readFileSync(join(results, path ?? ''), 'utf8')) as StoredPlan;
    expect(plan.deployed?.instances).toEqual([{ service: 'store', label: 'store', hasClients: true }]);
  },
);
