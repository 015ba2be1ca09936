/**
 * Puts this process itself inside the kernel's fence, because a native module connects without Node's sockets. That
 * cannot be undone. `fence-supervisor/router.py` keeps it from the programs that faultline starts for its own work.
 */
import { closeSync, readSync } from 'node:fs';
import { messageOf } from '../errors.js';
import { supervisorCommand, type KernelFence } from './kernel-fence.js';
import { spawn, spawnSync } from './own-work.js';

type Word = number | bigint | Buffer;

/** What the router says before there is a filter. */
interface Filter {
  /** The number of that system call. */
  readonly seccomp: number;
  /** In hexadecimal. */
  readonly code: string;
  /** The flags with which `sendmsg` passes the filter. */
  readonly handOver: number;
}

const AF_UNIX = 1;
const SOCK_SEQPACKET = 5;
const SOCK_CLOEXEC = 0x80000;
const SOL_SOCKET = 1;
const SCM_RIGHTS = 1;
const SET_NO_NEW_PRIVS = 38;
const SET_PTRACER = 0x59616d61;
const SET_MODE_FILTER = 1;
/** TSYNC, SPEC_ALLOW, NEW_LISTENER and TSYNC_ESRCH of seccomp(2), which together need Linux 5.7. */
const ALL_THREADS_WITH_LISTENER = 1 | 4 | 8 | 16;
const WAIT_KILLABLE = 32;
const INSTRUCTION_BYTES = 8;
const MAX_FILTER_BYTES = 8192;

/**
 * Returns the obstacle, as a clause, if that fails. `forApplications` also lets a command of `--start` be fenced later,
 * which slows down each opening of a file for writing.
 */
export function holdThisProcess(judge: Pick<KernelFence, 'channel'>, forApplications: boolean): string | undefined {
  try {
    const libc = new Libc();
    // A faultline that another has started may have a router already.
    const supervisor = startSupervisor(judge) ?? (installFilter(libc, forApplications), startSupervisor(judge));
    if (supervisor === undefined) return 'its supervisor did not start';
    libc.call('prctl', SET_PTRACER, supervisor);
    return undefined;
  } catch (error) {
    return `the filter for system calls does not work here (${messageOf(error)})`;
  }
}

function startSupervisor({ channel }: Pick<KernelFence, 'channel'>): number | undefined {
  const [python, ...args] = supervisorCommand('hold', channel);
  // Ctrl-C must not end it before this process.
  const options = { encoding: 'utf8', detached: true } as const;
  return Number(spawnSync(python, args, options).stdout) || undefined;
}

function installFilter(libc: Libc, watchesFiles: boolean): void {
  const ends = Buffer.alloc(8);
  libc.call('socketpair', AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends);
  const ours = ends.readInt32LE(0);
  const theirs = ends.readInt32LE(4);
  using descriptors = new DisposableStack();
  descriptors.adopt(ours, closeSync);
  const [python, ...args] = supervisorCommand('route', watchesFiles ? 'files' : 'connections');
  spawn(python, args, { cwd: '/', detached: true, stdio: [theirs, 'ignore', 'ignore'] }).unref();
  closeSync(theirs);
  const message = Buffer.alloc(MAX_FILTER_BYTES);
  const filter = JSON.parse(message.toString('utf8', 0, readSync(ours, message))) as Filter;
  sendDescriptor(libc, ours, descriptors.adopt(load(libc, filter), closeSync), filter.handOver);
}

/** Returns the descriptor at which the calls arrive. */
function load(libc: Libc, { seccomp, code }: Filter): number {
  const instructions = Buffer.from(code, 'hex');
  const program = libc.struct(instructions.length / INSTRUCTION_BYTES, instructions);
  const attempt = (): number | undefined =>
    [ALL_THREADS_WITH_LISTENER | WAIT_KILLABLE, ALL_THREADS_WITH_LISTENER]
      .values()
      .map((flags) => libc.call('syscall', seccomp, SET_MODE_FILTER, flags, program))
      .find((result) => result >= 0);
  // Only an administrator may keep the use of programs such as sudo.
  const listener = attempt() ?? (libc.call('prctl', SET_NO_NEW_PRIVS, 1), attempt());
  if (listener === undefined) throw new Error('seccomp has failed');
  return listener;
}

/** See cmsg(3). */
function sendDescriptor(libc: Libc, socket: number, descriptor: number, flags: number): void {
  const control = libc.struct(20, (BigInt(SCM_RIGHTS) << 32n) | BigInt(SOL_SOCKET), descriptor);
  const header = libc.struct(0, 0, libc.struct(Buffer.from('.'), 1), 1, control, control.length, 0);
  libc.call('sendmsg', socket, header, flags);
}

/** The C library of a 64-bit Linux. A buffer stands for its address. */
export class Libc {
  readonly #ffi = withoutWarnings(() => process.getBuiltinModule('node:ffi'));
  readonly #library = new this.#ffi.DynamicLibrary(null);
  /** The buffers whose addresses are in use. */
  readonly #pinned: Buffer[] = [];

  call(name: string, ...args: readonly Word[]): number {
    const words = Array.from({ length: 5 }, (_, index) => this.#wordOf(args[index] ?? 0));
    const signature = { arguments: words.map(() => 'uint64' as const), return: 'int32' as const };
    return this.#library.getFunction(name, signature)(...words);
  }

  struct(...fields: readonly Word[]): Buffer {
    return Buffer.from(BigUint64Array.from(fields, (field) => this.#wordOf(field)).buffer);
  }

  #wordOf(value: Word): bigint {
    if (!Buffer.isBuffer(value)) return BigInt(value);
    this.#pinned.push(value);
    return this.#ffi.getRawPointer(value);
  }
}

/** Node.js calls the module experimental, which is nothing that a user could act on. */
function withoutWarnings<T>(work: () => T): T {
  const emitWarning = process.emitWarning.bind(process);
  process.emitWarning = () => undefined;
  try {
    return work();
  } finally {
    process.emitWarning = emitWarning;
  }
}
