import { setTimeout as pause } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { testClock } from '../../../clusters/sim/testing/clock.js';
import { FaultlineError } from '../../../src/errors.js';
import {
  any,
  clients,
  concat,
  delay,
  limit,
  phases,
  repeat,
  sleep,
  timeLimit,
  validate,
  withState,
} from '../../../src/generator/index.js';
import { History } from '../../../src/history/history.js';
import { jsonOf, parseJson } from '../../../src/history/json.js';
import type { Op } from '../../../src/history/op.js';
import type { Outcome } from '../../../src/plugin/client.js';
import { type InterpreterOptions } from './interpreter.js';
import { timedOps } from './script.js';
import { completions, never, ok, reads, run, type Invoke } from './testing/interpreted.js';

describe('operations', () => {
  it('are recorded with result, key and node, and counted', async () => {
    const { ops, stats, opened, closed } = await run({
      generator: clients(concat({ f: 'write', value: 7, key: 'k' })),
      threads: 1,
      nodeOf: (thread) => `n${thread}`,
      invoke: async (call) => ({ type: 'ok', value: [call.f, call.key] }),
    });
    expect(ops).toEqual([
      {
        index: 0,
        time: expect.any(Number) as number,
        process: 0,
        type: 'invoke',
        f: 'write',
        value: 7,
        key: 'k',
        node: 'n0',
      },
      {
        index: 1,
        time: expect.any(Number) as number,
        process: 0,
        type: 'ok',
        f: 'write',
        value: ['write', 'k'],
        key: 'k',
        node: 'n0',
      },
    ]);
    expect(stats).toMatchObject({
      operations: 1,
      ok: 1,
      fail: 0,
      info: 0,
      processes: [0],
    });
    expect([opened, closed]).toEqual([[0], [0]]);
  });

  it('get a new client and process if they ask for a new connection', async () => {
    const { ops, opened, closed } = await run({
      generator: clients(concat({ f: 'a' }, { f: 'b', connection: 'new' }, { f: 'c' })),
      threads: 1,
    });
    expect(completions(ops).map(({ process, type }) => `${process} ${type}`)).toEqual(['0 ok', '1 ok', '1 ok']);
    expect([...opened, ...closed]).toEqual([0, 1, 0, 1]);
  });

  it('pass bigints to the client unchanged and record them exactly', async () => {
    const asked: unknown[] = [];
    const { ops } = await run({
      generator: clients(
        concat({ f: 'w', value: 9007199254740993n }, { f: 'w', value: parseJson('[9007199254740993]') }),
      ),
      threads: 1,
      invoke: async ({ value }) => ({ type: 'ok', value: [asked.push(value), 7n] }),
    });
    expect(asked).toEqual([9007199254740993n, [9007199254740993n]]);
    expect(ops.map(({ value }) => jsonOf(value))).toEqual(['9007199254740993', '[1,7]', '[9007199254740993]', '[2,7]']);
  });

  it('run concurrently, one per thread, and are recorded before the call and in its callback', async () => {
    let open = 0;
    let most = 0;
    const { ops } = await run({
      generator: reads(30),
      invoke: async () => {
        most = Math.max(most, ++open);
        await pause(1);
        open--;
        return { type: 'ok', value: null };
      },
    });
    expect(most).toBe(3);
    expect(completions(ops)).toHaveLength(30);
  });

  it('that fail repeat the argument and keep process and client', async () => {
    const { ops, opened } = await run({
      generator: clients(concat(...[1, 2].map((value) => ({ f: 'w', value })))),
      threads: 1,
      invoke: async () => ({ type: 'fail', error: { code: 'no' } }),
    });
    expect(completions(ops).map((op) => [op.process, op.type, op.value, op.error])).toEqual([
      [0, 'fail', 1, { code: 'no' }],
      [0, 'fail', 2, { code: 'no' }],
    ]);
    expect(opened).toEqual([0]);
  });

  it('that end in info retire the process and close its client without blocking', async () => {
    const { ops, opened, closed, stats } = await run({
      generator: clients(limit(4, repeat({ f: 'w', value: 1 }))),
      threads: 1,
      invoke: async (_call, _signal, { process }) =>
        process < 2 ? { type: 'info', error: { code: 'lost' } } : { type: 'ok', value: 1 },
    });
    expect(completions(ops).map((op) => [op.process, op.type])).toEqual([
      [0, 'info'],
      [1, 'info'],
      [2, 'ok'],
      [2, 'ok'],
    ]);
    expect([opened, [...closed].sort()]).toEqual([
      [0, 1, 2],
      [0, 1, 2],
    ]);
    expect(stats).toMatchObject({ processes: [2], info: 2, ok: 2 });
  });

  it('continue under new processes in a later interpretation', async () => {
    const { ops } = await run({ generator: reads(6), threads: 3, processes: [3, 7, 2] });
    expect(new Set(ops.map((op) => op.process))).toEqual(new Set([3, 7, 2]));
  });

  it.each<[string, Invoke, object]>([
    ['throws', () => Promise.reject(new Error('socket hang up')), { code: 'exception', message: 'socket hang up' }],
    [
      'throws at once',
      () => {
        throw new FaultlineError('bad-day', 'no');
      },
      { code: 'bad-day', message: 'no' },
    ],
    [
      'gives no outcome',
      async () => ({ type: 'OK' }) as unknown as Outcome,
      { code: 'bad-outcome', message: expect.stringMatching(/^the paxos client returned {"type":"OK"}/) as string },
    ],
    ['fails without an error', async () => ({ type: 'fail' }) as unknown as Outcome, { code: 'bad-outcome' }],
    ['gives nothing', async () => undefined as unknown as Outcome, { code: 'bad-outcome' }],
  ])('of a client that %s end in info', async (_, invoke, error) => {
    const { ops } = await run({ generator: reads(1), invoke, clientName: 'the paxos client' });
    expect(ops[1]).toMatchObject({ type: 'info', error });
  });

  it('without a value are recorded with null', async () => {
    const { ops } = await run({ generator: reads(1), invoke: async () => ({ type: 'ok' }) as Outcome });
    expect(ops[1]).toMatchObject({ type: 'ok', value: null });
  });
});

describe('the interpreter', () => {
  it('stops immediately on abort and records open operations as info', async () => {
    const controller = new AbortController();
    const signals: AbortSignal[] = [];
    const running = run({
      generator: reads(100),
      signal: controller.signal,
      invoke: (_call, signal) => (signals.push(signal), signals.length === 3 && controller.abort(), never),
    });
    const { ops, stats } = await running;
    expect(completions(ops).map((op) => [op.type, op.error?.code])).toEqual(
      Array(completions(ops).length).fill(['info', 'interrupted']),
    );
    expect(stats).toMatchObject({ interrupted: 3, info: 3, processes: [3, 4, 5] });
    expect(signals.every((signal) => signal.aborted)).toBe(true);
  });

  it('does not start if the signal is already aborted', async () => {
    expect((await run({ generator: reads(5), signal: AbortSignal.abort() })).ops).toEqual([]);
  });

  it('records nothing if it stops while a client is opening', async () => {
    const controller = new AbortController();
    const { ops } = await run({
      generator: reads(5),
      signal: controller.signal,
      openClient: () => (controller.abort(), never),
    });
    expect(ops).toEqual([]);
  });

  it('records nothing if it stops in the pause after a failed open', async () => {
    const controller = new AbortController();
    setTimeout(() => controller.abort(), 20);
    const { ops } = await run({
      generator: reads(5),
      signal: controller.signal,
      openClient: () => Promise.reject(new Error('down')),
    });
    await pause(60);
    expect(ops).toEqual([]);
  });

  it('stops before a call whose invocation could not be recorded', async () => {
    let calls = 0;
    const record = (): never => {
      throw new FaultlineError('journal-write', 'full');
    };
    await expect(
      run({ generator: reads(3), record, invoke: (call, signal, client) => (calls++, ok(call, signal, client)) }),
    ).rejects.toThrow('full');
    expect(calls).toBe(0);
  });

  it('waits for open operations when the generator is done', async () => {
    const clock = testClock();
    const { ops } = await run({
      clock,
      generator: timeLimit(20, clients(repeat({ f: 'r' }))),
      invoke: async () => (await clock.sleep(60), { type: 'ok', value: 1 }),
    });
    expect(completions(ops).map((op) => op.type)).toEqual(['ok', 'ok', 'ok']);
  });

  it('wakes up for an earlier time than the one it was waiting for', async () => {
    const { stats } = await run({
      generator: timeLimit(3_600_000, clients(phases({ f: 'slow' }, sleep(10), { f: 'r' }))),
      invoke: async () => (await pause(20), { type: 'ok', value: 1 }),
    });
    expect(stats.ok).toBe(2);
  });

  it('ends a pending generator at its time limit', async () => {
    const { stats } = await run({ clock: testClock(), generator: timeLimit(30, any(sleep(1e9), reads(3))) });
    expect(stats.ok).toBe(3);
    expect(stats.durationNs).toBeGreaterThanOrEqual(30e6);
  });

  it.each<[string, Partial<InterpreterOptions>, object]>([
    [
      'the generator throws',
      {
        generator: clients(
          validate('mine', () => {
            throw new Error('boom');
          }),
        ),
      },
      { code: 'generator-invalid', message: 'the generator of mine threw: boom' },
    ],
    [
      'it waits for what cannot come',
      {
        generator: withState(
          0,
          (n) => n,
          () => 'pending',
        ),
      },
      { code: 'generator-stuck' },
    ],
    [
      'its update throws',
      {
        generator: clients(
          withState(
            0,
            () => {
              throw new Error('bang');
            },
            () => ({ f: 'r' }),
          ),
        ),
      },
      { code: 'generator-invalid' },
    ],
    [
      'recording fails',
      {
        generator: reads(10),
        record: () => {
          throw new FaultlineError('journal-write', 'full');
        },
      },
      { code: 'journal-write' },
    ],
    [
      'back-pressure fails',
      { generator: reads(10), ready: () => Promise.reject(new Error('sink')) },
      { message: 'sink' },
    ],
  ])('rejects if %s', async (_, options, error) => {
    await expect(run(options)).rejects.toMatchObject(error);
  });

  it('leaves a well-formed history when the generator throws in the middle', async () => {
    const ops: Op[] = [];
    const generator = clients(
      delay(
        1,
        withState(
          0,
          (n) => n + 1,
          (n) => {
            if (n > 20) throw new Error('enough');
            return { f: 'r' };
          },
        ),
      ),
    );
    await expect(
      run({ generator, ops, invoke: async () => (await pause(5), { type: 'ok', value: 1 }) }),
    ).rejects.toThrow(/enough/);
    expect(History.from(ops).operations.every(({ completion }) => completion !== undefined)).toBe(true);
    expect(ops.length).toBeGreaterThan(20);
  });
});

describe('back-pressure', () => {
  it('holds invocations until the sink is ready', async () => {
    let behind: Promise<void> | undefined;
    const overtaken: boolean[] = [];
    const ops: Op[] = [];
    const { stats } = await run({
      generator: reads(50),
      ops,
      ready: () => behind,
      invoke: async (call, signal, client) => {
        overtaken.push(behind !== undefined);
        if (ops.length % 10 === 0) behind = pause(2).then(() => void (behind = undefined));
        return ok(call, signal, client);
      },
    });
    expect(stats.ok).toBe(50);
    expect(overtaken).not.toContain(true);
  });
});

it('the pace of the generator is kept on a real clock', async () => {
  const { ops } = await run({ generator: clients(limit(10, delay(10, repeat({ f: 'r' })))) });
  const invoked = ops.filter((op) => op.type === 'invoke').map((op) => op.time / 1e6);
  expect(invoked).toHaveLength(10);
  // Times count from the start of the run, not from the first call, which a busy machine may delay.
  for (const [i, time] of invoked.entries()) expect(time).toBeGreaterThanOrEqual(i * 10);
});

it('answers that arrive together are all recorded before the next operations start', async () => {
  const waiting: (() => void)[] = [];
  const invoke: Invoke = () =>
    new Promise((resolve) => {
      waiting.push(() => resolve({ type: 'ok', value: null }));
      if (waiting.length === 3) for (const answer of waiting.splice(0)) answer();
    });
  const { ops } = await run({ generator: reads(9), invoke });
  const turn = ['invoke', 'invoke', 'invoke', 'ok', 'ok', 'ok'];
  expect(ops.map(({ type }) => type)).toEqual([...turn, ...turn, ...turn]);
});

describe('a long reader', () => {
  const reader = { f: 'read', value: null, pauseMs: 5000 };

  async function endOf(generator: InterpreterOptions['generator']): Promise<Op | undefined> {
    const clock = testClock();
    const invoke: Invoke = async ({ pauseMs = 0 }, signal) => {
      await clock.sleep(pauseMs, signal);
      return { type: 'ok', value: 1 };
    };
    const { ops } = await run({ generator: clients(generator), threads: 1, callTimeoutMs: 100, clock, invoke });
    clock.stop();
    return ops.at(-1);
  }

  it('is interrupted when the generator ends', async () => {
    const end = await endOf(concat(reader, sleep(1000)));
    expect(end).toMatchObject({ type: 'info', pauseMs: 5000, error: { code: 'interrupted' } });
    expect(end?.time).toBeLessThan(1.1e9);
  });

  it('outlasts the call timeout, also as the last operation of a script', async () => {
    expect(await endOf(timedOps([{ ...reader, thread: 0, atMs: 0 }], 0))).toMatchObject({ type: 'ok', pauseMs: 5000 });
  });
});
