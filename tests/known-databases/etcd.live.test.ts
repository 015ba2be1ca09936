// @module-tag long
import { execa } from 'execa';
import { accessSync, constants, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, it } from 'vitest';
import type { RaceRecord } from '../../src/history/race.js';
import { faultline } from '../support/command.js';
import { longerRuns } from '../support/long-runs.js';

const BIN = fileURLToPath(new URL('../../bin/faultline.js', import.meta.url));
const results = mkdtempSync(join(tmpdir(), 'faultline-etcd-'));
afterAll(() => rmSync(results, { recursive: true, force: true }));

/** Whether a program is on PATH. */
function isInstalled(name: string): boolean {
  return (process.env['PATH'] ?? '').split(delimiter).some((folder) => {
    try {
      accessSync(join(folder, name), constants.X_OK);
      return true;
    } catch {
      return false;
    }
  });
}

const present = isInstalled('etcd');

describe.skipIf(!present)(
  `etcd itself${present ? '' : ' (skipped: there is no etcd on PATH; on Debian: apt-get install etcd-server)'}`,
  () => {
    it('runs under partitions on relays without a false alarm', async () => {
      const argv = [
        'test',
        '--system',
        'etcd',
        '--links',
        'relays',
        '--workload',
        'register',
        '--nemesis',
        'partition/one-node',
        '--nodes',
        '3',
        '--time',
        '8s',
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
        readonly checkers: readonly {
          readonly name: string;
          readonly valid: unknown;
          readonly details?: { readonly effective?: number };
        }[];
      };
      expect(checkers.find(({ name }) => name === 'coverage')?.details?.effective).toBeGreaterThan(0);
    }, 120_000);
  },
);

longerRuns(present ? undefined : 'there is no etcd on PATH', () => {
  it('elects the chosen node in at least half of the steered elections, without a false alarm', async () => {
    const argv = 'test --system etcd --workload append --schedule races --time 200s --name races'.split(' ');
    const { exitCode, stdout } = await faultline(...argv, '--results', results);
    expect(exitCode, stdout).toBe(0);
    const elections = readFileSync(join(results, 'races/latest/history.ndjson'), 'utf8')
      .split('\n')
      .filter((line) => line.includes('"scenes"'))
      .map((line) => (JSON.parse(line) as { value: { race: RaceRecord } }).value.race.elections);
    const total = (field: 'tried' | 'won'): number => elections.reduce((sum, each) => sum + each[field], 0);
    expect(total('tried')).toBeGreaterThanOrEqual(3);
    expect(total('won')).toBeGreaterThanOrEqual(total('tried') / 2);
  });
});
