// @module-tag own-process
import { expect, it, onTestFinished, vi } from 'vitest';
import { useTimeoutFactor } from '../../src/time/timeout-factor.js';
import { importScript } from '../../runner/registry/import-module.js';
import { loadClientFile } from './load.js';

vi.mock('../../runner/registry/import-module.js');

it.each([
  [1, 60],
  [4, 240],
])('gives up on top-level code that never ends: with the timeout factor %i, after %i s', async (factor, seconds) => {
  useTimeoutFactor(factor);
  onTestFinished(() => useTimeoutFactor());
  const timers = vi.spyOn(globalThis, 'setTimeout');
  onTestFinished(() => timers.mockRestore());
  vi.mocked(importScript).mockReturnValue(new Promise(() => undefined));
  const loading = loadClientFile(import.meta.filename);
  timers.mock.calls[0]?.[0]();
  await expect(loading).rejects.toThrow(`it cannot be loaded: it is still waiting after ${seconds} s`);
});

it.each([
  ["Cannot find package 'pg' imported from C:\\shop\\client.mjs", 'the package pg is not installed'],
  ["Cannot find module 'C:\\shop\\db.mjs' imported from C:\\shop\\client.mjs", 'it cannot be loaded: Cannot find'],
])('tells a missing package from a missing file: %s', async (message, expected) => {
  vi.mocked(importScript).mockRejectedValue(new Error(message));
  await expect(loadClientFile(import.meta.filename)).rejects.toThrow(expected);
});

it.each([
  [9092, { port: 9092 }],
  [{ one: 9092, two: '9093' }, { ports: { one: 9092, two: 9093 } }],
])('reads the port %j', async (port, choice) => {
  vi.mocked(importScript).mockResolvedValue({ port });
  expect((await loadClientFile(import.meta.filename)).choice).toEqual(choice);
});

it('recognizes a file that was saved as UTF-16', async () => {
  vi.mocked(importScript).mockRejectedValue(new Error('/client.mjs:1:0: ERROR: Unexpected "\uFFFD"'));
  await expect(loadClientFile(import.meta.filename)).rejects.toThrow('it is not UTF-8 text');
});
