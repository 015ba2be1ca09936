import { expect, it } from 'vitest';
import { flakyOf, neighbours, seriesOf } from './series.js';
import { stateOf, type ListedRun } from './state.js';

function run(number: number, overrides: Partial<ListedRun> = {}): ListedRun {
  const row = {
    dir: `nightly/${number}`,
    suite: 'nightly',
    started: `2026-01-0${number}T00:00:00.000Z`,
    verdict: 'valid' as const,
    headline: '',
    seed: number,
    system: 'paxos',
    cluster: 'local',
    nodes: 5,
    workload: 'register',
    nemeses: ['kill'],
    bugs: [],
    operations: 1,
    faults: 0,
    bit: 0,
    durationMs: 1,
    okPerSecond: 1,
    p50Ms: 1,
    p99Ms: 1,
    recoveryMs: null,
    ...overrides,
  };
  return { ...row, state: stateOf(row) };
}

it('groups runs by entry, or by settings if they have none', () => {
  const runs = [
    run(1, { entry: 'a' }),
    run(2),
    run(3, { entry: 'a', workload: 'set' }),
    run(4, { nemeses: [] }),
    run(5),
    run(6, { suite: 'other', entry: 'a' }),
  ];
  expect(seriesOf(runs).map(({ suite, runs: members }) => [suite, members.map(({ seed }) => seed)])).toEqual([
    ['nightly', [1, 3]],
    ['nightly', [2, 5]],
    ['nightly', [4]],
    ['other', [6]],
  ]);
});

it('finds the runs before and after in the same series', () => {
  const runs = [run(1, { entry: 'a' }), run(2), run(3, { entry: 'a' }), run(4, { entry: 'a' })];
  expect(neighbours(runs, run(3, { entry: 'a' }))).toEqual({ previous: runs[0], next: runs[3] });
  expect(neighbours(runs, run(2))).toEqual({});
});

it('marks a revision as flaky if its verdicts differ, including stuck', () => {
  const runs = [
    run(1, { revision: 'steady' }),
    run(2, { revision: 'steady' }),
    run(3, { revision: 'flaky' }),
    run(4, { revision: 'flaky', verdict: 'invalid', kind: 'liveness' }),
    run(5, { revision: 'unfinished' }),
    run(6, { revision: 'unfinished', verdict: 'unfinished' }),
    run(7),
    run(8, { verdict: 'invalid' }),
  ];
  expect(flakyOf({ runs }).map(({ revision, runs: members }) => [revision, members.map(({ state }) => state)])).toEqual(
    [['flaky', ['valid', 'stuck']]],
  );
});
