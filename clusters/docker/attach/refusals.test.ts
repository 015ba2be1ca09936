import { describe, expect, test } from 'vitest';
import { databaseHints } from '../../../runner/registry/built-ins.js';
import { engineAddress } from '../engine/address.js';
import type { Engine } from '../engine/connect.js';
import { controllerName } from '../labels.js';
import { NodeAddress } from './addresses.js';
import type { Inspected } from '../inspect.js';
import { projectOf } from './discover.js';
import type { Lock } from './lock.js';
import { refusedFaults, refuseRemote } from './refusals.js';
import { risksOf, watcherWarnings } from './risks.js';

const PROJECT = 'com.docker.compose.project';
const DATA = { Type: 'volume', Name: 'data', Source: '/volumes/data', Destination: '/data', RW: true };
const EXITED = { Status: 'exited', Running: false, ExitCode: 0 };

type Changes = Partial<Record<'Labels' | 'Config' | 'State' | 'HostConfig' | 'NetworkSettings' | 'Mounts', object>>;

/** A running Redis of the project "shop", with a name such as `db-1`. */
function container(name: string, changes: Changes = {}): Inspected {
  const Labels = {
    [PROJECT]: 'shop',
    'com.docker.compose.service': name.replace(/-\d+$/, ''),
    'com.docker.compose.config-hash': 'hash',
    app: 'db',
    ...changes.Labels,
  };
  const network = { NetworkID: 'net', IPAddress: '192.0.2.2', MacAddress: '02:00:00:00:00:02' };
  return {
    Id: name,
    Name: `/shop-${name}`,
    Config: { Image: 'redis', Labels, ...changes.Config },
    State: { Status: 'running', Running: true, StartedAt: '2026-01-01T00:00:00Z', ...changes.State },
    HostConfig: { NetworkMode: 'net', Memory: 2 ** 28, ...changes.HostConfig },
    NetworkSettings: { Networks: { net: network }, ...changes.NetworkSettings },
    Mounts: changes.Mounts ?? [DATA],
  } as unknown as Inspected;
}

const databases = databaseHints();
const shop = (...all: Inspected[]) => projectOf(all, { attach: 'shop', databases });
const sidecar = (more = {}) =>
  container('exporter-1', {
    Labels: { [PROJECT]: 'metrics' },
    HostConfig: { NetworkMode: 'container:shop-db-1', ...more },
  });
const publishing = (HostIp: string) => ({ NetworkSettings: { Ports: { '6379/tcp': [{ HostIp, HostPort: '7000' }] } } });

test.each([
  [['8333'], 8333, []],
  [['8333/tcp', '8333'], 8333, []],
  [['53/udp', '132/sctp', '8333/TCP'], 8333, []],
  [['7000-7002'], 7000, [7001, 7002]],
  [['7000-7001/tcp', '6000-6009/udp'], 7000, [7001]],
])('a container that exposes %j serves on port %i', (entries, port, peerPorts) => {
  const ExposedPorts = Object.fromEntries(entries.map((entry) => [entry, {}]));
  const { targets } = shop(container('store-1', { Config: { Image: 'store', ExposedPorts } }));
  expect(targets).toMatchObject([{ port, peerPorts }]);
});

test('a container that exposes only UDP has no port for clients', () => {
  const store = container('store-1', { Config: { Image: 'store', ExposedPorts: { '8333/udp': {} } } });
  expect(() => shop(store)).toThrow('store neither publishes nor exposes a port');
});

test('the nodes are the replicas, without jobs, proxies, one-off containers or other projects', () => {
  const { targets } = shop(
    container('db-10'),
    container('db-2'),
    container('db-3', { Labels: { 'com.docker.compose.oneoff': 'True' } }),
    container('db-4', { Labels: { [PROJECT]: 'shop2' } }),
    container('from-its-image', { Config: { Labels: { [PROJECT]: 'shop', 'com.docker.compose.service': 'db' } } }),
    container('fill-1', { State: EXITED }),
    container('front-1', { Config: { Image: 'haproxy' }, Mounts: [] }),
  );
  expect(targets.map(({ label, port }) => `${label}:${port}`)).toEqual(['db-2:6379', 'db-10:6379']);
});

test('nodes and sidecars must show their data, except for sentinels and exporters', () => {
  const { stopped } = shop(
    container('db-1'),
    container('sentinel-1', { Config: { Cmd: ['redis-sentinel', 'sentinel.conf'] } }),
    sidecar(),
    container('cache-1', { Labels: { [PROJECT]: 'other' }, HostConfig: { NetworkMode: 'container:shop-db-1' } }),
  );
  const keepers = Object.fromEntries(stopped.map(({ info, mayKeepData }) => [info.Id, mayKeepData]));
  expect(keepers).toEqual({ 'db-1': true, 'sentinel-1': false, 'exporter-1': false, 'cache-1': true });
});

describe('refuses', () => {
  test.each<[string, Changes]>([
    ['managed by Swarm', { Labels: { 'com.docker.swarm.task.id': 'x' } }],
    ['managed by Kubernetes', { Labels: { 'io.kubernetes.pod.name': 'x' } }],
    ['managed by Nomad', { Labels: { 'com.hashicorp.nomad.alloc_id': 'x' } }],
    ['managed by ECS', { Labels: { 'com.amazonaws.ecs.task-arn': 'x' } }],
    ["one of faultline's own", { Labels: { 'faultline.run': 'x' } }],
    ['already unhealthy', { State: { Health: { Status: 'unhealthy' } } }],
    ['still starting', { State: { Health: { Status: 'starting' } } }],
    ['already paused', { State: { Status: 'paused' } }],
    ['already restarting', { State: { Status: 'restarting' } }],
    ['already stopped', { State: EXITED, HostConfig: { RestartPolicy: { Name: 'always' } } }],
    ['already stopped', { State: { ...EXITED, ExitCode: 137 } }],
    ['already stopped', { State: EXITED, Config: { Cmd: ['redis-server', '--replicaof'] } }],
  ])('a node that is %s', (words, changes) => {
    const db = container('db-1', { Config: { Cmd: ['redis-server'] } });
    expect(() => shop(db, container('replica-1', changes))).toThrow(new RegExp(`replica(-1)? is ${words}`));
  });

  test.each([
    ['', 'takes the name of a compose project'],
    ['sh*', 'takes the name of a compose project'],
    ['label=app', 'label=KEY=VALUE'],
    ['sho', 'no running container belongs to the project "sho"'],
    ['label=app=web', 'no running container has the label app=web'],
    ['label=app=db', 'several projects: shop, metrics'],
  ])('--attach "%s"', (attach, words) => {
    expect(() => projectOf([container('db-1'), sidecar()], { attach })).toThrow(words);
  });

  test.each(['tcp://engine.example:2375', 'ssh://engine.example'])('the engine %s', (DOCKER_HOST) => {
    expect(() => refuseRemote(engineAddress({ DOCKER_HOST }))).toThrow('needs an engine on this machine');
  });

  test('containers that are locked under another name', () => {
    const lock = { project: 'shop', runId: 'r1', controller: controllerName(), nodes: [{ id: 'db-1' }] } as Lock;
    const attach = (name: string) => projectOf([container(name)], { attach: 'label=app=db', databases }, [lock]);
    expect(() => attach('db-1')).toThrow('already under test by run r1');
    expect(attach('db-2').targets).toHaveLength(1);
  });

  test('a node without an address', async () => {
    await expect(reach({ NetworkSettings: { Networks: {} } }, false)).rejects.toThrow('it has no IPv4 address');
  });
});

/** The endpoint of a node whose bridge is not on this machine, or the networks and the target of its tunnel. */
async function reach(changes: Changes, isHere: boolean): Promise<unknown> {
  const docker = { getNetwork: () => ({ inspect: async () => ({}) }) };
  const engine = { docker, isHere, facts: { security: [] } } as unknown as Engine;
  let tunnel: unknown;
  const [address] = await NodeAddress.ofAll(shop(container('db-1', changes)).targets, engine, async (networks) => {
    return async (target) => {
      tunnel = [networks, target()];
      return { host: '127.0.0.1', port: 1 };
    };
  });
  return tunnel ?? address?.endpoint();
}

test.each<[string, Changes, boolean, unknown]>([
  ['a published port of this machine', publishing('0.0.0.0'), true, { host: '127.0.0.1', port: 7000 }],
  ['a tunnel if no port is published', {}, true, [['net'], { host: '192.0.2.2', port: 6379 }]],
  ['a tunnel if the port is elsewhere', publishing('0.0.0.0'), false, [['net'], { host: '192.0.2.2', port: 6379 }]],
  [
    "a tunnel into another host's network",
    { HostConfig: { NetworkMode: 'host' } },
    false,
    [['host'], { host: '127.0.0.1', port: 6379 }],
  ],
])('clients use %s', async (_, changes, isHere, way) => {
  expect(await reach(changes, isHere)).toEqual(way);
});

describe('leaves out', () => {
  const ENDING = ['kill', 'terminate', 'out-of-memory', 'slow-disk'];
  const LINKS = [
    'links',
    'link-delay',
    'link-bandwidth',
    'link-loss',
    'link-duplicate',
    'link-reorder',
    'client-links',
  ];

  test.each<[string, Changes, string[], Inspected?]>([
    ['nothing more for scratch folders', { HostConfig: { Tmpfs: { '/tmp': '', '/var/run/db': '' } } }, [], sidecar()],
    ["in the host's network", { HostConfig: { NetworkMode: 'host' } }, LINKS],
    ['no IPv4 and MAC address', { NetworkSettings: { Networks: {} } }, LINKS],
    ['db-1 was started with --rm', { HostConfig: { AutoRemove: true } }, ENDING],
    ['exporter-1 was started with --rm', {}, ENDING, sidecar({ AutoRemove: true })],
    ['keeps /wal on tmpfs', { HostConfig: { Tmpfs: { '/wal': '' } } }, ENDING],
    ['keeps /tmp on tmpfs', { HostConfig: { Tmpfs: { '/tmp': '' } }, Mounts: [] }, ENDING],
    ['keeps /data on tmpfs', { Mounts: [{ ...DATA, Type: 'tmpfs' }] }, ENDING],
    ['keeps /data on tmpfs', { Mounts: [{ ...DATA, Name: 'in-memory' }] }, ENDING],
    ['keeps its data on a tmpfs (/dev/shm)', { Config: { Cmd: ['redis-server', '--dir', '/dev/shm'] } }, ENDING],
    [
      'keeps its data on a tmpfs (/run)',
      { Config: { Image: 'postgres', Env: ['PGDATA=/run/pg'] }, HostConfig: { Tmpfs: { '/run': '' } } },
      ENDING,
    ],
    ['no process namespace', { HostConfig: { PidMode: 'host' } }, ['clock', 'slow-disk']],
    ['restart policy', { HostConfig: { RestartPolicy: { Name: 'always' } } }, ['out-of-memory']],
    ['no memory limit', { HostConfig: { Memory: 0 } }, ['out-of-memory']],
  ])('faults: %s', (words, changes, faults, ...others) => {
    const { targets } = shop(container('db-1', changes), ...others.filter((other) => other !== undefined));
    const refused = refusedFaults(targets, ['in-memory']);
    expect([...refused.keys()]).toEqual(['full-disk', 'disk-damage', ...faults]);
    for (const support of [...refused.values()].slice(2)) expect(JSON.stringify(support)).toContain(words);
  });
});

test('says what is at risk', () => {
  const sockets = [
    '0: 00000000:18EB 00000000:0000 0A listens',
    '1: 020200C0:18EB 010200C0:9001 01 from the gateway',
    '2: 020200C0:18EB 020200C0:9002 01 from the project',
    '3: 0100007F:18EB 0100007F:9003 01 from a health check',
    '4: 020200C0:9004 090200C0:01BB 01 outgoing',
    '5: 020200C0:18EB 010200C0:9005 06 closed',
    '0: 0000000000000000FFFF0000020200C0:18EB 0000000000000000FFFF0000090200C0:9006 01 from another project',
  ].join('\n');
  const project = shop(container('db-1', publishing('0.0.0.0')), sidecar());
  expect(risksOf(project, Date.parse('2026-02-11T05:00:00Z'), () => sockets)).toEqual([
    'It has been up for 41 days and has 2 connections from outside the project.',
    'Ports published on all addresses: 7000.',
    'Restarting a node also restarts its sidecars: shop-exporter-1.',
    expect.stringContaining('that is only in memory'),
  ]);
});

test("warns about a container that has the engine's socket", () => {
  const watcher = container('heal-1', { Mounts: [{ Source: '/var/run/docker.sock' }] });
  expect(watcherWarnings([container('db-1'), watcher])).toEqual([expect.stringContaining('Warning: shop-heal-1 can')]);
});
