/**
 * Lets a program connect, send a datagram or change an existing file only with permission. Linux suspends each such
 * system call of the program and of its descendants, whatever their language, and `fence-supervisor/` asks about it.
 * This needs no privileges. It guards against mistakes, and not against a program that wants to escape.
 */
import { randomUUID } from 'node:crypto';
import { createServer, type Server, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { spawnSync } from './own-work.js';
import type { Place } from './places.js';

const SUPERVISOR = fileURLToPath(new URL('./fence-supervisor', import.meta.url));
/** With these, Python ignores the user's settings and packages, and writes no caches. */
const ISOLATED = ['-I', '-S', '-B'];
const PYTHONS = ['python3', '/usr/bin/python3'];
const TRIAL_MS = 60_000;

export type Attempt =
  | Place
  /** The program opens a server. The inode identifies its socket in the kernel's tables. */
  | { readonly kind: 'listen'; readonly inode: string }
  /** The filter cannot read the calls of such a program. It is killed unless this is allowed. */
  | { readonly kind: '32-bit'; readonly program: string }
  /** It could be any of these, because the supervisor may not look into the process, such as one of another user. */
  | { readonly kind: 'unreadable' };

/**
 * A program may repeat an allowed attempt without asking. Any other fails with ECONNREFUSED or EACCES, except that a
 * datagram is just lost.
 */
export type Permit = (attempt: Attempt) => boolean | Promise<boolean>;

/** Folders whose changes only the program sees, if the machine allows that. They then need no permission. */
export interface View {
  /** The folder that gets the changes. Programs that use it one after another see each other's. */
  readonly store: string;
  /** Outer ones come first. */
  readonly folders: readonly string[];
  /** The folders that stay the real ones. */
  readonly shared: readonly string[];
}

export interface Settings {
  /** Whether a change of an existing file needs permission too. */
  readonly watchesFiles?: boolean;
  /** Files that were made since this time, in milliseconds since 1970, need none. */
  readonly ownSinceMs?: number;
  readonly view?: View;
  /**
   * Whether the supervisor passes on signals, and lets daemons outlive the program. Otherwise, send signals other than
   * SIGKILL to the process group.
   */
  readonly standsIn?: boolean;
}

export type Argv = readonly [string, ...string[]];
type Support = { readonly python: string; readonly obstacle?: undefined } | { readonly obstacle: string };

let support: Support | undefined;

export class KernelFence implements Disposable {
  readonly #supervisors = new Set<Socket>();
  readonly #server: Server;

  /** Check `obstacle` first. The programs are killed when the fence is disposed of. */
  constructor(
    permit: Permit,
    readonly channel = newChannel(),
  ) {
    this.#server = createServer((socket) => this.#serve(socket, permit));
    this.#server.listen({ path: `\0${this.channel}`, exclusive: true }).unref();
  }

  /** Why this machine has no fence, as a clause. Returns undefined if a trial has shown that it works. */
  static obstacle(): string | undefined {
    return (support ??= tryOut()).obstacle;
  }

  /** Makes the programs ask again about what was allowed. */
  forget(): void {
    for (const socket of this.#supervisors) socket.write('forget\n');
  }

  [Symbol.dispose](): void {
    this.#server.close();
    for (const socket of this.#supervisors) socket.destroy();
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
}

/** A name for an abstract socket, which leaves no file behind if this process is killed. */
export function newChannel(): string {
  return `faultline-${randomUUID()}`;
}

/** The words before a command that run it inside the fence with this channel. The result ends as the command does. */
export function supervisorOf({ channel }: Pick<KernelFence, 'channel'>, settings: Settings = {}): Argv {
  return supervisorCommand('run', JSON.stringify({ channel, ...settings }));
}

/** Throws if there is an obstacle. */
export function supervisorCommand(...args: readonly string[]): Argv {
  support ??= tryOut();
  if (support.obstacle !== undefined) throw new Error(`there is no fence, because ${support.obstacle}`);
  return [support.python, ...ISOLATED, SUPERVISOR, ...args];
}

async function rule(permit: Permit, question: string): Promise<boolean> {
  return permit(JSON.parse(question) as Attempt);
}

/** A version manager's `python3` is a script that changes the environment, so the trial names the real program. */
function tryOut(): Support {
  if (process.platform !== 'linux') return { obstacle: 'this is not Linux' };
  const options = { encoding: 'utf8', timeout: TRIAL_MS, killSignal: 'SIGKILL' } as const;
  for (const python of PYTHONS) {
    const { status, stdout, stderr, pid } = spawnSync(python, [...ISOLATED, SUPERVISOR, 'try'], options);
    if (status === 0) return { python: stdout.trim() };
    if (!pid) continue;
    const [complaint] = stderr
      .trim()
      .split('\n')
      .filter((line) => !/^(\s|Traceback)/.test(line));
    return { obstacle: `the filter for system calls does not work here (${complaint || 'no message'})` };
  }
  return { obstacle: 'python3 is not installed' };
}
