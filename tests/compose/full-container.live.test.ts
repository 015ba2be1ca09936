// @module-tag long
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { engineObstacle } from '../../clusters/docker/testing/engine.js';
import { EXIT } from '../../src/internal.js';
import { faultline, scratchFolder } from '../support/command.js';

const obstacle = await engineObstacle();
const { folder, file } = scratchFolder();

/** Correct registers with 4 MiB of padding for each write. At a full disk, it exits and names no reason. */
const SERVER = `const { appendFileSync } = require('node:fs');
const [port, host, path] = process.argv.slice(1);
const values = {};
require('node:http').createServer((request, response) => {
  const url = new URL(request.url, 'http://node');
  if (request.method === 'PUT') {
    try { appendFileSync(path, Buffer.alloc(4 << 20)); } catch { process.exit(1); }
    values[url.pathname] = JSON.parse(url.searchParams.get('value'));
  }
  response.end(JSON.stringify(values[url.pathname] ?? null));
}).listen(Number(port), host);`;

const CLIENT = file(
  'padded.mjs',
  `export function start(node) {
    const { host, port } = node.listen('client');
    return ['node', '-e', ${JSON.stringify(SERVER)}, port, host, node.dataDir + '/log'];
  }
  const ask = async ({ host, port }, path, method) =>
    (await fetch(\`http://\${host}:\${port}/\${path}\`, { method })).json();
  export const read = (node, key) => ask(node, key, 'GET');
  export const write = async (node, key, value) => void (await ask(node, \`\${key}?value=\${value}\`, 'PUT'));`,
);

it.skipIf(obstacle !== undefined)(
  'names the limit, and gives no verdict, when a node has filled its container',
  { timeout: 300_000 },
  async () => {
    const options = '--cluster docker --nemesis none --time 30s --rate 50 --seed 1'.split(' ');
    const { exitCode, stderr } = await faultline(
      'test',
      '--client',
      CLIENT,
      '--results',
      join(folder, 'out'),
      ...options,
    );
    expect(stderr).toContain('n1 ran out of disk space: its disk of 256 MiB is full');
    expect(exitCode).toBe(EXIT.crash);
  },
);
