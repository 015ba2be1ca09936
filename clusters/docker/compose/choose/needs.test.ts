import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { forClientFile } from '../../../../targets/deployment.js';
import { databaseHints } from '../../../../runner/registry/built-ins.js';
import type { FaultlineError, ServiceChoice } from '../../../../src/internal.js';
import { refusal } from '../../../shared/choose/refusal.js';
import { projectOf } from '../../testing/compose-project.js';
import type { Project } from '../read/project.js';
import { select } from './source.js';

const on = (name: string, condition = 'started'): string =>
  `depends_on: { ${name}: { condition: service_${condition} } }`;
const DB = 'db: { image: postgres }';
const WEB = 'ports: [{ target: 80 }]';

/** Selects on an engine that has no image yet, and cannot get those called `private`. */
async function selected(project: Project, choice: ServiceChoice = {}) {
  const fetched: string[] = [];
  const images = {
    project: { ...project, images: {} },
    failures: new Map<string, FaultlineError>(),
    inspect: async () => undefined,
    async fetch(names: readonly string[]) {
      const missing = names.filter((name) => !fetched.includes(name));
      fetched.push(...missing);
      for (const name of missing)
        if (project.file.services[name]?.image === 'private') this.failures.set(name, refusal(`no ${name}. Why`, ''));
      const found = Object.entries(project.images).filter(([n]) => fetched.includes(n) && !this.failures.has(n));
      this.project = { ...project, images: Object.fromEntries(found) };
      return missing.length > 0;
    },
  };
  return { ...(await select(images, { ...choice, databases: databaseHints() })), fetched };
}

/** The started services except `db`, with `!` after a job and `?` after what may be one. */
async function started(project: Project, choice: ServiceChoice = { nodes: ['db'] }): Promise<string> {
  const marks = { job: '!', maybe: '?', server: '' };
  const { needs } = await selected(project, choice);
  const names = [...needs].flatMap(([name, { setup }]) => (name === 'db' ? [] : name + marks[setup]));
  return names.sort().join(' ');
}

describe('a copy starts', () => {
  it.each([
    [
      'no application',
      '',
      `${DB}
      web: { image: shop, ${WEB}, ${on('db')} }
      backend: { image: other, ${on('db')} }
      second: { image: shop, ${on('db')} }
      worker: { image: shop, command: [celery], ${on('db')} }
      mail: { image: mailer, restart: always, ${on('db')} }
      dev: { image: node, command: [sleep, infinity], ${on('db')} }
      metrics: { image: postgres-exporter, ${on('db')} }
      backup: { image: postgres, command: [pg_dump, -h, db] }
      pool: { image: pgbouncer, ${on('db')} }
      cache: { image: redis }`,
    ],
    [
      'what the node depends on',
      'certs! vault',
      `db: { image: postgres, ${on('certs', 'completed_successfully')} }
      certs: { image: openssl, ${on('vault')} }
      vault: { image: vault, ${WEB} }`,
    ],
    [
      'what the node names as a host, but not as an account',
      'ldap store1 store2',
      `db:
        image: postgres
        command: [postgres, -c, 'archive=s3://store1:9000/app']
        environment:
          { POSTGRES_USER: app, URL: 'postgres://app:pw@db/app', AUTH_HOST: directory, FRONT_URL: 'http://web' }
      store1: { image: minio, ${WEB}, command: [server, 'http://store{1...2}/data'] }
      store2: { image: minio, ${WEB} }
      ldap: { image: ldap, hostname: directory, ${WEB} }
      web: { image: shop, ${WEB}, ${on('db')} }
      app: { image: shop, ${WEB} }`,
    ],
    [
      'a coordinator that only the image of the node can know',
      'dcs',
      `db: { image: postgres }
      dcs: { image: etcd }
      zk: { image: zookeeper }
      kafka: { image: kafka, ${on('zk')} }`,
    ],
    [
      'managers, witnesses and members, but not those of another database',
      'arbitrator backend orchestrator pool standby',
      `${DB}
      standby: { image: postgres, environment: { PRIMARY: db } }
      pool: { image: bitnami/pgpool, ${WEB}, environment: { BACKENDS: '0:db:5432' } }
      arbitrator: { image: galera, command: [garbd, -a, 'gcomm://db'] }
      orchestrator: { image: openark/orchestrator, ${WEB}, environment: { SEED: db }, ${on('backend')} }
      backend: { image: mariadb }
      cache: { image: redis }
      watch: { image: redis, command: [redis-sentinel], ${on('cache')} }`,
    ],
    [
      'jobs, whatever they are called',
      'alice? bob! carol? cluster-init! dave! erin? pool tables!',
      `${DB}
      alice: { image: node, command: [node, -e, 'fetch("http://db:1")'] }
      bob: { image: postgres, restart: always, command: [sh, -c, 'psql -h db; sleep infinity'] }
      carol: { image: hers, ${on('alice')} }
      erin: { image: node, command: [node, /a.js], volumes: [{ type: bind, source: /a, target: /a.js }], ${on('db')} }
      cluster-init: { image: tools }
      dave: { image: postgres, command: [psql, -h, pool] }
      pool: { image: pgbouncer, ${on('db')} }
      tables: { image: flyway/flyway, ${on('db', 'healthy')} }
      bucket-setup: { image: mc, ${on('files')} }
      files: { image: minio, ${WEB} }`,
    ],
    [
      'no job that needs the application, unless it is for the database',
      'grants!',
      `${DB}
      web: { image: shop, ${WEB}, ${on('db')} }
      migrate: { image: shop, environment: { DB_HOST: db }, ${on('web', 'healthy')} }
      grants: { image: postgres, command: [psql, -h, db], ${on('web', 'healthy')} }`,
    ],
    [
      'no job of an application that has other servers too',
      '',
      `${DB}
      cache: { image: redis }
      web: { image: shop, ${WEB} }
      prepare: { image: shop, command: [sh, -c, 'wait-for db:5432; wait-for cache:6379; new-site'] }
      socket: { image: shop, command: [node, socket.js], ${on('db')} }`,
    ],
    [
      'no load generator that has the image of the nodes',
      'sentinel',
      `db: { image: postgres-failover }
      demo-app: { image: postgres-failover, command: [ctl, demo], ${on('db')} }
      sentinel: { image: postgres-failover, command: [ctl, watch], ${on('db')} }`,
    ],
    [
      'everything that is tied to an unknown system',
      'placement storage',
      `db: { image: sql, ${WEB}, command: [--path=placement:2379] }
      placement: { image: pd, restart: always }
      storage: { image: kv, restart: always, command: [--pd=placement:2379] }
      docs: { image: nginx, ${WEB} }`,
    ],
  ])('%s', async (_, services, yaml) => expect(await started(projectOf(`      ${yaml}`))).toBe(services));

  it('what is named in mounted files, configs and builds, but not in comments', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'fl-needs-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    writeFileSync(join(folder, 'db.yml'), 'hosts:\n  - c:8200\n# host: d\n');
    const project = projectOf(
      `
      db:
        image: postgres
        build: { context: ${JSON.stringify(folder)} }
        volumes: [{ type: bind, source: /db.conf, target: /db.conf }]
        configs: [{ source: more }]
      ${['a', 'b', 'c', 'd'].map((name) => `${name}: { image: x, ${WEB} }`).join('\n      ')}`,
      { configs: { more: { content: 'server = b' } } },
      { '/db.conf': { kind: 'file', mode: 0o644, text: 'ldap_host = a' } },
    );
    expect(await started(project)).toBe('a b c');
  });

  it('the application, if a client file may rely on its tables', async () => {
    const project = projectOf(`{ ${DB}, web: { image: shop, ${WEB}, ${on('db')} }, docs: { image: nginx, ${WEB} } }`);
    const deployment = { compose: ['compose.yaml'] };
    expect(await started(project, {})).toBe('');
    expect(await started(project, forClientFile(deployment))).toBe('web');
    expect(await started(project, forClientFile({ ...deployment, alsoStart: [] }))).toBe('');
  });

  it('what the client file asks for, with its dependencies', async () => {
    const project = projectOf(`{ ${DB}, web: { image: shop, ${WEB}, ${on('cache')} }, cache: { image: redis } }`);
    expect(await started(project, { alsoStart: ['web'] })).toBe('cache web');
    await expect(started(project, { alsoStart: ['wbe'] })).rejects.toThrow('"wbe" in alsoStart');
  });
});

it('neither fetches nor refuses the other services, and lists them briefly', async () => {
  const others = Array.from({ length: 50 }, (_, i) => `s${i}: { image: private, network_mode: host, restart: always }`);
  const { fetched, layout } = await selected(projectOf([DB, ...others].join('\n')));
  expect(fetched).toEqual(['db']);
  expect(layout.lines).toContain('Not started, because no node needs them: s0, s1, s2, s3, s4 and 45 more');
});

it('fetches an image that may turn out to be the database', async () => {
  const { layout } = await selected(projectOf('{ database: { image: private/db }, cache: { image: redis } }'));
  expect(layout.nodes).toMatchObject([{ service: 'database' }]);
});

it.each([
  ['image: private', 'no migrate'],
  ['image: shop, network_mode: host', 'it uses network_mode: host'],
])("goes on without an application's job with %s", async (settings, why) => {
  const { layout, deployment } = await selected(projectOf(`{ ${DB}, migrate: { ${settings}, ${on('db')} } }`));
  expect(deployment.leaveOut).toEqual(['migrate']);
  expect(layout.lines).toContain(`warning: migrate may matter to the nodes, but is not started: ${why}`);
});

it.each([
  ['join: { image: private, command: [psql, -h, db] }', 'no join'],
  [`pgpool: { image: x, network_mode: host, ${on('db')} }`, 'pgpool uses network_mode: host'],
])('refuses to test without %s', (service, message) =>
  expect(selected(projectOf(`{ ${DB}, ${service} }`))).rejects.toThrow(message),
);

describe('the users of the nodes that are not started', () => {
  const USES_DB = 'environment: { DATABASE_URL: "postgres://db/shop" }';

  it.each<[string, string, ServiceChoice, string[]]>([
    ['depend on a node', `shop: { image: shop, ${WEB}, ${on('db')} }`, {}, ['shop']],
    [
      'name it',
      `shop: { image: shop, ${WEB}, ${USES_DB} }\nworker: { image: shop, ${USES_DB} }`,
      {},
      ['shop', 'worker'],
    ],
    [
      'reach it through a proxy',
      `pool: { image: pgbouncer, ${on('db')} }\nshop: { image: shop, ${WEB}, ${on('pool')} }`,
      {},
      ['pool', 'shop'],
    ],
    ['are named like an application', `api: { image: shop, ${WEB} }`, {}, ['api']],
    ['are left out', `shop: { image: shop, ${WEB}, ${on('db')} }`, { leaveOut: ['shop'] }, ['shop']],
    ['exclude one that is started', `shop: { image: shop, ${WEB}, ${on('db')} }`, { alsoStart: ['shop'] }, []],
    ['exclude an unrelated service', `mail: { image: mailhog, ${WEB} }`, {}, []],
  ])('%s', async (_, services, choice, expected) => {
    const { layout } = await selected(projectOf(`${DB}\n${services}`), { nodes: ['db'], ...choice });
    expect(layout.unstartedUsers).toEqual(expected);
  });
});
