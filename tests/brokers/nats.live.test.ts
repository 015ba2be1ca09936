// @module-tag long
import { execa } from 'execa';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, it } from 'vitest';
import { EXIT } from '../../src/internal.js';
import { faultline } from '../support/command.js';
import { repeatIfUnknown } from '../support/repeat.js';

const BIN = fileURLToPath(new URL('../../bin/faultline.js', import.meta.url));
const results = mkdtempSync(join(tmpdir(), 'faultline-nats-'));
afterAll(() => rmSync(results, { recursive: true, force: true }));

/** The reason for skipping the tests on a real cluster, if any. */
const obstacle =
  process.platform !== 'linux'
    ? 'who dials can only be told on Linux'
    : spawnSync('nats-server', ['--version']).status === 0
      ? undefined
      : 'there is no nats-server on the PATH; on Debian: apt-get install nats-server';

describe.skipIf(obstacle !== undefined)(
  `NATS JetStream${obstacle === undefined ? '' : ` (skipped: ${obstacle})`}`,
  () => {
    it('replicates a stream under partitions on relays without a false alarm', async () => {
      const argv = [
        'test',
        '--system',
        'nats',
        '--links',
        'relays',
        '--workload',
        'set',
        '--nemesis',
        'partition/one-node',
        '--nodes',
        '3',
        '--time',
        '8s',
        '--fault-length',
        '2s',
        '--seed',
        '3',
        '--results',
        results,
        '--name',
        'real',
      ];
      const ran = await execa(process.execPath, [BIN, ...argv], {
        reject: false,
        timeout: 100_000,
        killSignal: 'SIGKILL',
        all: true,
      });
      expect(ran.exitCode, ran.all).toBe(0);
      const { checkers } = JSON.parse(readFileSync(join(results, 'real/latest/results.json'), 'utf8')) as {
        readonly checkers: readonly { readonly name: string; readonly details?: { readonly effective?: number } }[];
      };
      expect(ran.all).toMatch(/stayed deleted[^]*3 replicas agree/);
      expect(checkers.find(({ name }) => name === 'coverage')?.details?.effective).toBeGreaterThan(0);
    }, 120_000);

    it.each(['log', 'queue'])(
      'keeps exactly-once+fifo in the workload %s without faults',
      { timeout: 200_000 },
      async (workload) => {
        const flags = `--workload ${workload} --promise exactly-once+fifo --nodes 1 --nemesis none --call-timeout 30s`;
        const ran = await repeatIfUnknown(2, (time) =>
          faultline('test', '--system', 'nats', ...flags.split(' '), '--results', results, '--time', time),
        );
        expect(ran.exitCode, ran.stdout + ran.stderr).toBe(EXIT.valid);
      },
    );
  },
);
