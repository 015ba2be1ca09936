import { describe, expect, it } from 'vitest';
import type { TestResult } from '../../runner/store/app-tests.js';
import { failedAt, holdIn, passed } from '../../runner/store/testing/stepped-tests.js';
import { withReplayWords } from './replayed-holds.js';

const USUAL = { headline: 'The usual headline.', advice: 'The usual advice.' };
const STEPPING = { timeMs: 30_000, hasFaults: true };
const STOCK = holdIn('stock');

describe('a failed run', () => {
  const answerTo = (...tests: TestResult[]) =>
    withReplayWords({ ...USUAL, tests }, { stepping: STEPPING }, { verdict: 'invalid', checkers: [] });

  it('recommends a replay if every failure has a hold', () => {
    expect(answerTo(failedAt(STOCK)).advice).toMatch(/^To check a fix .*replay.* The usual advice\.$/);
  });

  it('promises no exact replay if a failure has none', () => {
    expect(answerTo(failedAt(STOCK), { ...passed('cart'), verdict: 'invalid' })).toMatchObject(USUAL);
  });
});

describe('a replay of only holds', () => {
  const answerTo = (verdict: TestResult['verdict'], ...tests: TestResult[]) =>
    withReplayWords({ ...USUAL, tests }, { stepping: { ...STEPPING, isAll: true } }, { verdict, checkers: [] });

  it('counts what has passed, and claims no more', () => {
    const { headline, advice } = answerTo('valid', passed('stock'), passed('cart', { cuts: 1 }));
    expect(headline).toBe('The replay passed 2 holds and 1 lost reply.');
    expect(advice).toMatch(/^Nothing else was tested/);
  });

  it('counts the holds that were not reached', () => {
    const { headline } = answerTo('valid', passed('stock'), passed('cart', { holds: 4, missed: 2 }));
    expect(headline).toBe('Of 5 holds, 3 passed and 2 were not reached.');
  });

  it('gives no advice about the options of a run after a failure', () => {
    const tests = [failedAt(STOCK)];
    expect(answerTo('invalid', ...tests)).toEqual({ headline: USUAL.headline, tests });
  });

  it('keeps the reason why it has no verdict', () => {
    expect(answerTo('unknown', { ...passed('stock'), verdict: 'unknown' })).toMatchObject(USUAL);
  });
});
