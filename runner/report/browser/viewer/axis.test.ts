import fc from 'fast-check';
import { expect, it } from 'vitest';
import { fitAll, type Range } from './axis.js';

const proofs = (maxLength: number): fc.Arbitrary<readonly Range[]> =>
  fc.array(
    fc.tuple(fc.nat(60e6), fc.constantFrom(100, 1000, 30_000, 2e6)).map(([from, took]) => ({ from, to: from + took })),
    { minLength: 1, maxLength, size: 'max' },
  );

it('gives each operation of a small proof at least 3% of the width', () => {
  fc.assert(
    fc.property(proofs(4), (proof) => {
      const { axis, ...range } = fitAll(proof);
      for (const operation of proof) expect(axis.length(operation) / axis.length(range)).toBeGreaterThan(0.03);
    }),
  );
});

it('keeps every start and end in view and out of the folds', () => {
  fc.assert(
    fc.property(proofs(50), (proof) => {
      const { axis, ...range } = fitAll(proof);
      const parts = axis.unfolded(range);
      expect(axis.folds.length).toBeLessThanOrEqual(12);
      const moments = proof.flatMap(({ from, to }) => [from, to]);
      expect(moments.filter((time) => !parts.some(({ from, to }) => from < time && time < to))).toEqual([]);
    }),
  );
});

it('keeps the order of times, and finds the time of a position', () => {
  fc.assert(
    fc.property(proofs(8), fc.nat(60e6), (proof, time) => {
      const { axis } = fitAll(proof);
      expect(axis.position(time + 1)).toBeGreaterThan(axis.position(time));
      expect(axis.time(axis.position(time))).toBeCloseTo(time, 1);
    }),
  );
});

it('does not fold a proof that fits as it is', () => {
  expect(fitAll([0, 9000].map((from) => ({ from, to: from + 1000 }))).axis.folds).toEqual([]);
});
