import type { TrialStep, WorkloadOperation } from '../../src/internal.js';

// Workloads also write large and negative numbers. These are not sorted, either as numbers or as text.
export const A = 7;
export const B = -101;
export const C = 2_000_003;

/** A trial sees only what the client returns, so it cannot tell who ignored a condition. */
export const OR_THE_SERVER = 'If the client already sends that condition, then the server ignores it.';

/** A `read` of one key. */
export function readOperation(result: 'number' | 'list' | 'unordered', meaning: string): WorkloadOperation {
  return { meaning, parameters: ['key'], synonyms: ['get'], result };
}

/** A write whose result says nothing: a number may be a list's length, but just as well a count of rows. */
export function writeOperation(meaning: string): WorkloadOperation {
  return { meaning, parameters: ['key', 'value'], result: 'ignored' };
}

export function calls(f: string, ...values: number[]): readonly TrialStep[] {
  return values.map((value) => ({ f, value }));
}

export function unwritten(...expected: unknown[]): TrialStep {
  const hint = "Use the key, and return null if it is missing. Note that Number(null) and Number('') are 0.";
  return { f: 'read', value: null, expected, when: 'for a key that was never written', hint };
}

export function readBack(expected: unknown, after: string, more: string): TrialStep {
  const hint = `Check that read has a return, that no await is missing, and that ${more}.`;
  return { f: 'read', value: null, expected: [expected], when: `after ${after}`, hint };
}

export function decides(f: string, value: unknown, expected: boolean, when: string): TrialStep {
  const rule = `${f} must check its condition, and return true if it took effect and false if not.`;
  const hint = expected ? rule : `${rule} ${OR_THE_SERVER}`;
  return { f, value, expected: [expected], when, hint };
}
