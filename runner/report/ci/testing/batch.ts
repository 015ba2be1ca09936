import type { ReportedBatch, ReportedRun } from '../../batch.js';

export const RUN: ReportedRun = {
  name: 'registers #2',
  entry: 'registers',
  verdict: 'valid',
  expected: 'valid',
  outcome: 'passed',
  headline: 'Nothing wrong.',
  seed: 7,
  durationMs: 1500,
  dir: 'results/nightly/x',
  command: 'faultline test --seed 7',
};
export const STALE: ReportedRun = {
  ...RUN,
  name: 'stale',
  entry: 'stale',
  verdict: 'invalid',
  outcome: 'failed',
  headline: 'A stale read.',
};
export const BATCH: ReportedBatch = {
  name: 'nightly',
  dir: 'results/nightly',
  revision: 'abc',
  started: new Date(0),
  durationMs: 90_000,
  seed: 7,
  command: 'faultline test --suite s.yaml --seed 7',
  runs: [
    RUN,
    STALE,
    { ...RUN, name: 'idle', entry: 'idle', verdict: 'unknown', outcome: 'unknown', headline: 'Shows nothing.' },
    { ...RUN, name: 'broken', entry: 'broken', verdict: 'crashed', outcome: 'crashed', headline: 'No port.' },
    { ...RUN, name: 'known bug', entry: 'known bug', expected: 'invalid', outcome: 'failed' },
  ],
  leftOut: ['late'],
  leftOutWhy: 'the budget was used up',
  flaky: [{ entry: 'registers', revision: 'abc', verdicts: ['valid', 'invalid', 'valid'] }],
};
