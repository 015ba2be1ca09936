import type { CheckResult } from '../../src/plugin/checker.js';
import { PROMISES, type Level } from '../registry/models.js';
import type { Answer } from '../shared/answer.js';
import { briefOf, simplestFirst } from '../shared/findings.js';
import { plural, showCount } from '../shared/text.js';

/** A history file and its verdict. */
export interface CheckedFile {
  /** The path, or "standard input". */
  readonly name: string;
  readonly model: string;
  readonly level: Level | undefined;
  readonly operations: number;
  readonly ms: number;
  /** The checkers for weaker promises report their statistics as `detail`. */
  readonly result: CheckResult & { readonly detail?: CheckResult['details'] };
  /** Set if the checker accepted the history but the result is inconclusive. */
  readonly inconclusive: Reason | undefined;
}

/** Why a verdict is unknown, and what to do about it. */
export type Reason = Pick<Answer, 'sentence' | 'cause' | 'advice'>;

/**
 * Builds the closing answer of `check`. The caller adds the advice for an invalid history, which depends on the
 * options.
 */
export function fileAnswer(file: CheckedFile): Answer {
  const { result, level, model } = file;
  const extent = [...keysOf(result), plural(file.operations, 'operation')];
  if (result.valid === 'unknown') return { verdict: 'unknown', extent, ...(file.inconclusive ?? undecided(result)) };
  if (result.valid) {
    const sentence = level === undefined ? `The history is linearizable for the model ${model}.` : PROMISES[level];
    return { verdict: 'valid', sentence, extent };
  }
  const [simplest = { message: result.summary }] = simplestFirst(result.anomalies);
  return { verdict: 'invalid', sentence: briefOf(simplest), extent };
}

/** "16 of 22 keys affected"; nothing for a history without keys. */
function keysOf({ valid, anomalies, details, detail }: CheckedFile['result']): readonly string[] {
  const { keys, limits, undecided: undecidedKeys } = details ?? detail ?? {};
  const open = Array.isArray(limits) ? limits.length : Number(undecidedKeys ?? 0);
  const affected = valid === false ? new Set(anomalies.flatMap(({ key }) => key ?? [])).size : 0;
  // Sequential consistency is not checked key by key, and stops at the first kind of violation.
  if (typeof keys !== 'number') return affected === 0 ? [] : [`at least ${plural(affected, 'key')} affected`];
  const share = (count: number, state: string): readonly string[] =>
    count === 0 ? [] : [`${showCount(count)} of ${plural(keys, 'key')} ${state}`];
  if (keys <= 1) return [];
  return affected + open === 0 ? [plural(keys, 'key')] : [...share(affected, 'affected'), ...share(open, 'undecided')];
}

function undecided({ anomalies, summary, details }: CheckResult): Reason {
  const mistyped = anomalies.find(({ kind }) => kind === 'mistyped-answer');
  if (mistyped !== undefined) {
    return {
      sentence: 'A result has a type that the model does not expect.',
      cause: mistyped.message,
      advice: 'Make the client return values with the type they were written with, then record the history again.',
    };
  }
  const limits = details?.['limits'];
  const cause = Array.isArray(limits) ? String(limits[0]) : summary.replace(/^undecided: /, '');
  const limit = LIMITS.find(([pattern]) => pattern.test(cause));
  const easier = 'a shorter history in which every written value is unique';
  return limit === undefined
    ? { sentence: 'The check could neither confirm nor refute this history.', cause, advice: `Record ${easier}.` }
    : { sentence: `The check ran out of ${limit[1]}.`, cause, advice: `Raise ${limit[2]}, or record ${easier}.` };
}

/** Each row has a pattern for the checker's message, the resource that ran out, and the setting that raises it. */
const LIMITS = [
  [/time limit|not begun within/, 'time', '--time-limit'],
  [/memory limit/, 'memory', '--memory-limit'],
  [/heap limit|max-old-space-size/, 'memory', '--max-old-space-size in NODE_OPTIONS'],
] as const;
