import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { servicesOf } from '../../clusters/docker/compose/choose/layout.js';
import { needsOf } from '../../clusters/docker/compose/choose/needs.js';
import type { ImageFacts, Project } from '../../clusters/docker/compose/read/project.js';
import { closedPortProblem } from '../../clusters/docker/compose/start/problems.js';
import { hintedLayout, projectOf } from '../../clusters/docker/testing/compose-project.js';
import { databaseHints } from '../../runner/registry/built-ins.js';
import type { Deployment } from '../../src/internal.js';

interface ShortService {
  readonly image: string;
  readonly ports?: readonly string[];
  readonly volumes?: readonly string[];
  readonly depends_on?: readonly string[];
  readonly environment?: Readonly<Record<string, unknown>>;
}

const databases = databaseHints();

function image(command: string, port: number, ...volumes: string[]): ImageFacts {
  return { entrypoint: [], command: [command], exposed: [`${port}/tcp`], volumes };
}

/** What the published images add to a service. Confluent's companions inherit the broker's port and volume. */
const IMAGES: Readonly<Record<string, ImageFacts>> = {
  'apache/kafka': image('/etc/kafka/docker/run', 9092, '/etc/kafka/secrets', '/var/lib/kafka/data'),
  'bitnami/kafka': image('/opt/bitnami/scripts/kafka/run.sh', 9092),
  'confluentinc/cp-kafka': image('/etc/confluent/docker/run', 9092, '/var/lib/kafka/data'),
  'confluentinc/cp-kafka-connect': image('/etc/confluent/docker/run', 9092, '/var/lib/kafka/data'),
  'confluentinc/cp-schema-registry': image('/etc/confluent/docker/run', 8081, '/etc/schema-registry/secrets'),
  'confluentinc/cp-zookeeper': image('/etc/confluent/docker/run', 2181, '/var/lib/zookeeper/data'),
  'provectuslabs/kafka-ui': image('java', 8080),
  'redpandadata/console': image('./console', 8080),
  'redpandadata/redpanda': { ...image('redpanda', 9092, '/var/lib/redpanda/data'), entrypoint: ['/entrypoint.sh'] },
};

/** Does the part of `docker compose config` that these files need. */
function longForm({ ports = [], volumes = [], depends_on = [], environment = {}, ...rest }: ShortService): object {
  return {
    ...rest,
    ports: ports.map((mapping) => ({ target: Number(mapping.split(':').at(-1)) })),
    volumes: volumes.map((mount) => ({ type: 'volume', source: mount.split(':')[0], target: mount.split(':')[1] })),
    depends_on: Object.fromEntries(depends_on.map((name) => [name, { condition: 'service_started' }])),
    environment: Object.fromEntries(Object.entries(environment).map(([name, value]) => [name, String(value)])),
  };
}

function servicesIn(file: string): [string, ShortService][] {
  const text = readFileSync(new URL(`../fixtures/kafka/${file}.yaml`, import.meta.url), 'utf8');
  const withDefaults = text.replaceAll(/\$\{\w+:-([^}]*)\}/g, '$1');
  return Object.entries((parse(withDefaults, { merge: true }) as { services: Record<string, ShortService> }).services);
}

function projectWith(services: readonly [string, ShortService][]): Project {
  const project = projectOf(JSON.stringify(Object.fromEntries(services.map(([name, one]) => [name, longForm(one)]))));
  const images = services.flatMap(([name, service]) => {
    const facts = IMAGES[service.image.replace(/:.*/, '')];
    return facts === undefined ? [] : [[name, facts] as const];
  });
  return { ...project, images: { ...project.images, ...Object.fromEntries(images) } };
}

const projectIn = (files: string): Project => projectWith(files.split(',').flatMap(servicesIn));

/** Each node with its port. One without clients is in parentheses, after the name of its tier. */
function nodesOf(project: Project, choice: Deployment = {}): string {
  const { nodes } = hintedLayout(project, choice);
  return nodes
    .map(({ label, port, hasClients, tier }) => (hasClients ? `${label}:${port}` : `${tier}(${label}:${port})`))
    .join(' ');
}

describe.each([
  ['the built-in client', {}],
  ['a client file', { hasOperations: true }],
])('the nodes for %s', (_, choice) => {
  it.each([
    ['compose', 'kafka-1:19092 kafka-2:19092 kafka-3:19092'],
    ['controller', 'kafka-1:19092 kafka-2:19092 kafka-3:19092 controller(controller:9093)'],
    ['confluent', 'broker:29092'],
    ['confluent,companions', 'broker:29092'],
    ['zookeeper', 'kafka1:19092 kafka2:19093 kafka3:19094 zoo(zoo1:2181)'],
    ['bitnami', 'kafka-0:9092 kafka-1:9092 kafka-2:9092'],
    ['redpanda', 'redpanda-0:9092 redpanda-1:9092 redpanda-2:9092'],
  ])('of %s are %s', (files, expected) => expect(nodesOf(projectIn(files), choice)).toBe(expected));
});

it.each([
  ['confluent,companions', ['broker', 'topics']],
  ['redpanda', ['redpanda-0', 'redpanda-1', 'redpanda-2', 'topics']],
])('a copy of %s starts the job that creates topics, and no other companion', (files, expected) => {
  const project = projectIn(files);
  const nodes = hintedLayout(project, {}).nodes.map(({ service }) => service);
  const needs = needsOf(project, servicesOf(project, { databases }), nodes, { databases }, new Set());
  expect([...needs.keys()]).toEqual(expected);
  expect(needs.get('topics')?.setup).toBe('job');
});

it.each([
  ['compose', '/tmp/kraft-combined-logs'],
  ['zookeeper', undefined],
  ['bitnami', undefined],
  ['redpanda', undefined],
])('a copy of %s adds a volume only for data that is on none', (file, added) => {
  expect(hintedLayout(projectIn(file), {}).nodes[0]?.addedVolume).toBe(added);
});

it.each([
  [{}, { tmpfs: ['/tmp'] }],
  [{ KAFKA_LOG_DIRS: '/tmp/logs' }, { dataOnTmpfs: '/tmp' }],
  [{ KAFKA_LOG_DIRS: '/var/lib/kafka/data' }, {}],
])('a tmpfs at /tmp may hold the data of apache/kafka with %j', (environment, expected) => {
  const service = { image: 'apache/kafka', tmpfs: ['/tmp'], environment };
  const { tmpfs, dataOnTmpfs } = hintedLayout(projectWith([['kafka', service]]), {}).nodes[0] ?? {};
  expect({ tmpfs, dataOnTmpfs }).toEqual(expected);
});

describe('the port of a broker', () => {
  const portOf = (service: object): number | undefined =>
    hintedLayout(projectWith([['kafka', { image: 'apache/kafka', ...service }]]), {}).nodes[0]?.port;
  const advertising = (addresses: string, more = {}): object => ({
    environment: { KAFKA_LISTENERS: 'A://:1001,B://:1002', KAFKA_ADVERTISED_LISTENERS: addresses, ...more },
  });

  it.each<[string, object]>([
    ["advertises the container's name", { ...advertising('A://localhost:1001,B://bus:1002'), container_name: 'bus' }],
    ['advertises no host', advertising('A://host.docker.internal:1001,B://:1002')],
    ['advertises its own port', advertising('A://kafka:31001,B://kafka:1002')],
    ['follows a line break', advertising('A://192.0.2.1:1001,\n  b://kafka:1002')],
    [
      'needs no login',
      advertising('A://kafka:1001,B://kafka:1002', { KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'A:SASL_SSL,B:PLAINTEXT' }),
    ],
    [
      'needs a login, if the other one leads out of the copy',
      advertising('A://localhost:1001,B://kafka:1002', { KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'A:PLAINTEXT,B:SSL' }),
    ],
    [
      "advertises localhost, if the other one is the controller's",
      advertising('B://localhost:1002', { KAFKA_CONTROLLER_LISTENER_NAMES: 'A' }),
    ],
    ['is not bound to loopback', { environment: { KAFKA_CFG_LISTENERS: 'A://127.0.0.1:1001,B://192.0.2.1:1002' } }],
    [
      'the options of its command choose',
      {
        command: [
          ...['kafka-server-start.sh', 'kafka.properties', '--override', 'listeners=A://:1001,B://:1002'],
          ...['--override', 'advertised.listeners=A://localhost:1001,B://kafka:1002'],
        ],
      },
    ],
  ])('is that of the listener which %s', (_, service) => expect(portOf(service)).toBe(1002));

  it('is the usual one without any settings', () => expect(portOf({})).toBe(9092));

  it('is read from a mounted server.properties', () => {
    const mount = '{ type: bind, source: /shop/kafka.txt, target: /mnt/shared/config/server.properties }';
    const text =
      '#listeners=A://:1003\nlisteners=A://:1001,B://:1002\nadvertised.listeners=A://localhost:1001,B://:1002';
    const paths = { '/shop/kafka.txt': { kind: 'file', mode: 0o644, text } } as const;
    expect(nodesOf(projectOf(`kafka: { image: apache/kafka, volumes: [${mount}] }`, {}, paths))).toBe('kafka:1002');
  });
});

describe("a broker that has opened only the controller's port", () => {
  const problemsOf = (project: Project, open: number, choice: Deployment = {}): string[] =>
    hintedLayout(project, choice).nodes.map((node) => closedPortProblem(node, [open], { databases }));

  it('is just waited for', () => {
    expect(problemsOf(projectIn('confluent'), 29_093)).toEqual(['accepts no connections from outside on port 29092']);
    expect(problemsOf(projectOf('kafka: { image: apache/kafka }'), 9093).join()).not.toContain('set `port`');
  });

  it('gets advice if the user has named a port that is not among its listeners', () => {
    expect(problemsOf(projectIn('confluent'), 29_092, { port: 1234 }).join()).toContain('only on 29092 (set `port`');
  });
});

it('a usual port for clients is still recommended, although a back end may have it too', () => {
  const { nodes } = hintedLayout(projectOf('db: { image: mongo }'), { port: 1234 });
  expect(nodes.map((node) => closedPortProblem(node, [27_017], { databases })).join()).toContain('set `port`');
});

it('only Kafka Connect loses its port, and no database whose image begins with the word for a client', () => {
  expect(nodesOf(projectWith([['db', { image: 'client-postgres' }]]))).toBe('db:5432');
});
