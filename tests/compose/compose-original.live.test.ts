// @module-tag waiting
/** The original of a project runs beside its copy, whose server sends the clients to the original's address. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { findCompose } from '../../clusters/docker/compose/read/resolve.js';
import { connectEngine } from '../../clusters/docker/engine/connect.js';
import { addressesOf } from '../../clusters/docker/inspect.js';
import { composeObstacle } from '../../clusters/docker/testing/compose-images.js';
import { findBase, SERVERS } from '../../clusters/docker/testing/stand-in.js';
import { freePort } from '../../clusters/host/sockets.js';
import { KernelFence } from '../../src/fence/kernel-fence.js';
import { BIN, scratchFolder } from '../support/command.js';

const obstacle = await composeObstacle();
const skipped = obstacle === undefined ? '' : ` (skipped: ${obstacle})`;
const hasKernelFence = KernelFence.obstacle() === undefined;
const { folder: cwd, file } = scratchFolder();
const PORT = await freePort();
const PUBLISHED = `127.0.0.1:${PORT}`;
const LONG = { tags: 'long' };
const env = { ...process.env };

file(
  'compose.yaml',
  `services:
  store:
    image: \${NODE_IMAGE}
    entrypoint: [node, /server.mjs]
    environment: { ADVERTISED: '\${ADVERTISED:-}' }
    volumes: ['./server.mjs:/server.mjs:ro', './peer.json:/peer.json:ro']
    ports: ['${PUBLISHED}:8080', '127.0.0.1::8080']
`,
);
file('peer.json', '{}');
file(
  'server.mjs',
  `import { createServer } from 'node:http';
import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
const peer = JSON.parse(readFileSync('/peer.json', 'utf8'));
if (peer.host) {
  console.log('calling the peer');
  connect(peer).on('error', () => {});
}
const values = new Map();
let requests = 0;
createServer(async (request, response) => {
  let body = '';
  for await (const chunk of request) body += chunk;
  if (request.url === '/requests') return response.end(String(requests));
  requests++;
  if (request.url === '/where') return response.end(process.env.ADVERTISED);
  if (request.method === 'PUT') values.set(request.url, body);
  response.end(values.get(request.url) ?? '');
}).listen(8080);
`,
);
file(
  'send.mjs',
  `const [url, body] = process.argv.slice(2);
process.stdout.write(await (await fetch(url, body ? { method: 'PUT', body } : {})).text());
`,
);

/** A client that asks its node where to go. `send` makes the requests there, and `where` may choose another place. */
function client(name: string, send: string, where = 'advertised'): string {
  const source = `import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
const text = async (url, body) => (await fetch(url, body ? { method: 'PUT', body } : {})).text();
let calls = 0;
async function send({ host, port }, key, body = '') {
  const advertised = await text('http://' + host + ':' + port + '/where');
  const url = 'http://' + (${where}) + '/' + key;
  return ${send};
}
export const read = async (db, key) => (await send(db, key)) || null;
export const write = (db, key, value) => send(db, key, String(value));
`;
  return `--client ${file(name, source)}`;
}

const FETCHES = client('fetches.mjs', 'text(url, body)');
const TURNS_LATE = client('late.mjs', 'text(url, body)', "calls++ < 150 ? host + ':' + port : advertised");
const STAYS = client('stays.mjs', 'text(url, body)', "host + ':' + port");
const SPAWNS = client('spawns.mjs', "(await promisify(execFile)(process.execPath, ['send.mjs', url, body])).stdout");

file('faultline.py', readFileSync(join(import.meta.dirname, '../../examples/programs/python/faultline.py'), 'utf8'));
const SERVES = `--client ${file(
  'serves.py',
  `import faultline, urllib.request
def send(node, key, value=None):
    return urllib.request.urlopen("http://${PUBLISHED}/" + key).read()
faultline.serve(read=send, write=send)
`,
)}`;
const APP = `--app ${file(
  'store.faultline.mjs',
  `export const tests = {
  keys: {
    actions: { put: async (api, id) => fetch('http://' + (await api.get('/where')) + '/' + id, { method: 'PUT' }) },
    read: (api, id) => api.get('/' + id),
    always: (value) => value !== 'wrong',
  },
};`,
)}`;

const compose = async (...args: string[]): Promise<string> => (await findCompose(env))(args, { cwd });

/** Runs a command, which must not send the original a single request. */
async function faultline(line: string, advertised = PUBLISHED) {
  const argv = [BIN, ...line.split(' '), '--compose', 'compose.yaml'];
  const options = { cwd, env: { ...env, ADVERTISED: advertised }, reject: false, all: true } as const;
  const { exitCode, all } = await execa(process.execPath, argv, options);
  expect(await (await fetch(`http://${PUBLISHED}/requests`)).text(), all).toBe('0');
  return { exitCode, output: all.replace(/\s+/g, ' ') };
}

const test = (flags: string, advertised?: string) => faultline(`test --nemesis none --time 3s ${flags}`, advertised);

describe.skipIf(obstacle !== undefined)(`a copy beside its running original${skipped}`, () => {
  beforeAll(async () => {
    env['NODE_IMAGE'] = await findBase(SERVERS);
    await compose('up', '--wait');
  });
  afterAll(() => compose('down', '--volumes', '--timeout', '0'));

  async function expectStopped(run: ReturnType<typeof faultline>, address = PUBLISHED): Promise<void> {
    const { exitCode, output } = await run;
    expect(output.replaceAll('localhost:', '127.0.0.1:')).toContain(
      `connect to ${address}, which is no part of the run`,
    );
    expect(exitCode).toBe(254);
  }

  it('stops a client that follows the advertised address', () => expectStopped(test(FETCHES)));

  it.skipIf(!hasKernelFence)('stops a program that the client starts', () => expectStopped(test(SPAWNS)));

  it.skipIf(!hasKernelFence)('stops a program that is the client', () => expectStopped(test(SERVES)));

  it('lets a client stay with the copy, whose service cannot reach this machine by an address in a file', async () => {
    const seen = { connections: 0 };
    const mine = createServer((socket) => socket.destroy()).on('connection', () => seen.connections++);
    const id = (await compose('ps', '--quiet')).trim();
    const { NetworkSettings } = await (await connectEngine()).docker.getContainer(id).inspect();
    const host = Object.values(NetworkSettings.Networks)[0]?.Gateway;
    await once(mine.listen(0, host), 'listening');
    onTestFinished(() => void mine.close());
    file('peer.json', JSON.stringify({ host, port: (mine.address() as AddressInfo).port }));
    onTestFinished(() => void file('peer.json', '{}'));
    expect((await test(STAYS)).output).toContain('✓ VALID');
    expect(readFileSync(join(cwd, 'results/latest/nodes/n1/log/store.log'), 'utf8')).toContain('calling the peer');
    expect(seen.connections).toBe(0);
  });

  it('stops a client in the middle of the load', LONG, () => expectStopped(test(`${TURNS_LATE} --time 60s`)));

  it('stops it under doctor', LONG, () => expectStopped(faultline(`doctor ${FETCHES}`)));

  it("stops the code of an application's test", LONG, () => expectStopped(test(APP)));

  it.for(['localhost', '0.0.0.0', '[::ffff:7f00:1]'])('knows this machine as %s', LONG, async (host) => {
    const { output } = await test(FETCHES, `${host}:${PORT}`);
    expect(output).toContain(`a client tried to connect to ${host}:${PORT}`);
  });

  it('knows the port that the engine chose, and the address of the container', LONG, async () => {
    const id = (await compose('ps', '--quiet')).trim();
    const { docker } = await connectEngine();
    const info = await docker.getContainer(id).inspect();
    const ports = info.NetworkSettings.Ports['8080/tcp']?.map(({ HostPort }) => `127.0.0.1:${HostPort}`) ?? [];
    const addresses = [...ports.filter((address) => address !== PUBLISHED), `${addressesOf(info)[0]}:8080`];
    expect(addresses).toHaveLength(2);
    for (const address of addresses) await expectStopped(test(FETCHES, address), address);
  });
});
