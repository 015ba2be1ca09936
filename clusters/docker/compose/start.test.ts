import { pack } from 'tar-stream';
import { expect, it } from 'vitest';
import type { ProvisionRequest } from '../../../src/index.js';
import type { Inspected } from '../inspect.js';
import type { Copy } from './copy.js';
import type { Source } from './draft.js';
import { CopyStarter, listenersIn, remediesFor } from './start.js';

it('hides the passwords in files that Compose copies during a start, even if that fails', async () => {
  let files: Record<string, string> = {};
  const compose = async (): Promise<never> => {
    files = { '/etc/db.conf': 'requirepass first', '/run/secrets/root': 'second' };
    throw new Error('tried first and second');
  };
  const getArchive = async ({ path }: { path: string }) => {
    const archive = pack();
    archive.entry({ name: path }, files[path] ?? '');
    archive.finalize();
    return archive;
  };
  const docker = { getContainer: () => ({ getArchive }), listContainers: async () => [] };
  const db = { configs: [{ source: 'conf', target: '/etc/db.conf' }], secrets: [{ source: 'root' }] };
  const copy: Copy = { file: { services: { db } }, nodes: [], seeds: new Map(), notes: [] };
  const source = { compose, engine: { docker }, layout: {}, project: {} } as unknown as Source;
  const starter = new CopyStarter(source, copy, {
    runId: 'r',
    signal: new AbortController().signal,
  } as ProvisionRequest);
  const info = { Name: '/db', Config: { Labels: {} }, Mounts: [] } as unknown as Inspected;
  await expect(starter.start([info])).rejects.toThrow('tried *** and ***');
});

it.each([
  ['mkdir /app/node_modules: read-only file system', /^A large mounted folder .*OVERRIDE\.$/],
  ['getaddrinfo EAI_AGAIN', /^If it needs the internet/],
  ['no such table', /empty volumes.*internet/],
])('suggests a remedy for "%s"', (output, remedy) => expect(remediesFor(output, true).join(' ')).toMatch(remedy));

it('finds the ports that accept connections from outside', () => {
  const any = '0'.repeat(32);
  const table = `
    0: 020012AC:1538 00000000:0000 0A 0
    1: 0B00007F:A001 00000000:0000 0A 0
    2: 020012AC:A002 030012AC:1538 01 0
    0: ${any}:094B ${any}:0000 0A 0
    1: 00000000000000000000000001000000:0050 ${any}:0000 0A 0`;
  expect(listenersIn(table)).toEqual([
    { host: '172.18.0.2', port: 5432 },
    { host: '0.0.0.0', port: 2379 },
  ]);
});
