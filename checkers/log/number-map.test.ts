import { expect, it } from 'vitest';
import { Random } from '../../src/internal.js';
import { NumberMap } from './number-map.js';

it.each([1, 20, 200, 5000])('a NumberMap agrees with a Map for keys that are up to %d out of order', (disorder) => {
  const random = Random.fromSeed(`keys ${disorder}`);
  const [map, plain] = [new NumberMap(), new Map<number, number>()];
  const [found, expected]: [number[], number[]] = [[], []];
  for (let n = 0; n < 3000; n++) {
    const [key, asked] = [n + random.int(disorder), random.int(n + 50)];
    if (!plain.has(key)) plain.set(key, n);
    found.push(map.idOf(key, n), map.idOf(asked, -1));
    expected.push(plain.get(key) ?? -1, plain.get(asked) ?? -1);
  }
  expect(found).toEqual(expected);
  const { keys, ids } = map.sorted();
  expect([...keys].map((key, n) => [key, ids[n]])).toEqual([...plain].sort(([a], [b]) => a - b));
});
