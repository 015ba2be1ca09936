import { describe, expect, it } from 'vitest';
import { budgetOf } from '../shared/budget.js';
import { decideIsolation } from './decide.js';
import type { Decision } from './decision.js';
import { isolationResult } from './result.js';
import { bruteForce } from './testing/brute-force.js';
import { checked, LIMITS, transactionsIn } from './testing/checked.js';
import type { Event, Step } from './testing/steps.js';
import { storeHistory } from './testing/store.js';

const untimed = (transactions: number) => {
  const events = storeHistory({ mode: 'strict-serializable', hasLists: false, blindWrites: true, transactions });
  return { ...transactionsIn({ events, hasLists: false }), hasTime: false };
};

describe('the levels besides the promised one', () => {
  it('are all decided in a short history', () => {
    const decision = decideIsolation(untimed(200), 'read-committed', budgetOf(LIMITS)) as Decision;
    expect([decision.levels['strong-session-serializable'], decision.unfinished]).toEqual([true, undefined]);
  });

  it('take nothing from the promised one if their work runs out, and the verdict says so', () => {
    const transactions = untimed(200);
    const decision = decideIsolation(transactions, 'causal', budgetOf(LIMITS), { effort: 0 }) as Decision;
    expect(decision.levels.causal).toBe(true);
    expect(Object.values(decision.levels)).not.toContain(false);
    const hurried = decideIsolation(transactions, 'read-committed', budgetOf(LIMITS), { effort: 0 }) as Decision;
    const { valid, extent } = isolationResult(transactions, hurried, 'read-committed');
    expect([valid, extent?.remarks?.at(-1)]).toEqual([
      true,
      expect.stringMatching(/^\d+ other levels left undecided$/),
    ]);
  });
});

describe('a transaction of unknown outcome whose append was read', () => {
  const twice: readonly Step[] = [
    ['append', 'x', 10],
    ['append', 'x', 11],
  ];
  const sampleOf = (list: readonly number[], type: 'info' | 'ok') => {
    const reader = (seen: readonly number[] | null): readonly Step[] => [
      ['append', 'x', 20],
      ['r', 'x', seen],
    ];
    const events: readonly Event[] = [
      { process: 0, type: 'invoke', value: twice },
      { process: 1, type: 'invoke', value: reader(null) },
      { process: 1, type: 'ok', value: reader(list) },
      { process: 0, type, value: twice },
    ];
    return { events, hasLists: true };
  };

  it.each([[[10, 20]], [[11, 20]]])('may have aborted at read uncommitted, if the read returned %j', (list) => {
    const sample = sampleOf(list, 'info');
    for (const promise of ['read-uncommitted', 'strong-read-uncommitted', 'read-committed'] as const) {
      const { levels } = checked(sample, promise, bruteForce(sample));
      expect(levels).toMatchObject({ 'read-uncommitted': true, 'read-committed': false });
    }
    expect(checked(sampleOf(list, 'ok'), 'read-uncommitted').levels['read-uncommitted']).toBe(false);
  });
});
