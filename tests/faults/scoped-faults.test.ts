import { describe, expect, it } from 'vitest';
import { clusters } from '../../runner/registry/built-ins.js';
import { faultsOf as scriptedFaults } from '../../runner/run/record/script.js';
import { scriptRound } from '../../runner/store/script.js';
import { onFewerNodes } from '../../commands/search/shrink/script-edit.js';
import { faultsOf, History } from '../../src/internal.js';
import { planRun, runInMemory } from '../support/implied-target.js';

const { signal } = new AbortController();
const host = await clusters['sim']?.examine({ nodeCount: 5, signal });

async function simulate(words: string) {
  const nemesis = words.split(',');
  const options = { cluster: 'sim', workload: ['register'], nemesis, time: 5000, faultLength: 1500, rate: 30 };
  const plan = planRun(options, 1, 0, host);
  const { results, ops } = await runInMemory(plan, signal);
  const coverage = results.checkers.find(({ name }) => name === 'coverage')?.summary;
  return { plan, ops, verdict: results.verdict, coverage, faults: faultsOf(History.from(ops)).faults };
}

describe('a fault that is aimed at some nodes', () => {
  it('hits only those, and shrinking keeps them', async () => {
    const { plan, ops, verdict, faults } = await simulate('kill/all:n2+n4');
    expect(verdict).toBe('valid');
    expect(new Set(faults.map(({ targets }) => targets.toSorted().join()))).toEqual(new Set(['n2,n4']));
    expect(
      onFewerNodes({ ...plan, script: { round: scriptRound(scriptedFaults(History.from(ops))) } }, 3),
    ).toBeUndefined();
  });

  it('is not valid if it had no turn', async () => {
    const { verdict, coverage } = await simulate('kill:n1,kill:n2,kill:n3,kill:n4,kill:n5');
    expect([verdict, coverage]).toEqual(['unknown', expect.stringMatching(/kill:n\d was never injected/)]);
  });

  it('is not valid if it was meant for a leader that is not among them', async () => {
    const { verdict, coverage } = await simulate('kill/leader:n2');
    expect([verdict, coverage]).toEqual(['unknown', expect.stringContaining('kill/leader:n2 missed its target')]);
  });
});
