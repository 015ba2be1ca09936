/**
 * Reads a command line as a shell would, as far as that is possible without one. The package shell-quote would not do:
 * it gives no positions, which are needed to rewrite a word, and takes a line break for a space.
 */

/** A word with its quoted parts and escaped characters. */
const WORD = /(?:"(?:\\[^]|[^"\\])*"|'[^']*'|\\[^]|[^\s"'\\])+/g;
/** A word, or an operator between commands. The `&` of a redirection belongs to its word. */
const TOKEN = /(?:"(?:\\[^]|[^"\\])*"|'[^']*'|\\[^]|[<>]&|&>|[^\s"'\\;&|()])+|([;&|()\n])/g;
const QUOTED = /"((?:\\[^]|[^"\\])*)"|'([^']*)'|\\([^])/g;
const ESCAPE_IN_QUOTES = /\\(["\\$`])/g;
/** Operators, expansions, comments, and a quote that is never closed. */
const SYNTAX = /[;&|<>()$`*?~#\n"']/;
const EXPANSION = /(?<!\\)[$`]/;
/** The setting of a variable, or a command that only a shell has. */
const SHELL_START = /^\s*(\w+=|(cd|exec|exit|export|source|\.)\s)/;
const ENGINE_CALL = /(^|[;&|(\n])\s*(\w+=\S*\s+)*(sudo\s+)?(\S*\/)?(docker|podman)(-compose)?(\s|$)/;

export interface Word {
  /** Without its quotes. */
  readonly text: string;
  /** Where it begins in the line. */
  readonly index: number;
  readonly end: number;
}

export function wordsIn(line: string): Word[] {
  return [...line.matchAll(WORD)].map(wordOf);
}

/** The words of each command in a list or a pipeline. */
export function simpleCommandsIn(line: string): Word[][] {
  const commands: Word[][] = [[]];
  for (const match of line.matchAll(TOKEN)) {
    if (match[1] === undefined) commands.at(-1)?.push(wordOf(match));
    else commands.push([]);
  }
  return commands.filter((words) => words.length > 0);
}

/** Whether a line visibly calls Docker or Podman. This protects nothing, because a script may hide the call. */
export function callsEngine(line: string): boolean {
  return ENGINE_CALL.test(line);
}

function wordOf({ 0: raw, index }: RegExpExecArray): Word {
  return { text: unquoted(raw), index, end: index + raw.length };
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
