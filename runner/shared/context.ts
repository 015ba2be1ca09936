import { textWidth, type Layout } from './answer.js';
import type { Legacy } from './stalls/succession.js';
import { clip, wrapMessage } from './text.js';
import { isLive, wantsColor } from './style.js';

/** The streams, environment and signal of a command. Tests supply their own. */
export interface CliContext {
  /** Set if this process has replaced one that a native call had blocked. */
  readonly legacy?: Legacy | undefined;
  /** Writes results to standard output. */
  out(text: string): void;
  /** Resolves when standard output has drained. Use it for long output. */
  drained?(): Promise<void>;
  /** Writes messages to standard error. */
  readonly err: (text: string) => void;
  /** Set for a parallel run. It takes the run's latest progress as one line, which then does not go to `err`. */
  readonly progress?: (line: string) => void;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Aborted at the first SIGINT or SIGTERM. */
  readonly signal: AbortSignal;
  /** Declares that the command's work is done and it waits for `signal`, which then does not change its exit code. */
  expectSignal?(): void;
  /** Whether standard error is a terminal. */
  readonly terminal: boolean;
  /** Whether standard output is a terminal. */
  readonly outTerminal?: boolean;
  /** Whether standard input is a terminal. */
  readonly inTerminal?: boolean;
  /** The width of the terminal, or else COLUMNS, or else a default. */
  readonly columns: number;
  readonly stdin: NodeJS.ReadableStream;
  /** How long the command has been running, in milliseconds, if it has its own process. */
  uptimeMs?(): number;
}

/** The width that COLUMNS asks for, if it is a positive whole number. */
export function requestedColumns(environment: CliContext['environment']): number | undefined {
  const text = environment['COLUMNS'] ?? '';
  return /^[1-9]\d*$/.test(text) ? Number(text) : undefined;
}

/** The width for messages. Without a terminal or COLUMNS there is no limit, so that logs can be searched. */
export function messageWidth({ terminal, environment, columns }: CliContext): number {
  return terminal || requestedColumns(environment) !== undefined ? textWidth(columns) : Infinity;
}

/** Writes a message to standard error, wrapped by `wrapMessage`. Adds the final newline if it is missing. */
export function notice(context: CliContext, text: string): void {
  context.err(wrapMessage(text.endsWith('\n') ? text : `${text}\n`, messageWidth(context)));
}

/** Writes one message to standard output, wrapped like a notice. */
export function printLine(context: CliContext, text: string): void {
  context.out(`${wrapMessage(text, messageWidth(context))}\n`);
}

/** The layout of text on standard output, which has no color when it is redirected. */
export function outLayout({ columns, environment, outTerminal = false }: CliContext): Layout {
  return { columns, color: wantsColor(environment, outTerminal) };
}

/** Replaces the progress line on a terminal. An empty string clears it. */
export function showProgress(context: CliContext, text: string): void {
  if (isLive(context.environment, context.terminal)) context.err(`\r${clip(text, context.columns - 1)}\u001b[K`);
}
