import { describe, expect, it } from 'vitest';
import type { Deployment } from '../../../../src/index.js';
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
