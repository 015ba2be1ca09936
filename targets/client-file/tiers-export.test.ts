import { expect, it, vi } from 'vitest';
import { readExports } from './exports.js';

const OPERATIONS = {
  read: (_db: unknown, _key: string) => 1,
  write: (_db: unknown, _key: string, _value: number) => 1,
};
const TIERS = { gateway: ['s3a', 's3b'] };

it('is a setting, also in a file without operations', () => {
  expect(readExports('client.mjs', { ...OPERATIONS, tiers: TIERS }).choice).toEqual({ tiers: TIERS });
  expect(readExports('client.mjs', { tiers: TIERS })).toMatchObject({ choice: { tiers: TIERS }, workloads: {} });
});

it.each([
  [3],
  ['gold'],
  [['free', 'pro']],
  [[['a']]],
  [{ hot: 'redis' }],
  [{ free: [1, 2] }],
  [{}],
  [null],
  [new Map()],
])('leaves an export such as %j to the file', (tiers) => {
  const file = readExports('client.mjs', { ...OPERATIONS, tiers });
  expect(file.choice).toEqual({});
  expect(file.workloads).toHaveProperty('register');
});

it('calls neither a function nor a getter of that name', () => {
  const call = vi.fn(() => ['s3a']);
  const withGetter = Object.defineProperty({}, 'gateway', { get: call, enumerable: true });
  for (const tiers of [call, withGetter])
    expect(readExports('client.mjs', { ...OPERATIONS, tiers }).choice).toEqual({});
  expect(call).not.toHaveBeenCalled();
});

it('takes no other export for a misspelling of it', () => {
  expect(readExports('client.mjs', { ...OPERATIONS, tier: 'gold', tries: [1, 2] }).choice).toEqual({});
});
