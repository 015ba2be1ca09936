import { describe, expect, it } from 'vitest';
import {
  checkIsolation,
  checkLinearizable,
  defineModel,
  checkLinearizableParallel,
  checkPromise,
  Recorder,
  type HistoryOperation,
  type LibraryOptions,
} from '../library.js';

const inTurn = (...calls: readonly (readonly [f: string, value: unknown, result?: unknown, more?: object])[]) =>
  calls.map(([f, value, result = value, more], i) => ({
    ...{ f, value, result, process: 0, start: 2 * i, end: 2 * i + 1 },
    ...more,
  }));

const ZERO = inTurn(['read', null, 0], ['write', 3], ['read', null, 3]);
const TIMED_OUT = { type: 'fail', error: 'timeout' };
const NO_VERDICT = { name: 'FaultlineError', code: 'no-verdict' };

const verdictOf = (history: readonly HistoryOperation[], options: LibraryOptions = {}) =>
  checkLinearizable(history, 'register', { allowUnknown: true, ...options }).valid;

describe('a violation that depends on how the history is read', () => {
  const zeroInTransaction = inTurn(['txn', [['r', 'x', null]], [['r', 'x', 0]]]);

  it.each<[string, (options: LibraryOptions) => unknown]>([
    ['checkLinearizable', (options) => checkLinearizable(ZERO, 'register', options)],
    ['checkLinearizableParallel', (options) => checkLinearizableParallel(ZERO, 'register', options)],
    ['checkPromise', (options) => checkPromise('sequential', ZERO, options)],
    ['checkIsolation', (options) => checkIsolation(zeroInTransaction, options)],
  ])('gets no verdict from %s until the question is answered', async (_, check) => {
    const question = expect.stringMatching(/start at 0\? Pass \{ initial: 0 \}\..*\{ initial: null \}/) as string;
    for (const explain of [true, false]) {
      await expect(Promise.try(check, { explain })).rejects.toMatchObject({ ...NO_VERDICT, message: question });
      expect(await check({ explain, allowUnknown: true })).toMatchObject({ valid: 'unknown', question });
      expect(await check({ explain, initial: 0 })).toMatchObject({ valid: true });
      const answered = await check({ explain, initial: null });
      expect(answered).toMatchObject({ valid: false });
      expect(answered).not.toHaveProperty('question');
    }
  });

  it.each([
    ['a timeout recorded as fail', inTurn(['write', 1, null, TIMED_OUT], ['read', null, 1])],
    ['an error recorded as ok', inTurn(['write', 1], ['read', null, null, { type: 'ok', error: 'HTTP 500' }])],
    ['keys in the values', inTurn(['write', [1, 5]], ['write', [2, 6]], ['read', [1, 0], [1, 5]])],
    ['two doubts', inTurn(['read', null, 0], ['write', 1, null, TIMED_OUT], ['read', null, 1])],
  ])('is unknown for %s, and invalid as recorded', (_, history) => {
    expect([verdictOf(history), verdictOf(history, { explain: false })]).toEqual(['unknown', 'unknown']);
    expect(verdictOf(history, { asRecorded: true })).toBe(false);
  });

  it.each([
    ['a stale read besides', inTurn(['read', null, 0], ['write', 3], ['read', null, 0])],
    ['a refused connection', inTurn(['write', 1, null, { type: 'fail', error: 'ECONNREFUSED' }], ['read', null, 1])],
    ['an error that says OK', inTurn(['write', 1], ['read', null, null, { type: 'ok', error: 'OK' }])],
    ['another timeout', inTurn(['write', 1], ['write', 2, null, TIMED_OUT], ['read', null, null])],
    [
      'one early read of a value that is often written later',
      inTurn(['read', null, 3], ...Array.from({ length: 12 }, () => ['write', 3] as const)),
    ],
  ])('is not assumed for %s', (_, history) => {
    expect(verdictOf(history)).toBe(false);
  });

  it('is not assumed for another model, because the model is stated', () => {
    const bag = inTurn(['enqueue', 1], ['enqueue', 2], ['dequeue', null, 2], ['dequeue', null, 1]);
    const { valid, question } = checkLinearizable(bag, 'fifo-queue');
    expect([valid, question]).toEqual([false, 'Does the queue promise no order? Use the model unordered-queue.']);
  });
});

describe('a history that proves nothing', () => {
  it.each([
    ['no operation', []],
    ['no success', inTurn(['write', 1, null, { type: 'info' }], ['read', null, null, { error: 'timeout' }])],
    ['no read', inTurn(['write', 1], ['write', 2])],
    ['no write that took effect', inTurn(['write', 1, null, { type: 'info' }], ['read', null, null])],
  ])('throws if it has %s', (_, history) => {
    expect(() => checkLinearizable(history, 'register')).toThrow(expect.objectContaining(NO_VERDICT));
    expect(() => checkPromise('sequential', history)).toThrow('the history proves nothing');
  });

  it('passes without a read only if it is a short recording in which everything succeeded', async () => {
    const recorder = new Recorder();
    const verdict = () => checkLinearizable(recorder.history, 'counter', { allowUnknown: true }).valid;
    expect(verdict()).toBe('unknown');
    await recorder.run(0, 'add', 1, () => undefined);
    expect(verdict()).toBe(true);
    await recorder.run(0, 'add', 1, () => Promise.reject(new Error('lost'))).catch(() => undefined);
    expect(verdict()).toBe('unknown');
  });
});

describe("a user's model on an invalid history", () => {
  const history = [
    { f: 'read', result: 7, start: 0, end: 1 },
    { f: 'write', value: 1, start: 2, end: 3 },
    { f: 'read', result: 1, start: 4, end: 5 },
  ];
  const register = (init: (initial: unknown) => unknown) =>
    defineModel({
      name: 'own',
      operations: { read: '', write: '' },
      init,
      apply: (state, { f, argument }) => (f === 'read' ? { state, result: state } : { state: argument }),
    });

  it('gets a hint at another initial value only if it uses that value', () => {
    const questionFor = (init: (initial: unknown) => unknown) => checkLinearizable(history, register(init)).question;
    expect(questionFor((initial) => initial ?? 0)).toContain('start at 7');
    expect(questionFor(() => 0)).toBeUndefined();
  });
});
