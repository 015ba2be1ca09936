/** The results of stepped tests, for tests. */
import type { Hold } from '../../../src/history/holds.js';
import type { TestProof, TestResult } from '../app-tests.js';
import type { Stepped } from '../stepping.js';

/** A call of `buy` is held while another is made. */
export function holdIn(test: string): Hold {
  const calls = { prefix: [], first: { f: 'buy', value: 1 }, second: { f: 'buy', value: 2 } };
  return { test, kind: 'hold', ...calls, shape: 'a-hash', occurrence: 0 };
}

export function proofAt(hold: Hold): TestProof {
  return { text: 'read returned -1', trace: { hold, statements: [], total: 0, story: 'Both read, then both wrote.' } };
}

export function passed(name: string, counts: Partial<Stepped> = {}): TestResult {
  const stepped = { holds: 1, cuts: 0, missed: 0, ...counts };
  return { name, verdict: 'valid', text: '', rounds: 1, calmRounds: 1, failedRounds: 0, stepped };
}

export function failedAt(hold: Hold, counts: Partial<Stepped> = {}): TestResult {
  return { ...passed(hold.test, counts), verdict: 'invalid', ...proofAt(hold), calmRounds: 0, failedRounds: 1 };
}
