import { describe, expect, it } from 'vitest';
import type { ServiceChoice } from '../../../../src/internal.js';
import { hintedLayout, projectOf } from '../../testing/compose-project.js';
import { copyOf, type Copy } from './copy.js';
import type { HostPath, Project } from '../read/project.js';

function copy(project: Project, choice: ServiceChoice = {}): Copy {
  const before = structuredClone(project);
  const result = copyOf(project, hintedLayout(project, choice).nodes, {
    choice,
    labels: (role) => ({ role, folder: '/a$b' }),
    holder: () => ({ image: 'holder' }),
  });
  expect(project).toEqual(before);
  return result;
}
const labels = (role: string) => ({ role, folder: '/a$$b' });

describe('the services of a copy', () => {
  it('give the network of each replica to a holder', () => {
    const { file, nodes } = copy(
      projectOf(`
      db:
        image: postgres
        deploy: { replicas: 2, resources: { limits: { memory: '1024' } } }
        networks: { back: { aliases: [sql] } }
        dns: [192.0.2.1]
        sysctls: { net.core.somaxconn: '9', kernel.shmmax: '8' }
        environment: { PASSWORD: a$$b }
        restart: always
      web:
        build: { context: . }
        container_name: site
        network_mode: bridge
        links: ['db:store']
        scale: 3
        depends_on: { db: { condition: service_healthy }, mail: { condition: service_started } }
      exporter: { image: exporter, network_mode: 'service:db', pid: 'service:db', volumes_from: ['db:ro'] }
      mail: { image: mail }`),
      { leaveOut: ['mail'] },
    );
    expect(Object.keys(file.services)).toEqual(['db-1-holder', 'db-1', 'db-2-holder', 'db-2', 'web', 'exporter']);
    expect(file.services).toMatchObject({
      'db-2-holder': {
        image: 'holder',
        hostname: 'db-2',
        dns: ['192.0.2.1'],
        networks: { back: { aliases: ['db', 'db-2', 'shop-db-2', 'store', 'sql'] } },
        sysctls: { 'net.core.somaxconn': '9' },
        labels: labels('holder'),
      },
      'db-2': { network_mode: 'service:db-2-holder', environment: { PASSWORD: 'a$$b' }, restart: 'on-failure' },
      web: { image: 'shop-web', deploy: { replicas: 3 }, networks: { default: { aliases: ['web', 'site'] } } },
      exporter: { network_mode: 'service:db-1-holder', pid: 'service:db-1', volumes_from: ['db-1:ro'] },
    });
    expect(file.services['db-2']?.deploy).toEqual({ resources: { limits: { memory: '1024' } } });
    expect(file.services['db-2']?.sysctls).toEqual({ 'kernel.shmmax': '8' });
    expect(Object.keys(file.services['web']?.depends_on ?? {})).toEqual(['db-1', 'db-2']);
    expect(new Set(nodes.map(({ volumes }) => volumes[0]?.source)).size).toBe(2);
  });

  it('do not take the names of other services', () => {
    const project = projectOf('{ db: { image: redis, scale: 2 }, db-1: { image: a }, db-2-holder: { image: b } }');
    expect(Object.keys(copy(project).file.services)).toHaveLength(6);
  });

  it.each([
    ['privileged: true', 'privileged', true],
    ['devices: [/dev/sda]', 'sda', true],
    ["device_cgroup_rules: ['b *:* rwm']", 'rwm', true],
    ['pid: host', '"host"', true],
    ["ipc: 'container:other'", 'other', true],
    ['userns_mode: host', '"host"', true],
    ['cap_add: [IPC_LOCK, SYS_TIME]', 'SYS_TIME', true],
    ["security_opt: ['systempaths=unconfined']", 'systempaths', true],
    ['external_links: [other]', 'other', true],
    ['extra_hosts: [outside=host-gateway]', 'outside', true],
    ['volume_driver: nfs', 'nfs', true],
    ['future_setting: 1', 'future', true],
    ['post_start: [{ command: [id], privileged: true }]', '"privileged":true', false],
    ['deploy: { resources: { reservations: { devices: [{ count: 1 }] } } }', 'devices', false],
    ['logging: { driver: gelf }', 'gelf', false],
    ["labels: { traefik.enable: 'true' }", 'traefik', false],
    ["ports: [{ target: 5432, published: '15432' }]", '15432', false],
    ['container_name: one', 'container_name', false],
    ['build: { context: . }', 'build', false],
    ['pull_policy: always', 'always', false],
    ['profiles: [debug]', 'debug', false],
  ])('lose %s', (setting, trace, isNoted) => {
    const { file, notes } = copy(projectOf(`{ db: { image: postgres, ${setting} }, web: { image: a, ${setting} } }`));
    expect(JSON.stringify(file)).not.toContain(trace);
    expect(notes).toHaveLength(isNoted ? 1 : 0);
  });
});

describe('the networks of a copy', () => {
  const ipam = { config: [{ subnet: '192.0.2.0/24' }] };
  const project = projectOf('db: { image: redis, networks: { fixed: { ipv4_address: 192.0.2.2 }, lan: } }', {
    networks: {
      fixed: { name: 'shop_fixed', ipam, internal: true, driver_opts: { 'com.docker.network.bridge.name': 'br0' } },
      lan: { name: 'lan', driver: 'macvlan', ipam },
      unused: { external: true },
    },
  });

  it.each([false, true])('are new bridges, with internet = %s', (internet) => {
    expect(copy(project, { internet }).file.networks).toEqual({
      fixed: { internal: true, ipam, labels: labels('network') },
      lan: { internal: !internet, labels: labels('network') },
    });
  });

  it('replace an external network', () => {
    const networks = { edge: { name: 'traefik', external: true } };
    const { file, notes } = copy(projectOf('db: { image: redis, networks: { edge: } }', { networks }));
    expect(file.networks).toEqual({ edge: { internal: true, labels: labels('network') } });
    expect(notes).toEqual(['External networks, replaced in the copy: edge']);
  });
});

describe('the mounts of a copy', () => {
  it.each([{ name: 'shop_v' }, { external: true }, { driver: 'nfs' }, { driver_opts: { o: 'bind', device: '/srv' } }])(
    'replace the volume %j',
    (v) => {
      const project = projectOf('db: { image: redis, volumes: [{ type: volume, source: v, target: /data/ }] }', {
        volumes: { v },
      });
      expect(copy(project).file.volumes).toEqual({ v: { labels: labels('volume') } });
    },
  );

  const bound = (target: string, path: HostPath): Copy =>
    copy(
      projectOf(
        `db: { image: redis,
          volumes: [{ type: bind, source: /shop/x, target: ${target}, bind: { selinux: Z } }] }`,
        {},
        { '/shop/x': path },
      ),
    );

  it.each([
    ['/data', 'folder'],
    ['/etcd-data', 'folder'],
    ['/bitnami/mariadb', 'folder'],
    ['/var/log/redis', 'folder'],
    ['/anywhere', 'empty'],
  ] as const)('put an empty volume at %s (%s)', (target, kind) => {
    const { file, notes } = bound(target, { kind });
    expect(file.services['db']?.volumes?.[0]).toMatchObject({ type: 'volume', target });
    expect(notes).toEqual(['Empty in the copy: ./x']);
  });

  it.each(['/docker-entrypoint-initdb.d', '/bitnami/postgresql/conf', '/data/conf', '/app'])(
    'give a large folder at %s a private view',
    (target) => {
      const { file, seeds, largeSeeds, notes } = bound(target, { kind: 'folder' });
      const [volume = ''] = largeSeeds;
      expect(file.services['db']?.volumes?.[0]).toMatchObject({ type: 'volume', source: volume, read_only: false });
      expect([seeds.get(volume), notes]).toEqual(['/shop/x', []]);
    },
  );

  it('make a large file read-only', () => {
    const target = '/dump.gz';
    const { file, notes } = bound(target, { kind: 'file', mode: 0o644, isSmall: false });
    expect(file.services['db']?.volumes?.[0]).toEqual({ type: 'bind', source: '/shop/x', target, read_only: true });
    expect(notes).toEqual(['Read-only in the copy: ./x']);
  });

  it('copy a small folder, which does not count as data', () => {
    const { file, nodes, seeds } = bound('/etc/redis', { kind: 'folder', isSmall: true });
    expect(file.services['db']?.volumes?.[0]).toMatchObject({ type: 'volume', source: 'db-etc-redis' });
    expect([...seeds]).toEqual([['db-etc-redis', '/shop/x']]);
    expect(nodes[0]?.volumes.map(({ target }) => target)).toEqual(['/data']);
    expect(bound('/data', { kind: 'folder', isSmall: true }).seeds.size).toBe(0);
  });

  it('mark a file for copying in every service that mounts it, if one of them may write it', () => {
    const mounts = (readOnly: boolean): string =>
      `[{ type: bind, source: /shop/x, target: /x, read_only: ${readOnly} },
        { type: bind, source: /shop/y, target: /y, read_only: true }]`;
    const small = { kind: 'file', mode: 0o600, isSmall: true } as const;
    const services = `{ db: { image: redis, volumes: ${mounts(true)} }, job: { image: a, volumes: ${mounts(false)} } }`;
    const { file, notes } = copy(projectOf(services, {}, { '/shop/x': small, '/shop/y': small }));
    const binds = ['db', 'job'].flatMap((name) => file.services[name]?.volumes?.slice(0, 2) ?? []);
    expect(binds.map((mount) => mount['x-copy'])).toEqual(['ro', undefined, 'rw', undefined]);
    expect(binds.every(({ read_only }) => read_only)).toBe(true);
    expect(notes).toEqual([]);
  });

  it("give a reader of a data folder the copy's data", () => {
    const { file, nodes } = copy(
      projectOf(
        `
      db: { image: mongo, volumes: [{ type: bind, source: /shop/x, target: /data/db }] }
      backup: { image: tar, volumes: [{ type: bind, source: /shop/x, target: /in, read_only: true }] }`,
        {},
        { '/shop/x': { kind: 'folder' } },
      ),
    );
    expect(file.services['backup']?.volumes).toEqual([
      { type: 'volume', source: nodes[0]?.volumes[0]?.source, target: '/in', read_only: true },
    ]);
  });
});
