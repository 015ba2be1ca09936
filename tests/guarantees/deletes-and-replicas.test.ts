import { describe, expect, it } from 'vitest';
import { calmPlan } from '../../commands/search/testing/calm-plan.js';
import type { StoredPlan } from '../../runner/store/schema.js';
import { runInMemory } from '../support/implied-target.js';

const SEEDS = [1, 2, 3];

describe.each([
  { bug: 'install-keeps-deleted', check: { deletes: true }, reads: 'mixed', headline: /^A deleted key came back: / },
  {
    bug: 'follower-never-fetches',
    check: { comparesReplicas: true },
    reads: 'log',
    headline: /^The replicas disagree/,
  },
])('$bug', ({ bug, check, reads, headline }) => {
  async function resultsOf(bugs: string[], checks: Partial<StoredPlan>) {
    const all = [];
    for (const seed of SEEDS) {
      const systemOptions = { reads, snapshotEvery: 10, bugs };
      const setting = { bugs, systemOptions, nodes: 3, concurrency: 6, nemeses: ['kill'], timeMs: 8000, ...checks };
      const plan = calmPlan({ system: 'paxos', workload: seed === 2 ? 'append' : 'register', seed }, setting);
      all.push((await runInMemory(plan, new AbortController().signal)).results);
    }
    return all;
  }

  it('is found', async () => {
    const headlines = (await resultsOf([bug], check)).map((results) => results.headline);
    expect(headlines).toContainEqual(expect.stringMatching(headline));
  });

  it('is missed by the usual checks', async () => {
    for (const { verdict } of await resultsOf([bug], {})) expect(verdict).toBe('valid');
  });

  it('has a valid twin', async () => {
    for (const { verdict, checkers } of await resultsOf([], { deletes: true, comparesReplicas: true })) {
      expect(verdict).toBe('valid');
      expect(checkers.map(({ summary }) => summary).join()).toMatch(/keys stayed deleted.*3 replicas agree/);
    }
  });
});
