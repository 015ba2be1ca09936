import { expect, it } from 'vitest';
import { Random } from '../random/random.js';
import { orderOf } from './order-of.js';

it.each([3, 1000])('sorts stably if keys are up to %i from their places', (distance) => {
  const random = Random.fromSeed('order');
  const keys = Float64Array.from({ length: 1000 }, (_, n) => n + random.int(distance));
  expect([...orderOf(keys)]).toEqual([...keys.keys()].sort((a, b) => (keys[a] as number) - (keys[b] as number)));
});

it('leaves equal keys in the order that it is given', () => {
  const keys = Float64Array.of(Infinity, 1, Infinity, 1);
  expect([...orderOf(keys, Int32Array.of(3, 2, 1, 0))]).toEqual([3, 1, 2, 0]);
});
