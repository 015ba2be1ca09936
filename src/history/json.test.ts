import { expect, it } from 'vitest';
import { JsonReader, parseJson, repeatedFieldIn } from './json.js';

const repeatedIn = (text: string) => repeatedFieldIn(text, parseJson(text));

it.each([
  ['{"a":1,"a":2}', 'a', 7],
  ['{"a" : 1, "a"\n: "1"}', 'a', 10],
  [String.raw`{"a":1,"\u0061":2}`, 'a', 7],
  ['[{"b":{"a":[],"a":{}}}]', 'a', 14],
  ['{"a":9007199254740993,"a":9007199254740992}', 'a', 22],
  ['{"__proto__":1,"__proto__":2}', '__proto__', 15],
])('finds the repeated field in %s', (text, name, offset) => {
  expect(repeatedIn(text)).toEqual({ name, offset });
});

it.each(['{"a":{"a":1},"b":[{"a":2}]}', '{"a":[1],"a":[1.0]}', String.raw`{"a":"\"a\":2 :","constructor":1}`, '1'])(
  'finds no field with two values in %s',
  (text) => {
    expect(repeatedIn(text)).toBeUndefined();
  },
);

it('names the NUL bytes of UTF-16', () => {
  const text = Buffer.from('{"a":1}', 'utf16le').toString();
  expect(() => new JsonReader(text).all()).toThrow('UTF-8 text, but found a NUL byte');
});

it('reads __proto__ as an ordinary field', () => {
  const parsed = parseJson('{"__proto__":{"a":1},"b":9007199254740993}') as object;
  expect(Object.keys(parsed)).toEqual(['__proto__', 'b']);
  expect(Object.getPrototypeOf(parsed)).toBe(Object.prototype);
});
