// @module-tag waiting
// Real runs against an application that is slow, or breaks under load. app-load.test.ts simulates more variants.
import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { EXIT } from '../../src/internal.js';
import { BIN, scratchFolder } from '../support/command.js';

vi.setConfig({ testTimeout: 180_000 });

const SERVER = join(import.meta.dirname, '../fixtures/tiring-server.mjs');
const { folder, file } = scratchFolder();

const CART = `{
  actions: { open: (api, id) => api.post('/carts/' + id) },
  read: (api, id) => api.get('/carts/' + id),
  always: (cart) => cart.items === 0,
}`;

const TICKET = `{
  setup: (api) => api.post('/accounts'),
  actions: { buy: (api, id) => api.post('/tickets/' + id) },
  read: (api, id) => api.get('/tickets/' + id),
  eventually: ({ charged, issued }) => charged === issued,
}`;

let runs = 0;

async function faultline(words: readonly string[], env: Record<string, string> = {}) {
  const { exitCode, all } = await execa(process.execPath, [BIN, ...words], {
    cwd: folder,
    env,
    reject: false,
    all: true,
  });
  return { code: exitCode, text: all.replace(/\s+/g, ' ') };
}

function testFile(test: string, settleMs = 2000): string {
  return file(`app-${++runs}.mjs`, `export const settleMs = ${settleMs}; export const tests = { shop: ${test} };`);
}

async function tested(bugs: string, app: string, options: string) {
  const server = execa(process.execPath, [SERVER], { env: { BUGS: bugs, PORT: '0' }, reject: false });
  onTestFinished(() => void server.kill());
  const [port] = (await once(server.stdout, 'data')) as [Buffer];
  return await faultline(['test', '--at', `127.0.0.1:${String(port).trim()}`, '--app', app, ...options.split(' ')]);
}

describe('--call-timeout', () => {
  it('applies to each request of a setup', { tags: 'long' }, async () => {
    const setup = "async setup(api) { for (let i = 0; i < 4; i++) await api.post('/accounts'); }";
    const { code, text } = await tested('', testFile(`{ ...${CART}, ${setup} }`), '--call-timeout 1500ms --time 4s');
    expect(text).not.toContain('failed without any fault');
    expect(code, text).toBe(EXIT.valid);
  });

  it('is refused if a single client already needs longer', { tags: 'long' }, async () => {
    const app = testFile(`{ ...${CART}, setup: (api) => api.post('/accounts') }`);
    const { code, text } = await tested('', app, '--call-timeout 300ms');
    expect(text).toContain('but the call timeout is 300 ms');
    expect(code).toBe(EXIT.usage);
  });
});

it('calls an application stuck that deadlocks at its first concurrent calls', async () => {
  const app = testFile("{ actions: { reserve: (api) => api.post('/reservations') }, noErrors: true }");
  const { code, text } = await tested('deadlock', app, '--call-timeout 1s --time 1s');
  expect(text).toContain('INVALID Stuck');
  expect(code).toBe(EXIT.invalid);
});

it('fails the test of a round that cannot be read, and shows the race', async () => {
  const { code, text } = await tested('two-carts', testFile(CART), '--time 2s');
  expect(text).toContain('shop a round cannot be read any more: read keeps getting status 500');
  expect(text).toMatch(/┌ .*open POST .*read GET \/carts\/\S+ → 500 \{"error":"more than one cart"\}/);
  expect(text).not.toMatch(/stuck/i);
  expect(code).toBe(EXIT.invalid);
});

it('fails a test with noErrors on a 500', { tags: 'long' }, async () => {
  const { code, text } = await tested('two-carts', testFile(`{ ...${CART}, noErrors: true }`), '--time 2s');
  expect(text).toContain('read got status 500 without any fault, which breaks noErrors');
  expect(code).toBe(EXIT.invalid);
});

describe('a kill', () => {
  async function killed(bugs: string) {
    const listener = createServer().listen(0, '127.0.0.1');
    await once(listener, 'listening');
    const { port } = listener.address() as AddressInfo;
    await once(listener.close(), 'close');
    const app = testFile(TICKET);
    const env = { BUGS: bugs, PORT: String(port), JOURNAL: `${app}.journal` };
    const target = ['--start', `node ${SERVER}`, '--at', `127.0.0.1:${port}`];
    return await faultline(['test', ...target, '--app', app, '--nemesis', 'kill', '--time', '10s'], env);
  }

  it('falls between the two commits of a step that happens once', async () => {
    const { code, text } = await killed('two-commits');
    expect(text).toContain('read returned {"charged":true,"issued":false}, which breaks eventually');
    expect(code).toBe(EXIT.invalid);
  });

  it('does no harm to a single commit', { tags: 'long' }, async () => {
    const { code, text } = await killed('');
    expect(code, text).toBe(EXIT.valid);
  });
});
