import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { scriptOf } from '../../runner/run/record/script.js';
import type { StoredResults } from '../../runner/store/schema.js';
import { EXIT, isAbandoned, type Op } from '../../src/internal.js';
import { faultline, scratchFolder } from '../support/command.js';
import { planRun, runInMemory } from '../support/implied-target.js';

const { folder, file } = scratchFolder();

/** The functions ignore their signals, and the pool of `fetch` outlives every client. */
const CLIENT = file(
  'client.mjs',
  `const ask = async ({ host, port }, ...path) => (await fetch(\`http://\${host}:\${port}/\${path.join('/')}\`)).json();
  export const read = (node, key) => ask(node, 'read', key);
  export const write = async (node, key, value) => void (await ask(node, 'write', key, value));`,
);

/** Tests a store that undoes a write if its client has left. A broken undo removes the old value too. */
async function testStore(undo: 'broken' | 'correct') {
  const data = new Map<string, string>();
  let undone = 0;
  const server = createServer((request, response) => {
    const [, verb, key = '', value = ''] = request.url?.split('/') ?? [];
    if (verb === 'read') return void response.end(data.get(key) ?? 'null');
    const finish = (): void => {
      const hasLeft = request.socket.destroyed || request.socket.readableEnded;
      if (hasLeft) undone++;
      else data.set(key, value);
      if (hasLeft && undo === 'broken') data.delete(key);
      response.end('null');
    };
    // On a busy machine, the timer may be due before the server has read that the connection is closed.
    setTimeout(() => setImmediate(finish), 40);
  }).listen(0, '127.0.0.1');
  onTestFinished(() => server.close().closeAllConnections());
  await once(server, 'listening');
  const flags = ['--at', `127.0.0.1:${(server.address() as AddressInfo).port}`, '--client', CLIENT];
  const load = ['--nemesis', 'abandon', '--time', '6s', '--rate', '300', '--concurrency', '6', '--seed', '1'];
  const { exitCode, stdout, stderr } = await faultline('test', ...flags, ...load, '--results', folder, '--json');
  return { exitCode, stderr, undone, ...(JSON.parse(stdout) as { dir: string; results: StoredResults }) };
}

it('finds a store that loses data when a write is abandoned, and shows that write', { timeout: 60_000 }, async () => {
  const { exitCode, stderr, dir, results } = await testStore('broken');
  expect(exitCode, stderr).toBe(EXIT.invalid);
  expect(results.cause).toMatch(/abandoned .* to k\d+.* \(#\d+\)\. No other fault was in force/);
  expect(readFileSync(join(dir, 'report.html'), 'utf8')).toContain('<span class="mark unknown">abandoned</span>');
});

it('passes its correct twin', { timeout: 60_000 }, async () => {
  const { exitCode, stderr, undone } = await testStore('correct');
  expect(exitCode, stderr).toBe(EXIT.valid);
  expect(undone).toBeGreaterThan(0);
  expect(stderr).toContain('The clients abandon some writes');
});

it('abandons the same writes whenever a simulated run or its script is repeated', async () => {
  const never = new AbortController().signal;
  const abandonedIn = (all: readonly Op[]) => all.filter(isAbandoned).map(({ time, value }) => [time, value]);
  const plan = planRun({ cluster: 'sim', nemesis: ['abandon'], time: 3000, rate: 100 }, 1, 0);
  const { ops } = await runInMemory(plan, never);
  expect(abandonedIn(ops).length).toBeGreaterThan(5);
  expect((await runInMemory(plan, never)).ops).toEqual(ops);
  const scripted = await runInMemory({ ...plan, script: scriptOf(plan, ops) }, never);
  expect(abandonedIn(scripted.ops)).toEqual(abandonedIn(ops));
});
