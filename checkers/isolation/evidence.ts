import type { CheckResult } from '../../src/internal.js';
import type { Decision } from './decision.js';

export function withRemark(result: CheckResult, remark: string): CheckResult {
  const remarks = [...(result.extent?.remarks ?? []), remark];
  return { ...result, extent: { unit: 'transaction', ...result.extent, remarks } };
}

/**
 * Turns valid into unknown if no write was ever seen. Without real time, a client whose writes go nowhere keeps every
 * level: all reads may have come first.
 */
export function unlessNothingSeen(result: CheckResult, { coverage, levels }: Decision): CheckResult {
  const isTimely = levels['strong-snapshot-isolation'] === true || levels['serializable+linearizable-keys'] === true;
  if (result.valid !== true || coverage.readsOfOthers > 0 || isTimely) return result;
  const reason = {
    kind: 'too-little-evidence',
    brief: "The history proves nothing: no transaction read another one's write.",
    message: 'A client whose writes go nowhere would record the same history, because at this level reads may lag.',
    advice: 'Check that the client commits its writes, and record a history in which later transactions read them.',
  } as const;
  const summary = "the history proves nothing: no transaction read another one's write";
  return { ...result, valid: 'unknown', summary, reason, extent: { unit: 'transaction' } };
}
