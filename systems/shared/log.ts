import type { Machine } from '../../src/internal.js';

/** Writes one line of JSON per event to standard output. */
export interface Log {
  debug(message: string, fields?: Readonly<Record<string, unknown>>): void;
  info(message: string, fields?: Readonly<Record<string, unknown>>): void;
  warn(message: string, fields?: Readonly<Record<string, unknown>>): void;
  error(message: string, fields?: Readonly<Record<string, unknown>>): void;
}

const LEVELS = ['debug', 'info', 'warn', 'error'] as const;
export type LogLevel = (typeof LEVELS)[number];

/** Creates a logger that omits events below the given level. */
export function makeLog(level: LogLevel, node: number, machine: Pick<Machine, 'wallMs' | 'write'>): Log {
  const at =
    (severity: LogLevel) =>
    (message: string, fields: Readonly<Record<string, unknown>> = {}): void => {
      if (LEVELS.indexOf(severity) < LEVELS.indexOf(level)) return;
      const time = new Date(machine.wallMs()).toISOString();
      machine.write(`${JSON.stringify({ time, level: severity, node, message, ...fields })}\n`);
    };
  return { debug: at('debug'), info: at('info'), warn: at('warn'), error: at('error') };
}
