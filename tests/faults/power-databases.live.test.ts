// @module-tag long
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { namespaces } from '../../clusters/local/namespaces/enclosure.js';
import { powerSupport } from '../../clusters/local/namespaces/power-layer.js';
import { EXIT } from '../../src/internal.js';
import { faultline, scratchFolder } from '../support/command.js';
import { longerRuns } from '../support/long-runs.js';
import { repeatIfUnknown } from '../support/repeat.js';

const { folder } = scratchFolder();

/** The file that shows that a system is installed, and its Debian package. */
const INSTALLED = {
  etcd: ['/usr/bin/etcd', 'etcd-server'],
  mariadb: ['/usr/sbin/mariadbd', 'mariadb-server'],
  postgres: ['/usr/lib/postgresql', 'postgresql'],
  redis: ['/usr/bin/redis-server', 'redis-server'],
} as const;
type System = keyof typeof INSTALLED;

function obstacleOf(system: System): string | undefined {
  for (const support of [() => namespaces.support(), powerSupport]) {
    const found = support();
    if (!found.ok) return found.why;
  }
  const [path, name] = INSTALLED[system];
  return existsSync(path) ? undefined : `${system} is not installed; on Debian: apt-get install ${name}`;
}

async function test(system: System, flags: string) {
  const argv = ['--system', system, ...flags.split(' '), '--results', folder];
  const { command, exitCode, stdout, stderr } = await faultline('test', ...argv);
  const history = (): string => readFileSync(join(folder, 'latest/history.ndjson'), 'utf8');
  return { command, exitCode, text: (stdout + stderr).replace(/\s+/g, ' '), history };
}

describe.each<[System, string, string, string]>([
  ['mariadb', 'set', '-o flush=2', '-o flush=1'],
  ['postgres', 'append', '-o synchronousCommit=off', '-o synchronousCommit=on'],
])('one %s server under power failures', { timeout: 600_000 }, (system, workload, unsafe, safe) => {
  const obstacle = obstacleOf(system);
  // A cut right after a sync loses nothing, so the run needs several.
  const flags = `--nodes 1 --nemesis power --fault-length 200ms --workload ${workload} --seed 1`;
  const cut = (option: string) => repeatIfUnknown(12, (time) => test(system, `${flags} ${option} --time ${time}`));

  it(`loses acknowledged writes with ${unsafe}`, async ({ skip }) => {
    skip(obstacle !== undefined, obstacle);
    const run = await cut(unsafe);
    expect(run.exitCode, run.text).toBe(EXIT.invalid);
    expect(run.text).toMatch(new RegExp(`was acknowledged at .* power cut at .* use ${safe}`));
  });

  it(`keeps them with ${safe}`, async ({ skip }) => {
    skip(obstacle !== undefined, obstacle);
    const run = await cut(safe);
    expect(run.exitCode, run.text).toBe(0);
  });
});

/** Systems with settings that promise to survive. Select one by its title: -t 'postgres --nodes 3'. */
const SAFE: readonly (readonly [System, string])[] = [
  ['postgres', '--nodes 1 --workload append --time 15s'],
  ['postgres', '--nodes 3 --workload append --time 20s'],
  ['mariadb', '--nodes 1 --workload set --time 25s'],
  ['etcd', '--nodes 3 --workload register --time 20s'],
  ['redis', '--nodes 1 -o fsync=always --time 10s'],
];
const SEEDS = Array.from({ length: Number(process.env['POWER_RUNS'] ?? 20) }, (_, i) => i + 1);

for (const [system, flags] of SAFE)
  longerRuns(obstacleOf(system), () => {
    it(`${system} ${flags} survives power failures`, { timeout: SEEDS.length * 300_000 }, async () => {
      for (const seed of SEEDS) {
        const { exitCode, text, history } = await test(system, `${flags} --nemesis power --seed ${seed}`);
        expect(exitCode, text).toBe(0);
        // With one node, every cut hits all of them.
        for (const kind of flags.includes('--nodes 1') ? ['mid-update'] : ['mid-update', 'all'])
          expect(history(), kind).toContain(`"kind":"${kind}"`);
      }
    });
  });
