// @module-tag waiting
import { execa, type Options } from 'execa';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, it } from 'vitest';
import { hostsObstacle, TestHosts } from '../../clusters/ssh/testing/hosts.js';
import { RunFolder } from '../../runner/store/run-folder.js';
import { realClock, waitUntil } from '../../src/internal.js';

/**
 * Runs the command against hosts that each have an sshd. Every test has its own hosts, so the tests can run
 * concurrently; they spend most of their time waiting.
 */
const BIN = fileURLToPath(new URL('../../bin/faultline.js', import.meta.url));
const results = mkdtempSync(join(tmpdir(), 'faultline-ssh-results-'));
const obstacle = hostsObstacle();
const clock = realClock();
afterAll(() => rmSync(results, { recursive: true, force: true }));

if (obstacle !== undefined)
  process.stderr.write(`tests/other-nodes/ssh.live.test.ts: what needs hosts behind ssh is skipped: ${obstacle}\n`);

function faultline(hosts: TestHosts, argv: readonly string[], options: Options = {}) {
  const [file, ...args] = hosts.around(process.execPath, BIN, ...argv);
  return execa(file, args, { reject: false, timeout: 200_000, killSignal: 'SIGKILL', stdin: 'ignore', ...options });
}

/** A run of three nodes; its name is that of its folder. */
function test(hosts: TestHosts, name: string, ...argv: readonly string[]) {
  return faultline(hosts, [
    'test',
    '--cluster',
    'ssh',
    ...hosts.options(),
    '--results',
    results,
    '--name',
    name,
    ...argv,
  ]);
}

async function folderOf(name: string): Promise<string> {
  return waitUntil(
    `the run ${name}`,
    () => {
      const runs = existsSync(join(results, name))
        ? readdirSync(join(results, name)).filter((entry) => existsSync(join(results, name, entry, 'run.json')))
        : [];
      return runs[0] === undefined ? undefined : join(results, name, runs[0]);
    },
    { clock, timeoutMs: 60_000 },
  );
}

async function idOf(name: string): Promise<string> {
  return (JSON.parse(readFileSync(join(await folderOf(name), 'run.json'), 'utf8')) as { readonly id: string }).id;
}

/** Returns when a partition is in force. */
async function partition(name: string): Promise<void> {
  const history = join(await folderOf(name), 'history.ndjson');
  await waitUntil(
    'a partition',
    () => existsSync(history) && /"nemesis\/partition","type":"info","f":"start"/.test(readFileSync(history, 'utf8')),
    { clock, timeoutMs: 90_000 },
  );
}

describe.skipIf(obstacle !== undefined)(
  `hosts behind ssh${obstacle === undefined ? '' : ` (skipped, ${obstacle})`}`,
  { timeout: 240_000, concurrent: true },
  () => {
    it('run etcd with sudo and an ssh agent over a breaking connection, collect logs, leave nothing', async () => {
      await using hosts = await TestHosts.start();
      const argv = [
        'test',
        '--cluster',
        'ssh',
        '--hosts',
        hosts.names('fl-admin').join(),
        '--ssh-known-hosts',
        join(hosts.folder, 'known_hosts'),
        '--results',
        results,
        '--name',
        'etcd',
      ];
      const run = faultline(
        hosts,
        [
          ...argv,
          '--system',
          'etcd',
          '--workload',
          'register',
          '--nemesis',
          'partition/one-node,kill,pause',
          '--schedule',
          'independent',
          '--time',
          '15s',
          '--seed',
          '3',
        ],
        { env: await hosts.agent() },
      );
      await partition('etcd');
      const host = hosts.hosts[0];
      expect(host === undefined ? 0 : await hosts.breakConnections(host)).toBeGreaterThan(0);
      const { exitCode, stderr } = await run;
      expect([exitCode, stderr], String(stderr)).toEqual([0, expect.stringContaining('VALID')]);
      const folder = await folderOf('etcd');
      expect(readFileSync(join(folder, 'runner.log'), 'utf8')).toContain('connected again');
      expect(
        readdirSync(join(folder, 'nodes')).map(
          (node) => readFileSync(join(folder, 'nodes', node, 'log', 'etcd.log'), 'utf8').length > 0,
        ),
      ).toEqual([true, true, true]);
      expect(await hosts.leftovers(await idOf('etcd'))).toEqual([]);
    });

    it.each([
      ['stale-paxos', '--bug local-read --fail-fast --time 60s', 1, /stale read/i],
      ['correct-paxos', '--time 10s', 0, /VALID/],
    ])('run the bundled service: %s', { tags: 'essential', concurrent: false }, async (name, flags, expected, said) => {
      await using hosts = await TestHosts.start();
      const argv = `--nemesis partition/one-node,kill --schedule independent --seed 3 ${flags}`.split(' ');
      const { exitCode, stderr } = await test(hosts, name, ...argv);
      expect([exitCode, stderr]).toEqual([expected, expect.stringMatching(said)]);
      expect(await hosts.leftovers(await idOf(name))).toEqual([]);
    });

    it('cut and hold single requests, with sudo for only a few commands', { tags: 'long' }, async () => {
      await using hosts = await TestHosts.start();
      const run = 'test --cluster ssh --system etcd --workload register --nemesis request --time 10s --seed 3'.split(
        ' ',
      );
      run.push('--name', 'requests');
      const { exitCode, stderr } = await faultline(hosts, [...run, ...hosts.options('fl-admin'), '--results', results]);
      expect([exitCode, stderr]).toEqual([0, expect.stringContaining('VALID')]);
      const history = readFileSync(join(await folderOf('requests'), 'history.ndjson'), 'utf8');
      expect(history).toMatch(/"[1-9]\d* messages? cut on/);
      expect(history).toMatch(/"[1-9]\d* messages? held on/);
      expect(await hosts.leftovers(await idOf('requests'))).toEqual([]);
    });

    it('show that the local reads of etcd are stale', { tags: 'long' }, async () => {
      await using hosts = await TestHosts.start();
      const { exitCode, stderr } = await test(
        hosts,
        'stale',
        '--system',
        'etcd',
        '--bug',
        'serializable-reads',
        '--nemesis',
        'partition/one-node',
        '--time',
        '10s',
        '--seed',
        '3',
      );
      expect([exitCode, stderr]).toEqual([1, expect.stringContaining('INVALID')]);
      const { privateDir = '' } = RunFolder.open(await folderOf('stale')).run();
      expect(readdirSync(join(privateDir, 'nodes', 'n1', 'data', 'etcd'))).toEqual(['member']);
    });

    it.skipIf(spawnSync('etcd', ['--version']).status !== 0)(
      'have their clocks moved for etcd too, which asks the kernel for the time',
      { tags: 'long' },
      async () => {
        await using hosts = await TestHosts.start();
        const { exitCode, stderr } = await test(
          hosts,
          'clocks',
          '--system',
          'etcd',
          '--nemesis',
          'clock/bump',
          '--workload',
          'register',
          '--time',
          '12s',
          '--seed',
          '9',
        );
        expect([exitCode, stderr]).toEqual([0, expect.stringContaining('VALID')]);
        const history = readFileSync(join(await folderOf('clocks'), 'history.ndjson'), 'utf8');
        expect(history).toMatch(/"nemesis\/clock".*"effect":{"observed":true,"evidence":"n\d: seen: -?\d{4,} ms"}/);
      },
    );

    it(
      'undo everything by themselves when the controller is killed, and clean finds nothing',
      { tags: 'long' },
      async () => {
        await using hosts = await TestHosts.start();
        const run = test(hosts, 'killed', '--nemesis', 'partition', '--time', '100s', '--rate', '20', '--seed', '3');
        await partition('killed');
        const id = await idOf('killed');
        expect((await hosts.leftovers(id)).length).toBeGreaterThan(0);
        run.kill('SIGKILL');
        await run;
        await waitUntil('hosts as they were', async () => (await hosts.leftovers(id)).length === 0, {
          clock,
          timeoutMs: 90_000,
          intervalMs: 1000,
        });
        expect((await faultline(hosts, ['clean', '--cluster', 'ssh', ...hosts.options(), '--run', id])).stdout).toMatch(
          /^removed the nodes' files of run .*$/,
        );
      },
    );

    it(
      'support kills without root and through a jump host, and report missing capabilities',
      { tags: 'long' },
      async () => {
        await using hosts = await TestHosts.start();
        const nodes = hosts.names('fl-plain');
        const access = [
          '--cluster',
          'ssh',
          '--hosts',
          nodes.join(),
          '--ssh-jump',
          nodes[0] ?? '',
          ...hosts.options().slice(2),
        ];
        const { exitCode, stderr } = await faultline(hosts, [
          'test',
          ...access,
          '--results',
          results,
          '--name',
          'plain',
          '--workload',
          'counter',
          '--nemesis',
          'kill/one',
          '--time',
          '10s',
          '--rate',
          '30',
          '--seed',
          '1',
        ]);
        expect([exitCode, stderr]).toEqual([0, expect.stringContaining('VALID')]);
        expect(await hosts.leftovers(await idOf('plain'))).toEqual([]);
        expect(String((await faultline(hosts, ['doctor', ...access])).stdout).replace(/\s+/g, ' ')).toMatch(
          /cannot cut directed links .*not root, and sudo failed/,
        );
      },
    );

    it('end the run as void when the keeper of one is killed, and nothing is left', { tags: 'long' }, async () => {
      await using hosts = await TestHosts.start();
      // The link agent runs as root, so the user cannot signal it. It must heal the links by itself.
      const run = test(
        hosts,
        'void',
        '--hosts',
        hosts.names('fl-admin').join(),
        '--nemesis',
        'partition',
        '--time',
        '100s',
        '--rate',
        '20',
        '--seed',
        '3',
      );
      await partition('void');
      const id = await idOf('void');
      process.kill(Number(readFileSync(`/var/tmp/faultline-${id}-n2/keeper`, 'utf8').split(':')[0]), 'SIGKILL');
      const { exitCode, stderr } = await run;
      expect([exitCode, stderr]).toEqual([255, expect.stringContaining('its keeper has exited')]);
      expect(await hosts.leftovers(id)).toEqual([]);
    });

    it('are refused without a prompt if their keys are unknown', async () => {
      await using hosts = await TestHosts.start(2);
      const right = readFileSync(join(hosts.folder, 'known_hosts'), 'utf8')
        .trim()
        .split('\n')
        .map((line) => line.split(' '));
      const swapped = right.map(([name], i) => [name, ...(right[1 - i] ?? []).slice(1)].join(' '));
      const revoked = right.map(([, ...key]) => ['@revoked', '*', ...key].join(' '));
      const ask = async (name: string, lines: readonly string[]): Promise<string> => {
        const known = join(results, name);
        writeFileSync(known, lines.map((line) => `${line}\n`).join(''));
        return String(
          (await faultline(hosts, ['doctor', '--cluster', 'ssh', ...hosts.options().slice(0, -1), known])).stdout,
        ).replace(/\s+/g, ' ');
      };
      const [unknown, changed, withdrawn] = await Promise.all([
        ask('unknown', []),
        ask('changed', swapped),
        ask('revoked', [...right.map((words) => words.join(' ')), ...revoked]),
      ]);
      expect(unknown).toMatch(/root@10\.79\.0\.\d: its key \(SHA256:\S+\) is not known.*ssh-keyscan/);
      expect(changed).toMatch(/its key \(SHA256:\S+\) differs from the one in .*changed:\d.*ssh-keygen -R/);
      expect(withdrawn).toMatch(/its key \(SHA256:\S+\) is revoked in .*revoked:\d/);
    });

    it(
      'give a system its fixed ports, unless one is in use or two hosts are the same machine',
      { tags: 'long' },
      async () => {
        await using hosts = await TestHosts.start(2);
        const beacon = fileURLToPath(new URL('../fixtures/beacon/adapter.mjs', import.meta.url));
        const argv = ['--system', 'beacon', '--nodes', '2', '--nemesis', 'none', '--time', '2s', '--plugin', beacon];
        const fixed = await test(hosts, 'fixed', ...argv);
        expect(fixed.exitCode, String(fixed.stderr)).toBe(0);
        const command = ['test', '--cluster', 'ssh', ...hosts.options(), '--results', results, ...argv];
        const taken = await faultline(hosts, command, { env: { BEACON_PORT: '22' } });
        expect(taken.stderr).toContain("the adapter's port 22 is in use");
        const twins = [hosts.names('root')[0], hosts.names('fl-admin')[0]].join();
        expect((await test(hosts, 'twins', ...argv, '--hosts', twins)).stderr).toMatch(
          /own\s+address.*same\s+machine/s,
        );
      },
    );

    it('run the nodes that a client file starts', { tags: 'long' }, async () => {
      await using hosts = await TestHosts.start(1);
      const client = fileURLToPath(new URL('../../examples/adapter/kv-client.mjs', import.meta.url));
      const { exitCode, stderr } = await test(hosts, 'own', '--client', client, '--nemesis', 'none', '--time', '2s');
      expect(exitCode, String(stderr)).toBe(0);
    });

    it('report missing programs and how to install them', { tags: 'long' }, async () => {
      await using hosts = await TestHosts.start(2, { without: ['/usr/bin/etcd', '/usr/sbin/nft'] });
      const run = (nemesis: string) =>
        test(hosts, 'lacking', '--system', 'etcd', '--nodes', '2', '--nemesis', nemesis, '--time', '3s');
      const [cut, killed] = await Promise.all([run('partition'), run('kill')]);
      expect([cut.exitCode, cut.stderr]).toEqual([
        254,
        expect.stringMatching(/root@10\.79\.0\.1: .*nft.*\n +Install nftables \(apt-get install nftables\)/),
      ]);
      const remedy = /Install it on that host \(on Debian: apt-get install etcd-server\)/.source;
      const notInstalled = new RegExp(/n\d \(root@10\.79\.0\.\d\): cannot start etcd.*\n +/.source + remedy);
      expect([killed.exitCode, killed.stderr]).toEqual([255, expect.stringMatching(notInstalled)]);
    });
  },
);
