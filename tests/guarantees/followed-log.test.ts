import { describe, expect, it } from 'vitest';
import { calmPlan } from '../../commands/search/testing/calm-plan.js';
import type { StoredPlan } from '../../runner/store/schema.js';
import { runInMemory } from '../support/implied-target.js';

const FOLLOWED = { hasFollowers: true } as const;

async function resultsOf(bugs: string[], checks: Partial<StoredPlan>) {
  const setting = { bugs, systemOptions: { bugs }, nodes: 3, concurrency: 6, nemeses: ['kill'], timeMs: 15_000 };
  const plan = calmPlan({ system: 'paxos', workload: 'log', seed: 1 }, { ...setting, ...checks });
  return (await runInMemory(plan, new AbortController().signal)).results;
}

describe('trim-off-by-one', () => {
  it('is found by a follower', async () => {
    const { verdict, checkers } = await resultsOf(['trim-off-by-one'], FOLLOWED);
    expect(verdict).toBe('invalid');
    expect(checkers.flatMap(({ anomalies }) => anomalies.map(({ kind }) => kind))).toContain('follower-skip');
  });

  it('is missed by the usual readers', async () => {
    expect((await resultsOf(['trim-off-by-one'], {})).verdict).toBe('valid');
  });

  it('has a valid twin', async () => {
    const { verdict, checkers } = await resultsOf([], FOLLOWED);
    expect(verdict).toBe('valid');
    expect(checkers.map(({ summary }) => summary).join()).toMatch(/records across [1-9]\d* trims?/);
  });
});
