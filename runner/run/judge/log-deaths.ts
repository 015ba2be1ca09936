/** Applies the rule for crashes to a line that says that something has died, although the node's program went on. */
import { BLAME_OF_OLD_RUNS, isLine, patternsOf } from '../../../src/line-kinds.js';
import { describeExit, isDeliberate, wasRecovered } from '../../shared/exits.js';
import type { StoredLogPatterns } from '../../store/schema.js';
import { compiled, type LogMatch } from './log-matches.js';

export interface Death {
  /** The line that says why. */
  readonly text: string;
  readonly excuse?: 'deliberate' | 'survived';
}

/** Returns undefined if the line shows only a plain exit. */
export type DeathReader = (match: LogMatch) => Death | undefined;

export function deathReader(patterns: StoredLogPatterns): DeathReader {
  if (patterns.blame === undefined) return deathInOldRun;
  const blame = patterns.blame.map(compiled);
  const ignoredLogPatterns = patterns.ignored.map(compiled);
  return ({ text, before, after }) => {
    const status = statusOfChild(text);
    if (status !== undefined) {
      const exit = { node: '', ...status, tail: sinceLastExit(before).join('\n') };
      const { isCrash, line = text } = describeExit(exit, { blame, ignoredLogPatterns });
      return isCrash ? { text: line } : undefined;
    }
    const reason = isLine(text, 'heading') ? `${text} ${after[0] ?? ''}` : text;
    if (isDeliberate({ reason, own: [reason] }, blame)) return { text, excuse: 'deliberate' };
    const hasSurvived = isLine(text, 'threadDeath') || wasRecovered([text, ...after]);
    return hasSurvived ? { text: reason, excuse: 'survived' } : { text };
  };
}

function deathInOldRun({ text }: LogMatch): Death {
  return BLAME_OF_OLD_RUNS.some((pattern) => pattern.test(text)) ? { text, excuse: 'deliberate' } : { text };
}

function statusOfChild(line: string): { code: number | null; signal: string | null } | undefined {
  const status = patternsOf('childExit')[0]?.exec(line)?.groups;
  if (status === undefined) return undefined;
  const { code, signal = null } = status;
  return { code: code === undefined ? null : Number(code), signal };
}

/** Earlier lines belong to a process that had ended before this one began. */
function sinceLastExit(lines: readonly string[]): readonly string[] {
  return lines.slice(lines.findLastIndex((line) => /\b(exited|spawned): /.test(line)) + 1);
}
