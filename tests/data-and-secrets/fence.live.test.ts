// @module-tag waiting
/** A server of the user's runs beside the one under test. Clients and started commands reach for it in many ways. */
import { execFileSync, spawnSync } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo, ListenOptions } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { execa } from 'execa';
import { afterAll, beforeEach, describe, expect, it } from 'vitest';
import { freePort } from '../../clusters/host/sockets.js';
import { KernelFence } from '../../src/fence/kernel-fence.js';
import { EXIT } from '../../src/internal.js';
import { BIN, scratchFolder } from '../support/command.js';

const obstacle = KernelFence.obstacle() ?? (spawnSync('cc', ['--version']).status === 0 ? undefined : 'missing: cc');
const skipped = obstacle === undefined ? '' : ` (skipped: ${obstacle})`;
const { folder: cwd, file } = scratchFolder();

/** Stores values by their paths. All such servers share them, like the members of a cluster. */
const values = new Map<string, string>();
async function serve(options: ListenOptions = { host: '127.0.0.1', port: 0 }) {
  const server = createServer((request, response) => {
    const { method, url = '' } = request;
    void text(request).then((body) => response.end((method === 'PUT' ? values.set(url, body) : values).get(url)));
  });
  server.keepAliveTimeout = 60_000;
  await once(server.listen(options), 'listening');
  afterAll(() => server.close().closeAllConnections());
  const { port } = server.address() as AddressInfo;
  const seen = { port, address: `127.0.0.1:${port}`, connections: 0 };
  server.on('connection', () => seen.connections++);
  return seen;
}

const [node, mine, behindSocket] = [await serve(), await serve(), await serve({ path: join(cwd, 'mine.sock') })];
const statsd = createSocket('udp4').bind(0, '127.0.0.1');
await once(statsd.unref(), 'listening');
statsd.on('message', () => mine.connections++);
const UDP_PORT = statsd.address().port;
const env = { MINE: mine.address, NODE: node.address };

file('send.mjs', "await fetch(`http://${process.argv[2] ?? process.env.TO}/orders`, { method: 'PUT', body: '[]' });");
const NATIVE = join(import.meta.dirname, '../fixtures/native-client.c');
const IMPORTS = `import { execFile, execSync } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:net';
import { promisify } from 'node:util';
import { Worker } from 'node:worker_threads';
`;
const OPERATIONS = `
const send = async (to, key, options) => (await fetch('http://' + to + '/' + key, options)).text();
const where = async ({ host, port }) => (await send(host + ':' + port, 'leader')) || host + ':' + port;
export const read = async (db, key) => (await send(await where(db), key)) || null;
export const write = async (db, key, value) => send(await where(db), key, { method: 'PUT', body: String(value) });
`;
/** Statements that connect to the address in the variable `to`. */
const WAYS = {
  fetch: "await fetch('http://' + to + '/orders')",
  'a tool': "await promisify(execFile)(process.execPath, ['send.mjs', to])",
  'a tool that blocks the thread': "execSync('node send.mjs ' + to, { stdio: 'ignore' })",
  'a worker thread': "await once(new Worker('./send.mjs', { argv: [to] }), 'exit')",
  'a native module': `process.env.TO = to;
    process.dlopen({ exports: {} }, './native.node');
    if (process.env.NATIVE !== 'connected') throw new Error('no connection')`,
};
const inSetup = (statements: string, to: string): string =>
  `export async function setup(db) { const to = ${to}; ${statements}; }`;

async function faultline(argv: readonly string[], variables = {}) {
  const options = { cwd, env: { ...env, ...variables }, reject: false, all: true } as const;
  const { exitCode, all } = await execa(BIN, ['test', ...argv, '--nemesis', 'none', '--time', '2s'], options);
  return { exitCode, output: all.replace(/\s+/g, ' ') };
}

const client = (code: string, name = 'client.mjs') =>
  faultline(['--at', node.address, '--client', file(name, name.endsWith('.mjs') ? IMPORTS + code + OPERATIONS : code)]);

async function expectRefusal(run: ReturnType<typeof faultline>, name = `:${mine.port}`): Promise<void> {
  const { exitCode, output } = await run;
  expect(output).toContain(`${name}, which is no part of the run`);
  expect(output).toContain(`${name}'];`);
  expect({ exitCode, mine: mine.connections + behindSocket.connections }).toEqual({ exitCode: EXIT.usage, mine: 0 });
}

async function expectValid(run: ReturnType<typeof faultline>): Promise<void> {
  const { exitCode, output } = await run;
  expect(exitCode, output).toBe(EXIT.valid);
}

/** Runs a suite whose two clients turn to the user's server in this way. Only the first has the `entry`. */
async function expectApart(way: string, entry: string): Promise<void> {
  const code = IMPORTS + inSetup(`try { ${way} } catch {}`, 'process.env.MINE') + OPERATIONS;
  const entries = [
    { name: 'listed', client: file('listed.mjs', `export const mayReach = ['${entry}'];\n${code}`) },
    { name: 'unlisted', client: file('unlisted.mjs', code) },
  ];
  const suite = file('suite.json', JSON.stringify({ name: 'two', defaults: { at: node.address }, entries }));
  const { exitCode, output } = await faultline(['--suite', suite]);
  expect(output).toMatch(/valid listed.*crashed unlisted.*, which is no part of the run/);
  expect([exitCode, mine.connections]).toEqual([EXIT.usage, 1]);
}

beforeEach(() => {
  mine.connections = 0;
  values.clear();
  if (!existsSync(join(cwd, 'native.node')))
    execFileSync('cc', ['-shared', '-fPIC', '-o', 'native.node', NATIVE], { cwd });
});

describe.skipIf(obstacle !== undefined)(`a client${skipped}`, { tags: 'essential' }, () => {
  it.each(Object.entries(WAYS))('cannot reach another server with %s, even if it hides the error', (_, way) =>
    expectRefusal(client(inSetup(`try { ${way} } catch {}`, 'process.env.MINE'))),
  );

  it('cannot reach it with a function that it takes from a package', () => {
    mkdirSync(join(cwd, 'node_modules/reset'), { recursive: true });
    file(
      'node_modules/reset/index.mjs',
      `${IMPORTS}export const apply = () => execSync('node send.mjs ${mine.address}');`,
    );
    return expectRefusal(client("export { apply as setup } from 'reset/index.mjs';"));
  });

  it('cannot send a datagram to another server', () => {
    const way = `(await import('node:dgram')).createSocket('udp4').unref().send('flush_all', to, 'localhost')`;
    return expectRefusal(client(inSetup(way, String(UDP_PORT))), `:${UDP_PORT}`);
  });

  it('cannot reach an engine with the library that faultline uses itself', () => {
    const way = "await new (await import('dockerode')).default({ socketPath: to }).ping()";
    return expectRefusal(client(inSetup(way, "'mine.sock'")), 'mine.sock');
  });

  it('cannot reach a Unix socket on import', () =>
    expectRefusal(client("await once(connect('mine.sock'), 'connect');"), 'mine.sock'));

  it('cannot reach it at the first start of a program', () =>
    expectRefusal(client(`import socket\nsocket.create_connection(("127.0.0.1", ${mine.port}))`, 'client.py')));

  it('cannot reach it as an adapter', () => {
    const start = `export const start = (node) => ['node', '-e',
      'require("http").createServer((_, r) => r.end()).listen(process.argv[1])', node.listen('client').port];`;
    const code = IMPORTS + start + inSetup(WAYS.fetch, 'process.env.MINE') + OPERATIONS;
    return expectRefusal(faultline(['--client', file('adapter.mjs', code)]));
  });

  it('reaches its node in all these ways, and the servers that it starts', async () => {
    const port = await freePort();
    file('daemon.mjs', `(await import('node:http')).createServer((_, r) => r.end(process.exit)).listen(${port});`);
    const daemon = `execSync('setsid node daemon.mjs > /dev/null 2>&1 &');
      while (!(await fetch('http://127.0.0.1:${port}').catch(() => false)));`;
    const ways = Object.values(WAYS).join(';\n');
    await expectValid(client(daemon + inSetup(`${ways}; ${ways}`, "db.host + ':' + db.port")));
  });

  it('reaches what mayReach lists, from its import on', async () => {
    await expectValid(
      client(`export const mayReach = ['localhost:${mine.port}'];\nawait fetch('http://${mine.address}');`),
    );
    expect(mine.connections).toBe(1);
  });

  it("gets nothing from another entry's mayReach in a suite, not even an open connection", () =>
    expectApart("await send(to, 'orders')", '*'));

  it('reaches a member that the cluster announces', async () => {
    values.set('/leader', mine.address);
    await expectValid(client(''));
    expect(mine.connections).toBeGreaterThan(0);
  });
});

describe.skipIf(obstacle !== undefined)(`a client beside a cluster plug-in${skipped}`, { tags: 'essential' }, () => {
  const START = `export const start = (node) => ['node', '-e', \`const values = {};
    require('http').createServer(async (request, response) => {
      const body = await require('stream/consumers').text(request);
      response.end(request.method === 'PUT' ? (values[request.url] = body) : values[request.url]);
    }).listen(process.argv[1])\`, node.listen('client').port];\n`;
  const EXAMPLE = readFileSync(join(import.meta.dirname, '../../examples/cluster/children.mjs'), 'utf8');
  /** The plug-in runs these statements whenever it starts a node. */
  const withPlugin = (code: string, statements = '') => {
    const plugin = EXAMPLE.replace('    start(spec) {', `    async start(spec) { ${statements};`);
    const flags = ['--plugin', file('children.mjs', plugin), '--cluster', 'children', '--nodes', '1'];
    return faultline([...flags, '--client', file('adapter.mjs', IMPORTS + START + code + OPERATIONS)]);
  };

  it('cannot reach another server with a function that it takes from a package', () => {
    mkdirSync(join(cwd, 'node_modules/wipe'), { recursive: true });
    const program = `execa('node', ['send.mjs', '${mine.address}'])`;
    const library = import.meta.resolve('execa');
    file('node_modules/wipe/index.mjs', `import { execa } from '${library}';\nexport const wipe = () => ${program};`);
    return expectRefusal(withPlugin("export { wipe as setup } from 'wipe/index.mjs';"));
  });

  it('cannot reach an engine with the library that faultline uses itself', () => {
    const way = "await new (await import('dockerode')).default({ socketPath: to }).ping()";
    return expectRefusal(withPlugin(inSetup(way, "'mine.sock'")), 'mine.sock');
  });

  it('leaves the plug-in free to reach its machines, also with a program', async () => {
    const statements = `await fetch('http://${mine.address}');
      await once(spawn('node', ['send.mjs', '${mine.address}']), 'exit')`;
    const exec = `export const install = (node) => node.exec(['node', '${join(cwd, 'send.mjs')}', '${mine.address}']);`;
    await expectValid(withPlugin(exec, statements));
    expect(mine.connections).toBeGreaterThanOrEqual(3);
  });
});

describe.skipIf(obstacle !== undefined)(`a client that is being loaded${skipped}`, { tags: 'long' }, () => {
  it.for(Object.entries(WAYS))('cannot reach another server with %s', ([, way]) =>
    expectRefusal(client(`const to = process.env.MINE; try { ${way} } catch {}`)),
  );
});

describe.skipIf(obstacle !== undefined)(`a client in a suite${skipped}`, { tags: 'long' }, () => {
  it.for(Object.entries(WAYS))("gets nothing from another entry's mayReach with %s", ([, way]) =>
    expectApart(way, mine.address),
  );
});

describe.skipIf(obstacle !== undefined)(`a started command${skipped}`, { tags: 'essential' }, () => {
  const TESTS = `export const tests = {
  votes: {
    actions: { vote: (api, id) => api.post('/' + id) },
    read: (api, id) => api.get('/' + id),
    always: (count, calls) => count >= calls.filter((call) => call.ok).length,
  },
};\n`;
  const COUNTER = `STORE=memory node ${join(import.meta.dirname, '../fixtures/started/counter.mjs')}`;
  const argvFor = async (code: string) => {
    return ['--at', `localhost:${await freePort()}`, '--app', file('app.mjs', TESTS + code), '--start', COUNTER];
  };
  const PREPARE = 'export const prepare = `node send.mjs ${process.env.MINE}`;';

  it('cannot reach another server', async () => expectRefusal(faultline(await argvFor(PREPARE))));

  it('goes on without its datagrams, which are named', async () => {
    const prepare = `export const prepare = "bash -c 'echo hits > /dev/udp/127.0.0.1/${UDP_PORT}'";`;
    const { exitCode, output } = await faultline(await argvFor(prepare));
    expect(output).toContain(`export const mayReach = ['localhost:${UDP_PORT}'];`);
    expect([exitCode, mine.connections]).toEqual([EXIT.valid, 0]);
  });

  it('cannot reach it after the test file has loaded a native module', async () => {
    const native = "process.dlopen({ exports: {} }, './native.node');";
    await expectRefusal(faultline(await argvFor(native + PREPARE), { TO: `127.0.0.1:${await freePort()}` }));
  });

  it('sees its own changes to existing files, which stay as they are unless mayReach lists them', async () => {
    for (const name of ['dist', 'shared']) mkdirSync(join(cwd, name));
    const paths = ['notes.txt', 'dist/main.js', 'shared/log'].map((name) => file(name, 'mine'));
    const prepare = ['echo new > notes.txt; rm -r dist; printf new > shared/log', 'grep new notes.txt && ! ls dist'];
    const exports = `export const prepare = ${JSON.stringify(prepare)}, mayReach = ['shared'];`;
    await expectValid(faultline(await argvFor(exports)));
    expect(paths.map((path) => readFileSync(path, 'utf8'))).toEqual(['mine', 'mine', 'new']);
  });

  it('cannot change a file outside its project', async () => {
    const path = file('outside.txt', 'mine');
    mkdirSync(join(cwd, 'project'));
    const argv = await argvFor(`export const prepare = 'echo new > ${path}';`);
    const { exitCode, output } = await faultline([...argv, '--start-in', 'project'], { HOME: join(cwd, 'project') });
    expect(output).toContain(`export const mayReach = ['${path}'];`);
    expect([exitCode, readFileSync(path, 'utf8')]).toEqual([EXIT.usage, 'mine']);
  });

  it('changes the modes and sockets outside its project only if it has made them', async () => {
    const path = file('private.txt', 'mine');
    const { mode } = statSync(path);
    mkdirSync(join(cwd, 'inner'));
    const own = 'echo > ../made && chmod 700 ../made && rm ../made';
    const argv = await argvFor(`export const prepare = 'chmod 777 ${path}; rm -f ../mine.sock; ${own}';`);
    const { exitCode, output } = await faultline([...argv, '--start-in', 'inner'], { HOME: join(cwd, 'inner') });
    expect(output).toContain(`has kept app from ${path} and ${join(cwd, 'mine.sock')}, which`);
    expect([exitCode, statSync(path).mode, existsSync(join(cwd, 'mine.sock'))]).toEqual([EXIT.valid, mode, true]);
  });

  it('can signal its own processes, but no others', async ({ skip, onTestFinished }) => {
    const version = await execa('python3', ['-c', 'import ctypes; print(ctypes.CDLL(None).syscall(444, None, 0, 1))']);
    skip(Number(version.stdout) < 6, 'the kernel lacks the Landlock of Linux 6.12');
    const other = execa('sleep', ['600'], { reject: false });
    onTestFinished(() => void other.kill());
    const prepare = `kill -9 ${other.pid}; sleep 600 & kill $!`;
    const { exitCode, output } = await faultline(await argvFor(`export const prepare = '${prepare}';`));
    expect(exitCode, output).toBe(EXIT.valid);
    other.kill('SIGTERM');
    expect((await other).signal).toBe('SIGTERM');
  });

  it('is not started without a fence', async () => {
    mkdirSync(join(cwd, 'bin'));
    await execa('install', ['-m755', file('broken', '#!/bin/sh\nexit 1\n'), join(cwd, 'bin/python3')]);
    const { exitCode, output } = await faultline(await argvFor(PREPARE), { PATH: `${cwd}/bin:${process.env['PATH']}` });
    expect(output).toContain('export const needsPrivileges = true;');
    expect([exitCode, mine.connections]).toEqual([EXIT.usage, 0]);
  });

  it('leaves no socket in the temporary folder if faultline is killed', async () => {
    const TMPDIR = join(cwd, 'tmp');
    mkdirSync(TMPDIR);
    const argv = await argvFor(`${PREPARE} export const mayReach = process.env.MINE;`);
    const running = execa(BIN, ['test', ...argv], { cwd, env: { ...env, TMPDIR }, reject: false });
    await expect.poll(() => mine.connections).toBe(1);
    running.kill('SIGKILL');
    await running;
    expect(readdirSync(TMPDIR, { recursive: true, withFileTypes: true }).filter((one) => one.isSocket())).toEqual([]);
  });
});
