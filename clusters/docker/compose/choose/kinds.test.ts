import { describe, expect, it } from 'vitest';
import { databaseHints } from '../../../../runner/registry/built-ins.js';
import type { Deployment } from '../../../../src/internal.js';
import type { Kind } from '../../../shared/choose/kinds.js';
import { hintedLayout, projectOf } from '../../testing/compose-project.js';
import { classifyProject } from './classify.js';
import { layoutOf } from './layout.js';
import { select } from './source.js';

const DB = 'db: { image: postgres }';
const ON_DB = 'depends_on: { db: { condition: service_started } }';

/** Selects on an engine that has every image. */
function selected(yaml: string, choice: Deployment = {}) {
  const images = {
    project: projectOf(yaml),
    failures: new Map(),
    inspect: async () => undefined,
    fetch: async () => false,
  };
  return select(images, { ...choice, databases: databaseHints() });
}

it.each<[Kind, string]>([
  ['setup job', 'flyway: { image: flyway/flyway, volumes: [{ type: bind, source: /sql, target: /sql }] }'],
  ['setup job', 'initdb: { image: postgres, command: [/schema.sh] }'],
  ['setup job', 'create-bucket: { image: mc }'],
  ['setup job', 'fill: { image: mongo, command: [mongoimport, /rows.json] }'],
  ['setup job or server', 'seed1: { image: cassandra }'],
  ['setup job or server', 'seed: { image: cassandra, healthcheck: { retries: 1 } }'],
  ['setup job or server', 'bootstrap: { image: acme/store, volumes: [{ type: volume, target: /data }] }'],
  ['other job', 'db-backup: { image: postgres, command: [/backup.sh] }'],
  ['other job', 'nightly-dump: { image: postgres, command: [pg_dump, -h, db] }'],
  ['idle', 'shell: { image: postgres, command: [sleep, infinity] }'],
  ['voter', 'watch: { image: redis, command: [redis-server, /s.conf, --sentinel] }'],
  ['voter', 'arbiter: { image: mongo }'],
  ['coordinator', 'dcs: { image: etcd }'],
  ['coordinator', 'consul-bootstrap: { image: hashicorp/consul, healthcheck: { retries: 1 } }'],
  ['coordinator', 'zookeeper1: { build: { context: /none } }'],
  ['database', 'cache: { image: redis }'],
  ['manager', 'pool: { image: bitnami/pgpool }'],
  ['proxy', 'pool: { image: pgbouncer }'],
  ['client', 'metrics: { image: etcd-exporter }'],
  ['server', 'web: { image: wordpress }'],
  ['unknown', 'consultant: { image: shop }'],
])('a service is of the kind "%s": %s', (kind, service) => {
  expect(classifyProject(projectOf(`{ ${service}, ${DB} }`), databaseHints())[0]?.kind).toBe(kind);
});

describe('both choices follow the kind', () => {
  it('of a setup job, which is awaited and is no node', async () => {
    const { layout, needs } = await selected(`{ ${DB}, initdb: { image: postgres, command: [/schema.sh], ${ON_DB} } }`);
    expect(layout.instances).toMatchObject([{ service: 'db' }]);
    expect(needs.get('initdb')?.setup).toBe('job');
  });

  it('of a backup, which is neither started nor a node', async () => {
    const { layout, needs } = await selected(`{ ${DB}, db-backup: { image: postgres, command: [/a.sh], ${ON_DB} } }`);
    expect(layout.instances).toMatchObject([{ service: 'db' }]);
    expect(needs.has('db-backup')).toBe(false);
  });

  it('of a member that is named like a job', () => {
    const { instances } = hintedLayout(projectOf('{ seed1: { image: cassandra }, seed2: { image: cassandra } }'), {});
    expect(instances.map(({ service }) => service)).toEqual(['seed1', 'seed2']);
  });
});

it('takes the words for a watcher and a coordinated server from the hints', () => {
  const watcher = { name: 'lookout', command: /--watch\b/, port: 7001 };
  const watched = projectOf('{ kv: { image: acme }, eye: { image: acme, command: [acme, --watch] } }');
  expect(layoutOf(watched, { databases: [{ name: 'acme', port: 7000, watcher }] }).nodes).toMatchObject([
    { service: 'kv', hasClients: true, port: 7000 },
    { service: 'eye', hasClients: false, port: 7001 },
  ]);
  const coordinated = projectOf("{ kv: { image: acme, environment: { HA: 'on' } }, dcs: { image: consul } }");
  expect(layoutOf(coordinated, { databases: [{ name: 'acme', port: 7000, coordinatedBy: /HA/ }] }).nodes).toMatchObject(
    [
      { service: 'kv', hasClients: true },
      { service: 'dcs', hasClients: false },
    ],
  );
});

it('explains the kind and the part of every service, without its passwords', async () => {
  const { layout } = await selected(
    `
    db: { image: patroni, environment: { VAULT_ADDR: 'http://vault:8200' } }
    dcs: { image: etcd }
    vault: { image: vault, ports: [{ target: 8200 }] }
    fill: { image: postgres, command: [psql, 'postgres://app:walnut7@db'] }
    migrate: { image: shop, network_mode: host, ${ON_DB} }
    metrics: { image: postgres-exporter, ${ON_DB} }
    mailer: { image: mailer }`,
    { leaveOut: ['mailer'] },
  );
  expect(layout.details).toEqual([
    'db: database (its program, image or port suggests postgres); a node',
    'dcs: coordinator (its command starts etcd); a node without clients',
    'vault: server (it has a port); started, because db names it as a host',
    "fill: setup job (it runs a database's tool); started, because it may set the nodes up",
    'migrate: setup job (its name suggests a setup); not started: it uses network_mode: host',
    'metrics: client (by its name, image or program); not started, because no node needs it',
    'mailer: unknown (nothing shows what it does); left out, because it is in leaveOut',
  ]);
});
