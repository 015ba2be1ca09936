import fc from 'fast-check';
import { expect, it } from 'vitest';
import { InOrder } from './in-order.js';

it('items keep their order whichever one is removed', () => {
  const act = fc.oneof(
    { weight: 200, arbitrary: fc.record({ add: fc.constant(true) }) },
    { weight: 190, arbitrary: fc.record({ leave: fc.oneof(fc.constant(0), fc.nat(20)) }) },
    { weight: 1, arbitrary: fc.record({ takeAll: fc.constant(true) }) },
  );
  fc.assert(
    fc.property(fc.array(act, { maxLength: 1000 }), (acts) => {
      const items = new InOrder<object>();
      let expected: object[] = [];
      for (const each of acts) {
        if ('add' in each) {
          const item = {};
          items.add(item);
          expected.push(item);
        } else if ('leave' in each) {
          const item = expected[each.leave] ?? {};
          items.leave(item);
          expected = expected.filter((other) => other !== item);
        } else {
          expect(items.takeAll()).toEqual(expected);
          expected = [];
        }
        expect(items.left.length === expected.length && items.left.every((item, i) => item === expected[i])).toBe(true);
      }
    }),
  );
});
