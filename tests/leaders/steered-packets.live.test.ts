// @module-tag long
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { composeImages, composeObstacle } from '../../clusters/docker/testing/compose-images.js';
import { engineObstacle } from '../../clusters/docker/testing/engine.js';
import { startProject } from '../../clusters/docker/testing/running-project.js';
import { hostsObstacle, TestHosts } from '../../clusters/ssh/testing/hosts.js';
import { raceIn } from '../../src/history/race.js';
import { BIN, scratchFolder } from '../support/command.js';
import { longerRuns } from '../support/long-runs.js';

const ETCD = join(import.meta.dirname, '../../examples/compose/etcd/compose.yaml');
const SLOW = 300_000;
const { folder } = scratchFolder();
const env = { ...process.env };
const noEngine = await engineObstacle();
const noCompose = await composeObstacle();

/** Runs a sequence with restarts. The system must be valid, and a chosen node must win an election. */
async function expectSteered(
  name: string,
  flags: readonly string[],
  around = (...argv: string[]) => argv as readonly string[],
) {
  const options = `test --schedule second-winner --rate 30 --seed 1 --name ${name}`.split(' ');
  const [file = '', ...args] = around(process.execPath, BIN, ...options, '--results', folder, ...flags);
  const { exitCode, all } = await execa(file, args, { env, reject: false, all: true, stdin: 'ignore', timeout: SLOW });
  expect(exitCode, all).toBe(0);
  const races = readFileSync(join(folder, name, 'latest/history.ndjson'), 'utf8')
    .trim()
    .split('\n')
    .flatMap((line) => raceIn((JSON.parse(line) as { readonly value: unknown }).value) ?? []);
  expect(
    races.some(({ elections }) => elections.won > 0),
    JSON.stringify(races),
  ).toBe(true);
}

describe.skipIf(noEngine !== undefined)(`Docker${noEngine === undefined ? '' : ` (skipped: ${noEngine})`}`, () => {
  test('steers the elections of Paxos', { timeout: SLOW }, () =>
    expectSteered('docker', ['--cluster', 'docker', '--nodes', '3', '--time', '20s']),
  );
});

longerRuns(noCompose, () => {
  beforeAll(async () => void Object.assign(env, await composeImages()));

  test('the elections of a copied etcd are steered', () =>
    expectSteered('copy', ['--compose', ETCD, '--workload', 'register', '--time', '40s']));

  test('the elections of an attached etcd are steered, and it is left as it was found', async () => {
    const project = await startProject('etcd', [ETCD]);
    onTestFinished(async () => project[Symbol.asyncDispose](), SLOW);
    const before = await project.state();
    await expectSteered('attached', ['--attach', project.name, '--yes-harm-it', '--time', '60s']);
    expect(await project.state()).toEqual(before);
  });
});

longerRuns(hostsObstacle(), () => {
  test('elections on ssh hosts are steered', async () => {
    await using hosts = await TestHosts.start();
    const flags = ['--cluster', 'ssh', ...hosts.options(), '--time', '25s'];
    await expectSteered('ssh', flags, (...argv) => hosts.around(...argv));
  });
});
