/** The variables that an application gets from its environment and from its `.env` files. */
import { resolve } from 'node:path';
import { entriesIn, textOf } from '../docker/compose/read/env-file.js';

export type Variables = Readonly<Record<string, string>>;

export interface Setting {
  readonly name: string;
  readonly value: string;
  /** A file, or "the environment". */
  readonly source: string;
  /** Whether it is certainly for the application. A file or the environment may also serve Compose. */
  readonly isExplicit?: boolean;
}

/** As in `node --env-file=.env.dev` and `dotenv -e .env.dev`. */
const NAMED_FILE = /(?:--env-file(?:-if-exists)?[ =]|dotenv -e )["']?([^\s"';&|]+)/g;
/** `$NAME`, `${NAME}` or `${NAME:-default}`. */
const REFERENCE = /\$(?:(\w+)|\{(\w+)(?::?-([^}]*))?\})/g;

export function ownVariables(): Variables {
  return Object.fromEntries(Object.entries(process.env).flatMap(([name, value]) => (value ? [[name, value]] : [])));
}

/** The settings that these commands probably see, with the one that wins last. Empty values are left out. */
export function settingsFor(lines: readonly string[], folder: string, environment: Variables): readonly Setting[] {
  const mode = environment['NODE_ENV'] ?? 'development';
  const named = lines.flatMap((line) => [...line.matchAll(NAMED_FILE)].map(([, file = '']) => file));
  const files = new Set(['.env', `.env.${mode}`, '.env.local', `.env.${mode}.local`, ...named]);
  const settings: Setting[] = [];
  const valueOf = (name: string): string | undefined =>
    environment[name] ?? settings.findLast((setting) => setting.name === name)?.value;
  for (const source of files) {
    for (const { key, value, isExpanded } of entriesIn(textOf(resolve(folder, source))))
      settings.push({ name: key, value: isExpanded ? expanded(value, valueOf) : value, source });
  }
  for (const [name, value] of Object.entries(environment)) settings.push({ name, value, source: 'the environment' });
  return settings.filter(({ name, value }) => name !== '' && value !== '');
}

/** A reference to an unknown variable stays, because it may be part of a password. */
function expanded(value: string, valueOf: (name: string) => string | undefined): string {
  return value.replace(
    REFERENCE,
    (text, bare?: string, braced?: string, fallback?: string) => valueOf(bare ?? braced ?? '') ?? fallback ?? text,
  );
}
