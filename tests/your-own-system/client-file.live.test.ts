// @module-tag waiting
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it, vi } from 'vitest';
import { startStore } from '../../targets/client-file/testing/store.js';
import { BIN, faultline, run, scratchFolder } from '../support/command.js';
import { pythonClient } from '../fixtures/programs/setting.js';

const { folder, file } = scratchFolder();
const FUNCTIONS = `const url = ({ host, port }, key) => 'http://' + host + ':' + port + '/' + key;
const read = async (node, key) => (await fetch(url(node, key))).text();
const write = (node, key, value) => fetch(url(node, key), { method: 'PUT', body: String(value) });
const remove = (node, key) => fetch(url(node, key), { method: 'DELETE' });
`;

async function target(name: string, source: string) {
  const store = await startStore();
  return { store, flags: ['--at', `${store.host}:${store.port}`, '--client', file(name, source)] };
}

it.each([
  ['windows.js', `\uFEFFrequire('pg');\n${FUNCTIONS}module.exports = { read, write };`.replaceAll('\n', '\r\n')],
  ['typed.ts', `import 'mysql2/promise';\n${FUNCTIONS}export default { read, write } as object;`],
])('doctor accepts %s', async (name, source) => {
  const { stdout, stderr } = await faultline('doctor', ...(await target(name, source)).flags);
  expect(stdout, stderr).toMatch(/Ready: .* for register\.\nNext: +\S+ test --at /);
});

it.each([
  ['driver.mjs', "import 'absent-driver/promise';", 254, 'npm install absent-driver'],
  ['syntax.js', '\nexport function read( {;', 254, '(syntax.js:2)'],
  ['typo.cjs', '\n\nexports.read = exports.write = () => fetc();', 1, 'fetc is not defined (typo.cjs:3)'],
])('doctor explains %s', async (name, source, code, text) => {
  const { stdout, stderr, exitCode } = await faultline('doctor', ...(await target(name, source)).flags);
  expect(`${stdout} ${stderr}`.replace(/\s+/g, ' ')).toContain(text);
  expect(exitCode).toBe(code);
});

it('finds a correct server valid despite status 503, error events and open handles', async () => {
  const { store, flags } = await target(
    'careless.mjs',
    `import { EventEmitter } from 'node:events';
    ${FUNCTIONS} export { read, write };
    export function connect({ host, port, env }) {
      setInterval(() => new EventEmitter().emit('error', new Error('lost ' + env.DB_PASSWORD)), 100);
      return { host, port };
    }`,
  );
  let requests = 0;
  store.refuse = () => (++requests > 20 && requests % 7 === 0 ? 503 : undefined);
  const results = join(folder, 'careless');
  const argv = [BIN, 'test', ...flags, '--time', '1s', '--results', results];
  await execa(process.execPath, argv, { env: { DB_PASSWORD: 'opensesame' } });
  const stored = (name: string) => readFileSync(join(results, 'latest', name), 'utf8');
  expect(stored('history.ndjson')).toContain('http-503');
  expect(stored('runner.log')).toContain('unhandled error: lost ***');
});

it('finds a server that damages the end of some large values', async () => {
  const source = `${FUNCTIONS} export { read, write }; export const valueBytes = 100_000;`;
  const { store, flags } = await target('sized.mjs', source);
  // The values of the trial are longer, and stay intact.
  store.data.set = (key, value) => {
    const isDamaged = value.length > 1000 && value.length < 50_000;
    return Map.prototype.set.call(store.data, key, isDamaged ? value.slice(0, 1000) : value) as Map<string, string>;
  };
  const load = ['--seed', '1', '--rate', '1000', '--liveness-bound', '1s', '--results', join(folder, 'sized')];
  const { stdout, stderr, exitCode } = await faultline('test', ...flags, ...load);
  const said = `${stdout} ${stderr}`.replace(/\s+/g, ' ');
  expect(said).toMatch(/INVALID At \S+, read returned the value \d+ with 1,000 instead of [\d,]+ bytes/);
  expect(exitCode).toBe(1);
});

it.each([
  ['atomic', '', 0],
  // The clients start together, so this shows however few operations a busy machine allows.
  ['partial', "if (overlaps && f !== 'r' && key.endsWith('a')) { results.push(0); continue; }", 1],
])('judges %s transactions', async (name, bug, code) => {
  const source = `${FUNCTIONS} const lists = {}; let open = 0;
    export async function txn(node, steps) {
      const overlaps = open++ > 0;
      await fetch(url(node, 'ping')).finally(() => open--);
      const results = [];
      for (const [f, key, value] of steps) {
        ${bug}
        results.push(f === 'r' ? lists[key]?.join() : (lists[key] ??= []).push(value));
      }
      return results;
    }`;
  const { store, flags } = await target(`${name}.mjs`, source);
  store.data.set('ping', '1');
  const load = ['--time', '1s', '--rate', '0', '--concurrency', '8', '--results', join(folder, name)];
  // The final reads wait for lost writes until the liveness bound has passed.
  const bound = code === 1 ? ['--liveness-bound', '5s'] : [];
  const { stdout, stderr, exitCode } = await faultline('test', ...flags, ...load, ...bound);
  expect(exitCode, stdout + stderr).toBe(code);
  expect(/breaks\s+strict\s+serializability/.test(stdout + stderr), stdout + stderr).toBe(code === 1);
  expect(stdout + stderr).toContain('list-append');
});

it('removes the keys of a program after Ctrl-C', { timeout: 150_000 }, async () => {
  const { store, flags } = await target('lists.py', pythonClient('http_lists'));
  const command = faultline('test', ...flags, '--results', join(folder, 'program'));
  await vi
    .waitFor(() => expect([...store.data.keys()].join()).toMatch(/-k\d/), 120_000)
    .finally(() => command.kill('SIGINT'));
  expect((await command).exitCode).toBe(130);
  expect([...store.data.keys()]).toEqual([]);
});

it.each([
  ['export const detectionMs = 8000;', { detectionMs: 8000 }],
  ['export const failover = false;', { failover: false }],
  ["export const primary = 'n1';", { failover: false }],
  ["export const primary = 'n1', failover = true;", { failover: true }],
])(
  'takes the timing from %s',
  async (line, { detectionMs, failover }: { detectionMs?: number; failover?: boolean }) => {
    const client = file(`timing-${line.replace(/\W/g, '')}.mjs`, `${FUNCTIONS} export { read, write }; ${line}`);
    const { out, err } = await run(['plan', '--system', 'paxos', '--client', client, '--nemesis', 'pause', '--json']);
    const declared = detectionMs === undefined ? { by: 'electionTimeoutMs' } : { by: 'detectionMs', ms: detectionMs };
    expect(JSON.parse(out), err).toMatchObject({ timing: { failover: failover ?? true, declared } });
    expect(out.includes('isPrimaryFixed')).toBe(line === "export const primary = 'n1';");
  },
);

it('names an exported number that it does not use', async () => {
  const client = file('unused.mjs', `${FUNCTIONS} export { read, write }; export const electionTimeout = 9000;`);
  const { code, err } = await run(['plan', '--system', 'paxos', '--client', client, '--nemesis', 'none']);
  expect([code, err]).toEqual([0, expect.stringContaining('ignoring electionTimeout')]);
});

it.each([
  ['', 254, 'trustClient = true'],
  ['export const trustClient = true;', 1, 'INVALID At'],
])('ends at a corrupt value in the load if the file adds "%s"', async (more, code, text) => {
  const { store, flags } = await target(`corrupt-${code}.mjs`, `${FUNCTIONS} export { read, write }; ${more}`);
  const set = store.data.set.bind(store.data);
  store.data.set = (key, value) => set(key, key.includes('trial') ? value : 'garbage');
  const { stdout, stderr, exitCode } = await faultline('test', ...flags, '--results', join(folder, `corrupt-${code}`));
  const output = `${stdout} ${stderr}`.replace(/\s+/g, ' ');
  expect(output).toContain(text);
  expect(output).toContain('read returned "garbage" instead of a number');
  expect(exitCode).toBe(code);
});

it('is not valid after a wrong answer that only the trial of a trusted file got', { tags: 'long' }, async () => {
  const source = `${FUNCTIONS} export { read, write }; export const trustClient = true;`;
  const { store, flags } = await target('trusted.mjs', source);
  const set = store.data.set.bind(store.data);
  store.data.set = (key, value) => set(key, key.includes('trial') ? '42' : value);
  const results = join(folder, 'trusted');
  const { stderr, exitCode } = await faultline('test', ...flags, '--time', '1s', '--results', results);
  expect(stderr).toContain('The trial got a wrong answer');
  expect(exitCode).toBe(2);
});
