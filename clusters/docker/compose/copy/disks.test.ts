import { describe, expect, it } from 'vitest';
import { hintedLayout, projectOf } from '../../testing/compose-project.js';
import { copyOf, type Copy } from './copy.js';
import { mountDisks, shrinkDisks } from './disks.js';

const GIB = 2 ** 30;

function copyWith(image: string, targets: readonly string[], more = ''): Copy {
  const volumes = JSON.stringify(targets.map((target, i) => ({ type: 'volume', source: `v${i}`, target })));
  const project = projectOf(`db: { image: ${image}, volumes: ${volumes}, ${more} }`);
  const choice = { nodes: ['db'], port: 1 };
  return copyOf(project, hintedLayout(project, choice).nodes, { choice, labels: () => ({}), holder: () => ({}) });
}

it.each([
  ['postgres', ['/var/lib/postgresql'], ['/var/lib/postgresql', '/var/lib/postgresql/data']],
  ['postgres', ['/wal_archive', '/backups', '/var/run/postgresql'], ['/var/lib/postgresql/data']],
  ['mongo', [], ['/data/db']],
  ['other', ['/data', '/datalog', '/logs', '/conf'], ['/data', '/datalog']],
  ['other', ['/var/log/etcd', '/etc/etcd', '/opt/app/config'], []],
  ['other', ['/config'], ['/config']],
  ['other', ['/tmp/kraft-combined-logs', '/var/lib/kafka/logs'], ['/tmp/kraft-combined-logs', '/var/lib/kafka/logs']],
])('the data of %s with the volumes %j is looked for in %j', (image, targets, expected) => {
  const copy = copyWith(image, targets);
  mountDisks(copy);
  const mounted = copy.file.services['db-holder']?.volumes?.map(({ source }) => source);
  const disks = copy.nodes[0]?.volumes.filter(({ source }) => mounted?.includes(source));
  expect(disks?.map(({ target }) => target)).toEqual(expected);
});

describe('a volume that can be filled', () => {
  it.each([
    [['/data'], "mem_limit: '100', memswap_limit: '200'", { mem_limit: `${GIB + 100}`, memswap_limit: `${GIB + 200}` }],
    [['/data', '/wal'], "mem_limit: '1', memswap_limit: '-1'", { mem_limit: `${2 * GIB + 1}`, memswap_limit: '-1' }],
    [['/logs'], "mem_limit: '100'", { mem_limit: '100' }],
    [
      ['/data'],
      "deploy: { resources: { limits: { memory: '100' } } }",
      { deploy: { resources: { limits: { memory: `${GIB + 100}` } } } },
    ],
  ])('at %j is added to the limit %s', (targets, limit, expected) => {
    const copy = copyWith('other', targets, limit);
    shrinkDisks(copy, 16 * GIB);
    expect(copy.file.services['db']).toMatchObject(expected);
  });

  it('sets no limit where there was none', () => {
    const copy = copyWith('other', ['/data']);
    shrinkDisks(copy, 2 * GIB);
    expect(JSON.stringify(copy.file.services)).not.toContain('mem');
    expect(copy.file.volumes?.['v0']).toMatchObject({ driver_opts: { o: `size=${GIB / 2},mode=755` } });
  });
});
