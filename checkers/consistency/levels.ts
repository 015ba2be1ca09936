import type { CheckResult } from '../../src/internal.js';
import type { Finding } from '../shared/brief.js';

/** The session guarantees (Terry et al., "Session Guarantees for Weakly Consistent Replicated Data", PDIS 1994). */
export const GUARANTEES = ['read-your-writes', 'monotonic-reads', 'monotonic-writes', 'writes-follow-reads'] as const;

/** The supported promises, strongest first. */
export const LEVELS = ['sequential', 'cache', ...GUARANTEES] as const;

export type Guarantee = (typeof GUARANTEES)[number];
export type Level = (typeof LEVELS)[number];

/** A one-sentence description of each level. */
export const PROMISES: Readonly<Record<Level, string>> = {
  sequential: 'All operations on all keys fit into one order that keeps the order of each session.',
  cache: 'The operations on each key fit into one order that keeps the order of each session on that key.',
  'read-your-writes': 'A session that wrote a value never reads an older one.',
  'monotonic-reads': 'A session that read a value never reads an older one later.',
  'monotonic-writes': 'The writes of a session take effect in the order in which it made them.',
  'writes-follow-reads': 'Each write of a session is ordered after the values that the session read earlier.',
};

/** The result for one level. The verdicts `true` and `false` are both proven. */
export interface LevelResult extends Omit<CheckResult, 'details'> {
  readonly anomalies: readonly Finding[];
  /** Statistics for results.json. */
  readonly detail?: Readonly<Record<string, unknown>>;
}
