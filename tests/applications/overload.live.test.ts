// @module-tag long
// These tests keep every processor busy, and the first also needs a machine that has nothing else to do.
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it, onTestFinished, vi } from 'vitest';
import { freePort } from '../../clusters/host/sockets.js';
import { EXIT } from '../../src/internal.js';
import { BIN, scratchFolder } from '../support/command.js';

const TIMEOUT_MS = 180_000;
vi.setConfig({ testTimeout: TIMEOUT_MS });

const SERVER = join(import.meta.dirname, '../fixtures/tiring-server.mjs');
const { folder, file } = scratchFolder();

const APP = file(
  'app.mjs',
  "export const tests = { shop: { actions: { reserve: (api) => api.post('/reservations') }, noErrors: true } };",
);
const BUSY_LOOPS = file(
  'busy.mjs',
  `import { availableParallelism } from 'node:os';
   import { Worker } from 'node:worker_threads';
   const loop = 'const end = Date.now() + ${TIMEOUT_MS}; while (Date.now() < end);';
   for (let i = 0; i <= availableParallelism(); i++) new Worker(loop, { eval: true });`,
);
const BUSY_SERVER = file('busy-server.mjs', `import './busy.mjs'; import ${JSON.stringify(SERVER)};`);

async function faultline(argv: readonly string[], env: Record<string, string> = {}) {
  const { exitCode, all } = await execa(process.execPath, [BIN, ...argv], {
    cwd: folder,
    env,
    reject: false,
    all: true,
  });
  return { code: exitCode, text: all.replace(/\s+/g, ' ') };
}

async function testDeadlockOf(server: string) {
  const port = await freePort();
  const target = ['--start', `node ${server}`, '--at', `127.0.0.1:${port}`, '--app', APP];
  const options = '--nemesis none --call-timeout 1s --time 1s --liveness-bound 20s'.split(' ');
  return await faultline(['test', ...target, ...options], { BUGS: 'deadlock', PORT: String(port) });
}

it('calls a server stuck that overloads the machine itself', async () => {
  const { code, text } = await testDeadlockOf(BUSY_SERVER);
  expect(text).toContain('INVALID Stuck');
  expect(text).toContain('the machine was overloaded');
  expect(code).toBe(EXIT.invalid);
});

it('does not call a server stuck while another program overloads the machine', async () => {
  const other = execa(process.execPath, [BUSY_LOOPS], { reject: false });
  onTestFinished(() => void other.kill());
  const ran = await testDeadlockOf(SERVER);
  other.kill();
  const checked = await faultline(['check', 'results/latest']);
  for (const { code, text } of [ran, checked]) {
    expect(text).toContain('UNKNOWN The machine was too busy to show whether the system recovers.');
    expect(text).toContain('Other programs were busy');
    expect(code).toBe(EXIT.unknown);
  }
});
