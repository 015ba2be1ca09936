import { expect, it } from 'vitest';
import { Random } from '../random/random.js';
import { adminCallsOf, defineAdmin, type AdminCall } from './admin.js';

it('offers what defineAdmin has wrapped', () => {
  expect(Object.keys(adminCallsOf({ admin: defineAdmin({ reshard: () => 'moved' }) }))).toEqual(['reshard']);
  expect(adminCallsOf({})).toEqual({});
});

it('lets a call use another through this', () => {
  const calls = {
    split: () => 'split',
    twice() {
      return `${this.split()} twice`;
    },
  };
  expect(defineAdmin(calls).calls['twice']?.([], Random.fromSeed(1), AbortSignal.abort())).toBe('split twice');
});

it.each<[unknown, RegExp]>([
  [{}, /at least one function/],
  [() => 'moved', /at least one function/],
  [{ reshard: 3 }, /reshard is 3, not a function/],
  [{ 'move shard': () => '' }, /"move shard" must be one word/],
  [{ 'a,b': () => '' }, /"a,b" must be one word/],
])('refuses %j', (calls, message) => {
  expect(() => defineAdmin(calls as Record<string, AdminCall>)).toThrow(message);
});
