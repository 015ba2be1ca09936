import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { clusters } from '../../runner/registry/built-ins.js';
import { usePlugins } from '../../runner/registry/registered.js';
import { scriptOf } from '../../runner/run/record/script.js';
import type { StoredPlan, StoredResults } from '../../runner/store/schema.js';
import type { TestOptions } from '../../src/options/test-options.js';
import { faultline, scratchFolder } from '../support/command.js';
import { planRun, runInMemory } from '../support/implied-target.js';
import { repeatIfUnknown } from '../support/repeat.js';

const [PLUGIN = '', CLIENT = ''] = ['gossip', 'gossip-client'].map((name) =>
  join(import.meta.dirname, `../fixtures/stores/${name}.mjs`),
);
beforeAll(() => usePlugins([PLUGIN]));

const { signal } = new AbortController();
const host = await clusters['sim']?.examine({ nodeCount: 3, signal });

function planOf(option: Record<string, unknown>, options: Partial<TestOptions> = {}): StoredPlan {
  const load = { nodes: 3, rate: 60, time: 6000, nemesis: ['partition'] };
  return planRun({ system: 'gossip', cluster: 'sim', ...load, option, ...options }, 1, 0, host);
}

const play = async (...args: Parameters<typeof planOf>): Promise<StoredResults> =>
  (await runInMemory(planOf(...args), signal)).results;
const outcomeOf = ({ verdict, checkers }: StoredResults): string =>
  verdict === 'invalid' ? [...new Set(checkers[0]?.anomalies.map(({ kind }) => kind))].join() : verdict;
const lagOf = ({ checkers }: StoredResults) => checkers[0]?.details?.['visibleMs'] as { p50: number; max: number };

describe('a simulated store without a leader', () => {
  it.each([
    ['set', {}, 'valid'],
    ['counter', { lagMs: 3000, routes: true }, 'valid'],
    ['append', { lagMs: 20_000 }, 'valid'],
    ['set', { lagMs: 60_000 }, 'replicas-disagree'],
    ['set', { flaw: 'overwrites' }, 'lost-acknowledged'],
    ['counter', { flaw: 'overwrites' }, 'lost-acknowledged'],
    ['set', { flaw: 'never-repairs' }, 'replicas-disagree'],
    ['counter', { flaw: 'never-repairs' }, 'replicas-disagree'],
    ['append', { flaw: 'order-of-arrival' }, 'orders-disagree'],
    ['set', { flaw: 'applies-twice' }, 'duplicate'],
  ])('in the workload %s with %j is %s', async (workload, option, expected) => {
    expect(outcomeOf(await play(option, { workload: [workload] }))).toBe(expected);
  });

  it('shows a lag that is longer than the life of its keys', async () => {
    const { p50, max } = lagOf(await play({ lagMs: 8000 }, { nemesis: ['none'], rate: 300, time: 12_000 }));
    expect([p50 > 7000, max < 8500]).toEqual([true, true]);
  });

  it('needs no failover in rounds of faults', async () => {
    const results = await play({}, { schedule: ['mixed'], time: 10_000 });
    expect([results.verdict, results.failoverEvidence]).toEqual(['valid', 'this system has no failover']);
  });

  it('is waited for in a script too, whose faults may change', async () => {
    const plan = planOf({ flaw: 'never-repairs', lagMs: 500 });
    const script = scriptOf(plan, (await runInMemory(plan, signal)).ops);
    const again = await runInMemory({ ...plan, script: { ...script, final: [] } }, signal);
    expect(outcomeOf(again.results)).toBe('replicas-disagree');
    expect(script.final?.length).toBeLessThan(50);
  });
});

describe('a client file that promises eventual', { timeout: 400_000 }, () => {
  const { folder } = scratchFolder();

  it('finds a store valid whose nodes lag by a second', async () => {
    const system = ['--plugin', PLUGIN, '--system', 'gossip', '--client', CLIENT, '-o', 'lagMs=1000'];
    const load = ['--nemesis', 'none', '--rate', '30', '--call-timeout', '30s', '--liveness-bound', '60s'];
    const { stdout, stderr, exitCode } = await repeatIfUnknown(2, (time) =>
      faultline('test', ...system, ...load, '--results', folder, '--time', time),
    );
    expect(stdout + stderr).toMatch(/VALID +No violation of eventual consistency[^]*visible after/);
    expect(exitCode).toBe(0);
  });
});
