import { existsSync, lstatSync, readdirSync, statSync } from 'node:fs';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import { isSecretName, spawnSync, type Deployment } from '../../../../src/internal.js';
import { filesOfBuild } from '../read/build-context.js';
import { textOf } from '../read/env-file.js';
import { Mounts } from './mounts.js';
import { unescaped, type Build, type Project, type Service } from '../read/project.js';
import type { UserFile } from './public-copies.js';
import { loadProject } from '../choose/source.js';
import { inputsOf, valuesOf, type Inputs } from '../read/variables.js';

const MAX_FILES = 100;
/** A folder with such an entry holds a database's data or faultline's results, however it is mounted. */
const DATA = /^(PG_VERSION|WiredTiger|ibdata1|appendonlydir|.*\.(aof|rdb|wal)|(index|history)\.ndjson)$/;
/** Hidden files and folders often hold credentials, and an archive is probably an earlier bundle. */
const PRIVATE = /(^|\/)\.(?!\.\/|dockerignore$)|\.zip$/;
/** In an env file, a line with only a name also takes its value from the environment. */
const VARIABLE_OR_BARE_NAME = /(?<=\$\{?)\w+|^\w+$/gm;

/** The files and variables from which a private copy is made, and in `lacking` whatever else it needs. */
export async function ingredientsOf(deployment: Deployment, signal: AbortSignal) {
  const { project, needs, layout } = await loadProject({ ...deployment, pull: 'never' }, signal);
  const nodes = layout.nodes.map(({ service }) => service);
  return ingredientsIn(deployment, project, [...needs.keys()], nodes);
}

export function ingredientsIn(deployment: Deployment, project: Project, started: string[], nodes: string[]) {
  const { compose: named = [], isApplication = false } = deployment;
  const inputs = inputsOf(named, valuesOf(inputsOf(named), process.env));
  const envFiles = [...inputs.envFiles.map(({ path }) => path), ...inputs.files.map((path) => join(path, '../.env'))];
  const data = dataFolders(project, (name) => nodes.includes(name) || !started.includes(name));
  const list = new FileList(project, inputs.files, envFiles, data, isApplication);
  for (const name of started) list.addService(name);
  const passed = started.flatMap((name) => Object.keys(project.file.services[name]?.environment ?? {}));
  return { files: list.files, used: usedVariables(inputs, envFiles), passed, lacking: list.lacking };
}

/** The variables that Compose reads for the project, and those of our environment that an env file refers to. */
function usedVariables({ variables }: Inputs, envFiles: readonly string[]): string[] {
  const referred = envFiles.flatMap((path) => textOf(path).match(VARIABLE_OR_BARE_NAME) ?? []);
  return [
    'COMPOSE_PROFILES',
    'COMPOSE_PROJECT_NAME',
    ...variables.map(({ name }) => name),
    ...referred.filter((name) => name in process.env),
  ];
}

function dataFolders(project: Project, mayHaveData: (service: string) => boolean): string[] {
  const mounts = new Mounts(project, Object.keys(project.file.services).filter(mayHaveData));
  for (const [name, service] of Object.entries(project.file.services)) mounts.of(name, service);
  return [...mounts.emptied].map((path) => resolve(project.directory, unescaped(path)));
}

/** Collects the files of a project, and says in `lacking` what it had to leave out. */
class FileList {
  readonly files: UserFile[];
  readonly lacking: string[] = [];
  /** The text of the compose and env files. */
  readonly #written: string;

  /** `data` are the folders that a copy replaces with empty volumes. */
  constructor(
    private readonly project: Project,
    private readonly composeFiles: readonly string[],
    envFiles: readonly string[],
    private readonly data: readonly string[],
    private readonly isApplication: boolean,
  ) {
    this.files = [
      ...composeFiles.map((path) => ({ path, kind: 'compose' as const })),
      ...envFiles.filter((path) => existsSync(path)).map((path) => ({ path, kind: 'env' as const })),
    ];
    this.#written = this.files.map(({ path }) => textOf(path)).join('\n');
  }

  addService(name: string): void {
    const { file } = this.project;
    const service = file.services[name] ?? {};
    const { volumes = [], configs = [], secrets = [] } = service;
    for (const { source, target } of volumes.filter(({ type }) => type === 'bind'))
      this.#add(source, `what ${name} mounts at ${target}`, (below) => isSecretPath(join(target, below), service));
    for (const { source } of configs) this.#add(file.configs?.[source]?.file, `the config ${source}`);
    for (const { source } of secrets) this.#add(file.secrets?.[source]?.file, `the secret ${source}`, () => true);
    this.#addBuild(name, service);
  }

  #addBuild(name: string, { build = {} }: Service): void {
    const { context, dockerfile = 'Dockerfile' } = build;
    if (context === undefined) return;
    this.#add(resolve(context, dockerfile), `the Dockerfile of ${name}`);
    // A context that contains the project is usually the source of a whole application.
    const containsProject = !relative(context, this.project.directory).startsWith('..');
    const isOwn = containsProject || this.#belongsToProject(resolve(this.project.directory, unescaped(context)));
    if (isOwn && this.isApplication) this.#addSources(name, build);
    else if (containsProject)
      this.lacking.push(`any files that the Dockerfile of ${name} copies: its context is the whole project`);
    else this.#addContext(name, context);
  }

  #addContext(name: string, context: string): void {
    const first = this.files.length;
    this.#add(context, `the build context of ${name}`);
    this.files.push(...this.files.splice(first).map((file) => ({ ...file, isSource: true as const })));
  }

  /** An application's finding is about its own code, without which its image cannot be built. */
  #addSources(name: string, build: Build): void {
    const { directory } = this.project;
    const inGit = unignoredFiles(directory);
    const isPrivate = (path: string): boolean => PRIVATE.test(relative(directory, path).replaceAll(sep, '/'));
    const isPublic = (path: string): boolean => !isPrivate(path) && inGit?.has(path) !== false;
    const isFile = (path: string): boolean => lstatSync(path, { throwIfNoEntry: false })?.isFile() === true;
    const sources = filesOfBuild(build, directory).filter(isFile);
    const listed = new Set(this.files.map(({ path }) => path));
    if (sources.some((path) => !isPublic(path) && !listed.has(path)))
      this.lacking.push(`any hidden, git-ignored or zip files that the Dockerfile of ${name} copies`);
    const paths = sources.filter(isPublic);
    if (paths.length <= MAX_FILES) this.files.push(...paths.map((path) => ({ path, kind: 'other' as const })));
    else this.lacking.push(`the sources of ${name}: they are more than ${MAX_FILES} files`);
  }

  /** Adds a file, or those in a folder. `isSecret` gets their paths below `source`. */
  #add(source: unknown, description: string, isSecret: (below: string) => boolean = () => false): void {
    if (typeof source !== 'string') return;
    const top = resolve(this.project.directory, unescaped(source));
    if (this.data.includes(top)) return;
    if (!this.#belongsToProject(top)) {
      this.lacking.push(`${description}: it lies outside the project`);
      return;
    }
    const paths: string[] = [];
    this.#collect(top, paths);
    if (paths.length > MAX_FILES) {
      this.lacking.push(`${description}: it has more than ${MAX_FILES} files`);
      return;
    }
    for (const path of paths) this.files.push({ path, kind: isSecret(relative(top, path)) ? 'secret' : 'other' });
  }

  /** Whether a path is below a compose file's folder, or the project names it with a relative path. */
  #belongsToProject(path: string): boolean {
    const relativePaths = this.composeFiles.map((file) => relative(dirname(file), path));
    return relativePaths.some((relativePath) => !relativePath.startsWith('..') || this.#written.includes(relativePath));
  }

  /** Adds the files at or below `path` to `paths`. Stops soon after MAX_FILES. */
  #collect(path: string, paths: string[]): void {
    if (this.data.includes(path) || paths.length > MAX_FILES || !existsSync(path)) return;
    try {
      if (statSync(path).isDirectory()) this.#collectFolder(path, paths);
      else paths.push(path);
    } catch {
      this.lacking.push(`the folder ${basename(path)}: it cannot be read`);
    }
  }

  /** It follows no link, because that may lead anywhere. */
  #collectFolder(folder: string, paths: string[]): void {
    const entries = readdirSync(folder, { withFileTypes: true });
    if (entries.some(({ name }) => DATA.test(name))) {
      this.lacking.push(`the folder ${basename(folder)}: it holds data`);
      return;
    }
    for (const entry of entries.filter(({ name }) => !['.git', 'node_modules'].includes(name))) {
      if (entry.isSymbolicLink()) this.lacking.push(`${basename(folder)}/${entry.name}: it is a link`);
      else this.#collect(join(folder, entry.name), paths);
    }
  }
}

/** The files of the repository around `directory` that git does not ignore. Undefined without git or a repository. */
function unignoredFiles(directory: string): ReadonlySet<string> | undefined {
  const words = ['ls-files', '-z', '--cached', '--others', '--exclude-standard', ':/'];
  const { status, stdout } = spawnSync('git', words, { cwd: directory, encoding: 'utf8', maxBuffer: Infinity });
  return status === 0 ? new Set(stdout.split('\0').map((path) => resolve(directory, path))) : undefined;
}

/** Whether a path in the container holds a secret, by its folder or by a variable such as `DB_PASSWORD_FILE`. */
function isSecretPath(path: string, { environment = {} }: Service): boolean {
  if (path.startsWith('/run/secrets/')) return true;
  return Object.entries(environment).some(([key, value]) => value === path && isSecretName(key.replace(/_FILE$/, '')));
}
