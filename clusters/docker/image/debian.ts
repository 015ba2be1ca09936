import { accessSync, constants, openSync, closeSync, readSync, realpathSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { FaultlineError, shellWord, spawn, stretched, within } from '../../../src/internal.js';
import { signalGroup } from '../../shared/programs/process-table.js';
import { debianArguments, SUITE } from './recipe.js';

/** The ELF `e_machine` value for each Docker architecture. */
const ELF_MACHINES: Readonly<Record<string, number>> = {
  amd64: 62,
  arm64: 183,
  arm: 40,
  '386': 3,
  ppc64le: 21,
  s390x: 22,
  riscv64: 243,
};
/** Libraries that Node.js may link dynamically. Debian's base image has zlib, but may lack these. */
const LIBRARIES = ['libuv', 'openssl', 'cares', 'nghttp2', 'brotli', 'sqlite'];
/** mmdebstrap takes a minute or two with a fast mirror. */
const DEBIAN_MS = 15 * 60_000;
/** How long mmdebstrap may take to clean up after SIGTERM. */
const END_MS = 10_000;
/** The maximum number of characters kept from mmdebstrap's output. */
const OUTPUT_LIMIT = 200_000;

/** This machine's node binary. */
export function hostNode(): string {
  return realpathSync(process.execPath);
}

/** Why this machine's Node.js cannot be copied into an image, or undefined if it can. `built` has its build options. */
export function nodeObstacle(architecture: string, built: object = process.config.variables): string | undefined {
  const isShared = (option: string): boolean => String(Reflect.get(built, option)) === 'true';
  const library = isShared('node_shared') ? 'libnode' : LIBRARIES.find((name) => isShared(`node_shared_${name}`));
  if (library === undefined) return binaryObstacle(hostNode(), architecture);
  return (
    `${hostNode()} is linked to ${library}, which the image would lack; ` +
    'run faultline with a self-contained build of Node.js, such as the one from nodejs.org'
  );
}

/** Why a binary cannot run on the engine, or undefined if its ELF header matches. */
export function binaryObstacle(path: string, architecture: string): string | undefined {
  const head = Buffer.alloc(20);
  const file = openSync(path, 'r');
  try {
    readSync(file, head, 0, head.length, 0);
  } finally {
    closeSync(file);
  }
  if (head.toString('latin1', 0, 4) !== '\x7fELF') return `${path} is not a Linux program, and the image needs one`;
  const machine = head[5] === 2 ? head.readUInt16BE(18) : head.readUInt16LE(18);
  if (machine !== ELF_MACHINES[architecture])
    return `${path} is not built for the engine's architecture, ${architecture}`;
  return undefined;
}

/** Why this machine cannot bootstrap Debian, or undefined if it can. */
export function debianObstacle(path = process.env['PATH'] ?? '', uid = process.getuid?.()): string | undefined {
  if (process.platform !== 'linux') return 'an offline build requires a Linux machine';
  if (!path.split(delimiter).some((folder) => folder !== '' && isExecutable(join(folder, 'mmdebstrap'))))
    return 'mmdebstrap is not installed (on Debian: `apt-get install mmdebstrap`)';
  if (uid !== 0) return 'mmdebstrap needs root here';
  return undefined;
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

/**
 * Writes a tar archive of a Debian system with the packages and a node binary. Throws FaultlineError `debian-failed`
 * with mmdebstrap's output.
 */
export async function makeDebian(options: {
  readonly tar: string;
  readonly node: string;
  readonly packages: readonly string[];
  readonly tempDir: string;
  readonly log: (line: string) => void;
  readonly signal: AbortSignal;
}): Promise<void> {
  const hooks = [
    `--customize-hook=upload ${shellWord(options.node)} /usr/local/bin/node`,
    '--customize-hook=chmod 0755 "$1/usr/local/bin/node"',
  ];
  const args = [...debianArguments(options.packages), ...hooks, SUITE, options.tar];
  const child = spawn('mmdebstrap', args, {
    stdio: ['ignore', 'ignore', 'pipe'],
    env: { ...process.env, TMPDIR: options.tempDir, LC_ALL: 'C.UTF-8' },
    detached: true,
  });
  let said = '';
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    said = (said + text).slice(-OUTPUT_LIMIT);
    for (const line of text.split('\n'))
      if (/^I: (?!using|removing|success|done|automatically|chroot|finding|running (--|special))/.test(line))
        options.log(line.slice(3));
  });
  const deadline = within(DEBIAN_MS, options.signal);
  const code = await endOf(child, deadline);
  if (options.signal.aborted) throw new FaultlineError('interrupted', 'The base image build was interrupted');
  const outcome = deadline.aborted
    ? `did not finish within ${stretched(DEBIAN_MS) / 60_000} min`
    : `exited with ${code}`;
  if (code !== 0)
    throw new FaultlineError('debian-failed', `mmdebstrap ${outcome}:\n${said.trim()}`, {
      hint: 'mmdebstrap needs a reachable Debian mirror and is configured like apt (see mmdebstrap(1)).',
    });
}

/** Waits for a detached child to exit. On abort, its process group gets SIGTERM and later SIGKILL. */
function endOf(child: ReturnType<typeof spawn>, signal: AbortSignal): Promise<number | string> {
  return new Promise((resolve) => {
    let killer: NodeJS.Timeout | undefined;
    const end = (): void => {
      const { pid } = child;
      if (pid === undefined) return;
      signalGroup(pid, 'SIGTERM');
      killer = setTimeout(() => signalGroup(pid, 'SIGKILL'), END_MS);
    };
    const done = (result: number | string): void => {
      clearTimeout(killer);
      signal.removeEventListener('abort', end);
      resolve(result);
    };
    child.on('error', (error) => done(error.message));
    child.on('close', (code, by) => done(code ?? by ?? '?'));
    if (signal.aborted) end();
    else signal.addEventListener('abort', end, { once: true });
  });
}
