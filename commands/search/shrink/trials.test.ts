import { expect, it } from 'vitest';
import type { Failure, RunSummary } from '../summary.js';
import { failsLike } from './trials.js';

it('compares log lines only if the original run has stored one', () => {
  const older = { kind: 'safety', checker: 'logs', anomaly: 'logged-failure' } as Failure;
  const run = { ...older, verdict: 'invalid', line: 'panic: gap' } as RunSummary;
  expect(failsLike(older, run)).toBe(true);
  expect(failsLike({ ...older, line: 'panic: gap' }, run)).toBe(true);
  expect(failsLike({ ...older, line: 'panic: nil map' }, run)).toBe(false);
});
