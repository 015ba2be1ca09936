/** The variables that an application gets from its environment and from its `.env` files. */
import { isAbsolute, join, normalize, resolve } from 'node:path';
import { parseEnv } from 'node:util';
import { simpleCommandsIn } from '../../src/internal.js';
import { textOf } from '../docker/compose/read/env-file.js';

export const ENVIRONMENT = 'the environment';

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
export const NAMED_FILE = /(?:--env-file(?:-if-exists)?[ =]|dotenv -e )["']?([^\s"';&|]+)/g;
/** `$NAME`, `${NAME}` or `${NAME:-default}`. */
const REFERENCE = /\$(?:(\w+)|\{(\w+)(?::?-([^}]*))?\})/g;
/** A reference without a default. */
const REQUIRED = /\$(?:([A-Za-z_]\w*)|\{([A-Za-z_]\w*)(?=\}|:?\?))/g;
/** `NAME=value`, unless the value is that of the same variable. */
const ASSIGNMENT = /(?<![\w-])(\w+)=(?!"?\$\{?\1\b)/g;
/** These repeat the command line or describe the machine. */
const NOT_SETTINGS = /^(npm_|FAULTLINE_|SUDO_|CI_|GITHUB_|(no|https?|all)_proxy$|_$)/i;

export function ownVariables(): Variables {
  return Object.fromEntries(Object.entries(process.env).flatMap(([name, value]) => (value ? [[name, value]] : [])));
}

export function explicitSettings(startEnv: Variables = {}): readonly Setting[] {
  return Object.entries(startEnv).map(([name, value]) => ({ name, value, source: 'startEnv', isExplicit: true }));
}

export function isUsersOwn({ name }: Setting): boolean {
  return !NOT_SETTINGS.test(name);
}

/** The last setting of each name. */
export function byName<T extends Setting>(settings: readonly T[]): ReadonlyMap<string, T> {
  return new Map(settings.map((setting) => [setting.name, setting]));
}

/** The settings that these commands probably see, with the one that wins last. Empty values are left out. */
export function settingsFor(
  lines: readonly string[],
  folder: string,
  environment: Variables,
  startEnv: Variables = {},
): readonly Setting[] {
  const mode = startEnv['NODE_ENV'] ?? environment['NODE_ENV'] ?? 'development';
  // A usual file that a later command reads again must not overrule a file that an earlier one has named.
  const files = lines.flatMap((line) => [...new Set(filesFor(line, mode))]);
  const raw = files.flatMap((source) => settingsIn(textOf(resolve(folder, source)), source));
  const inFiles = raw.map((setting) => ({ ...setting, value: expanded(setting, raw, environment) }));
  const inherited = Object.entries(environment).map(([name, value]) => ({ name, value, source: ENVIRONMENT }));
  return [...inFiles, ...inherited].filter(({ name, value }) => name !== '' && value !== '');
}

/** What a command line takes from outside. The paths of files are relative to `folder`. */
export function commandInputs(line: string, folder: string) {
  const assigned = [...line.matchAll(ASSIGNMENT)].map(([, name]) => name);
  const required = [...line.matchAll(REQUIRED)].map(([, bare, braced]) => bare ?? braced ?? '');
  const files = [...new Set(filesFor(line, 'development'))];
  const named = [...line.matchAll(NAMED_FILE)].map(([, file = '']) => normalize(file));
  return {
    /** The variables for which it has no value of its own. */
    references: required.filter((name) => !assigned.includes(name)),
    namedFiles: files.filter((file) => named.some((name) => `/${file}`.endsWith(`/${name}`))),
    /** Those in the files that it may read. */
    settings: settingsFor([line], folder, {}),
  };
}

/** Reads a file by the rules of dotenv, which differ from those of Compose. */
function settingsIn(text: string, source: string): readonly Setting[] {
  // Node.js 20 takes a line that is no setting for the start of the next name.
  const settings = Object.entries(parseEnv(text.replace(/^[ \t]+/gm, '')));
  return settings.map(([key, value = '']) => ({ name: /[\w.-]*$/.exec(key)?.[0] ?? '', value, source }));
}

/** The files that a line may read, with the one that wins last. It may change the folder and `NODE_ENV`. */
function filesFor(line: string, usualMode: string): readonly string[] {
  const files: string[] = [];
  let folder = '.';
  let mode = usualMode;
  for (const command of simpleCommandsIn(line)) {
    const words = command.map(({ text }) => text);
    const pathOf = (path: string): string => (isAbsolute(path) ? path : join(folder, path));
    mode = words.map((word) => /^NODE_ENV=([\w.-]+)$/.exec(word)?.[1]).findLast(Boolean) ?? mode;
    const named = [...words.join(' ').matchAll(NAMED_FILE)].map(([, file = '']) => file);
    files.push(...['.env', `.env.${mode}`, '.env.local', `.env.${mode}.local`, ...named].map(pathOf));
    if (words[0] === 'cd') folder = pathOf(words[1] ?? '.');
  }
  return files;
}

/** A reference to an unknown variable stays, because it may be part of a password. */
function expanded(setting: Setting, all: readonly Setting[], environment: Variables): string {
  // Leaving the setting out ends a cycle of references.
  const others = all.filter((other) => other !== setting);
  return setting.value.replace(REFERENCE, (text, bare?: string, braced?: string, fallback?: string) => {
    const name = bare ?? braced ?? '';
    const referred = others.findLast((other) => other.name === name);
    return environment[name] ?? (referred && expanded(referred, others, environment)) ?? fallback ?? text;
  });
}
