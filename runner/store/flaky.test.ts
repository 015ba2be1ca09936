import { describe, expect, it } from 'vitest';
import { flakyEntries, flakyWords } from './flaky.js';
import type { RunRow } from './run-row.js';

function row(day: number, changes: Partial<RunRow> = {}): RunRow {
  return {
    dir: `nightly/${day}`,
    suite: 'nightly',
    started: `2026-12-${String(day).padStart(2, '0')}T02:00:00.000Z`,
    verdict: 'valid',
    headline: '',
    seed: day,
    system: 'paxos',
    cluster: 'local',
    nodes: 5,
    workload: 'register',
    nemeses: [],
    bugs: [],
    operations: 1,
    faults: 0,
    bit: 0,
    durationMs: 1,
    okPerSecond: null,
    p50Ms: null,
    p99Ms: null,
    recoveryMs: null,
    revision: 'abc',
    entry: 'registers',
    ...changes,
  };
}

describe('flaky entries', () => {
  it('have differing verdicts at one revision, listed oldest first', () => {
    const rows = [
      row(3, { verdict: 'invalid', kind: 'liveness' }),
      row(1),
      row(2),
      row(1, { entry: 'steady' }),
      row(2, { entry: 'steady' }),
    ];
    const found = flakyEntries(rows, 'nightly', 'abc');
    expect(found).toEqual([{ entry: 'registers', revision: 'abc', verdicts: ['valid', 'valid', 'stuck'] }]);
    expect(found.map(flakyWords)).toEqual(['2 valid, 1 stuck of 3 runs; latest: stuck']);
  });

  it.each([
    ['another revision', { revision: 'def' }],
    ['another suite', { suite: 'weekly' }],
    ['a run that still goes on', { verdict: 'unfinished' as const }],
    ['a run that was interrupted', { interrupted: true }],
  ])('are not caused by %s', (_, changes) => {
    expect(flakyEntries([row(1), row(2, { verdict: 'invalid', ...changes })], 'nightly', 'abc')).toEqual([]);
  });
});
