import fc from 'fast-check';
import { expect, it } from 'vitest';
import { canonical } from '../canonical.js';
import { exactNumber } from '../exact-number.js';
import { ValueTable } from './values.js';

const LARGE = ['9007199254740992', '9007199254740993'];
const SCALARS = [
  0,
  -0,
  1,
  1n,
  0.5,
  '1',
  '',
  null,
  undefined,
  NaN,
  true,
  ...LARGE.map(exactNumber),
  ...LARGE.map(BigInt),
];
const { collection } = fc.letrec((tie) => ({
  item: fc.oneof({ maxDepth: 2 }, fc.constantFrom<unknown>(...SCALARS), tie('collection')),
  collection: fc.oneof(
    fc.array(tie('item'), { maxLength: 2 }),
    fc.dictionary(fc.constantFrom('a', 'b'), tie('item'), { maxKeys: 2 }),
  ),
}));

it('gives two collections the same ID if and only if they have the same canonical text', () => {
  const table = new ValueTable();
  const ids = new Map<string, number>();
  for (const value of fc.sample(collection, { seed: 1, numRuns: 2000 })) {
    const text = canonical(value);
    expect(table.find(value), text).toBe(ids.get(text) ?? -1);
    if (!ids.has(text)) ids.set(text, ids.size);
    expect(table.id(value), text).toBe(ids.get(text));
  }
  expect(ids.size).toBeGreaterThan(200);
});

it.each([1, 15, 16, 256, 257])('tells texts of %i characters apart, also from a list of them', (length) => {
  const table = new ValueTable();
  const [a, b] = ['a'.padStart(length), 'b'.padStart(length)];
  expect([a, b, [a], a, b].map((value) => table.id(value))).toEqual([0, 1, 2, 0, 1]);
  expect([b, 'c'.padStart(length)].map((value) => table.find(value))).toEqual([1, -1]);
});
