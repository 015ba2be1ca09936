// @module-tag own-process
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { afterAll, describe, expect, it } from 'vitest';
import type { Node } from '../../src/control/cluster.js';
import { defineWorkload } from '../../src/plugin/define-workload.js';
import { defineSystem, type SystemDraft } from '../../src/plugin/define-system.js';
import { kindOf } from '../../src/plugin/kinds.js';
import { testRun } from '../../src/plugin/testing/run.js';
import { loadPlugin } from './load.js';

const RUN = testRun();
const NODE = { name: 'n1' } as Node;

describe('a defined system', () => {
  const client = { connect: () => null, operations: { read: async () => null } };
  const mydb: SystemDraft = { name: 'mydb', workloads: ['register'], start: () => ['mydb', '--fast'], client };

  it('gets the common defaults', () => {
    const system = defineSystem(mydb);
    expect(system).toMatchObject({
      description: 'mydb',
      ports: ['client'],
      peerPorts: [],
      client: { operations: ['read'] },
    });
    expect(system.options.safeParse({ typo: 1 }).success).toBe(false);
    expect(kindOf(system)).toBe('system');
    expect(defineSystem({ ...mydb, ports: ['client', 'peer'] }).peerPorts).toEqual(['peer']);
  });

  it('takes fixed port numbers', () => {
    const ports = { sql: 5432, peer: 80 };
    expect(defineSystem({ ...mydb, ports, needs: ['addresses'], privateFolders: ['/tmp', '/srv/.db/'] })).toMatchObject(
      {
        ports: ['sql', 'peer'],
        peerPorts: ['peer'],
        portNumbers: ports,
      },
    );
    expect(defineSystem(mydb)).not.toHaveProperty('portNumbers');
  });

  it('derives its options from their defaults', () => {
    const { options } = defineSystem({ ...mydb, options: { fsync: true, shards: 4, version: 'latest' } });
    expect(options.parse({ shards: 2, version: 5 })).toEqual({ fsync: true, shards: 2, version: '5' });
    expect(options.safeParse({ fsync: 'yes' }).success).toBe(false);
  });

  it('starts the program that it names', async () => {
    const started: unknown[] = [];
    await defineSystem(mydb).start({ ...NODE, start: async (spec) => void started.push(spec) }, RUN);
    await defineSystem({ ...mydb, stopSignal: 'SIGINT' }).start(
      { ...NODE, start: async (spec) => void started.push(spec) },
      RUN,
    );
    expect(started).toEqual([
      { argv: ['mydb', '--fast'], logFile: 'mydb.log' },
      { argv: ['mydb', '--fast'], logFile: 'mydb.log', stopSignal: 'SIGINT' },
    ]);
  });

  it('fails to install if an install command fails', async () => {
    const install = (exitCode: number) => async () => ({
      exitCode,
      stdout: '',
      stderr: 'initdb: cannot be run as root\n',
    });
    await expect(defineSystem({ ...mydb, install: install(1) }).install?.(NODE, RUN)).rejects.toThrow(
      /^system "mydb": install: n1: a command ended with exit code 1: initdb: cannot be run as root/,
    );
    await expect(defineSystem({ ...mydb, install: install(0) }).install?.(NODE, RUN)).resolves.toBeUndefined();
  });

  it('polls a node until it is ready, or reports the last error', async () => {
    let asked = 0;
    const ready = async (): Promise<void> => {
      if (++asked < 3) throw new Error('not yet');
    };
    await defineSystem({ ...mydb, ready }).ready(NODE, RUN, AbortSignal.timeout(10_000));
    expect(asked).toBe(3);
    const stop = new AbortController();
    const silent = (): Promise<void> => {
      setImmediate(() => stop.abort());
      return Promise.reject(new Error('status 500'));
    };
    await expect(defineSystem({ ...mydb, ready: silent }).ready(NODE, RUN, stop.signal)).rejects.toThrow('status 500');
  });

  it('names the system and the part that failed', async () => {
    const slip = (): never => (NODE as unknown as { lissten(): never }).lissten();
    await expect(defineSystem({ ...mydb, start: slip }).start(NODE, RUN)).rejects.toThrow(
      /^system "mydb": start: .*lissten is not a function \(plugin.slow.test.ts:\d+\)$/,
    );
    await expect(defineSystem({ ...mydb, ready: slip }).ready(NODE, RUN, AbortSignal.timeout(10_000))).rejects.toThrow(
      /^system "mydb": ready: .*lissten is not a function/,
    );
  });

  it.each([
    [{ ...mydb, start: undefined }, 'system "mydb": start is missing'],
    [
      { ...mydb, name: 'My DB' },
      'system "My DB": name is invalid: expected at most 40 lowercase letters, digits and hyphens',
    ],
    [{ ...mydb, client: undefined }, 'system "mydb": client is missing'],
    [{ ...mydb, client: { operations: client.operations } }, 'system "mydb": client: connect is missing'],
    [
      { ...mydb, client: { ...client, operations: { read: 3 } } },
      'system "mydb": client: the operation read is not a function',
    ],
    [{ ...mydb, stopSignal: 'SIGKILL' }, 'system "mydb": stopSignal is invalid'],
    [{ ...mydb, ports: 5432 }, 'ports is invalid: expected an array of names or an object of port numbers'],
    [{ ...mydb, ports: {} }, 'ports is invalid: expected at least one port'],
    [{ ...mydb, ports: { client: '5432' } }, 'ports.client is invalid: expected a port number from 1 to 65535'],
    [{ ...mydb, ports: { client: 0 } }, 'ports.client is invalid: expected a port number from 1 to 65535'],
    [{ ...mydb, ports: { client: 80, peer: 80 } }, 'ports is invalid: two ports have the same number'],
    [{ ...mydb, links: 'auto' }, 'links is invalid: expected "packets" or "relays"'],
    [{ ...mydb, links: 'relays', ports: { client: 80 } }, 'relays do not support fixed port numbers'],
    [{ ...mydb, links: 'relays', needs: ['addresses'] }, 'relays do not support needs'],
    [{ ...mydb, links: 'relays', privateFolders: ['/tmp'] }, 'relays do not support privateFolders'],
    [{ ...mydb, needs: ['address'] }, 'needs.0 is invalid: "address" is not a capability'],
    [{ ...mydb, privateFolders: ['tmp'] }, 'privateFolders.0 is invalid: expected an absolute path'],
    [{ ...mydb, privateFolders: ['/tmp/..'] }, 'privateFolders.0 is invalid: expected an absolute path'],
    [{ ...mydb, unbearable: { 'disk truncate': 'no checksums' } }, 'unbearable.disk truncate is invalid'],
    [{ ...mydb, workloads: [] }, 'system "mydb": workloads is invalid'],
    [{ ...mydb, options: { limit: null } }, 'system "mydb": the option limit has the default null'],
  ])('is rejected by name if a part is invalid', (draft, message) => {
    expect(() => defineSystem(draft as unknown as SystemDraft)).toThrow(message);
    expect(() => defineWorkload({ name: 'w' } as never)).toThrow('workload "w": description is missing');
  });
});

describe('a plug-in', () => {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-plugin-'));
  afterAll(() => rmSync(folder, { recursive: true, force: true }));
  const source = (path: string): string => pathToFileURL(fileURLToPath(new URL(path, import.meta.url))).href;
  const write = (name: string, text: string): string => {
    const file = join(folder, name);
    writeFileSync(file, text);
    return file;
  };

  it('yields each exported definition once', async () => {
    const file = write(
      'mydb.mjs',
      `import { defineSystem } from '${source('../../src/plugin/define-system.ts')}';
      const system = defineSystem({ name: 'mydb', workloads: ['register'], start() {}, client: { open() {} } });
      export default system; export const all = [system, 3]; export const limit = 4;`,
    );
    expect((await loadPlugin(file)).map(({ kind, thing }) => [kind, thing.name])).toEqual([['system', 'mydb']]);
  });

  it.each([
    ['empty.mjs', 'export const x = 1;', 'exports nothing that faultline can use'],
    ['broken.mjs', 'throw new Error("no such luck");', 'cannot be loaded: no such luck'],
  ])('%s is refused with the reason', async (name, text, message) => {
    await expect(loadPlugin(write(name, text))).rejects.toThrow(message);
  });

  it('is named in the error if it cannot be found', async () => {
    await expect(loadPlugin('./nowhere.mjs')).rejects.toThrow(
      '--plugin ./nowhere.mjs: there is no such file or installed package',
    );
  });
});
