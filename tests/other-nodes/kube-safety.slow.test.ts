// @module-tag own-process
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { parse } from 'yaml';
import { databaseHints } from '../../runner/registry/built-ins.js';
import { survey } from '../../clusters/kube/examine.js';
import { Kubectl } from '../../clusters/kube/kubectl.js';
import { watchRoom } from '../../clusters/kube/memory.js';
import { requireProbes } from '../../clusters/kube/network-policy.js';
import { isEndedTunnel } from '../../clusters/kube/restore.js';
import { roleOf } from '../../clusters/kube/rights.js';
import { select } from '../../clusters/kube/selection.js';
import { tunnelPod } from '../../clusters/kube/tunnel.js';
import { hintOf } from '../../src/errors.js';
import { CLAIM, CONFIG, PGDATA, pod, POSTGRES } from '../support/kube-pods.js';

/** Two pods, as far as they differ from a PostgreSQL with a claim at its data folder. */
interface World {
  readonly owner?: string;
  readonly container?: object;
  readonly spec?: object;
  /** What the database's container shows. */
  readonly mounts?: readonly string[];
  readonly folders?: readonly string[];
  readonly links?: Readonly<Record<string, string>>;
  readonly open?: readonly string[];
  readonly usedMiB?: number;
  readonly execError?: string;
  /** The other resources that may be read. */
  readonly resources?: Readonly<Record<string, object>>;
}

let world: World = {};
vi.mock('execa', () => ({ execa: async () => printing(JSON.stringify(CONFIG)) }));
beforeEach(() => {
  vi.spyOn(Kubectl.prototype, 'run').mockImplementation(async (args, input = '') => answerTo(args, input));
});

const printing = (stdout: string) => ({ exitCode: 0, stdout, stderr: '' });
const failing = (stderr: string) => ({ exitCode: 1, stdout: '', stderr });

function answerTo(args: readonly string[], input: string) {
  const { owner = 'StatefulSet/db', container, spec, execError } = world;
  if (args.includes('exec')) return execError === undefined ? printing(insideOf(args)) : failing(execError);
  if (input !== '')
    return printing(
      input
        .match(/AccessReview/g)
        ?.fill('true')
        .join(' ') ?? '{}',
    );
  const containers = [{ ...POSTGRES, ...container }];
  const items = ['db-0', 'db-1'].map((name) => pod(name, owner, { containers, ...spec }));
  const resources: World['resources'] = { pods: { items }, ...world.resources };
  const found = resources[args.at(-1)?.replace(/.*namespaces\/shop\//, '') ?? ''];
  return found === undefined ? failing('Error from server (Forbidden): no') : printing(JSON.stringify(found));
}

function insideOf(args: readonly string[]): string {
  const { mounts = [PGDATA], folders = [PGDATA], links = {}, open = [], usedMiB = 40 } = world;
  if (args.includes('cat')) return `anon ${usedMiB * 2 ** 20}\nfile 999999999\nshmem 0\n`;
  return [
    ...folders.map((path) => `folder\t${path}\t${path}`),
    ...Object.entries(links).map(([link, target]) => `link\t${link}\t${target}`),
    ...open.map((path) => `lrwx------ 1 999 999 64 Jan  1 00:00 /proc/1/fd/7 -> ${path}`),
    ...['/', ...mounts].map((path) => `30 20 8:1 /x ${path.replace(' ', '\\040')} rw - ext4 /dev/sda1 rw`),
  ].join('\n');
}

function selectIn(scenario: World) {
  world = scenario;
  return select({ kube: 'shop/db', databases: databaseHints() });
}

/** The faults that a plan can have, and the reasons against the others. */
async function faultsIn(scenario: World) {
  const { capabilities } = await survey(await selectIn(scenario), { helperImage: 'helper' });
  const names = ['links', 'pause', 'kill', 'terminate'] as const;
  const reasons = names.map((name) => capabilities.get(name)).map((each) => (each?.ok === false ? each.why : ''));
  return { faults: names.filter((name) => capabilities.get(name)?.ok).join(' '), why: reasons.join('\n') };
}

const claimAt = (mountPath: string, more = {}) => ({ volumeMounts: [{ name: 'data', mountPath, ...more }] });
const volume = (kind: string): World => ({ spec: { volumes: [{ name: 'data', [kind]: {} }] } });
const listing = (kind: string, item: object): World => ({ resources: { [kind]: { items: [item] } } });
const startingWith = (step: string): World => ({ container: { command: ['sh', '-c', `${step}; exec postgres`] } });
const limited = (memory: string): World => ({ container: { resources: { limits: { memory } } } });

function program(image: string, ...open: readonly string[]): World {
  const container = { image, ports: [{ containerPort: 4000 }], ...claimAt('/data') };
  return { container, mounts: ['/data'], folders: image === 'redis' ? ['/data'] : [], open };
}

function withoutShell(...args: readonly string[]): World {
  const container = { image: 'etcd', command: ['etcd'], args, ...claimAt('/data') };
  return { container, execError: 'exec: "sh": executable file not found in $PATH' };
}

function subPathFrom(fieldPath: string): World {
  const env = [{ name: 'PART', valueFrom: { fieldRef: { fieldPath } } }];
  return { container: { env, ...claimAt(PGDATA, { subPathExpr: '$(PART)' }) } };
}

function withEmptyDir(mountPath: string): World {
  return {
    container: { volumeMounts: [...POSTGRES.volumeMounts, { name: 'other', mountPath }] },
    spec: { volumes: [CLAIM, { name: 'other', emptyDir: {} }] },
    mounts: [PGDATA, mountPath],
  };
}

const ABOVE = { container: claimAt('/var/lib/postgresql'), mounts: ['/var/lib/postgresql', PGDATA] };
const ALL = 'links pause kill terminate';

describe('a pod', () => {
  it.each<[string, World]>([
    ['a claim at its data folder', {}],
    ['a claim above it, and no VOLUME', { ...ABOVE, mounts: ['/var/lib/postgresql'] }],
    ['a space in its path', { container: claimAt('/my data/'), mounts: ['/my data'], folders: ['/my data/pg'] }],
    ['a folder with its name', subPathFrom('metadata.name')],
    ['logs and scratch files elsewhere', { open: [`${PGDATA}/base/1/2`, '/var/log/pg.log', '/tmp/sort'] }],
    ['statistics in an emptyDir', withEmptyDir(`${PGDATA}/pg_stat_tmp`)],
    ['a liveness probe', { container: { livenessProbe: {} } }],
    ['a command that removes a lock', startingWith(`rm -f ${PGDATA}/postmaster.pid`)],
    ['an exporter', { spec: { containers: [POSTGRES, { name: 'metrics', image: 'postgres-exporter' }] } }],
    ['an append-only file', program('redis', '/data/appendonlydir/appendonly.aof.1.incr.aof')],
    ['an unknown program that writes to its claim', program('store', '/data/000003.log')],
    ['no shell, but a claim exactly at its data folder', withoutShell('--data-dir=/data')],
    ['enough free memory', limited('384Mi')],
  ])('gets all faults with %s', async (_, scenario) => {
    expect(await faultsIn(scenario)).toMatchObject({ faults: ALL });
  });

  it.each<[string, World, string]>([
    ["the image's VOLUME below its claim", ABOVE, `VOLUME of its image (${PGDATA})`],
    ['a claim only for backups', { container: claimAt('/var/lib/backups'), mounts: ['/var/lib/backups'] }, PGDATA],
    ['a VOLUME inside its data folder', { mounts: [PGDATA, `${PGDATA}/base`] }, `${PGDATA}/base`],
    ['a link to a log outside', { links: { [`${PGDATA}/pg_wal`]: '/tmp/x' } }, '/tmp/x'],
    ['an open log outside', { open: [`${PGDATA}/base/1/2`, '/tmp/wal/0001'] }, '/tmp/wal'],
    ['its real data beside an old folder', { open: ['/tmp/pg/base/1/2'] }, '/tmp/pg'],
    ['a command that empties its folder', startingWith(`rm -rf ${PGDATA}/*`), 'may remove'],
    ['no append-only file', program('redis', '/data/nodes.conf'), 'only in memory'],
    ['an unknown program that only logs to its claim', program('store', '/data/store.log'), 'no data folder'],
    ['no shell, and a claim above its data folder', withoutShell('--data-dir=/data/etcd'), 'exactly at /data/etcd'],
    ['no shell, and its log elsewhere', withoutShell('--data-dir=/data', '--wal-dir=/wal'), 'exactly at /wal'],
    ['no shell, and no named folder', withoutShell(), 'name no data folder'],
    ['a container that cannot be entered', { execError: 'error: timed out' }, 'timed out'],
  ])('is never stopped with %s', async (_, scenario, reason) => {
    const { faults, why } = await faultsIn(scenario);
    expect([faults, why]).toEqual(['links pause', expect.stringContaining(reason)]);
  });

  const claim = (more: object) => listing('persistentvolumeclaims', { metadata: { name: 'data-db-0', ...more } });
  const changed = { metadata: { uid: 'StatefulSet/db' }, status: { updateRevision: 'next' } };
  const preStop = { exec: { command: ['sh', '-c', 'rm -rf $PGDATA'] } };
  const cache = { name: 'cache', image: 'redis', restartPolicy: 'Always' };

  it.each<[string, World]>([
    ['an emptyDir', volume('emptyDir')],
    ['an emptyDir (/wal)', { ...withEmptyDir('/wal'), links: { [`${PGDATA}/pg_wal`]: '/wal/pg' } }],
    ['an ephemeral volume', volume('ephemeral')],
    ['a hostPath', volume('hostPath')],
    ['a volume that may not persist', volume('csi')],
    ['a subPathExpr', subPathFrom('metadata.uid')],
    ['a claim that is being deleted', claim({ deletionTimestamp: '2020-01-01T00:00:00Z' })],
    ['a claim that the pod owns', claim({ ownerReferences: [{ uid: 'db-0' }, { uid: 'db-1' }] })],
    ['a template that has changed', listing('statefulsets', changed)],
    ['a preStop hook', { container: { lifecycle: { preStop } } }],
    ['the container cache', { spec: { initContainers: [cache] } }],
  ])('is killed but never deleted with %s', async (reason, scenario) => {
    const { faults, why } = await faultsIn(scenario);
    expect([faults, why]).toEqual(['links pause kill', expect.stringContaining(reason)]);
  });

  it.each<[string, World, string]>([
    ['liveness probe', { ...ABOVE, container: { ...ABOVE.container, livenessProbe: { httpGet: {} } } }, ''],
    ['liveness probe', { ...ABOVE, container: { ...ABOVE.container, livenessProbe: { tcpSocket: {} } } }, 'links'],
    ['operator', { ...volume('ephemeral'), owner: 'Cluster/db' }, ''],
  ])('with data at risk gets no fault after which its %s might stop it', async (reason, scenario, expected) => {
    const { faults, why } = await faultsIn(scenario);
    expect([faults, why]).toEqual([expected, expect.stringContaining(reason)]);
  });

  it.each<World>([
    limited('192Mi'),
    limited('2e8'),
    limited('214748364800m'),
    { ...limited('2Gi'), usedMiB: 1900 },
    { spec: { resources: { limits: { memory: '256Mi' } } } },
  ])('gets no helpers without room for them: %j', async (scenario) => {
    const { faults, why } = await faultsIn(scenario);
    expect([faults, why]).toEqual(['terminate', expect.stringContaining('need 256 MiB to be free')]);
  });

  it('loses its helpers when its program grows', async () => {
    const { kubectl, targets } = await selectIn({ ...limited('384Mi'), usedMiB: 250 });
    const watching = watchRoom(kubectl, () => targets[0]!, new AbortController().signal);
    await expect(watching).rejects.toThrow('db-0 now uses 250 MiB of its 384 MiB');
  });

  it("is not cleaned up only because it has faultline's label", async () => {
    const { pod: mine } = (await selectIn({})).targets[0]!;
    const tunnel = tunnelPod(mine, 'run', { helperImage: 'helper' });
    const metadata = { ...mine.metadata, ...tunnel.metadata, creationTimestamp: '2020-01-01T00:00:00Z' };
    expect(isEndedTunnel({ ...mine, metadata })).toBe(false);
    expect(isEndedTunnel({ ...mine, metadata, spec: { containers: tunnel.spec.containers } })).toBe(true);
  });
});

describe('an operator', () => {
  const set = { metadata: { uid: 'StatefulSet/db', ownerReferences: [{ kind: 'MariaDB', name: 'shop' }] } };

  it.each<[string | undefined, World]>([
    [undefined, {}],
    ['Cluster/db', { owner: 'Cluster/db' }],
    ['MariaDB/shop', listing('statefulsets', set)],
  ])('is recognized by what it owns: %s', async (operator, scenario) => {
    expect((await selectIn(scenario)).targets[0]?.operator).toBe(operator);
  });

  const custom = { spec: { bootstrap: { recovery: { database: 'orders', secret: { name: 'mine' } } } } };

  it.each([
    ['db-app', 'app', {}],
    ['mine', 'orders', { 'clusters/db': custom }],
  ])('such as CloudNativePG has the login in the Secret %s', async (name, POSTGRES_DB, cluster) => {
    const secret = { data: { username: btoa('app'), password: btoa('hunter2-and-more') } };
    const resources = { ...cluster, [`secrets/${name}`]: secret };
    const { settings, targets } = await selectIn({ owner: 'Cluster/db', resources });
    const env = settings.envOf(targets[0]!.pod, targets[0]!.container);
    expect(env).toEqual({ POSTGRES_USER: 'app', POSTGRES_PASSWORD: 'hunter2-and-more', POSTGRES_DB });
    expect(settings.passwords()).toContain('hunter2-and-more');
    expect(roleOf('shop', settings)).toContain(`resources: [secrets], verbs: [get], resourceNames: ['${name}']`);
  });
});

describe('probes', () => {
  const adviceIn = async (scenario: World, received = 0) => {
    const net = { probe: async () => [{ from: 'n1', to: 'n2', received }] as never };
    return requireProbes(net, await selectIn(scenario)).catch(hintOf);
  };
  const policy = (spec: object) => listing('networkpolicies', { metadata: { name: 'db' }, spec });

  it('that arrive need no policy', async () => {
    expect(await adviceIn({}, 1)).toBeUndefined();
  });

  it('that are blocked get a policy for the same pods and directions, which closes nothing', async () => {
    const spec = { podSelector: { matchExpressions: [{ key: 'app', operator: 'Exists' }] }, policyTypes: ['Egress'] };
    const [, manifest = ''] = String(await adviceIn(policy(spec))).split('\n\n');
    const egress = [{ to: [{ podSelector: {} }], ports: [{ protocol: 'UDP', port: 7999 }] }];
    expect(parse(manifest)).toHaveProperty('spec', { ...spec, egress });
  });

  it('get a warning against the policy if none is known to select the pods', async () => {
    const advice = await adviceIn(policy({ podSelector: { matchLabels: { app: 'other' } } }));
    expect(advice).toContain('by itself it blocks all other traffic');
  });
});
