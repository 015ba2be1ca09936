import { describe, expect, it } from 'vitest';
import type { CheckerRef } from '../src/internal.js';
import { DELIVERY_PROMISES } from './delivery/promises.js';
import { checkerOf, LEVELS } from './index.js';
import { modelFor, MODELS, promisesOf } from './model-table.js';

const linearizable = (model: string, init?: unknown): CheckerRef => ({
  checker: 'linearizable',
  options: { model, init },
});

describe('the table of models', () => {
  it.each(Object.values(MODELS))('$name names checkers that exist, and is found through them', (row) => {
    for (const { checkers } of [row, ...Object.values(row.promises)]) expect(checkers.map(checkerOf)).not.toEqual([]);
    expect(row.checkers.map(modelFor)).toContain(row);
  });

  it('gives a workload the promises that the models of all its checkers have', () => {
    const names = (...checkers: CheckerRef[]): string[] => Object.keys(promisesOf({ checkers }));
    expect(names(linearizable('register'))).toEqual(LEVELS);
    expect(names(linearizable('set'))).toEqual(['eventual']);
    expect(names(linearizable('mutex'))).toEqual([]);
    expect(names({ checker: 'queue' })).toEqual(Object.keys(DELIVERY_PROMISES));
    expect(names(linearizable('register'), { checker: 'lost' })).toEqual([]);
  });

  it('checks a promise from the initial state of the workload', () => {
    expect(promisesOf({ checkers: [linearizable('register', 0)] })['cache']?.checkers).toEqual([
      { checker: 'consistency', options: { level: 'cache', init: 0 } },
    ]);
  });
});
