import { describe, expect, it } from 'vitest';
import type { Deployment } from '../../../../src/internal.js';
import { hintedLayout, projectOf } from '../../testing/compose-project.js';

/** The nodes with their ports. Those without clients are in parentheses. */
function nodesOf(yaml: string, choice: Deployment = {}): string {
  const { nodes } = hintedLayout(projectOf(yaml), choice);
  return nodes.map(({ label, port, hasClients }) => (hasClients ? `${label}:${port}` : `(${label})`)).join(' ');
}

const service = (name: string, image: string, command: string): string =>
  `${name}: { image: ${image}, entrypoint: [/entrypoint.sh], command: ${JSON.stringify(command.split(' '))} }\n`;
const weed = (name: string, command: string): string => service(name, 'chrislusf/seaweedfs', command);
const MINIO = [1, 2].map((i) => service(`minio${i}`, 'minio/minio', 'server http://minio{1...2}/data')).join('');
const POSTGRES = 'db: { image: postgres }\n';

describe('an object store', () => {
  it.each([
    [MINIO, 'minio1:9000 minio2:9000'],
    [`${MINIO}buckets: { image: minio/mc, depends_on: [minio1] }`, 'minio1:9000 minio2:9000'],
    [service('files', 'minio/minio', 'server --console-address :9001 --address :9100 /data'), 'files:9100'],
    [weed('store', 'server -s3 -dir=/data'), 'store:8333'],
    [weed('store', 'server -s3 -s3.port=9000'), 'store:9000'],
    [
      weed('gate', 's3 -filer=meta:8888') +
        weed('meta', 'filer -master=boss:9333') +
        weed('disk', 'volume -master=boss:9333') +
        weed('boss', 'master'),
      'gate:8333 (boss) (disk) (meta)',
    ],
  ])('is tested in %s', (yaml, nodes) => {
    expect(nodesOf(yaml)).toBe(nodes);
  });

  it('yields to a database, even to a smaller one', () => {
    expect(nodesOf(MINIO + POSTGRES)).toBe('db:5432');
  });

  it('yields to a cluster that may speak a known protocol', () => {
    const member = (name: string) =>
      `${name}: { image: kv, expose: ['6666'], volumes: [{ type: volume, target: /d }] }\n`;
    expect(nodesOf(MINIO + member('kv1') + member('kv2') + member('kv3'))).toBe('kv1:6666 kv2:6666 kv3:6666');
  });

  it.each<Deployment>([{ database: 's3' }, { service: ['minio1'] }])(
    'is tested beside a database with %j',
    (choice) => {
      expect(nodesOf(MINIO + POSTGRES, choice)).toBe('minio1:9000 minio2:9000');
    },
  );

  it('is an unknown system to a client file', () => {
    const yaml = 'files: { image: minio/minio, expose: ["9000"] }';
    expect(hintedLayout(projectOf(yaml), { hasOperations: true }).guess?.database).toBeUndefined();
    expect(hintedLayout(projectOf(yaml), {}).guess?.database).toBe('s3');
  });
});
