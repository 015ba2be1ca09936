// @module-tag waiting
import { join } from 'node:path';
import { it } from 'vitest';
import { EXIT } from '../../src/internal.js';
import { faultline, scratchFolder } from '../support/command.js';

const { folder, file } = scratchFolder();

/** A log in one process, with a watch for each connection. It drops a watch that has delivered this many records. */
const adapter = (recordsPerWatch: number): string => `
const SERVER = \`const logs = {}, delivered = {};
  http.createServer(({ url }, response) => {
    const [, f, key, value, watch] = url.split('/');
    const log = (logs[key] ??= []);
    if (f === 'send') return response.end(String(log.push(Number(value)) - 1));
    const isForgotten = key.endsWith('followed') && delivered[watch] >= ${recordsPerWatch};
    const records = isForgotten ? [] : [...log.entries()].slice(Number(value));
    if (key.endsWith('followed')) delivered[watch] = (delivered[watch] ?? 0) + records.length;
    response.end(JSON.stringify(records));
  }).listen(process.argv[1], process.argv[2]);\`;
const ask = async ({ url, watch }, ...path) => (await fetch([url, ...path, watch].join('/'))).json();
export const durable = false;
export const connect = ({ host, port }) => ({ url: \`http://\${host}:\${port}\`, watch: crypto.randomUUID() });
export function start(node) {
  const { host, port } = node.listen('client');
  return [process.execPath, '-e', SERVER, String(port), host];
}
export const log = {
  send: (db, key, value) => ask(db, 'send', key, value),
  poll: (db, key, offset) => ask(db, 'poll', key, offset),
  trim() {},
};`;

it.for([
  [
    'is forgotten without an error is a finding',
    3,
    EXIT.invalid,
    'A follower at n1 got neither an error nor any of the',
  ],
  ['goes on is valid', Infinity, EXIT.valid, 'followers read'],
] as const)('a watch that %s', async ([, recordsPerWatch, expected, words], { task, expect }) => {
  const client = file(`${task.id}.mjs`, adapter(recordsPerWatch));
  const options = '--nodes 1 --nemesis none --time 5s --liveness-bound 5s'.split(' ');
  const { exitCode, stderr } = await faultline(
    'test',
    '--client',
    client,
    '--results',
    join(folder, task.id),
    ...options,
  );
  expect(stderr.replaceAll(/\s+/g, ' ')).toContain(words);
  expect(exitCode).toBe(expected);
});
