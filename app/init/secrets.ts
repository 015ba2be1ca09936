import { isUtf8 } from 'node:buffer';
import { readFileSync, statSync } from 'node:fs';
import { relative, resolve } from 'node:path';
import { composeInputs } from '../registry/built-ins.js';
import { isInside } from '../shared/paths.js';

/** Whether a fresh clone has a file. A `new` one is neither committed nor ignored. */
export type GitState = 'tracked' | 'new' | 'ignored';

/** Something that a compose project needs and that a CI job gets from a secret. It never holds a value. */
export interface Secret {
  readonly name: string;
  /** The file that the job writes from it. Without one, it is a variable of the project. */
  readonly file?: string;
  readonly isPassword: boolean;
  /** The services that use the variable. */
  readonly services: readonly string[];
}

/** What a fresh clone lacks to start a compose project. */
export interface JobInputs {
  readonly secrets: readonly Secret[];
  /** Files of the project that are not committed yet. */
  readonly toCommit: readonly string[];
  /** The services whose images are built. */
  readonly builds: readonly string[];
  readonly warnings: readonly string[];
}

/** The runner has its own, and replacing them would break the job. */
const OF_THE_MACHINE = /^(HOME|PWD|PATH|USER|LOGNAME|SHELL|HOSTNAME|TMPDIR|CI|DOCKER_HOST)$/;
/** Compose itself reads this from `.env`, and starts other services without it. */
const PROFILES = { name: 'COMPOSE_PROFILES', hasDefault: true, isSecret: false, services: [] };
/** The size of GitHub's largest secret. */
const MAX_BYTES = 48 * 1024;

/** Finds what the projects need beyond the repository. Each project is a value of --compose. */
export function jobInputs(projects: readonly (readonly string[])[], stateOf: (path: string) => GitState): JobInputs {
  const secrets = new Map<string, Secret>();
  const [toCommit, builds, warnings] = [new Set<string>(), new Set<string>(), new Set<string>()];
  const state = (path: string) => (isInside('.', path) ? stateOf(path) : 'outside');
  const lacks = (path: string, why: string): void => void warnings.add(`the job will not have ${shown(path)}: ${why}`);
  const fromSecret = (path: string): void => {
    const bytes = bytesOf(path) ?? Buffer.alloc(0);
    const file = shown(path);
    if (state(path) === 'outside') lacks(path, 'it is outside the repository. Add a step that creates it.');
    else if (!isUtf8(bytes) || bytes.length > MAX_BYTES)
      lacks(path, 'it is not committed, and too large or binary for a secret. Add a step that creates it.');
    else if (![...secrets.values()].some((secret) => secret.file === file)) {
      let name = `FILE_${file.toUpperCase()}`.replace(/[^A-Z\d]+/g, '_');
      while (secrets.has(name)) name += '_2';
      secrets.set(name, { name, file, isPassword: true, services: [] });
    }
  };

  for (const project of projects) {
    const inputs = composeInputs(project);
    for (const service of inputs.builds) builds.add(service);
    for (const path of inputs.files) {
      if (state(path) === 'new') toCommit.add(shown(path));
      else if (state(path) !== 'tracked') lacks(path, 'commit it if the test depends on it.');
    }
    const [dotenv, ...others] = inputs.envFiles;
    for (const { path, isRequired } of inputs.readsDotenv ? inputs.envFiles : others)
      if (state(path) !== 'tracked' && (isRequired || bytesOf(path) !== undefined)) fromSecret(path);
    for (const { path, isSecret } of inputs.mounts) {
      if (state(path) === 'tracked') continue;
      // A missing or ignored folder holds data, which the copy does not use. Paths elsewhere belong to the machine.
      const isFile = statSync(path, { throwIfNoEntry: false })?.isFile();
      if (isSecret || (isFile === true && state(path) === 'ignored')) fromSecret(path);
      else if (isFile === true && state(path) === 'new') toCommit.add(shown(path));
      else if (isFile === false && state(path) === 'new')
        lacks(path, 'it is not committed. That is fine only if the folder holds data.');
    }

    const local = namesIn(dotenv?.path);
    const hasDotenv = dotenv !== undefined && (inputs.readsDotenv || state(dotenv.path) === 'tracked');
    const quoted = others
      .flatMap(({ path }) => [...String(bytesOf(path) ?? '').matchAll(/\$\{?(\w+)/g)])
      .map(([, name = '']) => ({ name, hasDefault: true, isSecret: true, services: [] }));
    for (const { name, hasDefault, isSecret, services } of [...inputs.variables, PROFILES, ...quoted]) {
      const isProvided = hasDotenv && (local.has(name) || bytesOf(dotenv.path) === undefined);
      // No secret can be empty. An empty password is a blank that is filled in elsewhere.
      const isNeeded = local.get(name) === 'filled' || (!hasDefault && (isSecret || !local.has(name)));
      const isBlank = local.get(name) === 'empty' && !inputs.readsDotenv;
      if (isNeeded && (!isProvided || isBlank) && !OF_THE_MACHINE.test(name) && !secrets.has(name))
        secrets.set(name, { name, isPassword: isSecret, services });
    }
  }
  return { secrets: [...secrets.values()], toCommit: [...toCommit], builds: [...builds], warnings: [...warnings] };
}

/** The variables that an env file sets. */
export function namesIn(path: string | undefined): ReadonlyMap<string, 'filled' | 'empty'> {
  const lines = String(bytesOf(path) ?? '').matchAll(/^[^\S\n]*(?:export +)?(\w+) *[=:](.*)/gm);
  return new Map(
    [...lines].map(([, name = '', rest = '']) => [name, /^\s*(""|'')?(\s+#.*|\s*)$/.test(rest) ? 'empty' : 'filled']),
  );
}

function bytesOf(path: string | undefined): Buffer | undefined {
  try {
    return readFileSync(path ?? '');
  } catch {
    return undefined;
  }
}

const shown = (path: string): string => (isInside('.', path) ? relative('.', path) : resolve(path));
