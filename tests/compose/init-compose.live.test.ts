import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { basename, join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it, onTestFinished } from 'vitest';
import { loadClientFile } from '../../targets/client-file/load.js';
import { fileNode, type FileNode } from '../../targets/client-file/nodes.js';
import { findCompose } from '../../clusters/docker/compose/read/resolve.js';
import type { Node } from '../../src/internal.js';
import { BIN, scratchFolder } from '../support/command.js';

const TEMPLATES = join(import.meta.dirname, '../../examples/clients');
const { folder } = scratchFolder();
const isMissing = await findCompose().then(
  () => false,
  () => true,
);

type Files = Readonly<Record<string, string>>;

const init = (files: Files, ...args: string[]) => initAny(files, 'compose', ...args);

async function initAny(files: Files, ...args: string[]) {
  const cwd = mkdtempSync(join(folder, 'project'));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
  const env = { DOCKER_HOST: `unix://${cwd}/no-engine` };
  const result = await execa(process.execPath, [BIN, 'init', ...args], {
    cwd,
    env,
    reject: false,
    all: true,
  });
  return { ...result, client: () => readFileSync(join(cwd, 'client.mjs'), 'utf8') };
}

describe('init compose', () => {
  it.each(readdirSync(TEMPLATES))('has a well-formed %s', async (name) => {
    const { system } = await loadClientFile(join(TEMPLATES, name));
    const more = ['mariadb.mjs', 'postgres.mjs'].includes(name) ? ['list-append'] : [];
    const first = { 'rabbitmq.mjs': 'queue', 'postgres-predicates.mjs': 'predicates' }[name] ?? 'register';
    expect(system?.workloads).toEqual([first, ...more]);
  });

  it('has a Redis client that finds the password on the command line', async () => {
    let sent = '';
    const server = createServer((socket) =>
      socket.on('data', (data) => ((sent = String(data)), socket.end('+OK\r\n'))),
    );
    onTestFinished(() => void server.close());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const endpoint = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
    const instance = { env: {}, argv: ['redis-server', '--requirepass', 's3cret'] };
    const client = (await import(join(TEMPLATES, 'redis.mjs'))) as { connect(node: FileNode): Promise<unknown> };
    await client.connect(fileNode({ endpoint: () => endpoint, instance } as unknown as Node, 'client', {}));
    expect(sent).toMatch(/AUTH.*s3cret/s);
  });

  it('never replaces a client file', async () => {
    const { all, client } = await init({ 'client.mjs': 'mine' }, 'valkey');
    expect(all).toContain('client.mjs already exists');
    expect(client()).toBe('mine');
  });

  it('writes a whole client for a database that is named, and says what it replaces', async () => {
    const { all, client } = await init({}, 'mysql');
    expect(all).toContain('replaces the built-in client for mariadb');
    expect(client()).toContain(readFileSync(join(TEMPLATES, 'mariadb.mjs'), 'utf8'));
  });

  it.skipIf(isMissing)('keeps the built-in client of a database that it finds', async () => {
    const { cwd } = await init({ 'compose.yaml': 'services: { store: { image: postgres } }' });
    const { choice, system } = await loadClientFile(join(cwd, 'client.mjs'));
    expect([choice, system]).toEqual([{ nodes: ['store'] }, undefined]);
  });

  it('needs a compose file or a database', async () => {
    expect((await init({})).all).toContain('there is no compose file in this folder');
  });

  it.skipIf(isMissing).each([
    ['mysql:8', 'has a client for mariadb', 'port = 3306'],
    ['mongo:7', 'has a client for mongodb', 'port = 27017'],
    ['cassandra:5', 'Adapt read and write', 'port = 9042'],
    ['own-store', 'store neither publishes nor exposes a port', 'Replace the two requests'],
  ])(
    `chooses the file for %s${isMissing ? ' (skipped: needs Docker Compose 2)' : ''}`,
    async (image, said, written) => {
      const { all, client } = await init({ 'docker-compose.yml': `services: { store: { image: '${image}' } }` });
      expect(all).toContain(said);
      expect(all).toContain(' test --compose docker-compose.yml --client client.mjs');
      expect(client()).toContain(written);
    },
  );
});

describe.skipIf(isMissing)('init app', () => {
  const server = (name: string): string => `${name}: { build: ${name}, ports: ['4000'], depends_on: [db] }`;
  const db = 'db: { image: postgres, environment: ["POSTGRES_PASSWORD=${DB_PASSWORD:?}"] }';

  it.each([
    [['api'], /^export const service = 'api';.*\nexport const port = 4000;/m],
    [['orders', 'users'], /^\/\/ export const service/m],
  ])('names the service among %j, unless that is in doubt', async (names, settings) => {
    const { cwd } = await initAny({ 'compose.yaml': `services: { ${names.map(server).join()}, ${db} }` }, 'app', '.');
    expect(readFileSync(join(cwd, `${basename(cwd)}.faultline.mjs`), 'utf8')).toMatch(settings);
  });
});
