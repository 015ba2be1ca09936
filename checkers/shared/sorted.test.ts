import { expect, it } from 'vitest';
import { countBelow, countBelowNear } from './sorted.js';

it('finds the same place from every start', () => {
  const sorted = Float64Array.of(1, 2, 2, 2, 5, 6, 7, 9, 9, 12, 0, 0);
  for (let size = 0; size <= 10; size++)
    for (let near = 0; near <= size; near++)
      for (let limit = 0; limit <= 13; limit++)
        expect(countBelowNear(sorted, limit, near, size)).toBe(countBelow(sorted.subarray(0, size), limit));
});
