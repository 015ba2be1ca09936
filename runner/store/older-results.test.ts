import { describe, expect, it } from 'vitest';
import { answerOf } from '../report/answer.js';
import { syntheticRun } from '../report/testing/synthetic-run.js';
import { anyResultsSchema, upToDate } from './older-results.js';
import type { StoredChecker, StoredResults } from './schema.js';

const { livenessBoundMs: _, ...OLDER } = syntheticRun({ seed: 1, operations: 10 }).results;

function invalid(details: Record<string, unknown>, keys: readonly string[]): StoredResults {
  const finding = { kind: 'wrong', message: 'Wrong.', ops: [] };
  const anomalies = keys.length === 0 ? [finding] : keys.map((key) => ({ ...finding, key }));
  const checkers: StoredChecker[] = [
    { name: 'old', judges: 'safety', valid: false, summary: '', anomalies, details },
    { name: 'liveness', judges: 'liveness', valid: true, summary: '', anomalies: [], details: { boundMs: 1234 } },
  ];
  return { ...OLDER, verdict: 'invalid', kind: 'safety', checkers };
}

describe('the results of an older version', () => {
  it.each([
    ['2 of 22 keys affected', { keys: 22 }, ['a', 'b', 'a']],
    ['3 of 1,200 writes lost', { lost: 3, acknowledged: 1200 }, []],
    ['1 finding', { lost: 0, acknowledged: 1200 }, []],
    ['1 finding', { keys: 1 }, []],
    ['2 keys affected', { keys: 'many' }, ['a', 'b']],
  ])('keep the extent "%s"', (extent, details, keys) => {
    expect(answerOf(upToDate(invalid(details, keys))).extent[0]).toBe(extent);
  });

  it('open if a finding has fields of its own with names that are now taken', () => {
    const json = JSON.stringify(invalid({}, ['a'])).replace('"ops":[]', '"ops":[],"culprit":"n1","edges":[[1,2]]');
    expect(json).toContain('"culprit":"n1"');
    expect(anyResultsSchema.parse(JSON.parse(json))).toEqual(upToDate(invalid({}, ['a'])));
  });

  it('keep the bound for recovery', () => {
    expect(upToDate(invalid({}, [])).livenessBoundMs).toBe(1234);
  });

  it('are the only ones whose details are interpreted', () => {
    const current = { ...invalid({ keys: 22 }, ['a']), livenessBoundMs: 5 };
    expect(upToDate(current)).toEqual(current);
  });
});
