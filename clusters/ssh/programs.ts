import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { randomUUID } from 'node:crypto';
import { buffer } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { FaultlineError } from '../../src/internal.js';
import {
  bundleFolder,
  packFiles,
  systemProgramAt,
  systemPrograms,
  type PackedFile,
} from '../shared/programs/bundle-files.js';
import type { Host } from './access/host.js';
import type { KeeperConfig } from './host/keeper-requests.js';

/** The bundle's files for the keeper and the link agent, which run on hosts alongside the bundled systems. */
const HOST_PROGRAM = 'ssh-host.js';
const PROGRAMS = [HOST_PROGRAM, 'link-agent.js'];
/** The bundle's folder with the Python program that the link agent starts. */
const QUEUE_PROGRAM = 'nfqueue';
const OLDEST_NODE = 26;
/** The timeout for the host program, which may have to wait for a keeper to exit. */
const PROGRAM_MS = 90_000;

/**
 * The setup script. It is a single command because a login shell may take seconds to start. It prints facts about the
 * host, starting on a new line in case the shell printed a banner. Then it unpacks standard input into the first folder
 * that it can create, accessible only to the owner.
 */
const INSTALL = [
  'echo; echo "faultline:" >&2; echo "faultline:system:$(uname -s)"; echo "faultline:tar:$(command -v tar)"; ' +
    'echo "faultline:home:$HOME"; echo "faultline:connection:$SSH_CONNECTION"',
  'echo "faultline:node:$(command -v node)"; echo "faultline:version:$(node --version 2>&1)"',
  'for place in "/var/tmp/faultline-$1" "$HOME/.faultline-$1"; do mkdir -m 700 "$place" || continue; ' +
    'tar -xzof - -C "$place" && echo "faultline:folder:$place" && exit; rm -rf "$place"; exit; done',
].join('; ');
/** Takes a folder and a command. Runs the command or, if the folder is gone, prints `keeper-gone` like `attach`. */
const ATTACH =
  `test -d "$1" || { echo; echo '{"event":"keeper-gone","said":"it has removed its folder"}'; ` +
  'exit; }; shift; exec "$@"';
/** Takes a folder and a command. Runs the command, then removes the folder. */
const LEAVE = 'folder=$1; shift; "$@"; code=$?; rm -rf "$folder"; exit $code';

/** A host on which faultline's programs are installed. */
export interface Installed {
  readonly host: Host;
  readonly folder: string;
  /** The path of the node binary. */
  readonly node: string;
  /** Where its sshd was reached, as the host sees it. */
  readonly address: string;
  readonly sshPort: number;
}

/** The command that connects a channel to a run's keeper, and starts the keeper the first time. */
export function attachCommand(
  installed: Pick<Installed, 'node' | 'folder'>,
  config: KeeperConfig,
): readonly [string, ...string[]] {
  return ['sh', '-c', ATTACH, 'sh', installed.folder, ...hostCommand(installed, 'attach'), JSON.stringify(config)];
}

/**
 * Runs a command of the host program and returns its reply. With `leave`, the folder is removed afterward. Throws
 * FaultlineError `host-program`.
 */
export async function ask(
  installed: Installed,
  what: 'examine' | 'sweep',
  request: unknown,
  { leave = false } = {},
): Promise<unknown> {
  const { host, folder } = installed;
  const command = hostCommand(installed, what);
  const { stdout, stderr, exitCode } = await host.run(leave ? ['sh', '-c', LEAVE, 'sh', folder, ...command] : command, {
    input: JSON.stringify(request),
    timeoutMs: PROGRAM_MS,
  });
  const line = stdout.split('\n').findLast((text) => text.startsWith('{'));
  if (exitCode !== 0 || line === undefined)
    throw new FaultlineError(
      'host-program',
      `${host.name}: faultline's helper program failed: ${stderr.trim() || `exit code ${exitCode}`}`,
    );
  return JSON.parse(line);
}

/** Installs the host program, runs one command and removes it again. */
export async function visit(host: Host, what: 'examine' | 'sweep', request: unknown): Promise<unknown> {
  return ask(await install(host, `visit-${randomUUID().slice(0, 8)}`), what, request, { leave: true });
}

function hostCommand(
  { node, folder }: Pick<Installed, 'node' | 'folder'>,
  what: 'attach' | 'examine' | 'sweep',
): readonly [string, ...string[]] {
  return [node, posix.join(folder, 'programs', HOST_PROGRAM), what];
}

/** The location on a host of the bundled program at `path`, or undefined if it is not one. */
export function servicePath(folder: string, path: string): string | undefined {
  const known = systemProgramAt(path);
  return known === undefined ? undefined : posix.join(folder, 'programs', known);
}

/**
 * Copies the programs to a new folder, `/var/tmp/faultline-<name>` or else `~/.faultline-<name>`. Throws FaultlineError
 * `host-system` or `host-node` if the host cannot run them, and `host-folder` if they cannot be stored.
 */
export async function install(host: Host, name: string): Promise<Installed> {
  const { stdout, stderr } = await host.run(['sh', '-c', INSTALL, 'sh', name.replace(/[^A-Za-z0-9_-]/g, '_')], {
    input: await programArchive(),
  });
  // Ignore the login shell's own output.
  const answers = new Map(
    [...stdout.matchAll(/^faultline:(\w+):(.*)$/gm)].map(([, what = '', said = '']) => [what, said.trim()]),
  );
  const folder = answers.get('folder');
  try {
    const node = nodeOf(host, answers, stderr.trim() || stdout.trim());
    if (folder === undefined)
      throw new FaultlineError(
        'host-folder',
        `${host.name}: faultline's programs cannot be copied there: ` +
          `${stderr.split('faultline:\n').at(-1)?.trim().replaceAll('\n', '; ') ?? ''}`,
        {
          hint:
            `The user needs write access to /var/tmp or the home folder (${answers.get('home') ?? ''}), ` +
            `with room for the system's data.`,
        },
      );
    const [, , address = '', port] = (answers.get('connection') ?? '').split(' ');
    return { host, folder, node, address: address.replace(/^::ffff:/, ''), sshPort: Number(port ?? host.address.port) };
  } catch (error) {
    if (folder !== undefined) await removeFolder({ host, folder });
    throw error;
  }
}

/** Removes the installed programs, which must no longer be running. */
export async function removeFolder({ host, folder }: Pick<Installed, 'host' | 'folder'>): Promise<void> {
  const { exitCode, stderr } = await host.run(['rm', '-rf', '--', folder]);
  if (exitCode !== 0)
    throw new FaultlineError('left-behind', `${host.name}: cannot remove ${folder}: ${stderr.trim()}`);
}

/** Checks the host's requirements and returns the path of node. `said` is the host's full output. */
function nodeOf(host: Host, answers: ReadonlyMap<string, string>, said: string): string {
  const system = answers.get('system');
  const found = system === undefined ? `it did not run a shell command: ${said.slice(0, 500)}` : `it runs ${system}`;
  if (system !== 'Linux')
    throw new FaultlineError('host-system', `${host.name}: ${found}`, {
      hint: 'Hosts need Linux and an account with a shell.',
    });
  if (answers.get('tar') === '')
    throw new FaultlineError('host-system', `${host.name}: there is no tar on the PATH`, {
      hint: 'Install tar on the host. faultline uses it to copy files.',
    });
  const node = answers.get('node') ?? '';
  const version = answers.get('version') ?? '';
  const hint =
    `Install Node.js ${OLDEST_NODE} or newer so that \`ssh ${host.address.host} node --version\` works. ` +
    'It must be on the PATH of non-interactive shells.';
  if (!node.startsWith('/'))
    throw new FaultlineError('host-node', `${host.name}: there is no node on the PATH`, { hint });
  if (!(Number(/^v(\d+)\./.exec(version)?.[1]) >= OLDEST_NODE))
    throw new FaultlineError('host-node', `${host.name}: ${node} is ${version.slice(0, 100)}, which is too old`, {
      hint,
    });
  return node;
}

let packed: Promise<Buffer> | undefined;

/** The programs as a compressed archive; the same for all hosts. */
function programArchive(): Promise<Buffer> {
  packed ??= packFiles(
    [...programFiles(bundleFolder()), { name: 'package.json', bytes: Buffer.from('{"type":"module"}\n') }].map(
      ({ name, bytes }) => ({ name: `programs/${name}`, bytes }),
    ),
  )
    .then(buffer)
    .then((archive) => gzipSync(archive));
  return packed;
}

/** The programs and their transitive imports, with paths relative to the bundle. */
function programFiles(folder: string): readonly PackedFile[] {
  const files = new Map<string, Buffer>();
  const add = (name: string): void => {
    if (files.has(name)) return;
    const bytes = readFileSync(join(folder, name));
    files.set(name, bytes);
    for (const [, , other = ''] of bytes
      .toString('utf8')
      .matchAll(/\b(from\s*|import\s*\(?\s*)["'](\.{1,2}\/[^"'\n]+\.js)["']/g)) {
      const target = posix.join(posix.dirname(name), other);
      if (!target.startsWith('..') && existsSync(join(folder, target))) add(target);
    }
  };
  for (const program of [...PROGRAMS, ...systemPrograms(folder)]) if (existsSync(join(folder, program))) add(program);
  if (!files.has(HOST_PROGRAM))
    throw new FaultlineError('not-built', `the programs for hosts are not in ${dirname(join(folder, HOST_PROGRAM))}`, {
      hint: 'Run `npm run build` first.',
    });
  const pythonModules = readdirSync(join(folder, QUEUE_PROGRAM)).filter((name) => name.endsWith('.py'));
  for (const name of pythonModules) add(posix.join(QUEUE_PROGRAM, name));
  return [...files].map(([name, bytes]) => ({ name, bytes }));
}
