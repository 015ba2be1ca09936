import { describe, expect, it } from 'vitest';
import { canonical } from './canonical.js';
import { copyOf, notData, withBigints, withoutBigints } from './data.js';
import { parseJson } from './json.js';

const exact = parseJson('{"a":[9007199254740993,5,"9007199254740993"],"b":null}');

describe('bigints', () => {
  it('count as data, and equal the corresponding number', () => {
    const original = { a: [9007199254740993n, 5n, '9007199254740993'], b: null };
    expect(notData(original)).toBeUndefined();
    expect(withoutBigints(original)).toEqual(exact);
    expect(canonical(original)).toBe(canonical(exact));
    expect(canonical(10n ** 21n)).toBe(canonical(1e21));
  });

  it('are passed to JavaScript code for integers that a double cannot hold', () => {
    expect(withBigints(exact)).toEqual({ a: [9007199254740993n, 5, '9007199254740993'], b: null });
  });

  it('conversion leaves other values unchanged', () => {
    const ring: unknown[] = [1n];
    ring.push(ring);
    for (const value of [[1, { a: 2 }], new Date(0), ring]) expect(withoutBigints(value)).toBe(value);
  });
});

describe('canonical', () => {
  it.each([
    [{ a: [1, -0, 1e21], b: { c: 'say "é"\n', d: null } }, '{"a":[1,0,1e+21],"b":{"c":"say \\"é\\"\\n","d":null}}'],
    [[{ b: 1, a: true }], '[{"a":true,"b":1}]'],
    [{ 2: 0, 10: 0 }, '{"10":0,"2":0}'],
    [[[[[[{ b: 1, a: 2 }]]]]], '[[[[[{"a":2,"b":1}]]]]]'],
    [{ a: undefined, b: [undefined, 5n] }, '{"b":[null,5]}'],
    [Object.assign([1], { toJSON: () => 2 }), '[1]'],
  ])('has one form, whether or not JSON.stringify would give it: %#', (value, text) => {
    expect(canonical(value)).toBe(text);
  });
});

describe('copyOf', () => {
  it('copies every level, and a field named __proto__ as a field', () => {
    const original = parseJson('{"__proto__":{"a":[1]}}') as object;
    const copy = copyOf(original) as object;
    expect(canonical(copy)).toBe('{"__proto__":{"a":[1]}}');
    expect(Object.values(copy)[0]).not.toBe(Object.values(original)[0]);
  });
});
