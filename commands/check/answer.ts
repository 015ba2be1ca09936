import type { CheckResult } from '../../src/plugin/checker.js';
import type { Answer } from '../../runner/shared/answer.js';
import { resultAnswer } from '../../runner/shared/result-answer.js';
import { plural } from '../../runner/shared/text.js';

/** A likely misunderstanding behind a violation. `options` and `edit` clear it up. */
export interface Question {
  /** The question and the remedy. */
  readonly text: string;
  /** All of `--model`, `--promise`, `--keyed` and `--init` that apply, as arguments. */
  readonly options: readonly string[];
  readonly edit?: string;
}

export type FileResult = CheckResult & { readonly question?: Question };

/** A history file and its verdict. */
export interface CheckedFile {
  /** The path, or "standard input". */
  readonly name: string;
  /** What the history shows if it is valid. Default: the summary. */
  readonly sentence?: string | undefined;
  readonly operations: number;
  /** The number of operations that ended as `info`, or never. */
  readonly unknownOutcomes: number;
  readonly ms: number;
  readonly result: FileResult;
  readonly calls?: Answer['calls'];
}

/** The part of a verdict that counts the operations whose outcome is unknown, if there are any. */
export function unknownOutcomesText(count: number): readonly string[] {
  return count === 0 ? [] : [plural(count, 'unknown outcome')];
}

/**
 * Builds the closing answer of `check`. The caller adds the advice for an invalid history, which depends on the
 * options.
 */
export function fileAnswer({ result, operations, unknownOutcomes, sentence, calls }: CheckedFile): Answer {
  const answer = resultAnswer(result);
  const { unit, total = Infinity, remarks = [] } = result.extent ?? {};
  // A history that was not read to its end has no known size.
  const size = operations === 0 && result.reason?.kind === 'time-limit' ? [] : [plural(operations, 'operation')];
  const unknowns = unknownOutcomesText(unknownOutcomes);
  // Most files are about one object, and "1 of 1 key affected" says nothing.
  const extent = [...(unit === 'key' && total <= 1 ? [] : answer.extent), ...remarks, ...size, ...unknowns];
  if (result.valid === true) return { verdict: 'valid', sentence: sentence ?? answer.sentence, extent };
  const advice = result.question?.text ?? answer.advice;
  return { ...answer, verdict: result.valid === false ? 'invalid' : 'unknown', extent, calls, advice };
}
