/**
 * Lets a program connect, or change an existing file, only with permission. Linux suspends each such system call of the
 * program and of its descendants, whatever their language, and `fence-supervisor/` asks about it.
 * This needs no privileges. It guards against mistakes, and not against a program that wants to escape.
 */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, type Server, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';

const SUPERVISOR = fileURLToPath(new URL('./fence-supervisor', import.meta.url));
/** With these, Python ignores the user's settings and packages, and writes no caches. */
const ISOLATED = ['-I', '-S', '-B'];
const TRIAL_MS = 60_000;
/** The path of a socket may have about 100 bytes. */
const MAX_FOLDER_BYTES = 60;

/** Hosts are IP addresses. Paths are absolute and free of links, and an abstract socket begins with `@`. */
export type Attempt =
  | { readonly kind: 'tcp'; readonly host: string; readonly port: number }
  | { readonly kind: 'socket'; readonly path: string }
  /** The program would write, truncate, rename, replace or delete an existing file, or rename a folder. */
  | { readonly kind: 'file'; readonly path: string }
  /** It could be any of these, because the supervisor may not look into the process, such as one of another user. */
  | { readonly kind: 'unreadable' };

/** What needs permission. `files` includes the connections. */
export type Scope = 'connections' | 'files';

/** A program may repeat an allowed attempt without asking. Any other fails with ECONNREFUSED or EACCES. */
export type Permit = (attempt: Attempt) => boolean | Promise<boolean>;

export type Argv = readonly [string, ...string[]];
type Support = { readonly python: string; readonly obstacle?: undefined } | { readonly obstacle: string };

let support: Promise<Support> | undefined;

export class KernelFence implements Disposable {
  readonly #folder = folderForSockets();
  readonly #path = join(this.#folder, 'fence');
  readonly #supervisors = new Set<Socket>();
  readonly #server: Server;
  readonly #python: string;
  readonly #scope: Scope;

  private constructor(python: string, scope: Scope, permit: Permit) {
    this.#python = python;
    this.#scope = scope;
    this.#server = createServer((socket) => this.#serve(socket, permit));
  }

  /** Why this machine has no fence, as a clause. Returns undefined if a trial has shown that it works. */
  static async obstacle(): Promise<string | undefined> {
    support ??= KernelFence.#tryOut();
    return (await support).obstacle;
  }

  /** Returns undefined if there is an obstacle. */
  static async open(scope: Scope, permit: Permit): Promise<KernelFence | undefined> {
    support ??= KernelFence.#tryOut();
    const found = await support;
    return found.obstacle === undefined ? KernelFence.#listen(found.python, scope, permit) : undefined;
  }

  /**
   * The command that runs `argv` inside the fence, and ends as it does. It passes on no signal but SIGKILL, so send
   * others to the process group. The program is killed when the fence is disposed of.
   */
  around(argv: Argv): Argv {
    return [this.#python, ...ISOLATED, SUPERVISOR, this.#path, this.#scope, ...argv];
  }

  /** Whether `around` has made this command. Linux lets a program be inside only one such fence. */
  isAround(argv: Argv): boolean {
    return argv.includes(this.#path);
  }

  [Symbol.dispose](): void {
    this.#server.close();
    for (const socket of this.#supervisors) socket.destroy();
    rmSync(this.#folder, { recursive: true, force: true });
  }

  #serve(socket: Socket, permit: Permit): void {
    this.#supervisors.add(socket.unref());
    socket.on('close', () => this.#supervisors.delete(socket));
    const answer = async (question: string): Promise<void> => {
      const isAllowed = await rule(permit, question).catch(() => false);
      socket.write(`${isAllowed ? 'allow' : 'refuse'} ${question}\n`);
    };
    socket.on('error', () => undefined);
    createInterface(socket)
      .on('line', (question) => void answer(question))
      .on('error', () => undefined);
  }

  static async #listen(python: string, scope: Scope, permit: Permit): Promise<KernelFence> {
    const fence = new KernelFence(python, scope, permit);
    await once(fence.#server.listen(fence.#path).unref(), 'listening');
    return fence;
  }

  static async #tryOut(): Promise<Support> {
    if (process.platform !== 'linux') return { obstacle: 'this is not Linux' };
    // A version manager's `python3` is a script that changes the environment, so find the real program.
    const found = await run(['python3', ...ISOLATED, '-c', 'import sys; print(sys.executable)']);
    if (!found.isOk) return { obstacle: 'python3 is not installed' };
    const python = found.output;
    let wasAsked = false;
    using fence = await KernelFence.#listen(python, 'files', ({ kind }) => {
      wasAsked ||= kind === 'file';
      return true;
    });
    // The first write makes the file, and the second needs permission.
    const trial = await run(fence.around(['/bin/sh', '-c', ': > "$0" && : > "$0"', join(fence.#folder, 'trial')]));
    if (trial.isOk && wasAsked) return { python };
    return { obstacle: `the filter for system calls does not work here (${trial.output || 'no message'})` };
  }
}

/** Makes a folder that only this user can enter, with a path that is short enough for sockets. */
export function folderForSockets(): string {
  const parent = Buffer.byteLength(tmpdir()) > MAX_FOLDER_BYTES ? '/tmp' : tmpdir();
  return mkdtempSync(join(parent, 'faultline-'));
}

async function rule(permit: Permit, question: string): Promise<boolean> {
  return permit(JSON.parse(question) as Attempt);
}

/** The output is the last line. */
function run([file, ...args]: Argv): Promise<{ readonly isOk: boolean; readonly output: string }> {
  return new Promise((resolve) => {
    execFile(file, args, { timeout: TRIAL_MS, killSignal: 'SIGKILL' }, (error, stdout, stderr) => {
      const lines = (error === null ? stdout : stderr).trim().split('\n');
      resolve({ isOk: error === null, output: lines.at(-1) ?? '' });
    });
  });
}
