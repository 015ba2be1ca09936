import { expect, it } from 'vitest';
import { Pairs } from './pairs.js';
import { REMEMBERED_KEYS, Steps } from './steps.js';
import { UNKNOWN_READ } from './transactions.js';

it('numbers equal reads of a list alike, although another list has displaced it in between', () => {
  const steps = new Steps({ hasLists: true });
  for (let name = 0; name <= REMEMBERED_KEYS; name++) steps.keyOf(0, name);
  const listOf = (key: number, ...elements: number[]): number | undefined => {
    steps.add(key, UNKNOWN_READ);
    steps.answer(steps.size - 1, false, key, Float64Array.from(elements), 0, elements.length);
    return steps.value[steps.size - 1];
  };
  const first = listOf(0, 1, 2);
  expect(listOf(REMEMBERED_KEYS, 1, 2)).not.toBe(first);
  expect(listOf(0, 1, 2)).toBe(first);
});

it('keeps the IDs of pairs when it makes room or drops its index', () => {
  const pairs = new Pairs();
  const ids = (): number[] => [pairs.id(1, 2), pairs.id(2, 1), pairs.id(1, 2)];
  expect(ids()).toEqual([0, 1, 0]);
  pairs.expect(1000);
  expect(ids()).toEqual([0, 1, 0]);
  pairs.dropIndex();
  expect(ids()).toEqual([0, 1, 0]);
});
