import { mkdirSync, mkdtempSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import type Docker from 'dockerode';
import { extract } from 'tar-stream';
import { afterAll, expect, it } from 'vitest';
import type { Engine } from '../../engine/connect.js';
import type { Copy } from './copy.js';
import { sendHostPaths } from './host-paths.js';

const root = mkdtempSync(join(tmpdir(), 'fl-paths-'));
afterAll(() => rmSync(root, { recursive: true }));
const at = (name: string): string => join(root, name);
for (const name of ['conf', 'seed']) mkdirSync(at(name));
for (const name of ['conf/key', 'shared', 'other', 'secret']) writeFileSync(at(name), name, { mode: 0o600 });
symlinkSync('key', at('conf/link'));

/** An engine whose host has only these paths, each with the time of its last change. */
function engineWith(paths: Record<string, Date>, received: string[]): Engine {
  const createContainer = async ({ HostConfig }: Docker.ContainerCreateOptions): Promise<object> => {
    const { Type, Source = '' } = HostConfig?.Mounts?.[0] ?? {};
    if (Type === 'bind' && !(Source in paths)) throw new Error('bind source path does not exist');
    const headers = { 'x-docker-container-path-stat': btoa(JSON.stringify({ mtime: paths[Source] })) };
    const putArchive = async (archive: Readable): Promise<void> => {
      const entries = extract();
      archive.pipe(entries);
      for await (const entry of entries) {
        const { name, type, mode = 0 } = entry.header;
        received.push(`${name} ${type === 'file' ? mode.toString(8) : type}`);
        entry.resume();
      }
    };
    return { putArchive, infoArchive: async () => ({ resume: () => ({ headers }) }), remove: async () => undefined };
  };
  const getVolume = (): object => ({ inspect: async () => ({ Mountpoint: '/volume' }) });
  return { host: 'far', docker: { createContainer, getVolume, createVolume: async () => ({}) } } as unknown as Engine;
}

it('sends the paths at which the engine has nothing, or something else', async () => {
  const volumes = [at('conf'), at('shared'), at('other'), '/'].map((source) => ({
    type: 'bind',
    source,
    target: '/x',
  }));
  const secrets = { used: { file: at('secret') }, unused: { file: at('conf/key') } };
  const file = { services: { db: { volumes, secrets: [{ source: 'used' }] } }, secrets };
  const copy = { file, seeds: new Map([['volume', at('seed')]]) } as unknown as Copy;
  const received: string[] = [];
  const engine = engineWith({ [at('shared')]: statSync(at('shared')).mtime, [at('other')]: new Date(0) }, received);
  const seeds = await sendHostPaths(engine, copy, { runId: 'r1', image: 'helper' });
  expect(volumes.map(({ source }) => source)).toEqual(['/volume/0', at('shared'), '/volume/1', '/']);
  expect([secrets.used.file, seeds.get('volume')]).toEqual(['/volume/2', '/volume/3']);
  expect(received.sort()).toEqual(['0 directory', '0/key 600', '0/link symlink', '1 600', '2 600', '3 directory']);
});
