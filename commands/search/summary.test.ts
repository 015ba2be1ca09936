import { describe, expect, it } from 'vitest';
import { scriptRound } from '../../runner/store/script.js';
import { addFigures, failureOf, figuresOf, isFailure, NO_FIGURES, summarize, type RunSummary } from './summary.js';
import { basePlan, shortPlan, valid } from './testing/plans.js';

describe('the totals of a search', () => {
  it('add up its runs and count verdicts by their displayed names', () => {
    let totals = NO_FIGURES;
    const add = (summary: RunSummary) => (totals = addFigures(totals, figuresOf(summary)));
    const run = valid(basePlan(1));
    add({ ...run, exercised: { elections: 3, snapshots: 0 } });
    add({ ...run, exercised: { elections: 0, snapshots: 0 }, virtualMs: 0.6, cpuMs: 0.6 });
    add({ ...run, verdict: 'invalid', kind: 'safety', exercised: { elections: 4 } });
    add({ ...run, verdict: 'invalid', kind: 'liveness' });
    add({ ...run, verdict: 'unknown', kind: 'coverage' });
    add({ ...run, verdict: 'failed', operations: 0 });
    expect(totals).toEqual({
      runs: 6,
      operations: 50,
      faults: 6,
      virtualMs: 5001,
      cpuMs: 26,
      verdicts: { failed: 1, invalid: 1, 'safe but stuck': 1, unknown: 1, valid: 2 },
      exercised: { elections: { runs: 2, sum: 7 }, snapshots: { runs: 0, sum: 0 } },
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
    const undecided = { ...checker('slow', 'safety', true), valid: 'unknown' as const };
    expect(failureOf({ checkers: [undecided, ...checkers], kind: 'safety' }).checker).toBe('linearizable');
  });
});

it('does not count a run without operations as a failure', async () => {
  const plan = { ...shortPlan(1), script: { load: [], round: scriptRound([]), final: [], core: null } };
  const summary = await summarize(plan, new AbortController().signal);
  expect(summary).toMatchObject({ verdict: 'unknown', operations: 0 });
  expect(isFailure(summary)).toBe(false);
});
