import { setImmediate as settled } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { inParallel } from './schedule.js';

/** Starts items that have these limits. Each is in progress until the test ends it. */
function start(limits: readonly number[], mayStart = (_: number) => true) {
  const running = new Map<number, (error?: Error) => void>();
  const perform = (_: number, number: number): Promise<void> =>
    new Promise((resolve, reject) => running.set(number, (error) => (error ? reject(error) : resolve())));
  const state: { end?: unknown } = {};
  inParallel(limits, { limitOf: (limit) => limit, mayStart, perform }).then(
    () => (state.end = 'done'),
    (error: unknown) => (state.end = error),
  );
  /** Returns the items that are in progress afterwards. */
  const end = async (number: number, error?: Error): Promise<readonly number[]> => {
    running.get(number)?.(error);
    running.delete(number);
    await settled();
    return [...running.keys()];
  };
  return { first: [...running.keys()], end, state };
}

it('starts the next item as soon as any has ended', async () => {
  const { first, end, state } = start([2, 2, 2, 2]);
  expect(first).toEqual([0, 1]);
  expect(await end(1)).toEqual([0, 2]);
  expect(await end(2)).toEqual([0, 3]);
  await end(3);
  expect(state.end).toBeUndefined();
  await end(0);
  expect(state.end).toBe('done');
});

it('lets an item with the limit 1 run alone, and nothing overtake it', async () => {
  const { first, end } = start([3, 3, 1, 3, 3]);
  expect(first).toEqual([0, 1]);
  expect(await end(0)).toEqual([1]);
  expect(await end(1)).toEqual([2]);
  expect(await end(2)).toEqual([3, 4]);
});

it('keeps to the lowest limit of the items in progress', async () => {
  const { first, end } = start([2, 4, 4, 4]);
  expect(first).toEqual([0, 1]);
  expect(await end(0)).toEqual([1, 2, 3]);
});

it('asks whether an item may start only when there is room for it', async () => {
  let isOpen = true;
  const { end, state } = start([2, 2, 2, 2], () => isOpen);
  isOpen = false;
  expect(await end(0)).toEqual([1]);
  isOpen = true;
  expect(await end(1)).toEqual([]);
  expect(state.end).toBe('done');
});

it('starts nothing after an error, and throws it when the others have ended', async () => {
  const error = new Error('broken');
  const { end, state } = start([2, 2, 2]);
  expect(await end(0, error)).toEqual([1]);
  expect(state.end).toBeUndefined();
  await end(1);
  expect(state.end).toBe(error);
});
