// What the nodes write stays out of the results, and is found and removed where it is.
import { existsSync, readdirSync, readFileSync, realpathSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it, onTestFinished } from 'vitest';
import { RunFolder } from '../../runner/store/run-folder.js';
import { BIN, scratchFolder } from '../support/command.js';

const PASSWORD = 'Planted-7f3a9-Kq';
const SERVER = JSON.stringify(join(import.meta.dirname, '../../examples/adapter/kv-server.mjs'));
const { folder, file } = scratchFolder();
const plugin = file(
  'careless.mjs',
  `import { writeFileSync } from 'node:fs';
  import { defineSystem } from '${new URL('../../dist/src/index.js', import.meta.url).href}';
  const ask = async ({ host, port }, method, key, body) =>
    (await fetch('http://' + host + ':' + port + '/' + key, { method, body: JSON.stringify(body) })).json();
  export default defineSystem({
    name: 'careless',
    workloads: ['register'],
    nodes: 1,
    async install(node) {
      for (const folder of [node.dataDir, node.logDir])
        writeFileSync(folder + '/db:1.log', 'using ' + process.env.STORE_PASSWORD + '\\n');
    },
    start: (node) =>
      ['node', ${SERVER}, String(node.listen('client').port), node.listen('client').host, node.dataDir],
    ready: (node) => ask(node.endpoint('client'), 'GET', 'ready'),
    client: {
      connect: ({ node }) => node.endpoint('client'),
      operations: {
        read: (server, { key }) => ask(server, 'GET', key),
        write: (server, { key, value }) => ask(server, 'PUT', key, { value }),
      },
    },
  });`,
);

function faultline(...argv: string[]) {
  const options = { cwd: folder, env: { STORE_PASSWORD: PASSWORD }, reject: false, all: true } as const;
  const command = execa(process.execPath, [BIN, ...argv], options);
  onTestFinished(() => void command.kill());
  return command;
}

function test(results: string, ...more: string[]) {
  const system = ['--plugin', plugin, '--system', 'careless', '--nemesis', 'none'];
  return faultline('test', ...system, '--results', results, ...more);
}

const latest = (results: string) => RunFolder.open(realpathSync(join(folder, results, 'latest')));

/** The files that have the password, or a name that GitHub refuses to upload. */
function unfitIn(dir: string): string[] {
  return readdirSync(dir, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name))
    .filter((path) => /["*:<>?|]/.test(path) || readFileSync(path).includes(PASSWORD));
}

it('leaks nothing if it is killed, and clean removes what is left', async () => {
  const running = test('killed', '--time', '60s');
  await expect.poll(() => readFileSync(latest('killed').path('history.ndjson'), 'utf8')).toContain('"ok"');
  running.kill('SIGKILL');
  await running;
  const { id, privateDir = '' } = latest('killed').run();
  expect(unfitIn(join(folder, 'killed'))).toEqual([]);
  expect(unfitIn(privateDir)).toHaveLength(2);
  expect((await faultline('check', 'killed/latest')).all).toContain(join(privateDir, 'nodes'));
  expect((await faultline('clean', '--cluster', 'local', '--run', id)).stdout).toContain(privateDir);
  expect(existsSync(privateDir)).toBe(false);
});

it('stores filtered logs, and keeps the data elsewhere for as long as the results', async () => {
  const { all } = await test('kept', '--time', '1s', '--keep-data');
  const { privateDir = '' } = latest('kept').run();
  expect(all).toMatch(new RegExp(`data +${privateDir}/nodes`));
  expect(readFileSync(join(privateDir, 'nodes/n1/data/db:1.log'), 'utf8')).toContain(PASSWORD);
  expect(unfitIn(join(folder, 'kept'))).toEqual([]);
  const logs = latest('kept').path('nodes/n1/log');
  expect(readdirSync(logs).map((name) => readFileSync(join(logs, name), 'utf8'))).toContain('using ****************\n');

  rmSync(join(folder, 'kept'), { recursive: true });
  expect(
    (await faultline('test', '--cluster', 'sim', '--seed', '1', '--time', '2s', '--nemesis', 'none')).exitCode,
  ).toBe(0);
  expect([privateDir, String(latest('results').run().privateDir)].filter(existsSync)).toEqual([]);
});
