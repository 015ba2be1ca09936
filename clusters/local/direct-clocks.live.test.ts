import { spawnSync } from 'node:child_process';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { wallClock, type Cluster, type Node } from '../../src/internal.js';
import { clockSupport } from '../shared/clocks/node-clock.js';
import { isOff, readClocks } from './testing/clock.js';
import { Folder, logOf, nodeAt, PROGRAM, provisionTest } from './testing/cluster.js';
import { eventually } from './testing/sockets.js';

const support = clockSupport();
const why = !support.ok ? support.why : process.arch === 'x64' ? undefined : `not on ${process.arch}`;
const whyNoEtcd = why ?? (spawnSync('etcd', ['--version']).status === 0 ? undefined : 'etcd is not installed');

let folder: Folder;
let cluster: Cluster;
let node: Node;

beforeEach(async () => {
  folder = await Folder.make();
  cluster = await provisionTest(folder.path, 1, { needs: ['clock'] });
  node = nodeAt(cluster, 0);
});

afterEach(async () => {
  await cluster[Symbol.asyncDispose]();
  await folder[Symbol.asyncDispose]();
});

/** How many seconds the program's clock is ahead, according to the node. */
async function shownSeconds(): Promise<number> {
  return Math.round((((await node.programWallMs?.()) ?? NaN) - wallClock().getTime()) / 1000);
}

describe.skipIf(why !== undefined)(
  `the clock of a program that was started without libfaketime${why === undefined ? '' : ` (skipped: ${why})`}`,
  () => {
    beforeEach(async () => {
      await node.start({
        argv: ['env', '-u', 'LD_PRELOAD', process.execPath, PROGRAM, 'clock', String(node.listen('peer').port)],
        logFile: 'node.log',
      });
      await eventually('the program', async () => (await logOf(node)).includes('ready'));
    });

    it('is set like any other, without affecting the monotonic clock', async () => {
      const before = await readClocks(node);
      for (const offsetMs of [5000, -5000, 250.5, -250, 0]) {
        await node.setClock({ offsetMs });
        expect([offsetMs, await isOff(node, offsetMs)]).toEqual([offsetMs, true]);
      }
      const after = await readClocks(node);
      expect(Math.abs(after.monotonicMs - before.monotonicMs - (after.atMs - before.atMs))).toBeLessThanOrEqual(
        before.errorMs + after.errorMs + 5,
      );
    });

    it('is found behind a launcher, even after a restart', async () => {
      await node.setClock({ offsetMs: -9000 });
      await node.signal('SIGKILL');
      await node.restart();
      await eventually('the program', async () => ((await logOf(node)).match(/ready/g) ?? []).length === 2);
      await eventually('its clock to be wrong', () => isOff(node, -9000));
    });

    it('can be set without resuming a paused program', async () => {
      await node.signal('SIGSTOP');
      await node.setClock({ offsetMs: 7000 });
      expect(await node.state()).toBe('paused');
      await node.signal('SIGCONT');
      expect(await isOff(node, 7000)).toBe(true);
    });
  },
);

it.skipIf(why !== undefined).each([
  ['leaves its process group without libfaketime', 'setsid env -u LD_PRELOAD'],
  ['loads libfaketime without its settings', 'env -u FAKETIME_TIMESTAMP_FILE'],
  ['has a libfaketime setting of its own', 'env FAKETIME=+0'],
])('shifts the clock of a server that %s', async (_, launcher) => {
  const server = [process.execPath, PROGRAM, 'clock', String(node.listen('peer').port)];
  await node.start({ argv: ['sh', '-c', `${launcher} "$@" & wait`, 'sh', ...server], logFile: 'node.log' });
  await eventually('the program', async () => (await logOf(node)).includes('ready'));
  await node.setClock({ offsetMs: 60_000 });
  expect([await isOff(node, 60_000), await shownSeconds()]).toEqual([true, 60]);
});

describe.skipIf(whyNoEtcd !== undefined)(
  `the clock of a program in Go${whyNoEtcd === undefined ? '' : ` (skipped: ${whyNoEtcd})`}`,
  () => {
    const url = (port: string): string => `http://${node.listen(port).host}:${node.listen(port).port}`;

    /** Uses etcd's Date header, which has a resolution of one second. */
    async function aheadSeconds(): Promise<number> {
      const response = await fetch(`${url('client')}/version`);
      await response.text();
      return (Date.parse(response.headers.get('date') ?? '') - wallClock().getTime()) / 1000;
    }

    async function serves(): Promise<boolean> {
      const response = await fetch(`${url('client')}/v3/kv/put`, {
        method: 'POST',
        body: JSON.stringify({ key: 'aw==', value: 'dg==' }),
      }).catch(() => undefined);
      return response?.ok === true;
    }

    async function expectAhead(seconds: number): Promise<void> {
      expect(Math.abs((await aheadSeconds()) - seconds)).toBeLessThan(20);
      expect(Math.abs((await shownSeconds()) - seconds)).toBeLessThan(20);
      expect(await serves()).toBe(true);
    }

    it('is set while it serves, can be read back, and stays skewed across a restart', async () => {
      const argv = [
        'etcd',
        '--name=n1',
        `--data-dir=${node.dataDir}`,
        `--listen-client-urls=${url('client')}`,
        `--advertise-client-urls=${url('client')}`,
        `--listen-peer-urls=${url('peer')}`,
        `--initial-advertise-peer-urls=${url('peer')}`,
        `--initial-cluster=n1=${url('peer')}`,
      ] as const;
      await node.start({ argv, logFile: 'node.log' });
      await eventually('etcd', serves);
      await expectAhead(0);
      for (const seconds of [3600, -3600, 0, 3600]) {
        await node.setClock({ offsetMs: seconds * 1000 });
        await expectAhead(seconds);
      }
      await node.signal('SIGKILL');
      await node.restart();
      await eventually('etcd', serves);
      await expectAhead(3600);
      await node.setClock({ offsetMs: 0 });
      await expectAhead(0);
      expect(cluster.unexpectedExits()).toEqual([]);
    });
  },
);
