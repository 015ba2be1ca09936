import { describe, expect, it } from 'vitest';
import { flagged, rootContext, Scope } from './context.js';

describe('contexts', () => {
  const scope = new Scope([0, 1, 2, 'nemesis/a']);
  const context = rootContext(5, { free: [1, 2], processes: [0, 4, 2] }, scope, 17);

  it('map between threads and processes', () => {
    expect([context.threads, context.free]).toEqual([
      [0, 1, 2, 'nemesis/a'],
      [1, 2],
    ]);
    expect([context.processOf(1), context.processOf('nemesis/a')]).toEqual([4, 'nemesis/a']);
    expect([context.threadOf(4), context.threadOf(1), context.threadOf('nemesis/a')]).toEqual([
      1,
      undefined,
      'nemesis/a',
    ]);
  });

  it('can be narrowed repeatedly', () => {
    const low = (thread: unknown): boolean => typeof thread === 'number' && thread < 2;
    const narrow = context.on(low);
    expect([narrow.threads, narrow.free, narrow.at(3).free]).toEqual([[0, 1], [1], [1]]);
    expect(context.on(low).threads).toBe(narrow.threads);
    expect(narrow.on((thread) => thread === 2)).toMatchObject({ threads: [], free: [] });
  });

  it('pass a flag on to their children, and set no other', () => {
    const child = flagged(context, 'isContended')
      .at(2)
      .on((thread) => thread === 1);
    expect([child.isContended, child.isShaping, child.isWide]).toEqual([true, false, false]);
    expect([flagged(child, 'isShaping').isShaping, context.isContended]).toEqual([true, false]);
  });

  it('draw uniform numbers that depend only on path and index', () => {
    const numbers = Array.from({ length: 20_000 }, (_, k) => context.draw(k));
    expect(
      context
        .at(1)
        .on(() => true)
        .draw(3),
    ).toBe(
      rootContext(9, { free: [], processes: [0] }, scope, 17)
        .at(1)
        .draw(3),
    );
    const buckets = Array<number>(20).fill(0);
    for (const number of numbers) buckets[Math.floor(number * 20)] = (buckets[Math.floor(number * 20)] ?? 0) + 1;
    // Chi-square with 19 degrees of freedom: above 50 once in ten thousand seeds, and this seed is fixed.
    expect(buckets.reduce((sum, count) => sum + (count - 1000) ** 2 / 1000, 0)).toBeLessThan(50);
    const lag =
      numbers.slice(1).reduce((sum, number, i) => sum + (number - 0.5) * ((numbers[i] ?? 0) - 0.5), 0) / numbers.length;
    expect(Math.abs(lag)).toBeLessThan(0.003);
  });
});
