/** What faultline may do to nodes follows from what their provider declares, and not from its name. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { sparedFaults } from '../../targets/spared.js';
import { warningsAbout } from '../../targets/warnings.js';
import { clusters } from '../../runner/registry/built-ins.js';
import { ownershipOn } from '../../runner/registry/cluster-facts.js';
import { shellAdvice } from '../../runner/run/keep-running.js';
import { provision, tearDown } from '../../runner/run/record/provision.js';
import { currentPlan } from '../../runner/store/migrate.js';
import type { StoredPlan } from '../../runner/store/schema.js';
import {
  CAPABILITIES,
  type Cluster,
  type ClusterProvider,
  type HostReport,
  type Node,
  type Run,
} from '../../src/internal.js';
import { heedingQuota } from '../../systems/shared/quota.js';
import { partsOf, planRun, useCode } from '../support/implied-target.js';

const OTHER_NAME = 'elsewhere';

/** The deployment and the facts of each built-in provider. */
const PROVIDERS = {
  local: [undefined, 'ours', 'disposable'],
  docker: [undefined, 'ours', 'disposable'],
  ssh: [undefined, 'ours', 'disposable'],
  sim: [undefined, 'ours', 'disposable'],
  compose: [{ compose: ['compose.yaml'] }, 'ours', 'disposable'],
  attach: [{ attach: 'db' }, 'borrowed', 'users'],
  kube: [{ kube: 'shop/db' }, 'borrowed', 'users'],
  at: [{ at: ['a:1', 'b:1', 'c:1'] }, 'out-of-reach', 'users'],
} as const;
type Name = keyof typeof PROVIDERS;
const NAMES = Object.keys(PROVIDERS) as Name[];

const folder = mkdtempSync(join(tmpdir(), 'faultline-ownership-'));
afterAll(() => rmSync(folder, { recursive: true }));

const client = join(folder, 'client.mjs');
writeFileSync(
  client,
  `export const read = (db, key) => 1, write = (db, key, value) => 1, status = (node) => ({});
  export const members = { remove(node) {}, add(node) {} }, compact = (node) => 1, transfer = (leader) => 1;`,
);

/** Puts a provider into the registry until the test ends. */
function register(provider: ClusterProvider): void {
  const table: Record<string, ClusterProvider> = clusters;
  const replaced = table[provider.name];
  table[provider.name] = provider;
  onTestFinished(() => {
    if (replaced === undefined) Reflect.deleteProperty(table, provider.name);
    else table[provider.name] = replaced;
  });
}

const builtIn = (name: Name): ClusterProvider => clusters[name] as ClusterProvider;

/** A plug-in that says nothing about whose its nodes are, or how the user reaches them. */
function undeclared(like: Name, name: string = like): ClusterProvider {
  const provider = { ...builtIn(like), name };
  for (const member of ['ownership', 'pods', 'cleanCommand', 'shellCommand']) Reflect.deleteProperty(provider, member);
  return provider;
}

/** Plans a default run on `cluster`, with the options that suit the built-in provider `like`. */
async function planOn(cluster: string, like: Name, more = {}): Promise<StoredPlan> {
  const [deployment] = PROVIDERS[like];
  const offered = like === 'at' ? [] : Object.keys(CAPABILITIES).filter((name) => name !== 'membership');
  const capabilities = new Map(offered.map((name) => [name, { ok: true, by: 'the test' }]));
  const host = { provider: cluster, facts: [], capabilities } as HostReport;
  const hosts = like === 'ssh' ? { hosts: ['a', 'b', 'c'] } : {};
  if (deployment === undefined) return planRun({ cluster, ...hosts, ...more }, 1, 0, host);
  await useCode({ client });
  const instances = [1, 2, 3].map((i) => ({ service: 'db', label: `db-${i}`, hasClients: true }));
  const deployed = { name: 'db', deployment, instances, spared: sparedFaults(cluster) };
  const faults = like === 'at' ? { nemesis: ['none'] } : {};
  return planRun({ cluster, nodes: 3, deployed, client, ...faults, ...more }, 1, 0, host);
}

/** Provisions no nodes, on a cluster that says nothing but its name and cannot be removed. */
function startRun(plan: StoredPlan, steps: string[] = []): Promise<Run> {
  const parts = partsOf(plan);
  const cluster = {
    provider: plan.cluster,
    nodes: [],
    net: { heal: async () => void steps.push('healed') },
    [Symbol.asyncDispose]: () => Promise.reject(new Error('stuck')),
  };
  const provider = { ...parts.provider, provision: async () => cluster as unknown as Cluster };
  const system = {
    ...parts.system,
    client: { ...parts.system.client, teardown: () => Promise.reject(new Error('no')) },
  };
  const sinks = { runId: 'run', runDir: folder };
  return provision(plan, { ...parts, provider, system }, sinks, new AbortController().signal);
}

async function cleanupOf(plan: StoredPlan): Promise<readonly string[]> {
  const steps: string[] = [];
  const left = await tearDown(await startRun(plan, steps));
  return [...steps, ...left];
}

/** The plan, the guards and the cleanup that a cluster gets. */
async function treatmentOf(cluster: string, like: Name) {
  const plan = await planOn(cluster, like);
  const { system } = partsOf(plan);
  const unnamed = (text = ''): string => text.replaceAll(`the ${OTHER_NAME} cluster`, `the ${like} cluster`);
  const refusal = ({ message }: Error): string => unnamed(message);
  const command = plan.command.replace(/ --cluster \S+/, '');
  // The reasons name the cluster.
  const leftOut = Object.keys(plan.leftOut ?? {});
  return {
    plan: { ...plan, cluster: undefined, command, racesNote: unnamed(plan.racesNote), leftOut },
    controls: (['members', 'compact', 'transfer'] as const).filter((name) => system[name] !== undefined),
    warnings: plan.client === undefined ? [] : warningsAbout(await useCode(plan), cluster),
    eviction: await planOn(cluster, like, { nemesis: ['terminate/evict'] }).then(() => 'allowed', refusal),
    shell: shellAdvice(plan, 'run', 'n2'),
    cleanup: await cleanupOf(plan),
  };
}

describe.each(NAMES)('the provider %s', (name) => {
  const [deployment, processes, data] = PROVIDERS[name];

  it('says whose its nodes are, to the plan and to the run', async () => {
    const plan = await planOn(name, name);
    expect(builtIn(name).ownership?.(deployment)).toEqual({ processes, data });
    expect(plan.ownership).toEqual({ processes, data });
    expect((await startRun(plan)).cluster.ownership).toEqual({ processes, data });
  });

  it('has the same facts in a plan that does not store them', async () => {
    const { ownership, ...older } = await planOn(name, name);
    expect(currentPlan(older).ownership).toEqual(ownership);
  });

  it('gets the same plan, guards and cleanup under another name', async () => {
    register({ ...builtIn(name), name: OTHER_NAME });
    expect(await treatmentOf(OTHER_NAME, name)).toEqual(await treatmentOf(name, name));
  });

  it('passes them on to a plug-in that replaces it and declares nothing', async () => {
    const usual = await treatmentOf(name, name);
    register(undeclared(name));
    expect(await treatmentOf(name, name)).toEqual(usual);
  });
});

it.each([
  ['at', 'users'],
  ['compose', 'disposable'],
] as const)('has the processes of --%s with --start, and its data is %s', (name, data) => {
  const deployment = { ...PROVIDERS[name][0], at: ['localhost:3000'], start: 'npm start' };
  expect(ownershipOn(name, deployment)).toEqual({ processes: 'ours', data });
  register(undeclared(name));
  expect(ownershipOn(name, deployment)).toEqual({ processes: 'ours', data });
});

it('takes the nodes of any other plug-in that declares nothing for its own', () => {
  register(undeclared('docker', OTHER_NAME));
  expect(ownershipOn(OTHER_NAME)).toEqual({ processes: 'ours', data: 'disposable' });
});

it('refuses facts that it does not know', () => {
  register({ ...builtIn('attach'), name: OTHER_NAME, ownership: () => ({ processes: 'borrowed' }) as never });
  expect(() => ownershipOn(OTHER_NAME)).toThrow(/cluster "elsewhere": ownership returned no valid/);
});

it("deletes no member's data because a stored plan calls it disposable", async () => {
  const plan = await planOn('attach', 'attach');
  const edited: StoredPlan = { ...plan, ownership: { processes: 'ours', data: 'disposable' } };
  expect(partsOf(edited).system.members).toBeUndefined();
  expect((await startRun(edited)).cluster.ownership).toEqual(plan.ownership);
  expect(partsOf(await planOn('compose', 'compose')).system.members).toBeDefined();
});

it.each([
  ['compose', 'set up'],
  ['attach', 'refused'],
  ['kube', 'refused'],
  ['at', 'refused'],
] as const)('a known database that is nearly full, on the nodes of %s under another name, is %s', async (like, end) => {
  register({ ...builtIn(like), name: OTHER_NAME });
  const run = await startRun(await planOn(OTHER_NAME, like));
  const nearlyFull = { setting: 'quota', usageAt: async () => ({ used: 99, limit: 100 }) };
  const guarded = heedingQuota({ open: () => Promise.reject(new Error('not opened')) }, nearlyFull);
  const cluster = { ...run.cluster, nodes: [{ name: 'n1' } as Node] };
  const setup = Promise.resolve(guarded.setup?.({ ...run, cluster }, new AbortController().signal));
  expect(
    await setup.then(() => 'set up').catch((error: Error) => (/quota/.test(error.message) ? 'refused' : error)),
  ).toBe(end);
});

const DATA_LEFT = "the run's data was not removed: no";

it.each([
  ['compose', ['the cluster could not be removed: stuck (run faultline clean to try again)']],
  ['at', [DATA_LEFT, 'the cluster could not be removed: stuck (run faultline clean to try again)']],
  ['attach', ['healed', DATA_LEFT, expect.stringContaining('fully restored: stuck (run faultline clean to')]],
  ['kube', ['healed', DATA_LEFT, expect.stringContaining('restored: stuck (run faultline clean with the same --kube')]],
] as const)('says what a failed cleanup of %s leaves behind', async (name, expected) => {
  expect(await cleanupOf(await planOn(name, name))).toEqual(expected);
});
