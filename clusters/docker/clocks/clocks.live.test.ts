import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { realClock, waitUntil, wallClock, type Node } from '../../../src/internal.js';
import { connectEngine } from '../engine/connect.js';
import { engineObstacle, provisioned, type Provisioned } from '../testing/engine.js';

const obstacle = await engineObstacle();

describe.skipIf(obstacle !== undefined)(
  `the clock of a program in a container${obstacle === undefined ? '' : ` (skipped: ${obstacle})`}`,
  () => {
    let made: Provisioned;
    let node: Node;

    beforeAll(async () => {
      made = await provisioned({ needs: ['clock'], packages: ['etcd-server'] });
      const [first] = made.cluster.nodes;
      if (first === undefined) throw new Error('no node');
      node = first;
    }, 600_000);

    afterAll(async () => {
      await made[Symbol.asyncDispose]();
    }, 60_000);

    const url = (): string => `http://${node.endpoint('client').host}:${node.endpoint('client').port}`;

    async function serves(): Promise<boolean> {
      const response = await fetch(`${url()}/v3/kv/put`, {
        method: 'POST',
        body: JSON.stringify({ key: 'aw==', value: 'dg==' }),
      }).catch(() => undefined);
      return response?.ok === true;
    }

    const untilItServes = async (): Promise<boolean> =>
      waitUntil('etcd', serves, { clock: realClock(), timeoutMs: 60_000, intervalMs: 50 });

    /** Checks both etcd's Date header and the time that the node reports. */
    async function expectAhead(seconds: number): Promise<void> {
      const response = await fetch(`${url()}/version`);
      await response.text();
      for (const shown of [Date.parse(response.headers.get('date') ?? ''), await node.programWallMs?.()])
        expect(Math.abs(((shown ?? NaN) - wallClock().getTime()) / 1000 - seconds)).toBeLessThan(30);
      expect(await serves()).toBe(true);
    }

    it('moves for a Go program too, while it serves and across a restart', async () => {
      const [peer, client] = [node.listen('peer').port, node.listen('client').port];
      await node.start({
        argv: [
          'etcd',
          '--name=n1',
          `--data-dir=${node.dataDir}/etcd`,
          `--listen-client-urls=http://0.0.0.0:${client}`,
          `--advertise-client-urls=http://127.0.0.1:${client}`,
          `--listen-peer-urls=http://0.0.0.0:${peer}`,
          `--initial-advertise-peer-urls=http://127.0.0.1:${peer}`,
          `--initial-cluster=n1=http://127.0.0.1:${peer}`,
        ],
        logFile: 'node.log',
      });
      await untilItServes();
      for (const seconds of [3600, -3600, 0, 3600]) {
        await node.setClock({ offsetMs: seconds * 1000 });
        await expectAhead(seconds);
      }
      await node.signal('SIGKILL');
      await node.restart();
      await untilItServes();
      await expectAhead(3600);
      await node.setClock({ offsetMs: 0 });
      await expectAhead(0);
      expect(made.cluster.unexpectedExits()).toEqual([]);
    }, 180_000);

    it('needs no further container once it is prepared, also after a restart', async () => {
      const { docker } = await connectEngine();
      const helpers = async (): Promise<string[]> => {
        const filters = { name: [`${made.runId}-n1-clock`] };
        return (await docker.listContainers({ filters })).map(({ Id }) => Id);
      };
      await node.signal('SIGKILL');
      await node.restart();
      await untilItServes();
      expect(await helpers()).toEqual([]);
      await node.prepareClock?.();
      const prepared = await helpers();
      expect(prepared).toHaveLength(1);
      await expectAhead(0);
      await node.setClock({ offsetMs: 3_600_000 });
      await expectAhead(3600);
      expect(await helpers()).toEqual(prepared);
      await node.setClock({ offsetMs: 0 });
    }, 120_000);

    it('is set by libfaketime if that reaches it', async () => {
      await node.signal('SIGKILL');
      await node.start({ argv: ['sleep', '600'], logFile: 'sleep.log' });
      await node.setClock({ offsetMs: 3_600_000 });
      expect(await node.programWallMs?.()).toBeCloseTo(wallClock().getTime() + 3_600_000, -5);
      expect(
        Math.abs(Number((await node.exec(['date', '+%s'])).stdout) - wallClock().getTime() / 1000 - 3600),
      ).toBeLessThan(30);
    }, 120_000);

    it('is read again after a shell has executed a program that libfaketime does not reach', async () => {
      const go = `${node.dataDir}/go`;
      const server = `http.createServer((_, response) => response.end()).listen(${node.listen('client').port})`;
      const script = `until [ -e ${go} ]; do sleep 0.05; done; unset LD_PRELOAD; exec node -e "$0"`;
      await node.signal('SIGKILL');
      await node.setClock({ offsetMs: 0 });
      await node.start({ argv: ['sh', '-c', script, server], logFile: 'late.log' });
      await node.setClock({ offsetMs: 3_600_000 });
      await node.exec(['touch', go]);
      await untilItServes();
      const hoursAhead = (ms = NaN): number => Math.abs(Math.round((ms - wallClock().getTime()) / 3_600_000));
      const served = async (): Promise<number> =>
        hoursAhead(Date.parse((await fetch(url())).headers.get('date') ?? ''));
      expect([await served(), hoursAhead(await node.programWallMs?.())]).toEqual([0, 0]);
      await expect.poll(served).toBe(1);
    }, 120_000);

    it('lets a program sleep until a monotonic deadline, as Python does', async () => {
      await node.signal('SIGKILL');
      await node.start({
        argv: ['python3', '-c', 'import time\nwhile True:\n  time.sleep(0.01)\n  print("slept", flush=True)'],
        logFile: 'python.log',
      });
      for (const offsetMs of [0, 300_000, -300_000]) {
        await node.setClock({ offsetMs });
        const slept = async (): Promise<number> =>
          (await readFile(join(node.logDir, 'python.log'), 'utf8').catch(() => '')).split('slept').length;
        const before = await slept();
        await expect.poll(slept, { timeout: 60_000 }).toBeGreaterThan(before + 3);
      }
      expect(made.cluster.unexpectedExits()).toEqual([]);
    }, 200_000);
  },
);
