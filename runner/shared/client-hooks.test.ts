import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { EXIT } from '../../src/errors.js';
import { setUpClient, tearDownClient } from './client-hooks.js';
import type { Run } from '../../src/plugin/system.js';
import { testRun } from '../../src/plugin/testing/run.js';

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] }));
afterEach(() => void vi.useRealTimers());

const never = (): Promise<void> => new Promise(() => undefined);
const noInterrupt = new AbortController().signal;
const runOf = (system = {}): Run => testRun({ system: { name: 'db', ...system } });

async function errorOf(work: Promise<void>): Promise<unknown> {
  const ended = work.catch((error: unknown) => error);
  await vi.advanceTimersByTimeAsync(3_600_000);
  return ended;
}

it.each([
  [{}, {}, '2 min'],
  [{}, { startMs: 75_000 }, '3 min'],
  [{ setupMs: 5000 }, { startMs: 30_000 }, '5 s'],
])('ends a setup that ignores its signal, with %j in a system with %j', async (client, system, limit) => {
  expect(await errorOf(setUpClient({ setup: never, ...client }, runOf(system), noInterrupt))).toMatchObject({
    message: `the client of db: setup did not finish within ${limit}`,
    exitCode: EXIT.usage,
  });
  expect(vi.getTimerCount()).toBe(0);
});

it('names the limit, and not the error with which a setup gives up', async () => {
  const setup = (_: Run, signal: AbortSignal): Promise<void> =>
    new Promise((_resolve, reject) => signal.addEventListener('abort', () => reject(new Error('aborted'))));
  expect(await errorOf(setUpClient({ setup }, runOf(), noInterrupt))).toMatchObject({ code: 'hook-timeout' });
});

it('ends a teardown that hangs', async () => {
  expect(await errorOf(tearDownClient({ teardown: never }, runOf()))).toMatchObject({
    message: 'the client of db: teardown did not finish within 30 s',
  });
});

it('lets an interrupt end a setup that hangs', async () => {
  const interrupt = new AbortController();
  const settingUp = setUpClient({ setup: never }, runOf(), interrupt.signal);
  interrupt.abort(new Error('interrupted'));
  await expect(settingUp).rejects.toThrow('interrupted');
});

it('never aborts the signal of a setup that has finished', async () => {
  const signals: AbortSignal[] = [];
  await errorOf(setUpClient({ setup: async (_, signal) => void signals.push(signal) }, runOf(), noInterrupt));
  expect(signals.map(({ aborted }) => aborted)).toEqual([false]);
});
