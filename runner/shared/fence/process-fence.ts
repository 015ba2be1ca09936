/**
 * Puts this process itself inside the kernel's fence, because a native module connects without Node's sockets. That
 * cannot be undone. `fence-supervisor/router.py` keeps it from the programs that faultline starts for its own work.
 */
import { closeSync, readSync } from 'node:fs';
import { messageOf } from '../../../src/errors.js';
import { supervisorCommand, type KernelFence } from '../../../src/fence/kernel-fence.js';
import { call, giveUpPrivileges, loadFilter, send, socketPair } from '../../../src/fence/libc.js';
import { spawn, spawnSync } from '../../../src/fence/own-work.js';

/** What the router says before there is a filter. */
interface Filter {
  /** The number of that system call. */
  readonly seccomp: number;
  /** In hexadecimal. */
  readonly code: string;
  /** The flags with which `sendmsg` passes the filter. */
  readonly handOver: number;
}

const SET_PTRACER = 0x59616d61;
const MAX_FILTER_BYTES = 8192;

/**
 * Returns the obstacle, as a clause, if that fails. `forApplications` also lets a command of `--start` be fenced later,
 * which slows down each opening of a file for writing.
 */
export function holdThisProcess(judge: Pick<KernelFence, 'channel'>, forApplications: boolean): string | undefined {
  try {
    // A faultline that another has started may have a router already.
    const supervisor = startSupervisor(judge) ?? (installFilter(forApplications), startSupervisor(judge));
    if (supervisor === undefined) return 'its supervisor did not start';
    call('prctl', SET_PTRACER, supervisor);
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

function installFilter(watchesFiles: boolean): void {
  const [ours, theirs] = socketPair('seqpacket');
  using descriptors = new DisposableStack();
  descriptors.adopt(ours, closeSync);
  const [python, ...args] = supervisorCommand('route', watchesFiles ? 'files' : 'connections');
  spawn(python, args, { cwd: '/', detached: true, stdio: [theirs, 'ignore', 'ignore'] }).unref();
  closeSync(theirs);
  const message = Buffer.alloc(MAX_FILTER_BYTES);
  const filter = JSON.parse(message.toString('utf8', 0, readSync(ours, message))) as Filter;
  send(ours, '.', descriptors.adopt(load(filter), closeSync), filter.handOver);
}

/** Returns the descriptor at which the calls arrive. */
function load({ seccomp, code }: Filter): number {
  const attempt = (): number | undefined => loadFilter(seccomp, Buffer.from(code, 'hex'));
  const listener = attempt() ?? (giveUpPrivileges(), attempt());
  if (listener === undefined) throw new Error('seccomp has failed');
  return listener;
}
