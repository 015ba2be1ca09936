const CODES = { bold: '1', dim: '2', red: '31', green: '32', yellow: '33', cyan: '36' } as const;

/** Emphasis that never carries meaning alone: without color the words say the same. */
export type Style = keyof typeof CODES;

/** Puts text in a style. */
export type Paint = (style: Style, text: string) => string;

/** A painter that emits ANSI (ECMA-48 SGR) sequences, or leaves text as it is. */
export function painter(color: boolean): Paint {
  return (style, text) => (color && text !== '' ? `\u001b[${CODES[style]}m${text}\u001b[0m` : text);
}

type Environment = Readonly<Record<string, string | undefined>>;

/**
 * Whether to write in color: FORCE_COLOR says yes (0 or false: no) also where there is no terminal, then NO_COLOR says
 * no, then it is as the terminal can.
 */
export function wantsColor(environment: Environment, terminal: boolean): boolean {
  const forced = environment['FORCE_COLOR'];
  if (forced !== undefined) return forced !== '0' && forced !== 'false';
  return (environment['NO_COLOR'] ?? '') === '' && isLive(environment, terminal);
}

/** Whether lines can be drawn again: not on a terminal that moves no cursor. */
export function isLive(environment: Environment, terminal: boolean): boolean {
  return terminal && environment['TERM'] !== 'dumb';
}
