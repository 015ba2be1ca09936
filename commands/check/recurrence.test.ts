import { expect, it } from 'vitest';
import type { TestResult } from '../../runner/store/app-tests.js';
import { failureOfHolds, hasRecurred, recurrenceText } from './recurrence.js';

function outcome(verdicts: Record<string, TestResult['verdict']>, kind: 'safety' | 'liveness' = 'safety') {
  const counts = { text: '', rounds: 1, calmRounds: 1, failedRounds: 0 };
  const tests = Object.entries(verdicts).map(([name, verdict]) => ({ name, verdict, ...counts }));
  return { verdict: 'invalid', kind, tests } as const;
}

it('does not take the failure of another test for the same one', () => {
  const before = outcome({ stock: 'invalid', charges: 'valid' });
  const replay = outcome({ stock: 'valid', charges: 'invalid' });
  expect(hasRecurred(before, [replay])).toBe(false);
  expect(recurrenceText(before, [replay])).toMatch(/^Did not fail in this replay: stock\. Failed only .*: charges\./);
});

it('waits until each test has failed in some replay', () => {
  const before = outcome({ stock: 'invalid', charges: 'invalid' });
  const replays = [outcome({ stock: 'invalid', charges: 'valid' }), outcome({ stock: 'valid', charges: 'invalid' })];
  expect(hasRecurred(before, replays.slice(0, 1))).toBe(false);
  expect(hasRecurred(before, replays)).toBe(true);
  expect(recurrenceText(before, replays)).toBe('Failed again: stock and charges.');
});

it('does not let a test pass that proved nothing or is gone', () => {
  const before = outcome({ stock: 'invalid', charges: 'invalid' });
  expect(recurrenceText(before, [outcome({ stock: 'unknown' })])).toBe('Not tested enough to tell: stock and charges.');
});

it('asks for more replays after a pass, unless the replay has repeated the exact holds', () => {
  const before = failureOfHolds({ tests: ['stock'] });
  const replays = [outcome({ stock: 'valid' })];
  expect(recurrenceText(before, replays)).toContain('--times 3');
  expect(recurrenceText(before, replays, true)).toBe('Did not fail in this replay: stock.');
  expect(hasRecurred(before, [outcome({ stock: 'invalid' })])).toBe(true);
});

it('compares the kind of violation if no test had failed', () => {
  const stuck = outcome({}, 'liveness');
  expect(hasRecurred(stuck, [outcome({})])).toBe(false);
  expect(hasRecurred(stuck, [stuck])).toBe(true);
  expect(recurrenceText(stuck, [stuck])).toBeUndefined();
});

it('waits for a crash with the same line', () => {
  const crash = (quote: string) => {
    const anomalies = [{ kind: 'crash', message: quote, quote, ops: [] }];
    const checker = { name: 'crashes', judges: 'safety', valid: false, summary: '', anomalies } as const;
    return { ...outcome({}), checkers: [checker] };
  };
  expect(hasRecurred(crash('panic: bad index 7'), [outcome({}), crash('panic: bad term 7')])).toBe(false);
  expect(hasRecurred(crash('panic: bad index 7'), [crash('panic: bad index 12')])).toBe(true);
});
