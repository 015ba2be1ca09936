import { mkdtempSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll } from 'vitest';
import type { List, Pod } from '../../clusters/kube/objects.js';
import { TestCluster } from '../../clusters/kube/testing/cluster.js';
import type { FaultEnd } from '../../src/internal.js';
import { BIN, scratchFolder } from './command.js';
import { ROOT, textOf } from './doc-commands.js';

export const ETCD = textOf('examples/kubernetes/etcd.yaml');

/** Starts a cluster for the tests of a group, and returns what they need to use it. */
export function kubeFixture(machines: number) {
  const { folder, file } = scratchFolder();
  let cluster: TestCluster;
  beforeAll(async () => void (cluster = await TestCluster.start(machines)), 900_000);
  afterAll(() => cluster?.[Symbol.asyncDispose](), 300_000);

  /** Starts faultline as a user of the cluster. */
  const start = (user: string, words: string, results = mkdtempSync(join(folder, 'results-'))) => {
    const env = { ...cluster.env(user), FAULTLINE_RESULTS: results, FAULTLINE_PULL: 'never', COLUMNS: '100' };
    const child = execa(process.execPath, [BIN, ...words.split(' ')], { cwd: ROOT, env, reject: false, all: true });
    return { child, latest: join(results, 'latest') };
  };

  const faultline = async (user: string, words: string) => {
    const { child, latest } = start(user, words);
    const { exitCode, all, stdout } = await child;
    const read = (name: string): string => readFileSync(join(latest, name), 'utf8');
    return { exitCode, stdout, text: all.replace(/\s+/g, ' '), latest, read };
  };

  /** Gives a new user the Role that `doctor` prints. */
  const addUser = async (kube: string, name: string, edit = (role: string) => role): Promise<void> => {
    const { stdout } = await faultline('admin', `doctor --kube ${kube} --json`);
    const { role } = JSON.parse(stdout) as { role: string };
    await cluster.addUser(kube.split('/')[0] ?? '', name, edit(role));
  };

  const kubectl = (words: string) => cluster.kubectl(words.split(' '));
  const podsIn = async (namespace: string) =>
    (JSON.parse(await kubectl(`-n ${namespace} get pods -o json`)) as List<Pod>).items;
  return { cluster: () => cluster, folder, file, start, faultline, addUser, kubectl, podsIn };
}

/** The faults of a history that are known to have had an effect, as `nemesis/kind`. */
export function effectiveFaults(history: string): string[] {
  const ends = history.split('\n').filter((line) => line.includes('"effect":'));
  const events = ends
    .map((line) => JSON.parse(line) as { process: string; value: FaultEnd })
    .filter(({ value }) => value.effect.observed);
  return events.map(({ process, value }) => `${process.replace('nemesis/', '')}/${value.kind}`);
}
