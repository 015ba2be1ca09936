import { describe, expect, it } from 'vitest';
import { testClock } from '../../../clusters/sim/testing/clock.js';
import { clients, limit, phases, repeat, sleep, timeLimit, untilOk } from '../../../src/generator/index.js';
import type { Op } from '../../../src/history/op.js';
import type { Client, Outcome } from '../../../src/plugin/client.js';
import { completions, never, ok, reads, run } from './testing/interpreted.js';

describe('deadlines', () => {
  it('abort the call and record any resulting error as a timeout', async () => {
    const { ops, stats } = await run({
      generator: reads(1),
      clock: testClock(),
      callTimeoutMs: 30,
      invoke: (_call, signal) =>
        new Promise((_, reject) => signal.addEventListener('abort', () => reject(new Error('aborted')))),
    });
    expect(ops[1]).toMatchObject({ type: 'info', error: { code: 'timeout', message: 'no answer within 30 ms' } });
    expect(stats.timeouts).toBe(1);
  });

  it('are later for the calls that begin while a fault extends them', async () => {
    const extensions = [100, 0];
    const { ops } = await run({
      generator: reads(2),
      threads: 1,
      clock: testClock(),
      callTimeoutMs: 30,
      extraCallMs: () => extensions.shift() ?? 0,
      invoke: () => new Promise(() => undefined),
    });
    const messages = completions(ops).map(({ error }) => error?.message);
    expect(messages).toEqual(['no answer within 130 ms', 'no answer within 30 ms']);
  });

  it('abandon a client that ignores its signal, and discard its late result', async () => {
    let answer: (outcome: Outcome) => void = () => undefined;
    const { ops, opened, closed } = await run({
      generator: clients(phases(...[1, 2].map((value) => ({ f: 'w', value })), sleep(20))),
      threads: 1,
      clock: testClock(),
      callTimeoutMs: 20,
      invoke: (call, _signal, { process }) => {
        if (process === 0) return new Promise((resolve) => (answer = resolve));
        answer({ type: 'ok', value: 'late' });
        return ok(call, _signal, { process, thread: 0 });
      },
    });
    expect(completions(ops).map((op) => [op.process, op.type, op.value])).toEqual([
      [0, 'info', 1],
      [1, 'ok', 2],
    ]);
    expect([opened, [...closed].sort()]).toEqual([
      [0, 1],
      [0, 1],
    ]);
  });

  it('do not wait for a client that does not close', async () => {
    const { ops } = await run({
      generator: clients(limit(2, repeat({ f: 'w' }))),
      threads: 1,
      closeTimeoutMs: 30,
      openClient: async () => ({
        invoke: async () => ({ type: 'info', error: { code: 'x' } }),
        [Symbol.asyncDispose]: () => never,
      }),
    });
    expect(ops).toHaveLength(4);
  });

  it('give the next call a fresh signal', async () => {
    let calls = 0;
    const { ops } = await run({
      generator: clients(phases({ f: 'a' }, { f: 'b' })),
      threads: 1,
      clock: testClock(),
      callTimeoutMs: 30,
      invoke: (_call, signal) =>
        ++calls === 1
          ? new Promise((resolve) =>
              signal.addEventListener('abort', () => resolve({ type: 'fail', error: { code: 'not-sent' } })),
            )
          : Promise.resolve({ type: 'ok', value: signal.aborted }),
    });
    expect(completions(ops).map((op) => [op.process, op.type, op.value])).toEqual([
      [0, 'fail', null],
      [0, 'ok', false],
    ]);
  });
});

describe('clients that cannot be opened', () => {
  it('fail their operations with increasing pauses', async () => {
    const started = performance.now();
    const { ops, stats } = await run({
      generator: reads(3),
      threads: 1,
      openClient: () => Promise.reject(new Error('ECONNREFUSED')),
    });
    expect(completions(ops).map((op) => [op.process, op.type, op.error])).toEqual(
      Array(3).fill([0, 'fail', { code: 'open-failed', message: 'ECONNREFUSED' }]),
    );
    expect(stats).toMatchObject({ openFailures: 3, fail: 3 });
    // The pauses add up to 50 + 100 + 200 ms. A busy loop would take no time.
    expect(performance.now() - started).toBeGreaterThan(300);
  });

  it('are abandoned at the deadline, and closed if they open later', async () => {
    let late: (client: Client) => void = () => undefined;
    let closed = 0;
    const { ops } = await run({
      generator: clients(limit(1, repeat({ f: 'w' }))),
      threads: 1,
      callTimeoutMs: 10,
      openClient: () => new Promise((resolve) => (late = resolve)),
    });
    expect(ops[1]).toMatchObject({ type: 'fail', error: { code: 'open-failed', message: 'no client within 10 ms' } });
    late({ invoke: () => never, [Symbol.asyncDispose]: async () => void closed++ });
    await expect.poll(() => closed).toBe(1);
  });

  it('are retried', async () => {
    let attempts = 0;
    const { ops } = await run({
      generator: clients(untilOk(repeat({ f: 'r' }))),
      threads: 1,
      openClient: async () => {
        if (++attempts < 3) throw new Error('not yet');
        return { invoke: async () => ({ type: 'ok', value: 1 }), [Symbol.asyncDispose]: async () => undefined };
      },
    });
    expect(completions(ops).map((op) => op.type)).toEqual(['fail', 'fail', 'ok']);
  });
});

describe('a busy loop', () => {
  it('is throttled when a client keeps failing immediately', async () => {
    const { stats } = await run({
      clock: testClock(),
      generator: timeLimit(250, clients(repeat({ f: 'cas' }))),
      threads: 1,
      invoke: async () => ({ type: 'fail', error: { code: 'not-leader' } }),
    });
    expect(stats.fail).toBeGreaterThan(3);
    // Without throttling there would be thousands.
    expect(stats.fail).toBeLessThan(100);
  });

  it('yields to timers and sockets', async () => {
    const ops: Op[] = [];
    const seen = new Set<number>();
    const timer = setInterval(() => seen.add(ops.length), 1);
    const { stats } = await run({ generator: reads(20_000), ops });
    clearInterval(timer);
    expect([...seen].filter((count) => count > 0 && count < ops.length).length).toBeGreaterThan(1);
    expect(stats.ok).toBe(20_000);
  });
});
