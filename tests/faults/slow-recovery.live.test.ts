// @module-tag waiting
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import type { StoredResults } from '../../runner/store/schema.js';
import { EXIT } from '../../src/internal.js';
import { BIN, scratchFolder } from '../support/command.js';

const { folder, file } = scratchFolder();

/** Durable registers. A restart opens the port after DEAF_MS, and serves calls after COLD_MS. */
const SERVER = file(
  'server.mjs',
  `import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
  import { createServer } from 'node:http';
  const [port, host, path, ...delays] = process.argv.slice(2);
  const isRestart = existsSync(path);
  const [deafMs, coldMs] = delays.map((ms) => (isRestart ? Number(ms) : 0));
  const values = isRestart ? JSON.parse(readFileSync(path, 'utf8')) : {};
  const server = createServer(async (request, response) => {
    const url = new URL(request.url, 'http://node');
    if (performance.now() < coldMs) return response.writeHead(503).end();
    if (request.method === 'PUT') {
      values[url.pathname] = JSON.parse(url.searchParams.get('value'));
      writeFileSync(path + '.new', JSON.stringify(values));
      renameSync(path + '.new', path);
    }
    response.end(JSON.stringify(values[url.pathname] ?? null));
  });
  setTimeout(() => server.listen(Number(port), host), deafMs);`,
);

const CLIENT = file(
  'store.mjs',
  `export function start(node) {
    const { host, port } = node.listen('client');
    const { DEAF_MS = 0, COLD_MS = 0 } = process.env;
    return [process.execPath, ${JSON.stringify(SERVER)}, port, host, node.dataDir + '/values', DEAF_MS, COLD_MS];
  }
  async function ask({ host, port }, path, method) {
    const response = await fetch(\`http://\${host}:\${port}/\${path}\`, { method });
    if (!response.ok) throw new Error('status ' + response.status);
    return response.json();
  }
  export const read = (node, key) => ask(node, key, 'GET');
  export const write = async (node, key, value) => void (await ask(node, \`\${key}?value=\${value}\`, 'PUT'));`,
);

function start(name: string, env: Record<string, string>, ...options: readonly string[]) {
  const results = join(folder, name);
  const load = '--nemesis kill --time 4s --rate 100 --seed 1'.split(' ');
  const argv = [BIN, 'test', '--client', CLIENT, '--results', results, ...load, ...options];
  const stored = (path: string): string => readFileSync(join(results, 'latest', path), 'utf8');
  return { command: execa(process.execPath, argv, { env, reject: false, all: true }), stored };
}

describe.concurrent('a correct store that recovers slowly', { timeout: 300_000 }, () => {
  it.for(['COLD_MS', 'DEAF_MS'])('is valid with %s, and the result has the time', async (delay, { expect }) => {
    const { command, stored } = start(delay, { [delay]: '20000' });
    const { exitCode, all } = await command;
    expect(exitCode, all).toBe(EXIT.valid);
    expect(all).not.toContain('the limit is');
    const { figures, livenessBoundMs } = JSON.parse(stored('results.json')) as StoredResults;
    expect(figures?.recoveryMs).toBeGreaterThan(19_000);
    expect(livenessBoundMs).toBeGreaterThanOrEqual(120_000);
  });
});

it('does not count the time in which faultline was stopped', { timeout: 120_000 }, async () => {
  const { command, stored } = start('stall', { COLD_MS: '12000' }, '--liveness-bound', '8s', '--links', 'relays');
  await expect.poll(() => stored('history.ndjson'), { timeout: 60_000 }).toMatch(/"f":"phase".*"value":"final"/);
  command.kill('SIGSTOP');
  await sleep(12_000);
  command.kill('SIGCONT');
  const { exitCode, all } = await command;
  expect(exitCode, all).toBe(EXIT.valid);
  expect((JSON.parse(stored('results.json')) as StoredResults).livenessBoundMs).toBeGreaterThanOrEqual(19_000);
});
