import { execa } from 'execa';
import { spawnSync } from 'node:child_process';
import { chmodSync, copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, it } from 'vitest';
import type { DoctorFinding } from '../../commands/doctor/finding.js';
import type { StoredResults } from '../../runner/store/schema.js';
import { namespaceObstacle, OWN_USER, titled } from '../../clusters/shared/links/testing/obstacle.js';

const BIN = fileURLToPath(new URL('../../bin/faultline.js', import.meta.url));
const SYSTEM = [
  '--plugin',
  fileURLToPath(new URL('../fixtures/gossip/adapter.mjs', import.meta.url)),
  '--system',
  'gossip',
  '--links',
  'relays',
];
const BEACON = [
  '--plugin',
  fileURLToPath(new URL('../fixtures/beacon/adapter.mjs', import.meta.url)),
  '--system',
  'beacon',
];
const folder = mkdtempSync(join(tmpdir(), 'faultline-links-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function run(command: readonly [string, ...string[]]) {
  return execa(command[0], command.slice(1), {
    cwd: folder,
    reject: false,
    timeout: 110_000,
    killSignal: 'SIGKILL',
    env: { FAULTLINE_DEBUG: '', TMPDIR: folder },
  });
}

const faultline = (...argv: readonly string[]) => run([process.execPath, BIN, ...argv]);

async function runTest(name: string, argv: readonly string[], path = process.env['PATH'], as: readonly string[] = []) {
  const common = ['--rate', '20', '--seed', '1', '--results', name];
  const { exitCode, stderr } = await run([
    'env',
    `PATH=${path}`,
    ...as,
    process.execPath,
    BIN,
    'test',
    ...argv,
    ...common,
  ]);
  const read = (file: string): string => readFileSync(join(folder, name, 'latest', file), 'utf8');
  return {
    exitCode,
    stderr,
    results: JSON.parse(read('results.json')) as StoredResults,
    history: read('history.ndjson'),
    read,
  };
}

const test = (tells: string) =>
  runTest(tells, [...SYSTEM, '-o', `tells=${tells}`, '--nemesis', 'partition,slow', '--time', '8s']);

/** Returns doctor's findings about the links. */
async function links(
  tells: string,
  command: readonly [string, ...string[]] = [process.execPath, BIN],
): Promise<DoctorFinding | undefined> {
  const { stdout } = await run([...command, 'doctor', '--json', ...SYSTEM, '-o', `tells=${tells}`]);
  return stdout
    .split('\n')
    .map((line) => JSON.parse(line) as DoctorFinding)
    .find(({ check }) => check === 'links');
}

describe.concurrent('on relays, nodes that tell each other where they are', () => {
  it('pass if they announce the address that goes through the links', async () => {
    const { exitCode, stderr } = await test('announced');
    expect(exitCode, stderr).toBe(0);
  }, 120_000);

  it.skipIf(process.platform !== 'linux')(
    'get an unknown verdict from test and check if they announce their real ports',
    { tags: 'long' },
    async () => {
      const { exitCode, results } = await test('real');
      expect([exitCode, results.kind, results.cause]).toEqual([
        2,
        'coverage',
        expect.stringMatching(
          /^n\d is connected to n\d at 127\.0\.0\.1:\d+, which bypasses the links.* announcedBy\(node, 'peer'/,
        ),
      ]);
      expect(results.cause).toContain("needs: ['addresses']");
      const again = await faultline('check', join(folder, 'real/latest'));
      expect([again.exitCode, again.stdout + again.stderr]).toEqual([
        2,
        expect.stringMatching(/n\d\s+is\s+connected\s+to\s+n\d/),
      ]);
    },
  );

  it.skipIf(process.platform !== 'linux')(
    'are found by doctor, which names the address to use',
    { tags: 'long', timeout: 300_000 },
    async () => {
      expect(await links('announced')).toMatchObject({ status: 'ok' });
      expect(await links('real')).toMatchObject({
        status: 'failed',
        detail: expect.stringMatching(/^n\d is connected to n\d at 127\.0\.0\.1:\d+/) as string,
        remedy: expect.stringContaining("announcedBy(node, 'peer', run.cluster.nodes)") as string,
      });
      expect(await links('nothing')).toMatchObject({
        status: 'failed',
        detail: expect.stringMatching(/sent nothing .* and had no direct connections/) as string,
      });
    },
  );
});

it.skipIf(process.platform !== 'linux').concurrent(
  'connections that last an instant make the verdict unknown, also if the client has a native module',
  { timeout: 120_000 },
  async () => {
    const adapter = fileURLToPath(new URL('../fixtures/gossip/native-adapter.mjs', import.meta.url));
    const argv = [...SYSTEM.with(1, adapter), '-o', 'pokes=n1', '--nemesis', 'partition', '--time', '5s'];
    const { exitCode, stderr, results, history } = await runTest('pokes', argv);
    expect([exitCode, results.troubles], stderr).toEqual([2, []]);
    expect(history).toMatch(/"detours":\[\{"from":"n\d","to":"n1","address":"127\.0\.0\.1:\d+"/);
  },
);

const ORDINARY_USER = ['--map-user=1000', '--map-group=1000'];

it.skipIf(spawnSync('unshare', [...ORDINARY_USER, 'true']).status !== 0).concurrent(
  'the nodes of an ordinary user keep the use of setuid programs, and partitions without an impact do not count',
  { timeout: 120_000 },
  async () => {
    const privileged = join(folder, 'env');
    copyFileSync('/usr/bin/env', privileged);
    chmodSync(privileged, 0o4755);
    const argv = [...SYSTEM, '-o', `through=${privileged}`, '--nemesis', 'partition,slow', '--time', '8s'];
    const { exitCode, stderr, results, read } = await runTest('setuid', argv, undefined, ['unshare', ...ORDINARY_USER]);
    expect([exitCode, results.troubles], stderr).toEqual([2, []]);
    expect(results.cause).toContain(`could not be watched, because they run ${privileged}`);
    expect(read('nodes/n1/log/gossip.log').match(/(?<=NoNewPrivs:\s)\d/g)).toEqual(['1', '0']);
  },
);

const obstacle = namespaceObstacle();

describe.skipIf(obstacle !== undefined)(
  titled('with packets and no peer ports', obstacle),
  { timeout: 120_000, concurrent: true },
  () => {
    /** A PATH on which nft, iptables and Python act as if they were not installed. */
    function barePath(): string {
      const bin = mkdtempSync(join(folder, 'bin-'));
      for (const tool of ['nft', 'iptables', 'python3'])
        writeFileSync(join(bin, tool), '#!/bin/sh\nexit 127\n', { mode: 0o755 });
      return `${bin}:${process.env['PATH']}`;
    }
    const PARTITION = [...BEACON, '--nemesis', 'partition', '--time', '5s'];

    it('iproute2 alone cuts UDP, which counts as evidence', async () => {
      const { exitCode, stderr, history } = await runTest('udp', PARTITION, barePath());
      expect(exitCode, stderr).toBe(0);
      expect(history).toContain('"by":"ip rule"');
      expect(history).toMatch(/[1-9]\d* chunks of traffic (held|were blocked)/);
    });

    it('the verdict is unknown if only probes cross the links', { tags: 'long' }, async () => {
      const { exitCode, results } = await runTest('silent', [...PARTITION, '-o', 'silent=true'], barePath());
      expect([exitCode, results.cause]).toEqual([2, expect.stringContaining('sent nothing over the links')]);
    });
  },
);

/**
 * A private network namespace whose default route leads to a router that does not exist. Only 192.0.2.0/24 is local.
 */
const ALONE = [
  'ip link set lo up',
  'ip link add out type bridge',
  'ip addr add 192.0.2.77/24 dev out',
  'ip link set out up',
  'ip route add default via 192.0.2.1',
  'exec "$@"',
].join(' && ');
const alone = (...command: readonly string[]): [string, ...string[]] => [
  'unshare',
  ...OWN_USER,
  '--net',
  'sh',
  '-c',
  ALONE,
  'sh',
  ...command,
];
const canBeAlone = spawnSync('unshare', alone('true').slice(1)).status === 0;

const skipped = canBeAlone ? '' : ' (skipped: it takes a network of its own)';

it.skipIf(!canBeAlone).concurrent(
  `an alias that is dialled without its proxy is found by doctor, and is no neighbour's address${skipped}`,
  { tags: 'long' },
  async () => {
    expect(await links('alias', alone(process.execPath, BIN))).toMatchObject({
      status: 'failed',
      detail: expect.stringMatching(/^n\d is connected to n\d at 198\.51\.100\.\d:\d+/) as string,
      remedy: expect.stringContaining('node.alias.proxy') as string,
    });
  },
);
