import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { randomUUID } from 'node:crypto';
import { buffer } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { FaultlineError } from '../../src/index.js';
import {
  bundleFolder,
  packFiles,
  systemProgramAt,
  systemPrograms,
  type PackedFile,
} from '../shared/programs/bundle-files.js';
import type { Host } from './access/host.js';
import type { KeeperConfig } from './host/keeper-requests.js';

/**
 * What runs on hosts besides the bundled systems' own programs, as it stands in the folder of the bundle: the keeper,
 * and the agent for links.
 */
const HOST_PROGRAM = 'ssh-host.js';
const PROGRAMS = [HOST_PROGRAM, 'docker-agent.js'];
const OLDEST_NODE = 20;
/** The longest that a program takes: it may wait for a keeper to end. */
const PROGRAM_MS = 90_000;

/**
 * What a host is first told, as few words as can be: a login shell may take seconds to begin. It says what it is, from
 * a line of its own on, whatever that shell has said before; and unpacks standard input into the first folder that can
 * be made, which only its owner may look into.
 */
const INSTALL = [
  'echo; echo "faultline:" >&2; echo "faultline:system:$(uname -s)"; echo "faultline:tar:$(command -v tar)"; ' +
    'echo "faultline:home:$HOME"; echo "faultline:connection:$SSH_CONNECTION"',
  'echo "faultline:node:$(command -v node)"; echo "faultline:version:$(node --version 2>&1)"',
  'for place in "/var/tmp/faultline-$1" "$HOME/.faultline-$1"; do mkdir -m 700 "$place" || continue; ' +
    'tar -xzof - -C "$place" && echo "faultline:folder:$place" && exit; rm -rf "$place"; exit; done',
].join('; ');
/** Runs the command after the folder that is named first; if that is gone it says so in the words of `attach`. */
const ATTACH =
  `test -d "$1" || { echo; echo '{"event":"keeper-gone","said":"it has removed its folder"}'; ` +
  'exit; }; shift; exec "$@"';
/** Removes the folder that is named first when the command after it has ended. */
const LEAVE = 'folder=$1; shift; "$@"; code=$?; rm -rf "$folder"; exit $code';

/** A host with our programs in a folder of its own. */
export interface Installed {
  readonly host: Host;
  readonly folder: string;
  /** Path of node. */
  readonly node: string;
  /** Where its sshd was reached, as the host sees it. */
  readonly address: string;
  readonly sshPort: number;
}

/** The command that joins a channel to the keeper of a run; the first starts it. */
export function attachCommand(
  installed: Pick<Installed, 'node' | 'folder'>,
  config: KeeperConfig,
): readonly [string, ...string[]] {
  return ['sh', '-c', ATTACH, 'sh', installed.folder, ...hostCommand(installed, 'attach'), JSON.stringify(config)];
}

/**
 * Has our own program do something on a host, and gives what it answers. With `leave` the folder is gone afterwards.
 * Throws FaultlineError `host-program`.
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
      `${host.name}: faultline's program fails there: ${stderr.trim() || `exit code ${exitCode}`}`,
    );
  return JSON.parse(line);
}

/** Has a program do something on a host where nothing of ours is, or stays. */
export async function visit(host: Host, what: 'examine' | 'sweep', request: unknown): Promise<unknown> {
  return ask(await install(host, `visit-${randomUUID().slice(0, 8)}`), what, request, { leave: true });
}

/** The command that runs our own program on a host. */
function hostCommand(
  { node, folder }: Pick<Installed, 'node' | 'folder'>,
  what: 'attach' | 'examine' | 'sweep',
): readonly [string, ...string[]] {
  return [node, posix.join(folder, 'programs', HOST_PROGRAM), what];
}

/** Where one of the bundled systems' own programs lies on a host, if `path` names one. */
export function servicePath(folder: string, path: string): string | undefined {
  const known = systemProgramAt(path);
  return known === undefined ? undefined : posix.join(folder, 'programs', known);
}

/**
 * Copies the programs into a new folder `faultline-<name>` below /var/tmp or, where that cannot be written to,
 * `.faultline-<name>` in the home folder. Throws FaultlineError `host-system` or `host-node` if the host cannot run
 * them, and `host-folder` if it has no place for them.
 */
export async function install(host: Host, name: string): Promise<Installed> {
  const { stdout, stderr } = await host.run(['sh', '-c', INSTALL, 'sh', name.replace(/[^A-Za-z0-9_-]/g, '_')], {
    input: await programArchive(),
  });
  // Among what a login shell says by itself.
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
            `The user needs a place in /var/tmp or at home (${answers.get('home') ?? ''}), ` +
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

/** Removes the folder of programs that nobody runs any more. */
export async function removeFolder({ host, folder }: Pick<Installed, 'host' | 'folder'>): Promise<void> {
  const { exitCode, stderr } = await host.run(['rm', '-rf', '--', folder]);
  if (exitCode !== 0)
    throw new FaultlineError('left-behind', `${host.name}: cannot remove ${folder}: ${stderr.trim()}`);
}

/** Path of node on a host that can run our programs. `said` is what it has said in all. */
function nodeOf(host: Host, answers: ReadonlyMap<string, string>, said: string): string {
  const system = answers.get('system');
  const found = system === undefined ? `it does not answer a shell: ${said.slice(0, 500)}` : `it runs ${system}`;
  if (system !== 'Linux')
    throw new FaultlineError('host-system', `${host.name}: ${found}`, {
      hint: 'Hosts need Linux and an account with a shell.',
    });
  if (answers.get('tar') === '')
    throw new FaultlineError('host-system', `${host.name}: there is no tar on the PATH`, {
      hint: 'Install it: files are copied by it.',
    });
  const [node = '', version = ''] = [answers.get('node'), answers.get('version')];
  const hint =
    `Install Node.js ${OLDEST_NODE} or newer so that \`ssh ${host.address.host} node --version\` tells it: ` +
    'what only an interactive shell has on its PATH is not found.';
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

/** The programs and all that they import of the bundle, with their paths in it. */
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
  return [...files].map(([name, bytes]) => ({ name, bytes }));
}
