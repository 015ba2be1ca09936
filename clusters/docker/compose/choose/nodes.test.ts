import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Deployment } from '../../../../src/internal.js';
import { hintedLayout, projectOf } from '../../testing/compose-project.js';

const FILES = {
  '/follow.conf': 'port 7002\nreplicaof alpha 6379\n',
  '/plain.conf': '# replicaof alpha 6379\nappendonly yes\n',
  '/join.sh': 'redis-cli -h right replicaof left 6379\n',
  '/mq.conf': 'listeners.tcp.default = 5673\n',
};
const mount = (source: keyof typeof FILES, target: string = source): string =>
  `volumes: [{ type: bind, source: ${source}, target: ${target} }]`;
const publish = (...ports: number[]): string => `ports: [${ports.map((port) => `{ target: ${port} }`).join(', ')}]`;

function layoutOf(yaml: string, choice: Deployment = {}) {
  const paths = Object.entries(FILES).map(([path, text]) => [path, { kind: 'file', mode: 0o644, text }] as const);
  return hintedLayout(projectOf(yaml, {}, Object.fromEntries(paths)), choice);
}

/** Nodes without clients are in parentheses, and doubtful ones have a question mark. */
const nodesOf = (yaml: string, choice?: Deployment): string =>
  layoutOf(yaml, choice)
    .nodes.map(({ label, hasClients, guessed }) =>
      hasClients ? label + (guessed === 'doubtful' ? '?' : '') : `(${label})`,
    )
    .join(' ');

describe('a service with the name or image of a database', () => {
  it.each([
    ['an API for its schema', 'image: acme/postgres-meta, environment: { META_DB_HOST: store }'],
    ['a client that no list knows', `image: acme/postgres-gazer, environment: { DB_HOST: store }, ${publish(80)}`],
    ['many such clients', "image: acme/postgres-gazer, environment: { URL: 'pg://u@store/db' }, scale: 3"],
    ['a script that quotes a host', `image: vault, command: [sh, -c, 'vault write url="tcp(postgres-server)" store']`],
    ['a sleeping tool', `image: postgres, command: [sleep, infinity], environment: { PGHOST: store }, ${publish(80)}`],
    ['a script that ends asleep', "image: postgres, command: [sh, -c, 'psql -h store -f /a.sql; exec sleep 9999']"],
    ['one that follows nothing', 'image: postgres, entrypoint: [tail, -f, /dev/null], healthcheck: { retries: 1 }'],
    ['a tool that replaces its shell', "image: postgres, command: [sh, -c, 'exec psql -h store']"],
    ['a tool for a host named like a server', 'image: postgres, command: [psql, -h, store, -d, pg-server]'],
    ['a server for tests', `image: postgres, environment: *env, ${publish(5432)}`],
  ])('is no node as %s', (_, settings) => {
    const store = 'store: { image: postgres, environment: &env { POSTGRES_HOST: store } }';
    expect(nodesOf(`{ ${store}, app-test: { ${settings} } }`)).toBe('store');
  });

  it.each([
    ['a daemon', "command: [sh, -c, 'pg_ctl -w start; sleep infinity'], healthcheck: { retries: 1 }"],
    ['a script in the background', "command: [sh, -c, '/serve & tail -f /dev/null'], healthcheck: { retries: 1 }"],
    ['an entry point that may start it', `command: [sleep, infinity], ${publish(5432)}`],
  ])('may be a node despite sleeping, with %s', (_, settings) => {
    expect(nodesOf(`{ db: { image: postgres, ${settings} }, cache: { image: redis } }`)).toBe('db?');
  });
});

describe('one image in several roles', () => {
  it.each([
    [
      'commands',
      'pg1 pg2 (kv1) (kv2)',
      `
      kv1: &kv { image: patroni, entrypoint: [/bin/sh, /start.sh], command: [etcd, --name, kv] }
      kv2: *kv
      front: { image: patroni, entrypoint: [/bin/sh, /start.sh], command: [haproxy], ${publish(5000)},
        environment: &env { PATRONI_SCOPE: shop, PATRONI_ETCD3_HOSTS: "'kv1:2379','kv2:2379'" } }
      pg1: &pg { image: patroni, entrypoint: [/bin/sh, /start.sh], environment: *env }
      pg2: *pg`,
    ],
    [
      'a shell',
      'east west (kv)',
      `
      kv: { image: spilo, command: [sh, -c, 'exec etcd -name kv -advertise-client-urls http://$$(hostname -i):2379'] }
      east: &pg { image: spilo, environment: { SCOPE: shop, ETCD_HOST: 'kv:2379' } }
      west: *pg
      sessions: { image: etcd }`,
    ],
    [
      'the names of services',
      'pg1 pg2 (etcd1)',
      `
      etcd1: { image: patroni, command: [/first.sh] }
      pg1: { image: patroni }
      pg2: { image: patroni }`,
    ],
    [
      'the scripts of Kafka',
      'queue',
      `
      keeper: { image: kafka, command: [sh, -c, bin/zookeeper-server-start.sh zoo.properties] }
      queue: { image: kafka, command: [sh, -c, bin/kafka-server-start.sh server.properties] }`,
    ],
  ])('is recognized by %s', (_, expected, yaml) => expect(nodesOf(yaml)).toBe(expected));
});

describe('two Redis servers beside PostgreSQL', () => {
  const project = (left: string, right: string, more = ''): string =>
    `{ db: { image: postgres }, ${left}, ${right}, ${more} }`;
  const server = (name: string, settings = ''): string => `${name}: { image: redis, ${settings} }`;
  const shell = "command: [sh, -c, 'redis-server --requirepass $$REDIS_PASSWORD']";
  const conf = (file: keyof typeof FILES): string => `command: [redis-server, ${file}], ${mount(file)}`;

  it.each([
    ['nothing', 'db', project(server('redis', shell), server('redis-cache', shell))],
    ['a comment', 'db', project(server('alpha'), server('beta', conf('/plain.conf')))],
    ['an application', 'db', project(server('alpha'), server('beta'), 'web: { image: web, command: [alpha, beta] }')],
    ['a file', 'alpha beta', project(server('alpha'), server('beta', conf('/follow.conf')))],
    [
      'a file that is unknown',
      'alpha beta',
      project(server('alpha'), server('beta', 'command: [redis-server, /a.conf]')),
    ],
    ['their numbers', 'kv1 kv2', project(server('kv1'), server('kv2'))],
    [
      'a job that is unknown',
      'alpha beta',
      project(server('alpha'), server('beta'), server('init', 'command: [/a.sh]')),
    ],
    ['numbers in words', 'one two', project(server('one'), server('two'))],
    ['their roles', 'kv kv_replica', project(server('kv'), server('kv_replica'), server('pages'))],
    [
      'the name of a container',
      'alpha beta',
      project(server('alpha', 'container_name: one'), server('beta', 'environment: { MASTER: one }'), server('pages')),
    ],
    [
      'a primary named like the database',
      'redis spare',
      project(server('redis'), server('spare', "command: [redis-server, --slaveof, redis, '6379']"), server('pages')),
    ],
    [
      'a job',
      'left right',
      project(server('left'), server('right'), server('setup', `command: [sh, /join.sh], ${mount('/join.sh')}`)),
    ],
  ])('that are tied by %s give %s', (_, expected, yaml) => expect(nodesOf(yaml)).toBe(expected));

  const numbered = project(server('kv1'), server('kv2'), server('kv3', 'environment: { MASTER_HOST: kv2 }'));

  it('may be split by their own view only where the project does not tie them', () => {
    expect(layoutOf(numbered).guess).toMatchObject({
      database: 'redis',
      parts: [['kv1'], ['kv2', 'kv3']],
      doubtful: [],
    });
    expect(layoutOf(numbered, { service: ['kv1', 'kv2'] }).guess).toBeUndefined();
    expect(layoutOf(numbered, { nodes: ['kv1', 'kv2'] }).guess).toBeUndefined();
  });

  it.each<[Deployment, string]>([
    [{ answers: { clusters: [['kv1'], ['kv2', 'kv3']] } }, 'kv2 kv3'],
    [{ answers: { clusters: [['kv1'], ['kv2'], ['kv3']] } }, 'db'],
    [{ answers: { clusters: [['kv1'], ['kv2', 'kv3']] }, service: ['kv1'] }, 'kv1'],
    [{ answers: { dropped: { kv1: 'only sleeps' } } }, 'kv2 kv3'],
    [{ service: ['kv3'] }, 'kv1 kv2 kv3'],
    [{ service: ['db'], nodes: ['kv1'] }, 'db'],
    [{ service: ['kv3', 'kv2'] }, 'kv3 kv2'],
    [{ database: 'postgres' }, 'db'],
    [{ planned: [{ service: 'kv1', label: 'kv1', hasClients: true }] }, 'kv1'],
  ])('with %j give %s', (choice, expected) => expect(nodesOf(numbered, choice)).toBe(expected));

  it('are offered with the flag that chooses them', () => {
    const yaml = project(server('jobs'), server('pages'));
    expect(layoutOf(yaml).lines).toEqual([
      'Nodes: db (a database); clients connect to port 5432',
      'Other databases: jobs (redis); pages (redis). To test another, name it: --service jobs',
    ]);
    expect(nodesOf(yaml, { database: 'redis' })).toBe('jobs');
    expect(() => nodesOf(yaml, { service: ['job'] })).toThrow('--service names "job", but there is no such service');
  });

  it('keep their own sentinels', () => {
    const watch = server(
      'watch',
      "command: [sh, -c, 'echo sentinel monitor m jobs 6379 1 > s; exec redis-sentinel s']",
    );
    const yaml = project(server('jobs'), server('pages'), watch);
    const chosen = [['pages'], ['jobs'], ['watch'], ['jobs', 'watch']].map((service) => nodesOf(yaml, { service }));
    expect(chosen).toEqual(['pages', 'jobs (watch)', 'jobs (watch)', 'jobs (watch)']);
  });
});

it('takes the servers of an InnoDB Cluster, but not its shell or router', () => {
  const yaml = `
    sql-1: &server { image: mysql/mysql-server, command: [mysqld, --gtid_mode=ON] }
    sql-2: *server
    sql-shell: { image: acme/mysql-shell-batch, environment: &env { MYSQL_HOST: sql-1 } }
    sql-front: { image: mysql/mysql-router, environment: *env, ${publish(6446)} }`;
  expect(nodesOf(yaml)).toBe('sql-1 sql-2');
});

it.each([
  ['mariadb', "[sh, -c, 'until nc -z db 3306; do sleep 1; done; mysql -h db < /rows.sql; echo done']"],
  ['mongo', '[mongo, --host, db, /rs.js]'],
  ['cockroach', '[/cockroach/cockroach.sh, cockroach, init, --host=db]'],
])('takes no client program in the image %s', (image, command) => {
  expect(nodesOf(`{ db: { image: ${image} }, fill: { image: ${image}, entrypoint: ${command} } }`)).not.toContain(
    'fill',
  );
});

it.each([
  [
    'brokers that share only a cookie',
    'db',
    `
    db: { image: postgres }
    jobs-mq: &mq { image: rabbitmq, environment: { RABBITMQ_ERLANG_COOKIE: crumb } }
    events-mq: *mq`,
  ],
  [
    'a monitor of failovers',
    'node1 node2 (monitor)',
    `
    monitor: { image: postgres }
    node1: &node { image: postgres, environment: { PG_AUTOCTL_MONITOR: 'postgresql://u@monitor/state' } }
    node2: *node`,
  ],
  [
    'an arbiter',
    'docs-primary (docs-arbiter)',
    `
    docs-primary: { image: mongo }
    docs-arbiter: { image: mongo, environment: { PRIMARY_HOST: docs-primary } }`,
  ],
  [
    'an arbiter that knows only the name of its set',
    'docs1 (arbiter)',
    '{ docs1: &member { image: mongo, command: [mongod, --replSet, docs] }, arbiter: *member }',
  ],
  [
    'a tunnel that publishes the port of a database',
    'store',
    `
    gate: { image: vpn, ${publish(5432)}, volumes: [{ type: volume, target: /state }] }
    store: { image: postgres }`,
  ],
  ['a gateway', 'kv', "{ kv: { image: etcd }, door: { image: etcd, command: [etcd, gateway, start, 'kv:2379'] } }"],
  [
    'the arbitrator of Galera',
    'sql1 (arb)',
    "{ sql1: { image: mariadb }, arb: { image: mariadb, entrypoint: [garbd, -a, 'gcomm://sql1'] } }",
  ],
  ['a command that has only options', 'db', 'db: { image: mariadb, command: [--server-id=1] }'],
])('is not misled by %s', (_, expected, yaml) => expect(nodesOf(yaml)).toBe(expected));

it('doubts a script in the image of a database, unless it is named as a replica', () => {
  const yaml = (name: string): string =>
    `{ db: { image: postgres }, ${name}: { image: postgres, command: [/own.sh] } }`;
  expect([nodesOf(yaml('reports')), nodesOf(yaml('standby'))]).toEqual(['db reports?', 'db standby']);
});

describe('the ports', () => {
  const portsOf = (image: string, settings: readonly string[], choice?: Deployment): number[] => {
    const services = settings.map((each, i) => `s${i + 1}: { image: ${image}, ${each} }`);
    return layoutOf(services.join('\n'), choice).nodes.map(({ port }) => port);
  };

  it.each<[string, (port: number) => string, number, number]>([
    ['zookeeper', (port) => `environment: { ZOOKEEPER_CLIENT_PORT: '${port}' }`, 2181, 2182],
    ['etcd', (port) => `command: [etcd, '--listen-client-urls=http://0.0.0.0:${port}']`, 12_379, 22_379],
    ['patroni', (port) => `environment: { PATRONI_POSTGRESQL_LISTEN: '0.0.0.0:${port}' }`, 5441, 5442],
    ['postgres', (port) => `command: [postgres, -c, port=${port}, -c, fsync=on]`, 5432, 5433],
    ['redis', (port) => publish(port, port + 10_000), 7001, 7002],
    [
      'redis',
      (port) => `command: [sh, -c, 'redis-cli -p 1 ping; exec redis-server --port $$P'], environment: { P: '${port}' }`,
      7001,
      7002,
    ],
    ['acme/store', (port) => `command: [store, --listen, ':${port}'], expose: ['80']`, 8001, 8002],
  ])('of %s can differ (%#)', (image, settings, ...ports) => {
    expect(portsOf(image, ports.map(settings))).toEqual(ports);
  });

  it('are read from configuration files', () => {
    expect(portsOf('redis', [`command: [redis-server, /follow.conf], ${mount('/follow.conf')}`])).toEqual([7002]);
    expect(portsOf('rabbitmq', [mount('/mq.conf', '/etc/rabbitmq/rabbitmq.conf')])).toEqual([5673]);
  });

  it('are read from the file in a shared folder that the command names', () => {
    const folder = mkdtempSync(join(tmpdir(), 'faultline-test-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    writeFileSync(join(folder, 'alpha.conf'), 'port 7001');
    writeFileSync(join(folder, 'beta.conf'), 'port 7002\nreplicaof alpha 7001');
    const volumes = [{ type: 'bind', source: folder, target: '/conf' }];
    const server = (name: string) => ({ image: 'redis', command: ['redis-server', `/conf/${name}.conf`], volumes });
    const yaml = JSON.stringify({ alpha: server('alpha'), beta: server('beta') });
    expect(hintedLayout(projectOf(yaml, {}, { [folder]: { kind: 'folder' } }), {})).toMatchObject({
      nodes: [{ port: 7001 }, { port: 7002 }],
      guess: { parts: [['alpha', 'beta']] },
    });
  });

  it('are not those of other protocols', () => {
    expect(portsOf('rabbitmq', [publish(1883, 61_613), publish(1883, 61_613)])).toEqual([5672, 5672]);
  });

  it('follow the client file', () => {
    expect(portsOf('redis', ['', ''], { ports: { s2: 7 } })).toEqual([6379, 7]);
    expect(() => portsOf('redis', [''], { ports: { s2: 7 } })).toThrow('names "s2" in port');
  });
});
