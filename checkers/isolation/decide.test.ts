import { describe, expect, it } from 'vitest';
import { budgetOf } from '../shared/budget.js';
import { decideIsolation } from './decide.js';
import type { Decision } from './decision.js';
import { isolationResult } from './result.js';
import { LIMITS, transactionsIn } from './testing/checked.js';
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
