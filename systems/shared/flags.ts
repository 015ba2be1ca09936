import { parseArgs, type ParseArgsConfig } from 'node:util';
import type { z } from 'zod';
import type { Endpoint } from '../../src/internal.js';
import { SERVER_EXIT, ServerError } from './failure.js';

/** The flags that every server program takes. */
export const NODE_FLAGS = {
  id: { type: 'string' },
  client: { type: 'string' },
  peer: { type: 'string' },
  peers: { type: 'string', default: '' },
  data: { type: 'string' },
  'durable-copy': { type: 'string' },
  bug: { type: 'string', multiple: true, default: [] as string[] },
  'exit-with-stdin': { type: 'boolean', default: false },
  help: { type: 'boolean', default: false },
} as const;

/** Splits a command line into flags. Throws ServerError (usage). */
export function readFlags<Flags extends NonNullable<ParseArgsConfig['options']>>(
  argv: readonly string[],
  options: Flags,
): ReturnType<typeof parseArgs<{ args: string[]; options: Flags }>>['values'] {
  try {
    return parseArgs({ args: [...argv], options }).values;
  } catch (error) {
    throw new ServerError(SERVER_EXIT.usage, (error as Error).message);
  }
}

/** Checks and converts the values of flags. Throws ServerError (usage) that names the flag. */
export function checkFlags<T>(schema: z.ZodType<T>, values: Readonly<Record<string, string | boolean | string[]>>): T {
  const result = schema.safeParse(values);
  if (result.success) return result.data;
  const issue = result.error.issues[0];
  const flag = String(issue?.path[0] ?? '');
  const value = values[flag];
  const problem = value === undefined ? ' is missing' : `: "${String(value)}" is invalid: ${issue?.message ?? ''}`;
  throw new ServerError(SERVER_EXIT.usage, `--${flag}${problem} (--help shows all options)`);
}

/** An address as HOST:PORT. */
export function addressText({ host, port }: Endpoint): string {
  return `${host}:${port}`;
}

/** Resolves HOST:PORT or a place name. Returns undefined if `at` is neither. */
export function addressOf(at: string, places: ReadonlyMap<string, Endpoint>): Endpoint | undefined {
  const match = /^(.+):(\d{1,5})$/.exec(at);
  return places.get(at) ?? (match === null ? undefined : { host: match[1] ?? '', port: Number(match[2]) });
}
