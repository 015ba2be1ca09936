import { describe, expect, it } from 'vitest';
import { canonical } from './canonical.js';
import { notData, withBigints, withoutBigints } from './data.js';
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
