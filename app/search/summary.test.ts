import { describe, expect, it } from 'vitest';
import { failureOf, Totals } from './summary.js';
import { basePlan, valid } from './testing/plans.js';

describe('the totals of a search', () => {
  it('add up its runs and count verdicts by their displayed names', () => {
    const totals = new Totals();
    const run = valid(basePlan(1));
    totals.add({ ...run, exercised: { elections: 3, snapshots: 0 } });
    totals.add({ ...run, exercised: { elections: 0, snapshots: 0 }, virtualMs: 0.6, cpuMs: 0.6 });
    totals.add({ ...run, verdict: 'invalid', kind: 'safety', exercised: { elections: 4 } });
    totals.add({ ...run, verdict: 'invalid', kind: 'liveness' });
    totals.add({ ...run, verdict: 'unknown', kind: 'coverage' });
    totals.add({ ...run, verdict: 'failed', operations: 0 });
    expect(totals.runs).toBe(6);
    expect(totals.operations).toBe(50);
    expect(totals.virtualMs).toBe(5000.6);
    expect(totals.figures()).toEqual({
      operations: 50,
      faults: 6,
      virtualMs: 5001,
      cpuMs: 26,
      verdicts: { failed: 1, invalid: 1, 'safe but stuck': 1, unknown: 1, valid: 2 },
      exercised: { elections: { runs: 2, sum: 7 }, snapshots: { runs: 0, sum: 0 } },
    });
  });

  it('start at zero', () => {
    expect(new Totals().figures()).toEqual({
      operations: 0,
      faults: 0,
      virtualMs: 0,
      cpuMs: 0,
      verdicts: {},
      exercised: {},
    });
  });
});

describe('the reason for a verdict', () => {
  const checker = (name: string, judges: 'safety' | 'liveness', valid: boolean, kinds: readonly string[] = []) => ({
    name,
    judges,
    valid,
    summary: '',
    anomalies: kinds.map((kind) => ({ kind, message: '', ops: [] })),
  });

  it('is the first failing checker of that kind, with its first anomaly', () => {
    const checkers = [
      checker('liveness', 'liveness', false, ['stuck']),
      checker('session', 'safety', true),
      checker('linearizable', 'safety', false, ['not-linearizable', 'other']),
      checker('another', 'safety', false),
    ];
    expect(failureOf({ checkers, kind: 'safety' })).toMatchObject({
      checker: 'linearizable',
      anomaly: 'not-linearizable',
    });
    expect(failureOf({ checkers, kind: 'liveness' })).toMatchObject({ checker: 'liveness', anomaly: 'stuck' });
    expect(failureOf({ checkers: [checker('another', 'safety', false)], kind: 'safety' })).toEqual({
      kind: 'safety',
      checker: 'another',
    });
    expect(failureOf({ checkers })).toEqual({});
  });
});
