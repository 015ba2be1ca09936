import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { canonical } from './canonical.js';
import { exactNumber, ExactNumber } from './exact-number.js';
import { jsonOf, parseJson } from './json.js';

/** An arbitrary-precision decimal, digits × 10^power. */
const decimal = fc.tuple(fc.boolean(), fc.bigInt({ min: 0n, max: 10n ** 25n }), fc.integer({ min: -30, max: 30 }));

/** The same number written in another way. */
function written(negative: boolean, digits: bigint, power: number, zeros: number): string {
  return `${negative ? '-' : ''}${digits}${'0'.repeat(zeros)}e${power - zeros}`;
}

describe('exactNumber', () => {
  it.each([
    '0',
    '1',
    '-7',
    '0.1',
    '9007199254740992',
    '100000000000000000000',
    '1e21',
    '1.7976931348623157e+308',
    '5e-324',
  ])('parses %s as a double', (text) => {
    expect(exactNumber(text)).toBe(Number(text));
  });

  it.each([
    ['9007199254740993', '9007199254740993'],
    ['-9223372036854775809', '-9223372036854775809'],
    ['9007199254740993.0', '9007199254740993'],
    ['90071992547409930e-1', '9007199254740993'],
    ['0.1234567890123456789', '0.1234567890123456789'],
    ['12345678901234567.5', '12345678901234567.5'],
    ['1e400', '1e400'],
    ['1e-5000', '1e-5000'],
    ['1E+99999999999999999999', '1e99999999999999999999'],
  ])('keeps %s', (text, expected) => {
    const number = exactNumber(text) as unknown;
    expect(number).toBeInstanceOf(ExactNumber);
    expect(jsonOf(number)).toBe(expected);
    expect(JSON.parse(JSON.stringify({ number }))).toEqual({ number: expected });
  });

  it('compares equal if and only if the numbers are equal', () => {
    fc.assert(
      fc.property(
        decimal,
        decimal,
        fc.nat({ max: 5 }),
        ([minus, digits, power], [otherMinus, otherDigits, otherPower], zeros) => {
          const same = canonical(exactNumber(written(minus, digits, power, 0)));
          expect(canonical(exactNumber(written(minus, digits, power, zeros)))).toBe(same);
          expect(canonical(exactNumber(written(minus, digits + 1n, power, 0)))).not.toBe(same);
          const scaled = (n: bigint, by: number, negative: boolean): bigint =>
            (negative ? -n : n) * 10n ** BigInt(by + 30);
          expect(canonical(exactNumber(written(otherMinus, otherDigits, otherPower, 0))) === same).toBe(
            scaled(digits, power, minus) === scaled(otherDigits, otherPower, otherMinus),
          );
        },
      ),
    );
  });
});

describe('parseJson', () => {
  it('matches JSON.parse if every number fits in a double', () => {
    fc.assert(
      fc.property(fc.json(), fc.double({ noNaN: true, noDefaultInfinity: true }), (json, double) => {
        const text = `{"json":${json},"double":${JSON.stringify(double)},"__proto__":[1234567890123456789e3]}`;
        const { json: read, double: same } = parseJson(text) as { readonly json: unknown; readonly double: unknown };
        expect([read, same]).toEqual([JSON.parse(json), Object.is(double, -0) ? 0 : double]);
      }),
    );
  });

  it('rejects values that are nested too deeply', () => {
    const nested = (depth: number): string => `${'['.repeat(depth)}${']'.repeat(depth)}`;
    expect(canonical(parseJson(nested(500)))).toBe(nested(500));
    expect(() => parseJson(nested(20_000))).toThrow('nesting of at most 500 levels');
  });

  it('keeps numbers exact everywhere, and distinct from strings with the same digits', () => {
    const text = '{"9007199254740993":[9007199254740993,"9007199254740993",{"a\\n":[-12345678901234567890]}]}';
    expect(jsonOf(parseJson(text))).toBe(text);
    expect(canonical(parseJson('9007199254740993'))).not.toBe(canonical('9007199254740993'));
  });
});
