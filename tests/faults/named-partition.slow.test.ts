import { describe, expect, it } from 'vitest';
import { clusters } from '../../runner/registry/built-ins.js';
import { faultPhrase } from '../../runner/run/judge/fault-phrase.js';
import { onFewerNodes } from '../../commands/search/shrink/script-edit.js';
import { faultNames } from '../../runner/store/fault-names.js';
import { scriptRound, timedStep } from '../../runner/store/script.js';
import { faultsOf, History } from '../../src/internal.js';
import { planRun, runInMemory } from '../support/implied-target.js';

const { signal } = new AbortController();
const host = await clusters['sim']?.examine({ nodeCount: 5, signal });

async function simulate(kinds: string, more: { bug?: string[]; time?: number } = {}) {
  const nemesis = kinds.split(',').map((kind) => `partition/${kind}`);
  const options = { cluster: 'sim', workload: ['register'], nemesis, time: 5000, faultLength: 1500, rate: 30, ...more };
  const plan = planRun(options, 1, 0, host);
  const { results, ops } = await runInMemory(plan, signal);
  const coverage = results.checkers.find(({ name }) => name === 'coverage')?.summary;
  return { plan, verdict: results.verdict, coverage, faults: faultsOf(History.from(ops)).faults };
}

describe('a partition between named nodes', () => {
  it.each([
    ['split:n1+n2', '1<345 2<345 3<12 4<12 5<12', 2, 'Cluster split into n1, n2 | n3, n4, n5'],
    ['split:n1+n2/n3+n4', '1<345 2<345 3<125 4<125 5<1234', 5, 'Cluster split into n1, n2 | n3, n4 | n5'],
    ['between:n1/n3+n4+n5', '1<345 3<1 4<1 5<1', 1, 'Only the links between n1 | n3, n4, n5 cut'],
    ['from-to:rest/n1+n2', '1<345 2<345', 2, 'Messages from n3, n4, n5 to n1, n2 blocked'],
  ])('%s cuts exactly its links, and the correct service survives it', async (kind, links, targets, phrase) => {
    const { verdict, faults } = await simulate(kind);
    const seen = faults.map((fault) => [
      Object.entries(fault.grudge ?? {})
        .map(([to, senders]) => `${to}<${senders.join('')}`.replaceAll('n', ''))
        .join(' '),
      fault.targets.length,
      faultPhrase(fault, { nodes: 5 }, ''),
    ]);
    expect([verdict, seen[0], new Set(seen.map(String)).size]).toEqual(['valid', [links, targets, phrase], 1]);
  });

  it('exposes a bug, and shrinking keeps its nodes', async () => {
    const { plan, verdict, faults } = await simulate('split:n1+n2', { bug: ['local-read'] });
    expect(verdict).toBe('invalid');
    const script = { round: scriptRound([timedStep('partition', { kind: faults[0]?.kind }, 0, 1)]) };
    expect(onFewerNodes({ ...plan, script }, 3)).toBeUndefined();
    expect(faultNames({ nemeses: plan.nemeses, script })).toEqual(['partition/split:n1+n2/n3+n4+n5']);
  });

  it('says if the leader was never cut off', async () => {
    expect((await simulate('split:n1+n2')).coverage).toContain('the leader was never fully cut off');
  });

  it('is not valid if one of the cuts had no turn', async () => {
    const { verdict, coverage } = await simulate('split:n1,split:n2,split:n3,split:n4,split:n5');
    expect([verdict, coverage]).toEqual(['unknown', expect.stringMatching(/partition\/split:\S+ was never injected/)]);
  });
});
