import { createServer } from 'node:net';
import { describe, expect, it } from 'vitest';
import type { ClientContext } from './client.js';
import { failed, neverConnected } from './client-errors.js';
import { defineClient } from './define-client.js';
import { testRun } from './testing/run.js';

const never = new AbortController().signal;
const RUN = testRun({ system: { name: 'mydb' }, cluster: {} });
const CONTEXT = {} as ClientContext;

const store = new Map<unknown, unknown>();
const closed: string[] = [];
const adapter = defineClient({
  connect: () => 'the connection',
  operations: {
    read: async (_, { key }) =>
      key === 'gone'
        ? Promise.reject(new Error('no answer'))
        : key === 'forgotten'
          ? undefined
          : (store.get(key) ?? null),
    write: async (_, { key, value }) => {
      store.set(key, key === 'int8' ? BigInt(value) : value);
      return 'OK';
    },
    cas: async (_, { value: [from] }) => {
      if (from === 0) throw failed('cas-mismatch', 'it holds 3');
      return from === 1;
    },
    append: async () => {
      throw new TypeError('fetch failed', { cause: Object.assign(new Error('refused'), { code: 'ECONNREFUSED' }) });
    },
    add: async () => {
      throw Object.assign(new Error('reset'), { code: 'ECONNRESET' });
    },
    propose: async () => new Map(),
    enqueue: async () => (store as unknown as { push(): void }).push(),
  },
  isDefinite: neverConnected,
  close: (connection) => closed.push(connection),
});

async function invoke(f: string, key: string, value: unknown, signal = never): Promise<unknown> {
  return (await adapter.open(CONTEXT, RUN, never)).invoke({ f, key, value }, signal);
}

describe('defineClient', () => {
  it('returns the value read, or the value written regardless of the response', async () => {
    expect(await invoke('write', 'k', 5)).toEqual({ type: 'ok', value: 5 });
    expect(await invoke('read', 'k', null)).toEqual({ type: 'ok', value: 5 });
    expect(await invoke('cas', 'k', [1, 2])).toEqual({ type: 'ok', value: [1, 2] });
  });

  it('accepts a bigint from the database', async () => {
    await invoke('write', 'int8', 5);
    expect(await invoke('read', 'int8', null)).toEqual({ type: 'ok', value: 5n });
  });

  it.each([
    ['cas', [0, 2], { type: 'fail', error: { code: 'cas-mismatch', message: 'it holds 3' } }, 'says so itself'],
    ['cas', [7, 2], { type: 'fail', error: { code: 'cas-mismatch' } }, 'gives false'],
    [
      'append',
      1,
      { type: 'fail', error: { code: 'econnrefused', message: 'fetch failed: refused' } },
      'was certainly not taken',
    ],
    ['add', 1, { type: 'info', error: { code: 'econnreset', message: 'reset' } }, 'may have taken effect'],
  ])('%s %j: returns %j when it %s', async (f, value, outcome, _when) => {
    expect(await invoke(f, 'k', value)).toEqual(outcome);
  });

  it('records a timeout as failed for a read and as unknown otherwise', async () => {
    const over = AbortSignal.abort(Object.assign(new Error('no answer within 2000 ms'), { code: 'timeout' }));
    expect(await invoke('read', 'gone', null)).toEqual({
      type: 'fail',
      error: { code: 'exception', message: 'no answer' },
    });
    expect(await invoke('append', 'k', 1, over)).toMatchObject({ type: 'info', error: { code: 'timeout' } });
  });

  it.each([
    ['read', 'forgotten', 'the client of mydb: read: it returned an invalid result: undefined'],
    ['propose', 'k', 'the client of mydb: propose: it returned an invalid result: a Map is not JSON data'],
    ['enqueue', 'k', 'the client of mydb: enqueue: store.push is not a function (define-client.test.ts:'],
    ['pop', 'k', 'the client of mydb: pop: the workload calls it, but the client defines only read, write, '],
  ])('%s %s: ends the run if the client has a bug', async (f, key, message) => {
    await expect(invoke(f, key, 1)).rejects.toMatchObject({
      exitCode: 254,
      message: expect.stringContaining(message) as string,
    });
  });

  it('closes its connection', async () => {
    await (await adapter.open(CONTEXT, RUN, never))[Symbol.asyncDispose]();
    expect(closed).toEqual(['the connection']);
  });
});

describe('neverConnected', () => {
  it('recognizes a refused connection from fetch, and no other error', async () => {
    const port = await new Promise<number>((resolve) => {
      const server = createServer().listen(0, '127.0.0.1', () => {
        const { port } = server.address() as { readonly port: number };
        server.close(() => resolve(port));
      });
    });
    expect(neverConnected(await fetch(`http://127.0.0.1:${port}`).catch((error: unknown) => error))).toBe(true);
    expect(
      neverConnected(new AggregateError([Object.assign(new Error(), { syscall: 'connect' }), new Error('reset')])),
    ).toBe(false);
    expect([new Error('no'), undefined, 'ECONNREFUSED'].map(neverConnected)).toEqual([false, false, false]);
  });
});

describe('failed', () => {
  const untyped = failed as (...args: unknown[]) => Error;
  const invoke = async (f: string, operation: () => unknown) => {
    const client = await defineClient({ connect: () => 0, operations: { [f]: operation } }).open(CONTEXT, RUN, never);
    return client.invoke({ f, key: 'k', value: 1 }, never);
  };

  it.each([
    ['write', ['busy', { cause: new Error('no') }], 'second', 'an object'],
    ['read', ['busy', new Error('no')], 'second', 'an Error'],
    ['write', [409], 'first', 'a number'],
    ['write', [], 'first', 'undefined'],
  ])('names the wrong argument in a %s: %j', async (f, args, position, type) => {
    const outcome = invoke(f, () => Promise.reject(untyped(...args)));
    const message = `the ${position} argument of failed(code, message) must be a string, not ${type}`;
    expect(await outcome).toEqual({
      type: 'info',
      error: { code: 'bad-outcome', message: expect.stringContaining(message) as unknown },
    });
  });

  it('treats a null message as absent', async () => {
    const outcome = await invoke('write', () => Promise.reject(untyped('busy', null)));
    expect(outcome).toEqual({ type: 'fail', error: { code: 'busy' } });
  });

  it('is not recorded as a success when it is returned instead of thrown', async () => {
    await expect(invoke('write', () => failed('busy'))).resolves.toEqual({ type: 'fail', error: { code: 'busy' } });
  });
});
