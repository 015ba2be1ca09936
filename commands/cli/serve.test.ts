import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { afterAll, expect, it } from 'vitest';
import { main } from './main.js';

const root = mkdtempSync(join(tmpdir(), 'faultline-cli-serve-'));
afterAll(() => rmSync(root, { recursive: true }));

/** Starts a command that runs until it is stopped. */
function start(...argv: readonly string[]): {
  readonly out: () => string;
  readonly err: () => string;
  readonly code: Promise<number>;
  readonly end: () => void;
} {
  const abort = new AbortController();
  let [out, err] = ['', ''];
  const code = main(['serve', '--results', root, ...argv], {
    out: (text) => void (out += text),
    err: (text) => void (err += text),
    environment: {},
    signal: abort.signal,
    terminal: false,
    columns: 100,
    stdin: Readable.from([]),
  });
  return { out: () => out, err: () => err, code, end: () => abort.abort(new Error('interrupted by SIGINT')) };
}

it('prints its address, explains a port in use, and ends on an interrupt despite an open connection', async () => {
  const server = start('--port', '0');
  await expect.poll(server.out).toMatch(/^http:\/\/127\.0\.0\.1:\d+\/\n$/);
  const url = server.out().trim();
  expect((await fetch(url)).status).toBe(200);

  const second = start('--port', new URL(url).port);
  expect(await second.code).toBe(254);
  expect(second.err()).toMatch(/port \d+ of 127\.0\.0\.1 is in use\n.*--port 0/);

  server.end();
  expect(await server.code).toBe(0);
  await expect(fetch(url)).rejects.toThrow();
});

it('warns when others can read the results', async () => {
  const server = start('--port', '0', '--host', '0.0.0.0');
  await expect.poll(server.out).not.toBe('');
  expect(server.err()).toContain('anyone who can reach 0.0.0.0 can read all results');
  server.end();
  await server.code;
});

it.each([
  [['--results', '/nowhere'], '/nowhere is not a folder'],
  [['--port', '70000'], 'from 0 to 65535'],
  [['--host', 'no such host'], 'cannot listen on no such host'],
])('refuses %j', async (argv, message) => {
  const server = start(...argv);
  expect(await server.code).toBe(254);
  expect(server.err()).toContain(message);
});
