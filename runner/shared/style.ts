import { styleText } from 'node:util';

/** A text style. Output must mean the same without it. */
export type Style = 'bold' | 'dim' | 'red' | 'green' | 'yellow' | 'cyan';

/** Applies a style to text. */
export type Paint = (style: Style, text: string) => string;

/** A painter that emits ANSI (ECMA-48 SGR) sequences, or leaves text as it is. */
export function painter(color: boolean): Paint {
  return (style, text) => (color && text !== '' ? styleText(style, text, { validateStream: false }) : text);
}

type Environment = Readonly<Record<string, string | undefined>>;

/**
 * Whether to use color. FORCE_COLOR takes precedence, even without a terminal (0 or false disables color). Otherwise
 * color is used on a capable terminal unless NO_COLOR is set.
 */
export function wantsColor(environment: Environment, terminal: boolean): boolean {
  const forced = environment['FORCE_COLOR'];
  if (forced !== undefined) return forced !== '0' && forced !== 'false';
  return (environment['NO_COLOR'] ?? '') === '' && isLive(environment, terminal);
}

/** Whether the terminal can move its cursor to redraw lines. */
export function isLive(environment: Environment, terminal: boolean): boolean {
  return terminal && environment['TERM'] !== 'dumb';
}
