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
