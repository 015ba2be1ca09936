import { expect, it } from 'vitest';
import { Random } from '../../src/random/random.js';
import { countBelow, countBelowNear, orderOf } from './sorted.js';

it('finds the same place from every start', () => {
  const sorted = Float64Array.of(1, 2, 2, 2, 5, 6, 7, 9, 9, 12, 0, 0);
  for (let size = 0; size <= 10; size++)
    for (let near = 0; near <= size; near++)
      for (let limit = 0; limit <= 13; limit++)
        expect(countBelowNear(sorted, limit, near, size)).toBe(countBelow(sorted.subarray(0, size), limit));
});

it.each([3, 1000])('sorts stably if keys are up to %i from their places', (distance) => {
  const random = Random.fromSeed('order');
  const keys = Float64Array.from({ length: 1000 }, (_, n) => n + random.int(distance));
  expect([...orderOf(keys)]).toEqual([...keys.keys()].sort((a, b) => (keys[a] as number) - (keys[b] as number)));
});
