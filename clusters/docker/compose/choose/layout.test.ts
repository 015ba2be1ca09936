import { describe, expect, it } from 'vitest';
import type { ServiceChoice } from '../../../../src/internal.js';
import { hintedLayout, projectOf } from '../../testing/compose-project.js';

const DATA = 'volumes: [{ type: volume, target: /data }]';
const SOCKET = 'volumes: [{ type: bind, source: /var/run/docker.sock, target: /s, read_only: true }]';

/** Nodes without clients are in parentheses. */
const nodesOf = (yaml: string, choice: ServiceChoice = {}): string =>
  hintedLayout(projectOf(yaml), choice)
    .nodes.map(({ label, port, hasClients }) => (hasClients ? `${label}:${port}` : `(${label}:${port})`))
    .join(' ');

describe('the guess', () => {
  it.each([
    [
      'WordPress',
      'db:3306',
      `
      web: { image: wordpress, deploy: { replicas: 4 }, ports: [{ target: 80 }] }
      db: { image: mariadb }`,
    ],
    [
      'a web application with workers and a cache',
      'db:5432',
      `
      web: { build: { context: . }, ${DATA}, ports: [{ target: 3000 }] }
      worker: { build: { context: . }, ${DATA}, scale: 3 }
      cache: { image: redis }
      db: { image: postgres }`,
    ],
    [
      'PostgreSQL with a pool, an exporter and jobs',
      'db:5432 standby:5432',
      `
      db: { image: postgres }
      standby: { image: postgres, command: [sh, -c, 'psql -p 1 -c ""; pg_basebackup -R; postgres'] }
      pool: { image: pgbouncer, scale: 3, depends_on: { schema: { condition: service_completed_successfully } } }
      metrics: { image: postgres-exporter, scale: 3 }
      schema: { image: postgres, command: [/schema] }
      fill: { image: postgres, command: [psql, -U, postgres, -f, /rows.sql] }
      db-init: { image: postgres, entrypoint: [/run.sh] }`,
    ],
    [
      'Patroni with etcd in the same image',
      'pg-1:5432 pg-2:5432 (dcs-1:2379) (dcs-2:2379) (dcs-3:2379)',
      `
      dcs: { image: patroni, command: [etcd], scale: 3 }
      pg: { image: patroni, scale: 2, ports: [{ target: 8008 }] }
      lb: { image: patroni, command: [haproxy], ports: [{ target: 5000 }] }`,
    ],
    [
      'Redis with Sentinel',
      'main:6379 replica-1:6379 replica-2:6379 (watch-1:26379) (watch-2:26379)',
      `
      main: { image: redis }
      replica: { image: redis, scale: 2, command: [redis-server, --replicaof, main, '6379'] }
      watch: { image: redis, scale: 2, command: [redis-server, /s.conf, --sentinel] }
      monitor: { image: redis, command: [redis-cli, -h, main, monitor] }`,
    ],
    [
      'sentinels with their own image',
      'main:6379 (s-1:26379) (s-2:26379)',
      `
      main: { image: 'bitnami/redis:7' }
      s: { image: 'bitnami/redis-sentinel:7', scale: 2, ${DATA} }`,
    ],
    [
      'Redis on a different port at each node',
      'a:7001 b:7002 c:6379',
      `
      a: { image: redis, command: [redis-server, --port, '7001'] }
      b: { image: redis, command: [redis-server, /b.conf], ports: [{ target: 7002 }] }
      c: { image: redis }`,
    ],
    [
      'a primary that is built, and a replica that is not',
      'db:5432 replica:5432',
      `
      db: { image: private/db }
      replica: { image: postgres, command: [sh, -c, 'pg_basebackup -h db -R; exec postgres'] }`,
    ],
    [
      'services that share their variables',
      'main:7000 (s:26379)',
      `
      main: { image: bitnami/redis, environment: &shared { PGPORT: '5433', REDIS_PORT_NUMBER: '7000' } }
      s: { image: bitnami/redis-sentinel, environment: *shared }`,
    ],
    ['RabbitMQ that publishes only its console', 'mq:5672', 'mq: { image: rabbitmq, ports: [{ target: 15672 }] }'],
    [
      'NATS without volumes',
      'n2:4222 n10:4222',
      `
      n10: { image: nats }
      n2: { image: nats, ports: [{ target: 8222 }] }
      grafana: { image: grafana, ${DATA} }`,
    ],
    [
      'Kafka with ZooKeeper',
      'broker-1:9092 broker-2:9092',
      `
      zk: { image: cp-zookeeper, scale: 3 }
      broker: { image: cp-kafka, scale: 2 }
      ui: { image: kafka-ui }`,
    ],
    [
      'a MongoDB replica set',
      'm-1:27017 m-2:27017',
      `
      m: { image: mongo, scale: 2 }
      rs: { image: mongo, command: [mongosh, --eval, 'rs.initiate()'] }`,
    ],
    [
      'a store that is built from source',
      'a:7000 b:7000',
      `
      a: { build: { context: . }, ${DATA}, ports: [{ target: 7000 }], expose: ['6000'] }
      b: { build: { context: . }, ${DATA} }
      gateway: { build: { context: . } }
      web: { image: nginx, scale: 5 }`,
    ],
  ])('for %s is %s', (_, expected, yaml) => expect(nodesOf(yaml)).toBe(expected));
});

describe('a layout', () => {
  const yaml = `
    db: { image: postgres, healthcheck: { interval: 1m30s, retries: 2, start_period: 500ms } }
    web: { image: nginx }
    traefik: { image: traefik, ${SOCKET} }
    tunnel: { image: tunnel, network_mode: 'service:traefik' }`;

  it('explains itself', () => {
    expect(hintedLayout(projectOf(yaml), {})).toMatchObject({
      startMs: 180_500,
      lines: [
        'Nodes: db (a database); clients connect to port 5432',
        'Wrong nodes? Name them with --service, separated by commas.',
        "Left out: traefik (mounts the engine's socket), tunnel (cannot run without traefik)",
      ],
    });
  });

  it("allows for the health check of a node's image", () => {
    const images = { db: { entrypoint: [], command: [], volumes: [], exposed: [], startMs: 90_000 } };
    expect(hintedLayout({ ...projectOf('db: { image: postgres }'), images }, {}).startMs).toBe(90_000);
  });

  it('follows the client file', () => {
    expect(nodesOf(yaml, { nodes: ['web'], withoutClients: ['db'], port: 81 })).toBe('web:81 (db:5432)');
  });

  it.each<[ServiceChoice, string]>([
    [{ nodes: ['bd'] }, '"bd" in nodes, but there is no such service'],
    [{ leaveOut: ['wbe'] }, '"wbe" in leaveOut'],
    [{ nodes: ['web'] }, 'web neither publishes nor exposes a port'],
    [{ nodes: ['db'], leaveOut: ['db'] }, 'db cannot be a node, because it is in leaveOut'],
    [{ leaveOut: ['db', 'web'] }, 'none of the services looks like a node'],
  ])('refuses %j', (choice, message) => expect(() => nodesOf(yaml, choice)).toThrow(message));

  it.each([
    ['network_mode: host', 'network_mode: host'],
    ["network_mode: 'container:x'", 'network_mode: container:x'],
    ["volumes_from: ['container:x']", 'volumes_from: container:x'],
    ['networks: { edge: { ipv4_address: 192.0.2.9 } }', 'a fixed address in the external network edge'],
    ['networks: { lan: { ipv4_address: 192.0.2.9 } }', 'a fixed address in the macvlan network lan'],
    [SOCKET, "db cannot be a node, because it mounts the engine's socket"],
  ])('refuses a database with %s, unless it is left out', (setting, message) => {
    const networks = { edge: { external: true }, lan: { driver: 'macvlan' } };
    const project = projectOf(`{ db: { image: postgres, ${setting} }, cache: { image: redis } }`, { networks });
    expect(() => hintedLayout(project, {})).toThrow(message);
    expect(hintedLayout(project, { leaveOut: ['db'] }).nodes).toMatchObject([{ service: 'cache' }]);
  });
});

it('names the profile of a database that is disabled, unless another one is tested', () => {
  const disabled = [{ name: 'db', image: 'postgres:${TAG:-17}', profile: 'database' }];
  const lines = (yaml: string): string => hintedLayout({ ...projectOf(yaml), disabled }, {}).lines.join('\n');
  expect(lines('gateway: { image: wordpress }')).toContain('To test it, set COMPOSE_PROFILES=database.');
  expect(lines('cache: { image: redis }')).not.toContain('COMPOSE_PROFILES');
  expect(() => lines('{}')).toThrow('no service is enabled');
});

it('warns of a node that depends on a service that no copy can have', () => {
  const project = projectOf(`
    db: { image: postgres, depends_on: { manager: { condition: service_started } } }
    manager: { image: x, volumes: [{ type: bind, source: /var/run/docker.sock, target: /var/run/docker.sock }] }`);
  expect(hintedLayout(project, {}).lines).toContainEqual(
    expect.stringContaining('db depends on manager, which is left'),
  );
});
