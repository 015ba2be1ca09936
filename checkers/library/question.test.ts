import { expect, it } from 'vitest';
import { checkIsolation, checkLinearizable, checkLinearizableParallel, checkPromise } from '../library.js';

const inTurn = (...calls: readonly (readonly [f: string, value: unknown, result?: unknown])[]) =>
  calls.map(([f, value, result = value], i) => ({ f, value, result, process: 0, start: 2 * i, end: 2 * i + 1 }));

const ZERO = inTurn(['read', null, 0], ['write', 3], ['read', null, 3]);

it('every check asks for the initial value that makes a history valid', async () => {
  const results = [
    checkLinearizable(ZERO, 'register'),
    await checkLinearizableParallel(ZERO, 'register'),
    checkPromise('sequential', ZERO),
    checkIsolation(inTurn(['txn', [['r', 'x', null]], [['r', 'x', 0]]])),
  ];
  for (const { valid, question } of results)
    expect([valid, question]).toEqual([false, expect.stringMatching(/start at 0\? Pass \{ initial: 0 \}\./)]);
});

it('asks for keys and for another model', () => {
  const sets = inTurn(['add', [1, 5]], ['read', [1, null], [1, [5]]]);
  expect(checkLinearizable(sets, 'set').question).toContain('its key as `key`');
  const bag = inTurn(['enqueue', 1], ['enqueue', 2], ['dequeue', null, 2], ['dequeue', null, 1]);
  expect(checkLinearizable(bag, 'fifo-queue').question).toContain('Use the model unordered-queue.');
});

it('asks nothing if the history is broken anyway, or no explanation is wanted', () => {
  const stale = inTurn(['read', null, 0], ['write', 3], ['read', null, 0]);
  expect(checkLinearizable(stale, 'register')).not.toHaveProperty('question');
  expect(checkLinearizable(ZERO, 'register', { explain: false })).not.toHaveProperty('question');
});
