import { homedir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { isSecretName, secretsIn } from '../../../../src/internal.js';
import type { Environment } from '../../engine/address.js';
import { textOf, valuesIn } from './env-file.js';
import { resolvedValuesIn } from './env-values.js';
import { composeFiles } from './files.js';
import type { Profiled } from './project.js';
import { yaml } from './packages.js';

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
  readonly isDotenvAnEnvFile: boolean;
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

/** `$$`, or a variable: `${NAME` with its operator, or `$NAME`. */
const REFERENCE = /\$\$|\$\{([A-Za-z_]\w*)(:?[-+?])?|\$([A-Za-z_]\w*)/g;
/** A whole variable. Captures the name and the default of `${NAME:-default}`, or the name of `$NAME`. */
const EXPANSION = /\$\{(\w+)(?::?-([^${}]*)|:?\?[^}]*)?\}|\$(\w+)/g;
const WITH_DEFAULT = /\$\{(\w+):?-([^${}\n]+)\}/g;
const IN_BRACES = /\$\{[^}]*\}/g;
const UP_TO_BRACE = /^[^}]*\}/;
/** The path on the host in `./conf:/etc/db` or `${DIR:-./conf}:/etc/db`. */
const BIND_SOURCE = /^((\$\{\w+:?-)?[./].*?):\//;
const HOME = /^~(?=\/)/;
const URL_SCHEME = /^\w[\w+]*:\/\//;
/** An item of a list, such as `PGPORT=5433`. */
const SETTING = /^([\w.-]+)=(.*)/s;
const LONG_OPTION = /^--.*/;
/** Variables that hold an address together with its login. */
const CONNECTION_STRING = /(^|_)(DSN|(DATABASE|DB|REDIS|AMQP)_UR[LI])$/;
/** Stands in for a variable, to find out whether that has the place of a password. */
const MARK = 'faultlinevariable';

/**
 * Lists what a project reads. It does not run Compose, so it also works if variables or files are missing. The
 * variables in paths take these values, or else their defaults.
 */
export function inputsOf(named: readonly string[], values: Environment = {}): Inputs {
  const topFiles = composeFiles(named);
  const projectFolder = dirname(topFiles[0] ?? '.');
  const reader = new InputReader(topFiles, values);
  // The loop also visits the files that it adds.
  for (const file of reader.files) {
    // The paths in an override file start at the project's folder, and those in an included file at its own.
    reader.read(file, topFiles.includes(file) ? projectFolder : dirname(file));
  }
  return reader.result(join(projectFolder, '.env'));
}

/** Collects the inputs of a project, one compose file after another. */
class InputReader {
  /** Grows by the files of `include` and `extends`. */
  readonly files: Set<string>;
  /** For each path, whether it must exist. */
  readonly #envFiles = new Map<string, boolean>();
  readonly #mounts: { path: string; isSecret: boolean }[] = [];
  readonly #builds = new Set<string>();
  readonly #profiled: Profiled[] = [];
  readonly #uses: Use[] = [];
  /** For each service, the one that it extends. */
  readonly #bases = new Map<string, unknown>();

  constructor(
    files: readonly string[],
    private readonly values: Environment,
  ) {
    this.files = new Set(files);
  }

  /** `folder` is where the file's relative paths start. */
  read(file: string, folder: string): void {
    const { services, ...rest } = parsed(file);
    this.#uses.push(...usesIn({ ...rest, ...withoutExtensions(rest) }, '', undefined));
    this.#readResources(rest.secrets, true, folder);
    this.#readResources(rest.configs, false, folder);
    for (const entry of [rest.include].flat()) this.#readInclude(entry, folder);
    for (const [name, service] of Object.entries(map(services))) this.#readService(name, map(service), folder);
  }

  result(dotenv: string): Inputs {
    const uses = this.#withInheritedUses();
    const envFiles = new Map([[dotenv, false], ...this.#envFiles]);
    return {
      variables: [...new Set(uses.map(({ name }) => name))].map((name) => merged(name, uses)),
      files: [...this.files],
      envFiles: [...envFiles].map(([path, isRequired]) => ({ path, isRequired })),
      isDotenvAnEnvFile: this.#envFiles.has(dotenv),
      mounts: this.#mounts,
      builds: [...this.#builds],
      profiled: this.#profiled,
    };
  }

  /** A secret or a config takes its content from a variable or a file. Either kind of variable counts as secret. */
  #readResources(resources: unknown, isSecret: boolean, folder: string): void {
    for (const { environment, file } of Object.values(map(resources)).map(map)) {
      if (typeof environment === 'string') this.#uses.push(...usesIn(`\${${environment}}`, 'secret', undefined));
      for (const path of this.#pathsIn([file], folder)) this.#mounts.push({ path, isSecret });
    }
  }

  #readInclude(entry: unknown, folder: string): void {
    for (const path of this.#pathsIn(map(entry).path ?? entry, folder)) this.files.add(path);
    for (const path of this.#pathsIn(map(entry).env_file, folder)) this.#envFiles.set(path, true);
  }

  #readService(name: string, service: Record<string, unknown>, folder: string): void {
    this.#uses.push(...usesIn({ ...service, environment: spelledOut(service.environment) }, '', name));
    if (service.build !== undefined) this.#builds.add(name);
    const { image } = service;
    const [profile] = [service.profiles].flat();
    if (typeof profile === 'string' && typeof image === 'string') this.#profiled.push({ name, image, profile });
    const sources = [service.volumes].flat().map(bindSource);
    for (const path of this.#pathsIn(sources, folder)) this.#mounts.push({ path, isSecret: false });
    this.#bases.set(name, map(service.extends).service ?? service.extends ?? this.#bases.get(name));
    for (const path of this.#pathsIn(map(service.extends).file, folder)) this.files.add(path);
    for (const entry of [service.env_file].flat()) this.#readEnvFile(entry, folder);
  }

  #readEnvFile(entry: unknown, folder: string): void {
    const isRequired = map(entry).required !== false;
    for (const path of this.#pathsIn(map(entry).path ?? entry, folder))
      this.#envFiles.set(path, isRequired || this.#envFiles.get(path) === true);
  }

  /** Resolves a path or a list of paths. It skips those with a variable that has no value. */
  #pathsIn(value: unknown, folder: string): string[] {
    return [value]
      .flat()
      .filter((path) => typeof path === 'string')
      .map((path) => expanded(path, this.values))
      .filter((path) => !path.includes('$'))
      .map((path) => resolve(folder, path.replace(HOME, homedir())));
  }

  /** A service also uses the variables of the one that it extends. Those of other files are read last, so go first. */
  #withInheritedUses(): Use[] {
    const uses = [...this.#uses];
    for (const [service, base] of [...this.#bases].reverse()) {
      if (base === undefined) continue;
      const ofBase = uses.filter((use) => use.service === base);
      uses.push(...ofBase.map((use) => ({ ...use, service })));
    }
    return uses;
  }
}

/** The values that Compose finds for a project's variables. */
export function valuesOf({ envFiles }: Inputs, env: Environment): Environment {
  return { ...Object.fromEntries(resolvedValuesIn(textOf(envFiles[0]?.path ?? ''), env)), ...env };
}

/** The passwords in a project's variables and their defaults. Nothing may mark them where they are inserted. */
export function passwordsOf(inputs: Inputs, env: Environment): string[] {
  const values = valuesOf(inputs, env);
  // An error of Compose may quote a value as it is written.
  const written = valuesIn(inputs.envFiles[0]?.path ?? '');
  const defaults = inputs.files.flatMap((file) => [...textOf(file).matchAll(WITH_DEFAULT)]);
  return inputs.variables
    .filter(({ isSecret }) => isSecret)
    .flatMap(({ name }) => {
      const value = values[name] || (defaults.find((match) => match[1] === name)?.[2] ?? '');
      return [...new Set([value, (env[name] ?? written.get(name)) || value])];
    })
    .flatMap((value) => (URL_SCHEME.test(value) ? secretsIn(value) : value));
}

function expanded(path: string, values: Environment): string {
  return path.replace(
    EXPANSION,
    (all, name?: string, fallback?: string, bare?: string) => values[name ?? bare ?? ''] || (fallback ?? all),
  );
}

function bindSource(volume: unknown): unknown {
  if (typeof volume === 'string') return BIND_SOURCE.exec(volume)?.[1];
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
    const document = yaml().parseDocument(textOf(file), { merge: true, logLevel: 'silent', uniqueKeys: false });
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

/** The variables in any part of a compose file. `key` is the name under which that part stands. */
function usesIn(value: unknown, key: string, service: string | undefined): Use[] {
  if (typeof value === 'string') return usesInText(value, key, service);
  if (Array.isArray(value)) return value.flatMap((item: unknown, i) => usesInItem(item, value[i - 1], service));
  return Object.entries(map(value)).flatMap(([name, member]) => usesIn(member, name, service));
}

/** An item of a list has a name if it is a setting, or if it follows an option such as `--password`. */
function usesInItem(item: unknown, previous: unknown, service: string | undefined): Use[] {
  const setting = typeof item === 'string' ? SETTING.exec(item) : null;
  if (setting !== null) return usesIn(setting[2], setting[1] ?? '', service);
  return usesIn(item, LONG_OPTION.exec(String(previous))?.[0] ?? '', service);
}

function usesInText(text: string, key: string, service: string | undefined): Use[] {
  const uses: Use[] = [];
  for (const reference of text.matchAll(REFERENCE)) {
    const [, braced, operator = '', bare] = reference;
    const name = braced ?? bare;
    if (name === undefined) continue;
    const isPassword = isSecretName(key) || hasPlaceOfPassword(text, reference);
    if (isPassword && bare !== undefined && isPartOfPassword(bare, text[reference.index - 1])) continue;
    const isSecret = isPassword || isSecretName(name) || CONNECTION_STRING.test(name);
    uses.push({ name, hasDefault: /[-+]/.test(operator), isRequired: operator.endsWith('?'), isSecret, service });
  }
  return uses;
}

/** Whether a match of REFERENCE stands where a password would, as in `postgres://app:${LOGIN}@db`. */
function hasPlaceOfPassword(text: string, { 0: match, 1: braced, index }: RegExpExecArray): boolean {
  const before = text.slice(0, index).replace(IN_BRACES, 'x');
  const rest = text.slice(index + match.length);
  const after = braced === undefined ? rest : rest.replace(UP_TO_BRACE, '');
  return secretsIn(before + MARK + after).some((secret) => secret.includes(MARK));
}
