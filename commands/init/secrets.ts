import { isUtf8 } from 'node:buffer';
import { readFileSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { composeInputs, envFileValues } from '../../runner/registry/built-ins.js';
import { isInside, relativePath } from '../../runner/shared/paths.js';

/** Whether a fresh clone has a file. A `new` one is neither committed nor ignored. */
export type GitState = 'tracked' | 'new' | 'ignored';

/** Something that a project needs and that a CI job gets from a secret. It never holds a value. */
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
export const OF_THE_MACHINE = /^(HOME|PWD|PATH|USER|LOGNAME|SHELL|HOSTNAME|TMPDIR|CI|DOCKER_HOST)$/;
/** Compose itself reads this from `.env`, and starts other services without it. */
const PROFILES = { name: 'COMPOSE_PROFILES', hasDefault: true, isSecret: false, services: [] };
/** The size of GitHub's largest secret. */
const MAX_BYTES = 48 * 1024;
/** `$NAME` or `${NAME`, in an env file. */
const REFERENCE = /\$\{?(\w+)/g;

type Inputs = ReturnType<typeof composeInputs>;
type Variable = Omit<Inputs['variables'][number], 'isRequired'>;

/** Finds what the projects need beyond the repository. Each project is a list of compose files. */
export function jobInputs(projects: readonly (readonly string[])[], stateOf: (path: string) => GitState): JobInputs {
  const needs = new JobNeeds(stateOf);
  for (const project of projects) needs.addProject(composeInputs(project));
  return needs.result();
}

/** The secret from which a job writes a file. */
export function fileSecret(file: string): Secret {
  return { name: `FILE_${file.toUpperCase()}`.replace(/[^A-Z\d]+/g, '_'), file, isPassword: true, services: [] };
}

/** Collects what a fresh clone lacks, project by project. */
class JobNeeds {
  readonly #secrets = new Map<string, Secret>();
  readonly #toCommit = new Set<string>();
  readonly #builds = new Set<string>();
  readonly #warnings = new Set<string>();

  constructor(private readonly gitStateOf: (path: string) => GitState) {}

  addProject(inputs: Inputs): void {
    for (const service of inputs.builds) this.#builds.add(service);
    for (const path of inputs.files) this.#addComposeFile(path);
    // The variables of `.env` can come from secrets. The file itself is needed only if an env_file names it.
    const [_dotenv, ...otherEnvFiles] = inputs.envFiles;
    const envFiles = inputs.isDotenvAnEnvFile ? inputs.envFiles : otherEnvFiles;
    for (const file of envFiles) this.#addEnvFile(file);
    for (const mount of inputs.mounts) this.#addMount(mount);
    this.#addVariables(inputs);
  }

  result(): JobInputs {
    return {
      secrets: [...this.#secrets.values()],
      toCommit: [...this.#toCommit],
      builds: [...this.#builds],
      warnings: [...this.#warnings],
    };
  }

  #addComposeFile(path: string): void {
    const state = this.#stateOf(path);
    if (state === 'new') this.#toCommit.add(shown(path));
    else if (state !== 'tracked') this.#warnOf(path, 'commit it if the test depends on it.');
  }

  #addEnvFile({ path, isRequired }: Inputs['envFiles'][number]): void {
    if (this.#stateOf(path) === 'tracked') return;
    if (isRequired || bytesOf(path) !== undefined) this.#addSecretFile(path);
  }

  #addMount({ path, isSecret }: Inputs['mounts'][number]): void {
    const state = this.#stateOf(path);
    if (state === 'tracked') return;
    if (isSecret) return this.#addSecretFile(path);
    // A missing or ignored folder holds data, which a test does not use. Paths elsewhere belong to the machine.
    const stats = statSync(path, { throwIfNoEntry: false });
    if (stats === undefined || state === 'outside') return;
    if (stats.isFile()) {
      if (state === 'ignored') this.#addSecretFile(path);
      else this.#toCommit.add(shown(path));
    } else if (state === 'new') {
      this.#warnOf(path, 'it is not committed. That is fine only if the folder holds data.');
    }
  }

  /** Lets the job write the file from a secret, or warns that it cannot. */
  #addSecretFile(path: string): void {
    if (this.#stateOf(path) === 'outside')
      return this.#warnOf(path, 'it is outside the repository. Add a step that creates it.');
    const bytes = bytesOf(path) ?? Buffer.alloc(0);
    if (!isUtf8(bytes) || bytes.length > MAX_BYTES)
      return this.#warnOf(
        path,
        'it is not committed, and too large or binary for a secret. Add a step that creates it.',
      );
    const file = shown(path);
    if ([...this.#secrets.values()].some((secret) => secret.file === file)) return;
    const secret = fileSecret(file);
    let { name } = secret;
    while (this.#secrets.has(name)) name += '_2';
    this.#secrets.set(name, { ...secret, name });
  }

  #addVariables({ variables, envFiles: [dotenv, ...otherEnvFiles], isDotenvAnEnvFile }: Inputs): void {
    const localValues = withoutReminders(envFileValues(dotenv?.path ?? ''));
    const jobHasDotenv = dotenv !== undefined && (isDotenvAnEnvFile || this.#stateOf(dotenv.path) === 'tracked');
    const isDotenvMissing = bytesOf(dotenv?.path) === undefined;
    const comesWithDotenv = (name: string): boolean => {
      if (!jobHasDotenv) return false;
      // An empty value in a committed file is a blank that is filled in elsewhere.
      if (localValues.get(name) === '') return isDotenvAnEnvFile;
      // If the job gets a `.env` that is not here, it may hold any variable.
      return localValues.has(name) || isDotenvMissing;
    };
    const referenced = otherEnvFiles.flatMap(({ path }) => variablesReferencedIn(path));
    for (const variable of [...variables, PROFILES, ...referenced]) {
      const { name, isSecret, services } = variable;
      if (OF_THE_MACHINE.test(name) || this.#secrets.has(name)) continue;
      if (needsValue(variable, localValues.get(name)) && !comesWithDotenv(name))
        this.#secrets.set(name, { name, isPassword: isSecret, services });
    }
  }

  #stateOf(path: string): GitState | 'outside' {
    return isInside('.', path) ? this.gitStateOf(path) : 'outside';
  }

  #warnOf(path: string, why: string): void {
    this.#warnings.add(`the job will not have ${shown(path)}: ${why}`);
  }
}

/** Compose takes the comment in `PASSWORD= # fill in` for the value, but its author has left a blank. */
function withoutReminders(values: ReadonlyMap<string, string>): ReadonlyMap<string, string> {
  return new Map(values.entries().map(([name, value]) => [name, value.startsWith('# ') ? '' : value]));
}

/** Whether the job must give a variable a value. `local` is its value in the user's `.env`. */
function needsValue({ hasDefault, isSecret }: Variable, local: string | undefined): boolean {
  if (local !== undefined && local !== '') return true;
  if (hasDefault) return false;
  // No secret can be empty, so a variable that is empty on purpose gets none. An empty password is never on purpose.
  return local === undefined || isSecret;
}

/** These count as having a default, so they become secrets only if the user's `.env` sets them. */
function variablesReferencedIn(envFile: string): readonly Variable[] {
  const references = String(bytesOf(envFile) ?? '').matchAll(REFERENCE);
  return [...references].map(([, name = '']) => ({ name, hasDefault: true, isSecret: true, services: [] }));
}

function bytesOf(path: string | undefined): Buffer | undefined {
  try {
    return readFileSync(path ?? '');
  } catch {
    return undefined;
  }
}

const shown = (path: string): string => (isInside('.', path) ? relativePath('.', path) : resolve(path));
