import { describe, expect, it } from 'vitest';
import { databaseHints } from '../../../../runner/registry/built-ins.js';
import { withHints } from '../../../shared/choose/candidate.js';
import { tmpfsUseOf, type TmpfsUse } from '../../../shared/choose/tmpfs.js';
import { hintedLayout, projectOf } from '../../testing/compose-project.js';
import { limitsOf } from '../copy/draft.js';
import type { ImageFacts, Project } from '../read/project.js';
import { factsOf } from './facts.js';

const PG = '/var/lib/postgresql/data';
const volumes = { memory: { driver_opts: { type: 'tmpfs', device: 'tmpfs' } }, disk: {} };
const volume = (source: string, target: string): string => `{ type: volume, source: ${source}, target: ${target} }`;
const onDisk = (target: string): string => `volumes: [${volume('disk', target)}]`;

function useOf(settings: string, image: Partial<ImageFacts> = {}, paths: Project['paths'] = {}): TmpfsUse {
  const project = projectOf(`db: { ${settings} }`, { volumes }, paths);
  const images = { db: { ...(project.images['db'] as ImageFacts), ...image } };
  return tmpfsUseOf(withHints(factsOf({ ...project, images }, 'db'), databaseHints()));
}

describe('data on a tmpfs', () => {
  it.each<[string, string, Partial<ImageFacts>?]>([
    [`image: postgres, tmpfs: [${PG}]`, PG],
    [`image: postgres, tmpfs: [/run, "${PG}/:rw,size=1g"]`, PG],
    [`image: postgres, volumes: [{ type: tmpfs, target: ${PG} }]`, PG],
    [`image: postgres, volumes: [${volume('memory', PG)}]`, PG],
    [`image: postgres, tmpfs: [${PG}/pg_wal]`, `${PG}/pg_wal`],
    [`image: postgres, tmpfs: [${PG}], environment: { PGDATA: ${PG}/pgdata }`, PG],
    ['image: postgres, environment: { PGDATA: /dev/shm/pg }', '/dev/shm'],
    ['image: postgres, tmpfs: [/tmp], environment: { PGDATA: /tmp/pg }', '/tmp'],
    ['image: postgres, tmpfs: [/run], command: [postgres, -D, /run/pg]', '/run'],
    ['image: postgres, tmpfs: [/x], command: [postgres, -c, data_directory=/x/pg]', '/x'],
    [
      'image: postgres, tmpfs: [/var/lib/postgresql]',
      '/var/lib/postgresql',
      { volumes: ['/var/lib/postgresql'], env: { PGDATA: '/var/lib/postgresql/18/docker' } },
    ],
    ['image: bitnami/postgresql, tmpfs: [/bitnami]', '/bitnami'],
    ['image: mariadb, tmpfs: [/var/lib/mysql]', '/var/lib/mysql'],
    ['image: mysql, tmpfs: [/var]', '/var'],
    ['image: mariadb, command: [--datadir=/dev/shm/mysql]', '/dev/shm'],
    ['image: mongo, tmpfs: [/data/db]', '/data/db'],
    ['image: mongo, tmpfs: [/tmp], command: [mongod, --dbpath, /tmp]', '/tmp'],
    ['image: redis, tmpfs: [/data]', '/data'],
    ['image: redis, tmpfs: [/tmp], working_dir: /tmp, command: [redis-server, --dir, ./aof]', '/tmp'],
    ['image: rabbitmq, tmpfs: [/var/lib/rabbitmq]', '/var/lib/rabbitmq'],
    ['image: nats, tmpfs: [/tmp], command: [-js]', '/tmp'],
    ['image: nats, tmpfs: [/js], command: [-js, -sd, /js]', '/js'],
    ['image: etcd, tmpfs: [/etcd], environment: { ETCD_DATA_DIR: /etcd }', '/etcd'],
    ['image: etcd, tmpfs: [/wal], command: [etcd, --data-dir=/data, --wal-dir=/wal]', '/wal'],
    [`image: etcd, tmpfs: [/wal], command: [etcd, --wal-dir=/wal], ${onDisk('/data')}`, '/wal'],
    ['image: private/db, tmpfs: [/db]', '/db'],
    ['image: store, tmpfs: [/journal]', '/journal'],
    [`image: store, tmpfs: [/srv/kv], ${onDisk('/backup')}`, '/srv/kv', { volumes: ['/srv/kv'] }],
    [`image: store, tmpfs: [/data], environment: { DATA_DIR: /data }, ${onDisk('/backup')}`, '/data'],
    [`image: mariadb, tmpfs: [/var/lib/mysql], ${onDisk('/backup')}`, '/var/lib/mysql'],
    ['image: store, tmpfs: [/tmp, /srv/data]', '/srv/data'],
    ['image: store, tmpfs: [/tmp], command: [store, --data-dir, /tmp/store]', '/tmp'],
  ])('is found in { %s }', (settings, folder, image) => {
    expect(useOf(settings, image)).toEqual({ dataOnTmpfs: folder });
  });

  it.each([
    ['nats', 'jetstream {\n  # store_dir: /data\n  store_dir: "/tmp/js"\n}'],
    ['nats', 'jetstream: { store_dir: /tmp/js, max_file: 1G }'],
    ['mongo', 'storage:\n  dbPath: /tmp/db'],
    ['redis', 'appendonly yes\ndir /tmp'],
  ])('is found in the configuration of %s: %j', (image, text) => {
    const mount = '{ type: bind, source: /db.conf, target: /db.conf }';
    const settings = `image: ${image}, tmpfs: [/tmp], command: [--config, /db.conf], volumes: [${mount}]`;
    expect(useOf(settings, {}, { '/db.conf': { kind: 'file', mode: 0o644, text } })).toEqual({ dataOnTmpfs: '/tmp' });
  });

  it.each([
    'image: postgres',
    'image: postgres, tmpfs: [/tmp, /run, /var/run/postgresql]',
    `image: postgres, volumes: [${volume('disk', PG)}], tmpfs: [${PG}/pg_stat_tmp]`,
    `image: postgres, tmpfs: [${PG}-old]`,
    // The image's volume is mounted on top of these two.
    'image: postgres, tmpfs: [/var/lib/postgresql]',
    'image: mongo, tmpfs: [/data]',
    'image: mongo, tmpfs: [/data/configdb]',
    `image: postgres, tmpfs: [${PG}], environment: { PGDATA: /pg }`,
    'image: mariadb, tmpfs: [/var/lib/mysql-files]',
    'image: nats, tmpfs: [/tmp], command: [-js, -sd, /data]',
    'image: store, tmpfs: [/tmp], environment: { DATA_DIR: /store }',
    `image: store, tmpfs: [/tmp, /run], ${onDisk('/data')}`,
    `image: store, tmpfs: [/tmp, /var/log/journal], ${onDisk('/app/state')}`,
    'image: postgres, build: { context: . }, tmpfs: [/tmp]',
    'image: redis, command: [redis-sentinel, /etc/sentinel.conf, --dir, /tmp], tmpfs: [/tmp]',
    'image: redis, command: [redis-server, /etc/sentinel.conf, --sentinel, --dir, /dev/shm]',
  ])('is ruled out in { %s }', (settings) => {
    expect(useOf(settings)).toEqual({});
  });

  it.each([
    ['image: store, tmpfs: [/tmp, /run]', ['/tmp', '/run']],
    ['image: store, tmpfs: [/var/lib/store/cache]', ['/var/lib/store/cache']],
    [`image: store, tmpfs: [/var/lib/store], volumes: [${volume('disk', '/var/lib/store/data')}]`, ['/var/lib/store']],
    [`image: store, tmpfs: [/tmp, /var/lib/nginx], ${onDisk('/app/state')}`, ['/var/lib/nginx']],
    [`image: store, tmpfs: [/data/index], ${onDisk('/data')}`, ['/data/index']],
    [`image: store, tmpfs: [/journal], ${onDisk('/data')}`, ['/journal']],
    [`image: store, tmpfs: [/tmp], ${onDisk('/var/log')}`, ['/tmp']],
    ['image: postgres, tmpfs: [/tmp, /wal]', ['/wal']],
    ['image: postgres, build: { context: . }, tmpfs: [/tmp, /pg]', ['/pg']],
    ['image: redis, command: [redis-sentinel, /tmp/sentinel.conf], tmpfs: [/data]', ['/data']],
  ])('is only possible in { %s }', (settings, tmpfs) => {
    expect(useOf(settings)).toEqual({ tmpfs });
  });
});

describe('a copy', () => {
  function refusedIn(yaml: string) {
    const { nodes, lines, instances } = hintedLayout(projectOf(yaml), {});
    const placed = nodes.map((node) => ({ ...node, volumes: [{ source: node.label, target: '/data' }] }));
    const limits = [...limitsOf(placed, { architecture: 'amd64', hasCgroups: true })];
    return { lines, instances, refused: limits.filter(([, { ok }]) => !ok).map(([capability]) => capability) };
  }

  it('loses the faults that stop a node if any node has its data on a tmpfs', () => {
    const { lines, refused } = refusedIn(`
      primary: { image: redis }
      replica: { image: redis, command: [redis-server, --replicaof, primary, '6379'], tmpfs: [/data] }`);
    expect(refused.toSorted().join(' ')).toBe(
      'disk-damage full-disk kill out-of-memory power-loss slow-disk terminate',
    );
    expect(lines.at(-1)).toContain('replica keeps its data on a tmpfs (/data)');
  });

  it('keeps them for the other tiers', () => {
    const { lines, instances, refused } = refusedIn(`
      primary: { image: redis, tmpfs: [/data] }
      sentinel: { image: redis, command: [redis-sentinel, /etc/sentinel.conf] }`);
    expect(refused).toEqual([]);
    expect(lines.at(-1)).toMatch(/^Faults that stop a node spare the tier primary: primary keeps its data on a tmpfs/);
    expect(instances.map(({ whyNotStopped }) => whyNotStopped !== undefined)).toEqual([true, false]);
  });

  it('keeps them if a tmpfs only may hold data, and notes that tmpfs for the verdict', () => {
    const { instances, refused } = refusedIn('db: { image: private/db, tmpfs: [/tmp, /var/lib/nginx] }');
    expect(refused).toEqual([]);
    expect(instances).toEqual([{ service: 'db', label: 'db', hasClients: true, tmpfs: ['/var/lib/nginx'] }]);
  });
});
