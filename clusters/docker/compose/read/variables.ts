import { homedir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { parseDocument } from 'yaml';
import { isSecretName } from '../../../shared/secret-names.js';
import { secretsIn } from '../../../shared/secret-search.js';
import type { Environment } from '../../engine/address.js';
import { entriesIn, textOf } from './env-file.js';
import { composeFiles } from './files.js';
import type { Profiled } from './project.js';

/** A variable that a project takes from the environment or from `.env`. */
export interface Variable {
  readonly name: string;
  /** Every use has a default, so it may stay unset. */
  readonly hasDefault: boolean;
  /** It is used as `${NAME:?}`, so Compose refuses the project without it. */
  readonly isRequired: boolean;
  /** It has the name of a password, or stands where one does. */
  readonly isSecret: boolean;
  /** The services that use it. Empty if only a network, volume, config or secret does. */
  readonly services: readonly string[];
}

export interface Inputs {
  readonly variables: readonly Variable[];
  /** The absolute paths of the compose files, with the override file and those of `include` and `extends`. */
  readonly files: readonly string[];
  /** The absolute paths of `.env` and of every `env_file`, whether they exist or not. `.env` comes first. */
  readonly envFiles: readonly { readonly path: string; readonly isRequired: boolean }[];
  /** An `env_file` names `.env`, so that the project needs the file itself and not only its variables. */
  readonly readsDotenv: boolean;
  /** The absolute paths of bind mounts, and of the files of configs and secrets. */
  readonly mounts: readonly { readonly path: string; readonly isSecret: boolean }[];
  /** The services whose images are built. */
  readonly builds: readonly string[];
  /** The services that run only with a profile, each with its image and its first profile. */
  readonly profiled: readonly Profiled[];
}

interface Use extends Omit<Variable, 'services'> {
  readonly service: string | undefined;
}

const REFERENCE = /\$\$|\$\{([A-Za-z_]\w*)(:?[-+?])?|\$([A-Za-z_]\w*)/g;
const MARK = 'faultlinevariable';

/**
 * Lists what a project reads. It does not run Compose, so it also works if variables or files are missing. The
 * variables in paths take these values, or else their defaults.
 */
export function inputsOf(named: readonly string[], values: Environment = {}): Inputs {
  const files = new Set(composeFiles(named));
  const [first = '.'] = files;
  const dotenv = join(dirname(first), '.env');
  const envFiles = new Map<string, boolean>();
  const mounts: { path: string; isSecret: boolean }[] = [];
  const builds = new Set<string>();
  const profiled: Profiled[] = [];
  const uses: Use[] = [];
  const heirs = new Map<string, unknown>();
  // The paths in an override file start at the project's folder, and those in an included file at its own.
  const folders = new Map([...files].map((file) => [file, dirname(first)]));
  // The loop also visits the files that it adds.
  for (const file of files) {
    const pathsIn = (value: unknown): string[] =>
      [value].flat().flatMap((path) => {
        const plain = typeof path === 'string' ? expanded(path, values) : '$';
        return plain.includes('$')
          ? []
          : resolve(folders.get(file) ?? dirname(file), plain.replace(/^~(?=\/)/, homedir()));
      });
    const { services, ...rest } = parsed(file);
    uses.push(...usesIn({ ...rest, ...withoutExtensions(rest) }, '', undefined));
    for (const { environment } of [rest.secrets, rest.configs].flatMap((each) => Object.values(map(each)).map(map)))
      if (typeof environment === 'string') uses.push(...usesIn(`\${${environment}}`, 'secret', undefined));
    for (const kind of ['secrets', 'configs'])
      for (const path of pathsIn(Object.values(map(rest[kind])).map((each) => map(each).file)))
        mounts.push({ path, isSecret: kind === 'secrets' });
    for (const entry of [rest.include].flat()) {
      for (const path of pathsIn(map(entry).path ?? entry)) files.add(path);
      for (const path of pathsIn(map(entry).env_file)) envFiles.set(path, true);
    }
    for (const [name, definition] of Object.entries(map(services))) {
      const service = map(definition);
      uses.push(...usesIn({ ...service, environment: spelledOut(service.environment) }, '', name));
      if (service.build !== undefined) builds.add(name);
      const [profile, image] = [[service.profiles].flat()[0], service.image];
      if (typeof profile === 'string' && typeof image === 'string') profiled.push({ name, image, profile });
      for (const path of pathsIn([service.volumes].flat().map(bindSource))) mounts.push({ path, isSecret: false });
      heirs.set(name, map(service.extends).service ?? service.extends ?? heirs.get(name));
      for (const path of pathsIn(map(service.extends).file)) files.add(path);
      for (const entry of [service.env_file].flat())
        for (const path of pathsIn(map(entry).path ?? entry))
          envFiles.set(path, envFiles.get(path) === true || map(entry).required !== false);
    }
  }
  for (const [service, base] of [...heirs].reverse())
    uses.push(...uses.flatMap((use) => (base !== undefined && use.service === base ? { ...use, service } : [])));
  return {
    variables: [...new Set(uses.map(({ name }) => name))].map((name) => merged(name, uses)),
    files: [...files],
    envFiles: [...new Map([[dotenv, false], ...envFiles])].map(([path, isRequired]) => ({ path, isRequired })),
    readsDotenv: envFiles.has(dotenv),
    mounts,
    builds: [...builds],
    profiled,
  };
}

/** The values that Compose finds for a project's variables. */
export function valuesOf({ envFiles }: Inputs, env: Environment): Environment {
  const entries = entriesIn(textOf(envFiles[0]?.path ?? ''));
  return { ...Object.fromEntries(entries.map(({ key, value }) => [key, value])), ...env };
}

/** The passwords in a project's variables and their defaults. Nothing may mark them where they are inserted. */
export function passwordsOf(inputs: Inputs, env: Environment): string[] {
  const values = valuesOf(inputs, env);
  const defaults = inputs.files.flatMap((file) => [...textOf(file).matchAll(/\$\{(\w+):?-([^${}\n]+)\}/g)]);
  return inputs.variables
    .filter(({ isSecret }) => isSecret)
    .map(({ name }) => values[name] || (defaults.find((match) => match[1] === name)?.[2] ?? ''))
    .flatMap((value) => (/^\w[\w+]*:\/\//.test(value) ? secretsIn(value) : value));
}

function expanded(path: string, values: Environment): string {
  return path.replace(
    /\$\{(\w+)(?::?-([^${}]*)|:?\?[^}]*)?\}|\$(\w+)/g,
    (all, name?: string, fallback?: string, bare?: string) => values[name ?? bare ?? ''] || (fallback ?? all),
  );
}

function bindSource(volume: unknown): unknown {
  if (typeof volume === 'string') return /^((\$\{\w+:?-)?[./].*?):\//.exec(volume)?.[1];
  return map(volume).type === 'bind' ? map(volume).source : undefined;
}

function merged(name: string, all: readonly Use[]): Variable {
  const uses = all.filter((use) => use.name === name);
  return {
    name,
    hasDefault: uses.every(({ hasDefault }) => hasDefault),
    isRequired: uses.some(({ isRequired }) => isRequired),
    isSecret: uses.some(({ isSecret }) => isSecret),
    services: [...new Set(uses.flatMap(({ service }) => service ?? []))],
  };
}

/** Returns as much as can be read. Reporting mistakes is left to Compose. */
function parsed(file: string): Record<string, unknown> {
  try {
    const document = parseDocument(textOf(file), { merge: true, logLevel: 'silent', uniqueKeys: false });
    // JSON refuses an alias that contains itself.
    return map(JSON.parse(JSON.stringify(document.toJS({ maxAliasCount: 10_000 }))));
  } catch {
    return {};
  }
}

function map(value: unknown): Record<string, unknown> {
  return typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : {};
}

/** What an extension holds counts in the services that refer to it. */
function withoutExtensions(top: object): object {
  return Object.fromEntries(Object.keys(top).flatMap((key) => (key.startsWith('x-') ? [[key, null]] : [])));
}

/** An entry without a value takes that of the variable with its name. */
function spelledOut(environment: unknown): unknown {
  return Array.isArray(environment)
    ? environment.map((entry: unknown) => (typeof entry === 'string' ? entry.replace(/^\w+$/, '$&=${$&}') : entry))
    : Object.fromEntries(Object.entries(map(environment)).map(([key, value]) => [key, value ?? `\${${key}}`]));
}

/** Whether a `$name` after this character may be the rest of a password such as pa$sword, and must not be printed. */
export function isPartOfPassword(name: string, before = ' '): boolean {
  return /[^\s:='"]/.test(before) || !(isSecretName(name) || /^[A-Z_]+$/.test(name));
}

function usesIn(value: unknown, key: string, service: string | undefined): Use[] {
  if (Array.isArray(value))
    return value.flatMap((item: unknown, i) => {
      const [, name, text] = (typeof item === 'string' && /^([\w.-]+)=(.*)/s.exec(item)) || [];
      const flag = /^--.*/.exec(String(value[i - 1]))?.[0];
      return usesIn(text ?? item, name ?? flag ?? '', service);
    });
  if (typeof value !== 'string') return Object.entries(map(value)).flatMap(([k, item]) => usesIn(item, k, service));
  return [...value.matchAll(REFERENCE)].flatMap(({ 0: text, 1: braced, 2: operator = '', 3: bare, index }) => {
    const name = braced ?? bare;
    if (name === undefined) return [];
    const after = value.slice(index + text.length).replace(braced === undefined ? '' : /^[^}]*\}/, '');
    const marked = value.slice(0, index).replace(/\$\{[^}]*\}/g, 'x') + MARK + after;
    const isPassword = isSecretName(key) || secretsIn(marked).some((secret) => secret.includes(MARK));
    if (isPassword && bare !== undefined && isPartOfPassword(bare, value[index - 1])) return [];
    const isSecret = isPassword || isSecretName(name) || /(^|_)(DSN|(DATABASE|DB|REDIS|AMQP)_UR[LI])$/.test(name);
    return { name, hasDefault: /[-+]/.test(operator), isRequired: operator.endsWith('?'), isSecret, service };
  });
}
