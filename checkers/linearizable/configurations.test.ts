import { describe, expect, it } from 'vitest';
import { Configurations, MASKS, STATE, STEP, USES, Uses } from './configurations.js';

function configuration(fields: {
  readonly step?: number;
  readonly state?: number;
  readonly uses?: number;
  readonly used?: number;
  readonly free?: number;
}): Int32Array {
  const at = new Int32Array(MASKS + 2);
  at[STEP] = fields.step ?? 0;
  at[STATE] = fields.state ?? 0;
  at[USES] = fields.uses ?? 0;
  at[MASKS] = fields.used ?? 0;
  at[MASKS + 1] = fields.free ?? 0;
  return at;
}

describe('a visited configuration', () => {
  const bound = {};
  const used = { used: 1 };
  const free = { free: 1 };

  it.each([
    ['the same', bound, bound, true],
    ['one that owes what it may still do or leave', free, bound, true],
    ['one that has done what it may still do or leave', free, used, true],
    ['none that still has what it has used', used, bound, false],
    ['none that is free where it has used', used, free, false],
    ['none that has done what it still owes', bound, used, false],
    ['none that is free where it owes', bound, free, false],
    ['none of another step', free, { ...bound, step: 1 }, false],
    ['none of another state', free, { ...bound, state: 1 }, false],
  ])('prunes %s', (_, visited, next, cut) => {
    const store = new Configurations(1, new Uses([9]));
    expect(store.add(configuration(visited), 0)).toBe(0);
    expect(store.add(configuration(next), 0)).toBe(cut ? -1 : 1);
  });

  it('prunes only those that used at least as many of every class of indeterminate operations', () => {
    const uses = new Uses([9, 9]);
    const first = uses.plusOne(uses.none, 0);
    const second = uses.plusOne(uses.none, 1);
    const both = uses.plusOne(first, 1);
    expect(uses.plusOne(second, 0)).toBe(both);
    const store = new Configurations(1, uses);
    store.add(configuration({ uses: first }), 0);
    expect(store.add(configuration({ uses: both }), 0)).toBe(-1);
    expect(store.add(configuration({ uses: second }), 0)).toBe(1);
    expect(store.add(configuration({ uses: uses.none }), 0)).toBe(2);
    expect(store.add(configuration({ uses: second }), 0)).toBe(-1);
  });

  it('is still found when the tables have grown', () => {
    const store = new Configurations(1, new Uses([]));
    for (let step = 0; step < 3000; step++) expect(store.add(configuration({ step, state: step % 7 }), 0)).toBe(step);
    for (let step = 0; step < 3000; step++)
      expect(store.add(configuration({ step, state: step % 7, used: 0 }), 0)).toBe(-1);
    expect(store.field(2999, STEP)).toBe(2999);
  });
});

import fc from 'fast-check';

describe.each([
  ['few classes, counted by one number', [5, 5, 5]],
  ['many, counted by texts', Array.from({ length: 40 }, () => 99)],
] as const)('uses of %s', (_, sizes) => {
  const steps = fc.array(fc.nat({ max: sizes.length - 1 }), { maxLength: 5 });

  it('have the same ID exactly when their counts are equal, regardless of order', () => {
    const uses = new Uses(sizes);
    const run = (path: readonly number[]): number =>
      path.reduce((vector, index) => uses.plusOne(vector, index), uses.none);
    const counts = (path: readonly number[]): readonly number[] =>
      sizes.map((_size, index) => path.filter((other) => other === index).length);
    fc.assert(
      fc.property(steps, steps, (a, b) => {
        expect(run(a)).toBe(run(a.toReversed()));
        expect(run(a) === run(b)).toBe(String(counts(a)) === String(counts(b)));
        expect(sizes.map((_size, index) => uses.of(run(a), index))).toEqual(counts(a));
        expect(uses.atMost(run(a), run(b))).toBe(counts(a).every((n, index) => n <= (counts(b)[index] ?? 0)));
      }),
      { numRuns: 500 },
    );
  });
});
