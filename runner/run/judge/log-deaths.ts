/** Reads a line that says that something has died, although the node's program went on. */
import type { ExitNote } from '../../../src/history/notes.js';
import { isLine, patternsOf } from '../../../src/line-kinds.js';
import { describeExit, pleaOf, wasRecovered } from '../../shared/exits.js';
import type { StoredLogPatterns } from '../../store/schema.js';
import { compiled, type LogMatch } from './log-matches.js';

export interface Death extends Pick<ExitNote, 'mayBeDeliberate' | 'blamesSurroundings' | 'isUncaught'> {
  /** The line that says why. */
  readonly text: string;
  /** Set if only a thread or a request may have died. */
  readonly mayHaveSurvived?: boolean;
}

/** Returns undefined for an exit that the system has declared, or that came from outside. */
export type DeathReader = (match: LogMatch) => Death | undefined;

export function deathReader({ ignored }: StoredLogPatterns): DeathReader {
  const ignoredLogPatterns = ignored.map(compiled);
  return ({ text, before, after }) => {
    const isLastLine = isLine(text, 'lastLine');
    const status = isLastLine ? { code: 1, signal: null } : statusOfChild(text);
    if (status !== undefined) {
      const exit = { node: '', ...status, tail: [...sinceLastExit(before), ...(isLastLine ? [text] : [])].join('\n') };
      // Whatever has kept the node alive may well count on restarting its workers.
      const {
        isCrash,
        line = text,
        ...note
      } = describeExit(exit, { ignoredLogPatterns, countsOnRestarts: isLastLine });
      return isCrash ? { ...note, text: line } : undefined;
    }
    const reason = isLine(text, 'heading') ? `${text} ${after[0] ?? ''}` : text;
    const mayHaveSurvived = isLine(text, 'threadDeath') || wasRecovered([text, ...after]);
    return { text: mayHaveSurvived ? reason : text, mayHaveSurvived, ...pleaOf({ reason, own: [reason] }) };
  };
}

function statusOfChild(line: string): { code: number | null; signal: string | null } | undefined {
  const status = patternsOf('childExit')
    .map((pattern) => pattern.exec(line)?.groups)
    .find(Boolean);
  if (status === undefined) return undefined;
  const { code, signal = null } = status;
  return { code: code === undefined ? null : Number(code), signal };
}

/** Earlier lines belong to a process that had ended before this one began. */
function sinceLastExit(lines: readonly string[]): readonly string[] {
  return lines.slice(lines.findLastIndex((line) => /\b(exited|spawned): /.test(line) || isLine(line, 'childExit')) + 1);
}
