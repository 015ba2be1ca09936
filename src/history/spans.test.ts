import fc from 'fast-check';
import { expect, it } from 'vitest';
import { SpanIndex } from './spans.js';

const point = fc.oneof({ weight: 9, arbitrary: fc.integer({ min: 0, max: 20 }) }, fc.constantFrom(Infinity, -Infinity));
const span = fc.tuple(point, point);
const isEven = ([start]: readonly [number, number]): boolean => start % 2 === 0;

it('finds the same spans as a scan, in their original order', () => {
  fc.assert(
    fc.property(fc.array(span), fc.array(span), (spans, questions) => {
      const index = new SpanIndex(spans, (each) => each);
      for (const [from, to] of questions) {
        const expected = spans.filter(([start, end]) => start <= to && end >= from);
        expect(index.touching(from, to)).toEqual(expected);
        expect(index.any(from, to)).toBe(expected.length > 0);
        expect(index.some(from, to, isEven)).toBe(expected.some(isEven));
        expect(index.firstAfter(from)).toBe(spans.find(([start]) => start > from));
        expect(index.lastBefore(from)).toBe(spans.findLast(([, end]) => end < from));
      }
    }),
  );
});
