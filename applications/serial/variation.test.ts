import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { Variation } from './variation.js';

function after(a: unknown, b: unknown, ignored?: readonly string[]) {
  const variation = new Variation(ignored);
  variation.learn(a, b);
  return variation;
}

describe('a mask', () => {
  it('hides the time of day, UUIDs, the id of the round and the order of lists', () => {
    const state = {
      tags: ['b', 'a'],
      name: 'labels-1fwzwd-000052-2',
      at: '2027-01-01T04:48:18.123+01:00',
      href: '/x/0b6f1c3e-8d1f-4c55-9a4e-3a1f0c9d2e77',
      closed: null,
    };
    const variation = new Variation();
    expect(variation.mask(state)).toEqual({
      tags: ['a', 'b'],
      name: '<id>-2',
      at: '2027-01-01T<time>',
      href: '/x/<uuid>',
    });
    expect(variation.varying).toEqual(['href', 'the time in at']);
  });

  it('keeps whether a varying field is set, and how many items a list has', () => {
    const variation = after({ milestone: 1, labels: [{ id: 7 }] }, { milestone: 2, labels: [{ id: 8 }] });
    expect(variation.varying).toEqual(['milestone', 'labels[].id']);
    expect(variation.mask({ milestone: null, labels: [{ id: 1 }, { id: 1 }] })).toEqual({
      labels: [{ id: '<varies>' }, { id: '<varies>' }],
    });
  });

  it('drops a list whose length varies, and a field that is only sometimes there', () => {
    const variation = after({ all: [{ id: 1 }], n: 1 }, { all: [{ id: 1 }, { id: 2 }], n: 1, cached: true });
    expect(variation.varying).toEqual(['all', 'cached']);
    expect(variation.mask({ all: [], cached: false, n: 2 })).toEqual({ n: 2 });
  });

  it('takes an object whose keys vary for a list', () => {
    const variation = after({ lines: { 17: { amount: 1 } } }, { lines: { 18: { amount: 1 } } });
    expect(variation.mask({ lines: { 19: { amount: 2 } } })).toEqual({ lines: [{ amount: 2 }] });
  });

  it('leaves out what the user ignores, and tells which of those paths do not exist', () => {
    const variation = new Variation(['labels.color', 'verison']);
    expect(variation.mask({ labels: [{ color: 'red', name: 'a' }], version: 2 })).toEqual({
      labels: [{ name: 'a' }],
      version: 2,
    });
    expect(variation.strays).toEqual(['verison']);
  });

  it('is the same for any two states that it has learned', () => {
    const small = fc.letrec((tie) => ({
      value: fc.oneof(
        { maxDepth: 3 },
        fc.constantFrom(null, 0, 1, 'a', true),
        fc.array(tie('value'), { maxLength: 3 }),
        fc.dictionary(fc.constantFrom('a', 'b', 'c', '__proto__'), tie('value'), { maxKeys: 3 }),
      ),
    })).value;
    const property = fc.property(small, small, (a, b) => {
      const variation = after(a, b);
      expect(variation.mask(a)).toEqual(variation.mask(b));
    });
    fc.assert(property, { seed: 86, numRuns: 2000 });
  });
});
