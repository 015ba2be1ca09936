/** Reads a command line as a shell would, as far as that is possible without one. */

/** A word with its quoted parts and escaped characters. */
const WORD = /(?:"(?:\\[^]|[^"\\])*"|'[^']*'|\\[^]|[^\s"'\\])+/g;
const QUOTED = /"((?:\\[^]|[^"\\])*)"|'([^']*)'|\\([^])/g;
const ESCAPE_IN_QUOTES = /\\(["\\$`])/g;
/** Operators, expansions, comments, and a quote that is never closed. */
const SYNTAX = /[;&|<>()$`*?~#\n"']/;
const EXPANSION = /(?<!\\)[$`]/;
/** The setting of a variable, or a command that only a shell has. */
const SHELL_START = /^\s*(\w+=|(cd|exec|exit|export|source|\.)\s)/;

export interface Word {
  /** Without its quotes. */
  readonly text: string;
  /** Where it begins in the line. */
  readonly index: number;
}

export function wordsIn(line: string): Word[] {
  return [...line.matchAll(WORD)].map((match) => ({ text: unquoted(match[0]), index: match.index }));
}

function unquoted(word: string): string {
  return word.replace(
    QUOTED,
    (_, double?: string, single?: string, escaped?: string) =>
      double?.replace(ESCAPE_IN_QUOTES, '$1') ?? single ?? escaped ?? '',
  );
}

/** The arguments that run a line. It gets a shell only if it needs one, because an image may have none. */
export function argvOfLine(line: string): [string, ...string[]] {
  const [program, ...args] = wordsIn(line).map(({ text }) => text);
  return program === undefined || needsShell(line) ? ['sh', '-c', line] : [program, ...args];
}

function needsShell(line: string): boolean {
  const expandsInQuotes = [...line.matchAll(QUOTED)].some(([, double = '']) => EXPANSION.test(double));
  return expandsInQuotes || SHELL_START.test(line) || SYNTAX.test(line.replace(QUOTED, ''));
}
