import { expect, it } from 'vitest';
import { Codes } from '../../../src/history/transactions/codes.js';
import { Random } from '../../../src/random/random.js';
import { Times } from './times.js';
import { PADDING, Tokens } from './tokens.js';

const tokens = new Tokens('json', new Codes(), () => undefined);
const times = new Times(tokens, { hasZones: true });

function read(text: string): number {
  tokens.look(Buffer.concat([Buffer.from(`${text},`), Buffer.alloc(PADDING)]));
  tokens.at = 0;
  return times.read(false);
}

const digits = (random: Random, count: number): string => Array.from({ length: count }, () => random.int(10)).join('');

it('rounds a decimal as JavaScript does', () => {
  const random = Random.fromSeed('decimals');
  const texts = Array.from(
    { length: 5000 },
    () => `1${digits(random, random.int(13))}.${digits(random, 1 + random.int(18))}`,
  );
  expect(texts.filter((text) => read(text) !== Number(text))).toEqual([]);
});

it('loses no digit of a long integer', () => {
  const random = Random.fromSeed('integers');
  const texts = Array.from({ length: 2000 }, () => `${1 + random.int(3)}${digits(random, 16 + random.int(3))}`);
  const isExact = (text: string) =>
    read(text) === Number(text) && BigInt(Number(text)) + BigInt(times.roundingError) === BigInt(text);
  expect(texts.filter((text) => !isExact(text))).toEqual([]);
});

it.each([
  '"2026-01-31T24:00:01Z"',
  '"2026-01-31T12:60:00Z"',
  '"2026-13-01T12:00:00Z"',
  '"2026-01-31T12:00:00.Z"',
  '"2026-01-31T12:00:00.1.5"',
  '"2026-01-31T12:00:00.1234567891Z"',
  '"2026-01-31T12:00:00+01"',
  '"2026-01-31"',
  '"1970-01-01T00:00:00Z"',
  '"12"',
  '012',
  '1.',
  '1.5e',
  '4700000000000000000',
])('leaves %s to the parser', (text) => {
  expect(read(text)).toBeNaN();
});
