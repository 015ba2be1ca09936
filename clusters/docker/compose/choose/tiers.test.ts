import { describe, expect, it } from 'vitest';
import type { Deployment } from '../../../../src/internal.js';
import { hintedLayout, projectOf } from '../../testing/compose-project.js';

const DATA = 'volumes: [{ type: volume, target: /data }]';
const layoutOf = (yaml: string, choice: Deployment = {}) => hintedLayout(projectOf(yaml), choice);

/** Each tier with its nodes. Those without clients are in parentheses, and a stateless tier has a tilde. */
function tiersOf(yaml: string, choice?: Deployment): string {
  const tiers = new Map<string, string[]>();
  for (const { label, hasClients, tier, isStateless } of layoutOf(yaml, choice).instances) {
    const name = `${tier ?? 'all'}${isStateless ? '~' : ''}`;
    tiers.set(name, [...(tiers.get(name) ?? []), hasClients ? label : `(${label})`]);
  }
  return [...tiers].map(([name, labels]) => `${name}: ${labels.join(' ')}`).join('; ');
}

const portsOf = (yaml: string, choice?: Deployment): Record<string, number> =>
  Object.fromEntries(layoutOf(yaml, choice).nodes.map(({ service, port }) => [service, port]));

/** Services of the image `kv` with a volume and one port. A command that has a semicolon runs in a shell. */
function stores(commands: Readonly<Record<string, string>>): string {
  const argvOf = (command: string): string[] => (command.includes(';') ? ['sh', '-c', command] : command.split(' '));
  return Object.entries(commands)
    .map(
      ([name, line]) => `${name}: { image: kv, expose: ['7000'], ${DATA}, command: ${JSON.stringify(argvOf(line))} }`,
    )
    .join('\n');
}

describe('the members of one cluster', () => {
  it.each<[string, Record<string, string>]>([
    ['options of their own', { a: 'kv serve --id a', b: 'kv serve --id b --join a' }],
    ['a bootstrap command', { a: 'kv bootstrap', b: 'kv join a', c: 'kv join a' }],
    ['a shell that waits first', { a: 'kv serve', b: 'sleep 5; exec kv serve --join a' }],
    ['their names as arguments', { east: 'kv east', north: 'kv north', west: 'kv west' }],
    ['numbered scripts', { a: '/start-1.sh', b: '/start-2.sh' }],
    ['scripts for a primary and its replicas', { a: 'node primary.js', b: 'node replica.js', c: 'node replica.js' }],
    ['a master and its slaves', { a: 'kv --role master', b: 'kv --role slave', c: 'kv --role slave' }],
  ])('are one tier despite %s', (_, commands) => {
    expect(tiersOf(stores(commands))).toBe(`all: ${Object.keys(commands).join(' ')}`);
  });

  it('are one tier with a port for each', () => {
    const member = (name: string, port: number): string => `${name}: { image: kv, expose: ['${port}'], ${DATA} }`;
    expect(tiersOf([member('east', 7001), member('west', 7002)].join('\n'))).toBe('all: east west');
  });

  it('are one tier as a primary with replicas', () => {
    const project = `
      db: { image: postgres, environment: { ROLE: writer } }
      replica: { image: postgres, scale: 2, environment: { ROLE: reader },
        command: [sh, -c, 'pg_basebackup -h db -R; exec postgres'] }`;
    expect(tiersOf(project)).toBe('all: db replica-1 replica-2');
  });

  it('include their arbiter', () => {
    const project = `
      mongo1: &member { image: mongo, command: [mongod, --replSet, rs] }
      mongo2: *member
      mongo-arbiter: *member`;
    expect(tiersOf(project)).toBe('mongo: mongo1 mongo2 (mongo-arbiter)');
    expect(layoutOf(project).lines.join()).not.toContain('Tiers');
  });
});

describe('the servers behind a known database', () => {
  const SENTINELS = `
    redis-primary: { image: redis }
    redis-replica: { image: redis, command: [redis-server, --replicaof, redis-primary, '6379'] }
    sentinel: { image: redis, scale: 3, command: [redis-sentinel, /s.conf] }`;

  it('are a tier of their own as sentinels', () => {
    expect(tiersOf(SENTINELS)).toBe(
      'redis: redis-primary redis-replica; sentinel: (sentinel-1) (sentinel-2) (sentinel-3)',
    );
    expect(layoutOf(SENTINELS).lines).toContain('Tiers: redis (2 nodes), sentinel (3 nodes)');
  });

  it("are a tier of their own as Patroni's store", () => {
    const project = `
      pg1: &pg { image: patroni, expose: ['5432'], environment: { PATRONI_SCOPE: shop, PATRONI_ETCD3_HOST: etcd1 } }
      pg2: *pg
      etcd1: &etcd { image: etcd, environment: { ETCD_INITIAL_CLUSTER_TOKEN: shop } }
      etcd2: *etcd`;
    expect(tiersOf(project)).toBe('pg: pg1 pg2; etcd: (etcd1) (etcd2)');
  });

  it('keep the tiers of a plan, and get none from a plan without them', () => {
    const planned = layoutOf(SENTINELS).instances.map((instance) => ({ ...instance, tier: `old-${instance.tier}` }));
    expect(layoutOf(SENTINELS, { planned }).instances).toEqual(planned);
    const older = planned.map(({ service, label, hasClients }) => ({ service, label, hasClients }));
    expect(layoutOf(SENTINELS, { planned: older }).instances).toEqual(older);
  });
});

describe('a sharded MongoDB', () => {
  const SHARDED = `
    cfg1: &config { image: mongo, command: [mongod, --configsvr, --replSet, cfg] }
    cfg2: *config
    shard1a: &first { image: mongo, command: [mongod, --shardsvr, --replSet, one] }
    shard1b: *first
    shard2a: { image: mongo, command: [sh, -c, 'exec mongod --shardsvr --replSet two --port 27022'] }
    mongos1: &router { image: mongo, command: [mongos, --configdb, 'cfg/cfg1:27019,cfg2:27019'] }
    mongos2: *router
    join: { image: mongo, command: [sh, -c, 'mongosh --host mongos1 --eval "sh.addShard(''one/shard1a'')"'] }`;
  const TIERS = 'mongos~: mongos1 mongos2; cfg: (cfg1) (cfg2); shard: (shard1a) (shard1b) (shard2a)';

  it('has routers with clients, config servers and shards, each at its own port', () => {
    expect(tiersOf(SHARDED)).toBe(TIERS);
    expect(portsOf(SHARDED)).toMatchObject({ mongos1: 27_017, cfg1: 27_019, shard1a: 27_018, shard2a: 27_022 });
    expect(tiersOf(SHARDED, { service: ['mongos2'] })).toBe(TIERS);
    expect(tiersOf(SHARDED, { nodes: ['mongos1', 'mongos2'] })).toBe(TIERS);
  });

  it('is not mixed up with a plain server beside it', () => {
    const project = `${SHARDED}\n    sessions: { image: mongo }`;
    expect(tiersOf(project)).toBe(TIERS);
    expect(tiersOf(project, { service: ['sessions'] })).toBe('all: sessions');
  });

  it("is found by Bitnami's variables", () => {
    const server = (mode: string): string =>
      `{ image: bitnami/mongodb-sharded, environment: { MONGODB_SHARDING_MODE: ${mode} } }`;
    const project = `{ router: ${server('mongos')}, meta: ${server('configsvr')}, east: ${server('shardsvr')},
      west: ${server('shardsvr')} }`;
    expect(tiersOf(project)).toBe('router~: router; shard: (east) (west); meta: (meta)');
    expect(new Set(Object.values(portsOf(project)))).toEqual(new Set([27_017]));
  });
});

const needs = (...services: string[]): string =>
  `depends_on: { ${services.map((name) => `${name}: { condition: service_started }`).join(', ')} }`;
const publish = (port: number): string => `ports: [{ target: ${port} }]`;
const FILE = { hasOperations: true };
const frontsOf = (yaml: string, choice?: Deployment): string[] | undefined =>
  layoutOf(yaml, choice).guess?.fronts?.map(({ services }) => services.join(' '));

const OBJECT_STORE = `
  master1: &master { image: blob, ${DATA}, expose: ['9333'],
    command: [blob, master, '-peers=master1:9333,master2:9333'] }
  master2: *master
  volume1: &volume { image: blob, ${DATA}, expose: ['8080'], command: [blob, volume, '-master=master1:9333'] }
  volume2: *volume
  filer: { image: blob, ${DATA}, expose: ['8888'], command: [blob, filer, '-master=master1:9333'], ${needs('volume1')} }
  s3a: &s3 { image: blob, expose: ['8333'], command: [blob, s3, '-filer=filer:8888'] }
  s3b: *s3`;
const OBJECT_TIERS = 's3~: s3a s3b; filer: (filer); master: (master1) (master2); volume: (volume1) (volume2)';

describe('a system that no hints describe', () => {
  it('gets its clients at the tier that no other depends on', () => {
    expect(tiersOf(OBJECT_STORE, FILE)).toBe(OBJECT_TIERS);
    expect(frontsOf(OBJECT_STORE, FILE)).toEqual(['s3a s3b', 'filer', 'volume1 volume2', 'master1 master2']);
    expect(layoutOf(OBJECT_STORE, FILE).lines).toContain(
      'Tiers: s3 (2 nodes, stateless), filer (1 node), master (2 nodes), volume (2 nodes)',
    );
  });

  it.each<[string, Deployment]>([
    ['--service', { service: ['filer'] }],
    ['a trial', { answers: { serving: ['filer'] } }],
    ['its port', { port: 8888 }],
    ['a tier above it that never listens', { answers: { silent: ['s3a', 's3b'] } }],
  ])('gets them at another tier because of %s, and keeps all nodes', (_, choice) => {
    expect(tiersOf(OBJECT_STORE, { ...FILE, ...choice })).toBe(
      'filer: filer; master: (master1) (master2); s3~: (s3a) (s3b); volume: (volume1) (volume2)',
    );
  });

  it('keeps a list of nodes as it is', () => {
    expect(tiersOf(OBJECT_STORE, { ...FILE, nodes: ['s3a', 's3b'] })).toBe('all: s3a s3b');
    const withoutClients = ['filer', 'master1', 'master2', 'volume1', 'volume2'];
    expect(tiersOf(OBJECT_STORE, { ...FILE, nodes: ['s3a', 's3b'], withoutClients })).toBe(OBJECT_TIERS);
    expect(tiersOf(OBJECT_STORE, { ...FILE, withoutClients: [] })).toBe('all: s3a s3b');
  });

  it('does not count jobs, proxies and monitoring among its tiers', () => {
    const project = `${OBJECT_STORE}
  create-bucket: { image: blob, command: [blob, mkbucket], ${needs('s3a')} }
  lb: { image: nginx, ${publish(80)}, ${needs('s3a', 's3b')} }
  prometheus: { image: prom/prometheus, ${DATA}, ${publish(9090)}, ${needs('master1', 'volume1')} }
  grafana: { image: grafana/grafana, ${publish(3000)}, ${needs('prometheus')} }`;
    expect(tiersOf(project, FILE)).toBe(OBJECT_TIERS);
  });

  it.each([
    ['programs', 'image: kv, command: [/bin/edged]', 'image: kv, command: [/bin/diskd]'],
    ['scripts', 'image: kv, command: [node, --enable-source-maps, edge.js]', 'image: kv, command: [node, disk.js]'],
    ['options', 'image: kv, command: [kv, --role=edge]', 'image: kv, command: [kv, --role, disk]'],
    ['files', 'image: kv', 'image: kv'],
  ])('has tiers that differ in their %s', (_, gateway, store) => {
    const project = `
      store1: &store { ${store}, ${DATA}, expose: ['7000'] }
      store2: *store
      eu-gateway: &gateway { ${gateway}, expose: ['80'], environment: { STORES: 'store1:7000,store2:7000' } }
      us-gateway: *gateway`;
    expect(tiersOf(project, FILE)).toBe('gateway~: eu-gateway us-gateway; store: (store1) (store2)');
  });

  it('has tiers that differ only in a variable, and takes none of them for stateless', () => {
    const project = `
      n1: &sequencer { image: kv, expose: ['80'], environment: { KV_ROLE: sequencer } }
      n2: *sequencer
      n3: { image: kv, expose: ['80'], environment: { KV_ROLE: log }, ${needs('n1')} }`;
    expect(tiersOf(project, FILE)).toBe('n3: n3; n: (n1) (n2)');
  });

  it('trusts depends_on if all services name each other', () => {
    const env = "environment: { FRONT: 'front:80', BACK: 'back:80' }";
    const project = `
      back: { image: kv, command: [kv, back], ${publish(81)}, ${env} }
      front: { image: kv, command: [kv, front], expose: ['80'], ${env}, ${needs('back')} }`;
    expect(frontsOf(project, FILE)).toEqual(['front', 'back']);
  });

  it('is asked about under --attach, where no trial can settle a doubt', () => {
    const project = `${OBJECT_STORE}
  dav: { image: blob, expose: ['7333'], command: [blob, webdav], ${needs('filer')} }`;
    expect(tiersOf(OBJECT_STORE, { ...FILE, attach: 'shop' })).toBe(OBJECT_TIERS);
    expect(() => layoutOf(project, { ...FILE, attach: 'shop' })).toThrow('could connect to s3a or dav');
  });

  it('leaves out the servers that have said that they are a cluster of their own', () => {
    const project = stores({ a: 'kv', b: 'kv' });
    expect(tiersOf(project, { answers: { clusters: [['a'], ['b']] } })).toBe('all: a');
  });
});

describe('an application', () => {
  const SHOP = `
    api: { image: shop, scale: 2, ${publish(3000)}, command: [node, app.js, api], ${needs('db', 'cache', 'queue')} }
    shipper: { image: shop, command: [node, app.js, ship], ${needs('db', 'queue')} }
    migrate: { image: shop, command: [node, app.js, migrate], ${needs('db')} }
    storefront: { image: shop-ui, ${publish(80)}, ${needs('api')} }
    db: { image: postgres }
    cache: { image: redis }
    queue: { image: redis }`;

  it('gets clients at the named service, and faults at its worker and its databases too', () => {
    expect(tiersOf(SHOP, { ...FILE, service: ['api'] })).toBe(
      'api~: api-1 api-2; cache: (cache); db: (db); queue: (queue); shipper~: (shipper)',
    );
  });

  it('never passes its clients on to its database if it has no port', () => {
    expect(tiersOf(SHOP, { ...FILE, service: ['shipper'] })).toMatch(/^api~: api-1 api-2;/);
    const project = `{ web: { image: shop, ${needs('db')} }, db: { image: postgres } }`;
    expect(() => layoutOf(project, { ...FILE, service: ['web'] })).toThrow('web neither publishes nor exposes a port');
  });

  it('keeps its clients if --service names it, even if only the others with its image have a port', () => {
    const project = `
      a: { image: kv, ports: [{ target: 7000 }], ${DATA} }
      b: { image: kv, ${DATA} }
      door: { image: kv }`;
    const { instances } = layoutOf(project, { ...FILE, service: ['door'] });
    expect(instances.find(({ service }) => service === 'door')?.hasClients).toBe(true);
  });

  it('is no node when its database is tested', () => {
    expect(tiersOf(SHOP)).toBe('all: db');
    expect(tiersOf(SHOP, FILE)).toBe('all: db');
    expect(layoutOf(SHOP, FILE).lines).toContain('If the client file is meant for api, add --service api.');
  });

  it('has the replicas and sentinels of its database behind it, but not the proxy in between', () => {
    const project = `
      api: { image: shop, ${publish(3000)}, environment: { REDIS_URL: 'redis://lb:6379' } }
      lb: { image: haproxy, ${needs('redis-primary')} }
      redis-primary: { image: redis }
      redis-replica: { image: redis, command: [redis-server, --replicaof, redis-primary, '6379'] }
      sentinel: { image: redis, command: [redis-sentinel, /s.conf] }`;
    expect(tiersOf(project, { ...FILE, service: ['api'] })).toBe(
      'api~: api; redis: (redis-primary) (redis-replica); sentinel: (sentinel)',
    );
  });
});

describe('the export tiers', () => {
  it('names tiers and corrects them', () => {
    const tiers = { gateway: ['s3a', 's3b'], meta: ['filer', 'master1', 'master2'] };
    expect(tiersOf(OBJECT_STORE, { ...FILE, tiers })).toBe(
      'gateway~: s3a s3b; meta: (filer) (master1) (master2); volume: (volume1) (volume2)',
    );
  });

  it('tells apart services that look alike', () => {
    const project = `${stores({ a: 'kv', b: 'kv' })}\nc: { image: kv, expose: ['7000'], ${DATA}, ${needs('a')} }`;
    expect(tiersOf(project, { ...FILE, tiers: { front: ['c'], back: ['a', 'b'] } })).toBe('front: c; back: (a) (b)');
  });

  it('adds nodes to a known database, whose cluster keeps its clients', () => {
    const project = `
      db: { image: postgres }
      db-replica: { image: postgres }
      pool: { image: pgbouncer }`;
    const tiers = { standby: ['db-replica'], pooler: ['pool'] };
    expect(tiersOf(project, { tiers })).toBe('db: db; standby: db-replica; pooler: (pool)');
  });

  it('leaves no doubt about its services, so that a copy cannot drop them', () => {
    const project = '{ db: { image: postgres }, mirror: { image: postgres, command: [/mirror.sh] } }';
    expect(layoutOf(project, { tiers: { data: ['db', 'mirror'] } }).guess?.doubtful).toEqual([]);
  });

  it.each<[Record<string, string[]>, string]>([
    [{ gateway: ['s3a', 's3c'] }, 'names "s3c" in tiers, but there is no such service'],
    [{ basic: ['s3a'], pro: ['s3a', 'filer'] }, 'it names s3a twice'],
    [{ filer: ['s3a'] }, 'the tier filer does not contain the service of that name'],
  ])('is refused as %j', (tiers, flaw) => {
    expect(() => layoutOf(OBJECT_STORE, { ...FILE, tiers })).toThrow(flaw);
  });
});

describe('a coordinator', () => {
  const BUILT_IN = `
    placement: { image: acme/placer, expose: ['2379'], ${DATA} }
    storage: { image: acme/storer, expose: ['20160'], ${DATA}, environment: { PLACER: 'placement:2379' } }
    sql: { image: acme/sql, ${publish(4000)}, environment: { PLACER: 'placement:2379' }, ${needs('storage')} }`;

  it('that only a port suggests ranks below the system that uses it', () => {
    expect(tiersOf(BUILT_IN)).toBe('sql~: sql; placement: (placement); storage: (storage)');
  });

  it('is tested with a warning if nothing else answers', () => {
    const { instances, lines } = layoutOf(BUILT_IN, { answers: { serving: ['placement'] } });
    expect(instances.map(({ label }) => label)).toEqual(['placement']);
    expect(lines.at(-1)).toMatch(/only a port suggests that placement runs etcd.*not tested: sql and storage/);
  });

  it('stays the database of an application', () => {
    const project = `
      kv: { image: acme/kv, expose: ['2379'], ${DATA} }
      app: { image: acme/app, ${DATA}, ${publish(80)}, ${needs('kv')} }`;
    expect(tiersOf(project)).toBe('all: kv');
  });

  it('stays the database of a built-in client, but may be behind the servers of a client file', () => {
    const project = `
      etcd: { image: etcd }
      store: { image: kv, scale: 3, ${DATA}, expose: ['7000'], ${needs('etcd')} }`;
    expect(tiersOf(project)).toBe('all: etcd');
    expect(frontsOf(project, FILE)).toEqual(['store', 'etcd']);
  });
});

describe('a database with hints about its tiers', () => {
  it('is TiDB with its SQL server in front', () => {
    const project = `
      pd0: &pd { image: pingcap/pd, expose: ['2379'], entrypoint: [/pd-server], command: ['--initial-cluster=pd0,pd1'] }
      pd1: *pd
      tikv0: &tikv { image: pingcap/tikv, entrypoint: [/tikv-server],
        command: ['--pd=pd0:2379', '--addr=0.0.0.0:20161'] }
      tikv1: *tikv
      tidb: { image: pingcap/tidb, entrypoint: [/tidb-server], command: ['--path=pd0:2379'], ${publish(10_080)} }
      vision: { image: pingcap/tidb-vision, ${publish(8010)}, environment: { PD_ENDPOINT: 'pd0:2379' } }
      cache: { image: redis }`;
    expect(tiersOf(project)).toBe('tidb~: tidb; pd: (pd0) (pd1); tikv: (tikv0) (tikv1)');
    expect(portsOf(project)).toMatchObject({ tidb: 4000, pd0: 2379, tikv1: 20_161 });
  });

  it.each([
    ['keeper', 'image: clickhouse/clickhouse-keeper', 9181],
    ['keeper', 'image: clickhouse/clickhouse-server, entrypoint: [clickhouse, keeper]', 9181],
    ['zookeeper', 'image: zookeeper', 2181],
  ])('is ClickHouse with %s (%s)', (name, settings, port) => {
    const project = `
      clickhouse-01: &server { image: clickhouse/clickhouse-server, ${publish(8123)}, ${needs(name)} }
      clickhouse-02: *server
      ${name}: { ${settings}, expose: ['2181'], scale: 3 }`;
    expect(tiersOf(project)).toBe(
      `clickhouse: clickhouse-01 clickhouse-02; ${name}: (${name}-1) (${name}-2) (${name}-3)`,
    );
    expect(portsOf(project)).toMatchObject({ 'clickhouse-01': 8123, [name]: port });
  });

  it('is Kafka with controllers, unless the brokers are controllers too', () => {
    const server = (roles: string, listeners: string): string =>
      `{ image: apache/kafka, environment: { KAFKA_PROCESS_ROLES: '${roles}', KAFKA_LISTENERS: '${listeners}' } }`;
    const broker = server('broker', 'PLAINTEXT://:19092');
    const isolated = `{ kafka-1: ${server('controller', 'CONTROLLER://:9094')},
      kafka-2: ${broker}, kafka-3: ${broker} }`;
    expect(tiersOf(isolated)).toBe('kafka: kafka-2 kafka-3; controller: (kafka-1)');
    expect(portsOf(isolated)).toEqual({ 'kafka-1': 9094, 'kafka-2': 19_092, 'kafka-3': 19_092 });
    const combined = `{ kafka-1: ${server('broker,controller', 'CONTROLLER://:9093,PLAINTEXT://:9092')},
      kafka-2: ${broker} }`;
    expect(tiersOf(combined)).toBe('all: kafka-1 kafka-2');
  });

  it('is Kafka with ZooKeeper, which ClickHouse beside it does not use', () => {
    const project = `
      zk: { image: confluentinc/cp-zookeeper, scale: 3 }
      kafka: { image: confluentinc/cp-kafka, environment: { KAFKA_ZOOKEEPER_CONNECT: 'zk:2181' } }
      events: { image: clickhouse/clickhouse-server }`;
    expect(tiersOf(project)).toBe('kafka: kafka; zk: (zk-1) (zk-2) (zk-3)');
    expect(tiersOf(project, { service: ['events'] })).toBe('all: events');
    expect(tiersOf(project, { service: ['zk'] })).toBe('all: zk-1 zk-2 zk-3');
  });

  it('is YugabyteDB with clients at the port of its tablet servers', () => {
    const image = "image: yugabytedb/yugabyte, expose: ['5433', '6379', '7000', '9042']";
    const project = `
      yb-master-0: { ${image}, command: [bash, -c, 'rm -rf /tmp/.yb*; yb-master --fs_data_dirs=/d'], ${publish(7000)} }
      yb-tserver-0: &tablet { ${image}, command: [bin/yb-tserver, '--tserver_master_addrs=yb-master-0:7100'],
        ${publish(9000)} }
      yb-tserver-1: *tablet
      demo: { ${image}, scale: 3, command: [bash, client/demo.sh] }`;
    expect(tiersOf(project)).toBe('yb-tserver: yb-tserver-0 yb-tserver-1; yb-master: (yb-master-0)');
    expect(portsOf(project)).toMatchObject({ 'yb-tserver-0': 5433, 'yb-master-0': 7100 });
  });

  it('keeps a port that has answered a handshake', () => {
    const project = 'tablet: { image: postgres, ports: [{ target: 5433 }, { target: 9000 }] }';
    expect(portsOf(project)).toEqual({ tablet: 5432 });
    expect(portsOf(project, { answers: { ports: { tablet: 5433 } } })).toEqual({ tablet: 5433 });
  });

  it('is not guessed from a common port, or from the ports of several databases', () => {
    expect(layoutOf("app: { image: shop, expose: ['4000', '8123'] }").guess?.database).toBeUndefined();
    expect(layoutOf("db: { image: multi, expose: ['6379', '9042'] }").guess?.database).toBeUndefined();
  });
});

const KV = `
  kv1: &kv { image: acme/kv, ${DATA}, expose: ['7000'] }
  kv2: *kv
  kv3: *kv`;
const ATTACHED = { ...FILE, attach: 'shop' };
const linesOf = (yaml: string, choice: Deployment): string => layoutOf(yaml, choice).lines.join('\n');
const impliedOf = (yaml: string, choice: Deployment): string[] =>
  layoutOf(yaml, choice).instances.flatMap(({ label, isImplied }) => (isImplied ? [label] : []));

describe('servers that differ only in a role', () => {
  const withRoles = (first: string, others: string, storage: string): string => `
    a: { image: kv, expose: ['7000'], ${storage}, environment: { ROLE: ${first} } }
    b: &other { image: kv, expose: ['7000'], ${storage}, environment: { ROLE: ${others}, UPSTREAM: 'a:7000' } }
    c: *other`;

  it.each([
    ['primary', 'backup', 'scale: 1'],
    ['writer', 'reader', DATA],
    ['head', 'tail', DATA],
    ['active', 'passive', publish(7000)],
  ])('all keep their clients as %s and %s', (first, others, storage) => {
    const project = withRoles(first, others, storage);
    for (const choice of [{}, FILE, ATTACHED, { ...FILE, service: ['b'] }, { ...FILE, nodes: ['a', 'b', 'c'] }])
      expect(tiersOf(project, choice)).toBe('all: a b c');
  });

  it('are tiers behind a gateway, or if the user says so', () => {
    const project = withRoles('meta', 'shard', DATA);
    const gateway = `gw: { image: kv, expose: ['7000'], environment: { ROLE: gateway }, ${needs('b', 'c')} }`;
    expect(tiersOf(`${project}\n    ${gateway}`, FILE)).toBe('gw~: gw; a: (a); b: (b) (c)');
    expect(tiersOf(project, { ...FILE, tiers: { meta: ['a'], data: ['b', 'c'] } })).toBe('data: b c; meta: (a)');
  });
});

describe('the users of an unknown cluster', () => {
  it.each(['image: acme/shop', 'image: shop, scale: 2'])('get the clients only if it does not answer (%s)', (shop) => {
    const project = `${KV}\n  shop: { ${shop}, ${publish(80)}, ${needs('kv1')} }`;
    expect(layoutOf(project, FILE).guess?.fronts).toEqual([
      { services: ['kv1', 'kv2', 'kv3'], above: [] },
      { services: ['shop'], above: ['kv1', 'kv2', 'kv3'], isOutsider: true },
    ]);
    expect(tiersOf(project, { ...FILE, answers: { serving: ['kv1'] } })).toBe('all: kv1 kv2 kv3');
    expect(tiersOf(project, { ...FILE, answers: { serving: ['shop'] } })).toMatch(/^shop.*kv: \(kv1\)/);
    expect(tiersOf(project, ATTACHED)).toBe('all: kv1 kv2 kv3');
  });

  it.each(['kv-exporter', 'dashboard', 'kv-ui'])('are no nodes as %s', (name) => {
    const project = `${KV}\n  extra: { image: acme/${name}, ${publish(80)}, ${needs('kv1')} }`;
    expect(tiersOf(project, FILE)).toBe('all: kv1 kv2 kv3');
  });
});

describe('what the nodes rely on', () => {
  const APP = `
    api: { image: shop, ${publish(3000)}, ${needs('pool', 'cache')} }
    pool: { image: pgbouncer, ${needs('db')} }
    db: { image: postgres }
    cache: { image: redis }`;
  const API = { ...FILE, service: ['api'] };

  it('is harmed under --attach only if the client file names it', () => {
    const attached = { ...API, ...ATTACHED };
    expect(tiersOf(APP, attached)).toBe('all: api');
    expect(linesOf(APP, attached)).toContain("export const withoutClients = ['cache', 'db'];");
    expect(tiersOf(APP, { ...attached, withoutClients: ['db'] })).toBe('api~: api; db: (db)');
    expect(tiersOf(APP, { ...attached, tiers: { store: ['db'] } })).toBe('api~: api; store: (db)');
    const kafka = '{ zk: { image: zookeeper }, kafka: { image: kafka, environment: { KAFKA_ZOOKEEPER_CONNECT: zk } } }';
    expect(tiersOf(kafka, ATTACHED)).toBe('all: kafka');
  });

  it('is named in a warning if a list of nodes leaves it out', () => {
    expect(linesOf(APP, { ...FILE, nodes: ['api'] })).toContain('warning: no fault will hit cache and db');
    expect(linesOf(APP, { ...FILE, nodes: ['api'], withoutClients: [] })).not.toContain('warning');
    expect(linesOf(KV, { ...FILE, nodes: ['kv1', 'kv2'] })).not.toContain('warning');
  });

  it('gets faults if --service lists a whole tier of gateways', () => {
    expect(tiersOf(OBJECT_STORE, { ...FILE, service: ['s3a', 's3b'] })).toBe(OBJECT_TIERS);
    expect(tiersOf(OBJECT_STORE, { ...ATTACHED, service: ['s3a', 's3b'] })).toBe('all: s3a s3b');
    expect(tiersOf(KV, { ...FILE, service: ['kv1', 'kv2'] })).toBe('all: kv1 kv2');
  });

  it('is implied, unless it votes or the client file knows of it', () => {
    expect(impliedOf(APP, API)).toEqual(['cache', 'db']);
    expect(impliedOf(APP, { ...FILE, planned: layoutOf(APP, API).instances })).toEqual(['cache', 'db']);
    expect(impliedOf(APP, { ...API, withoutClients: ['db'] })).toEqual(['cache']);
    expect(impliedOf(APP, { ...API, tiers: { front: ['api'] } })).toEqual([]);
    const watched = '{ redis: { image: redis }, sentinel: { image: redis, command: [redis-sentinel, /s.conf] } }';
    expect(impliedOf(watched, FILE)).toEqual([]);
  });

  it('makes a tier stateless also through a proxy, but not if it may only take backups', () => {
    expect(tiersOf(APP.replace(needs('pool', 'cache'), needs('pool')), API)).toBe('api~: api; db: (db)');
    const project = `
      mem: { image: acme/mem, scale: 3, expose: ['7000'], ${needs('minio')} }
      minio: { image: minio/minio, ${DATA}, expose: ['9000'] }`;
    expect(tiersOf(project, { ...FILE, service: ['mem'] })).toBe('mem: mem-1 mem-2 mem-3; minio: (minio)');
  });
});

describe('a database beside another system', () => {
  const CLICKHOUSE = `clickhouse: { image: clickhouse/clickhouse-server, ${DATA} }`;

  it('yields to the cluster that a client file may be for', () => {
    expect(tiersOf(`${KV}\n  ${CLICKHOUSE}`, FILE)).toBe('all: kv1 kv2 kv3');
    expect(tiersOf(`${KV}\n  ${CLICKHOUSE}`, { ...FILE, service: ['clickhouse'] })).toBe('all: clickhouse');
  });

  it.each([1, 2])('yields to etcd with %i servers', (scale) => {
    const other = `clickhouse: { image: clickhouse/clickhouse-server, scale: ${scale} }`;
    expect(tiersOf(`{ etcd: { image: etcd }, ${other} }`)).toBe('all: etcd');
  });

  it('does not take a coordinator that it never names for its own', () => {
    const project = `
      etcd: { image: etcd, scale: 3 }
      kafka: { image: kafka, environment: { KAFKA_ZOOKEEPER_CONNECT: elsewhere } }`;
    expect(tiersOf(project)).toBe('all: etcd-1 etcd-2 etcd-3');
  });
});

describe('a product that is built on a known database', () => {
  it('has its other servers as nodes, if only a port suggests the database', () => {
    const project = `
      tablet1: &tablet { image: vitess/lite, ${DATA}, ${publish(3306)}, command: [vttablet] }
      tablet2: *tablet
      vtgate: { image: vitess/lite, ${publish(15_306)}, command: [vtgate], ${needs('tablet1')} }`;
    const tiers = 'vtgate~: vtgate; tablet: (tablet1) (tablet2)';
    expect(tiersOf(project, FILE)).toBe(tiers);
    expect(tiersOf(project, { ...FILE, service: ['vtgate'] })).toBe(tiers);
    expect(tiersOf(project)).toBe('all: tablet1 tablet2');
  });

  it('has clients only at the first of the declared tiers, and at replicas', () => {
    const project = `
      head: &server { image: postgres, environment: { CLUSTER_NAME: shop } }
      head-standby: *server
      worker1: *server
      worker2: *server`;
    const tiers = { front: ['head'], spare: ['head-standby'], workers: ['worker1', 'worker2'] };
    expect(tiersOf(project, { ...FILE, tiers })).toBe('front: head; spare: head-standby; workers: (worker1) (worker2)');
    expect(tiersOf(project, { tiers })).not.toContain('(');
  });
});
