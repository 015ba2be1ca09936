import { isUtf8 } from 'node:buffer';
import { lstatSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { FaultlineError, messageOf, ownCall, stretched, timeoutHint, within } from '../../../../src/internal.js';
import { refusal } from '../../../shared/choose/refusal.js';
import { contextOf, describeAddress, engineAddress, type Environment } from '../../engine/address.js';
import { hiderOf, unreadable, withoutNoise } from './errors.js';
import { composeFiles } from './files.js';
import { unescaped, type ComposeFile, type HostPath, type Project } from './project.js';
import { blanksOf, describeBlanks } from './unset.js';
import { inputsOf, passwordsOf } from './variables.js';

interface CallOptions {
  readonly input?: string;
  readonly cwd?: string;
  readonly signal?: AbortSignal | undefined;
  readonly timeoutMs?: number;
  /** Gets the standard error, from which no password has been removed. */
  readonly onStderr?: (text: string) => void;
  /** They are hidden in the errors of this call and all later ones. */
  readonly passwords?: readonly string[];
}

/** Runs Docker Compose and returns its standard output. */
export type Compose = (args: readonly string[], options?: CallOptions) => Promise<string>;

type Command = readonly [program: string, ...args: string[]];

const COMMANDS: readonly Command[] = [['docker', 'compose'], ['docker-compose']];
/** The first version with inline `content` in `configs`. */
const OLDEST = '2.23.1';
const MAX_TEXT_BYTES = 256 * 1024;
const SMALL_FILE_BYTES = 64 * 2 ** 20;
const SMALL_FOLDER = { entries: 1000, bytes: 16 * 2 ** 20 };
const HARMLESS_DEVICE = /^\/dev\/(null|zero|u?random)$/;
/** Files that only keep an empty folder in a repository. */
const PLACEHOLDER = /^\.(git)?(keep|ignore)$/;

/** Points the docker command at the engine that faultline uses. It resolves a context by itself. */
function composeEnvironment(environment: Environment): Environment {
  if (contextOf(environment) !== undefined) return { ...environment, DOCKER_HOST: undefined, COMPOSE_ANSI: 'never' };
  const host = describeAddress(engineAddress(environment)).replace(' with TLS', '');
  return { ...environment, DOCKER_HOST: host, DOCKER_CONTEXT: undefined, COMPOSE_ANSI: 'never' };
}

/** The command that was found in each environment. A start reads its project five times. */
const foundCommands = new Map<string, Command>();

/** Finds the Compose plug-in or the standalone program. */
export async function findCompose(environment: Environment = process.env): Promise<Compose> {
  const env = composeEnvironment(environment);
  const key = JSON.stringify(env);
  const command = foundCommands.get(key) ?? (await findCommand(env));
  foundCommands.set(key, command);
  return composeWith(command, env);
}

async function findCommand(env: Environment): Promise<Command> {
  let obstacle = 'it is not installed';
  for (const command of COMMANDS) {
    const answer = await composeWith(command, env)(['version', '--short'], { timeoutMs: 30_000 }).catch(() => '');
    // Some distributions' builds call themselves "dev".
    const version = answer === 'dev' ? OLDEST : /\d+\.\d+\.\d+/.exec(answer)?.[0];
    if (version === undefined) continue;
    if (version.localeCompare(OLDEST, 'en', { numeric: true }) >= 0) return command;
    obstacle = `this machine has ${version}`;
  }
  throw new FaultlineError('no-compose', `--compose needs Docker Compose ${OLDEST} or newer, but ${obstacle}`, {
    kind: 'usage',
    hint: 'Install the package docker-compose-plugin, or put a newer docker-compose on the PATH.',
  });
}

function composeWith([program, ...prefix]: Command, env: Environment): Compose {
  // A build is given only a part of the project, but may print any of its passwords.
  const projects: string[] = [];
  const passwords: string[] = [];
  const hide = (text: string): string => hiderOf(projects, env, passwords)(text);
  return async (args, options) => {
    passwords.push(...(options?.passwords ?? []));
    const output = await call(program, [...prefix, ...args], { env, hide }, options);
    if (args.includes('config')) projects.push(output);
    return output;
  };
}

/**
 * Compose gets its own process group. That keeps Ctrl-C from interrupting a call that must finish, and lets a kill
 * reach the plug-in, to which older docker commands pass no signals.
 */
async function call(
  program: string,
  args: readonly string[],
  { env, hide }: { env: Environment; hide: (text: string) => string },
  { input = '', cwd = '.', signal, timeoutMs = 600_000, onStderr }: CallOptions = {},
): Promise<string> {
  // Loaded on demand: its 140 files would slow the start of every run.
  const { execa } = await import('execa');
  signal?.throwIfAborted();
  const child = ownCall(() =>
    execa(program, args, { env, extendEnv: false, input, cwd, reject: false, detached: true }),
  );
  const kill = (): void => {
    try {
      if (child.pid !== undefined) process.kill(-child.pid, 'SIGKILL');
    } catch {
      child.kill('SIGKILL');
    }
  };
  const deadline = within(timeoutMs, ...(signal ? [signal] : []));
  deadline.addEventListener('abort', kill);
  const { failed, stdout, stderr = '' } = await child;
  deadline.removeEventListener('abort', kill);
  signal?.throwIfAborted();
  onStderr?.(stderr);
  if (failed && deadline.aborted) {
    const message = `Docker Compose failed: timed out after ${stretched(timeoutMs) / 1000} s`;
    throw new FaultlineError('compose-failed', message, { hint: timeoutHint() });
  }
  if (failed) throw failure(hide(stderr));
  return stdout;
}

function failure(stderr: string): FaultlineError {
  if (/pool overlaps/i.test(stderr))
    return refusal(
      'the compose file has fixed addresses, and another network already uses their subnet',
      'Remove that network (`docker compose down` keeps named volumes), or test the running project with --attach.',
    );
  const lines = withoutNoise(stderr).split('\n');
  return new FaultlineError('compose-failed', `Docker Compose failed: ${lines.slice(-5).join('\n')}`);
}

/** Resolves variables, overrides, `extends` and profiles. It needs no engine, and leaves `images` empty. */
export async function resolveProject(
  compose: Compose,
  files: readonly string[],
  signal?: AbortSignal,
): Promise<Project> {
  const paths = composeFiles(files);
  const directory = dirname(paths[0] ?? '.');
  const args = [...paths.flatMap((path) => ['-f', path]), 'config', '--format', 'json'];
  const inputs = inputsOf(files);
  const passwords = passwordsOf(inputs, process.env);
  let stderr = '';
  const options = { cwd: directory, signal, timeoutMs: 60_000, passwords, onStderr: (text: string) => (stderr = text) };
  const json = await compose(args, options).catch((error: unknown) => {
    signal?.throwIfAborted();
    const warned = blanksOf(inputs, stderr, process.env).filter(({ name }) => stderr.includes(`"${name}\\"`));
    throw unreadable(withoutNoise(stderr) || messageOf(error), { named: files, inputs, unset: describeBlanks(warned) });
  });
  const file: ComposeFile = { services: {}, ...(JSON.parse(json) as Partial<ComposeFile>) };
  const binds = Object.values(file.services).flatMap(({ volumes = [] }) =>
    volumes.filter(({ type }) => type === 'bind'),
  );
  return {
    name: file.name ?? basename(directory),
    directory,
    file,
    blanks: blanksOf(inputs, stderr, process.env),
    passwords,
    disabled: inputs.profiled.filter(({ name }) => !Object.hasOwn(file.services, name)),
    images: {},
    paths: Object.fromEntries(binds.map(({ source = '' }) => [source, examine(resolve(directory, unescaped(source)))])),
  };
}

function examine(path: string): HostPath {
  try {
    const stats = statSync(path);
    if (stats.isDirectory()) return examineFolder(path);
    if (!stats.isFile() && !HARMLESS_DEVICE.test(path)) return { kind: 'special' };
    const isSmallFile = stats.isFile() && stats.size <= SMALL_FILE_BYTES;
    const file = { kind: 'file', mode: stats.mode & 0o777, isSmall: isSmallFile } as const;
    const text = stats.size > 0 && stats.size <= MAX_TEXT_BYTES ? plainTextOf(path) : undefined;
    return text === undefined ? file : { ...file, text };
  } catch {
    return { kind: 'empty' };
  }
}

function examineFolder(path: string): HostPath {
  const entries = readdirSync(path, { withFileTypes: true }).filter(({ name }) => !PLACEHOLDER.test(name));
  // A socket leads to the original even through a read-only mount.
  if (entries.length === 0 || entries.some((entry) => entry.isSocket())) return { kind: 'empty' };
  return { kind: 'folder', isSmall: isSmall(path) };
}

/** Returns undefined for a file that is binary or cannot be read. */
function plainTextOf(path: string): string | undefined {
  try {
    const bytes = readFileSync(path);
    return isUtf8(bytes) && !bytes.includes(0) ? bytes.toString() : undefined;
  } catch {
    return undefined;
  }
}

/** Whether a folder is cheap to copy. One that is partly unreadable is not, because its size is unknown. */
function isSmall(folder: string): boolean {
  const paths = [join(folder, '/')];
  let bytes = 0;
  try {
    // The loop also visits the paths that it adds.
    for (const path of paths) {
      const stats = lstatSync(path);
      if (stats.isDirectory()) for (const name of readdirSync(path)) paths.push(join(path, name));
      else bytes += stats.size;
      if (paths.length > SMALL_FOLDER.entries || bytes > SMALL_FOLDER.bytes) return false;
    }
    return true;
  } catch {
    return false;
  }
}
