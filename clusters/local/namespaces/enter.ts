import { readlinkSync, statSync } from 'node:fs';
import { constants } from 'node:os';
import { isatty } from 'node:tty';
import { FaultlineError, spawn } from '../../../src/internal.js';
import {
  CONTROLLER_VARIABLE,
  FOLDER_VARIABLE,
  HOLDER_VARIABLE,
  INSIDE_VARIABLE,
  isAlive,
  NODE_VARIABLE,
  parseName,
  RUN_VARIABLE,
} from '../../shared/programs/ledger.js';
import { environmentOf, listProcesses, signalProcess, type ProcessInfo } from '../../shared/programs/process-table.js';

/** A node whose namespaces can be entered. */
export interface LiveNode {
  readonly name: string;
  readonly runId: string;
  readonly runDir: string;
  /** The working directory of the command that started the run. */
  readonly startedIn: string;
  /** Runs a program on the node with this process's streams, and returns its exit code as a shell would. */
  enter(argv: readonly string[]): Promise<number>;
  isUp(): boolean;
}

/** The process that holds a node's namespaces, as seen from outside. */
interface Holder extends ProcessInfo {
  readonly node: string;
  readonly controller: string;
  readonly uid: number;
  readonly gid: number;
  readonly hasUserNamespace: boolean;
}

/**
 * Only a child can join a PID namespace, so this shell stays outside and waits. Unlike nsenter's own parent process, it
 * survives Ctrl-C, which is the program's to handle. It also keeps running after Ctrl-Z: the run's namespaces cannot
 * end until it has reaped the program. $0 is the node and $1 the working directory.
 */
const WAITER = `trap : HUP INT QUIT TERM TSTP TTIN TTOU
exec 3>&2 2>/dev/null
cd "$1" || printf 'faultline: %s is not visible on %s; starting in /\\n' "$1" "$0" >&3
shift
command -v -- "$1" >/dev/null || { printf 'faultline: %s: no such program on %s\\n' "$1" "$0" >&3; exit 127; }
(exec "$@" 2>&3 3>&-)
exit $?`;

/** Shells that take over the terminal for job control. */
const SHELL = /(^|\/)(a|ba|da|fi|k|z|t?c)?sh$/;

/** The nodes of this user's runs in namespaces, oldest first. Under sudo, also those of the user who called it. */
export function liveNodes(): readonly LiveNode[] {
  if (process.platform !== 'linux') return [];
  const owners = [process.getuid?.(), Number(process.env['SUDO_UID'])];
  const nodes = new Map<string, LiveNode>();
  for (const info of listProcesses().toSorted((a, b) => Number(a.startTicks) - Number(b.startTicks))) {
    const runDir = environmentOf(info.pid, HOLDER_VARIABLE);
    const holder = runDir === undefined ? undefined : holderOf(info);
    if (runDir === undefined || holder === undefined || !owners.includes(holder.uid)) continue;
    const runId = environmentOf(info.pid, RUN_VARIABLE) ?? '';
    // The holder's children inherit its variables.
    if (nodes.has(`${runId} ${holder.node}`)) continue;
    nodes.set(`${runId} ${holder.node}`, {
      name: holder.node,
      runId,
      runDir,
      startedIn: environmentOf(info.pid, FOLDER_VARIABLE) ?? '',
      enter: (argv) => enter(holder, argv),
      isUp: () => isAlive(holder),
    });
  }
  return [...nodes.values()];
}

/** Returns undefined if the process or its run has ended. */
function holderOf(info: ProcessInfo): Holder | undefined {
  const node = environmentOf(info.pid, NODE_VARIABLE);
  const controller = environmentOf(info.pid, CONTROLLER_VARIABLE) ?? '';
  const outer = parseName(controller);
  if (node === undefined || outer === undefined || !isAlive(outer)) return undefined;
  try {
    const { uid, gid } = statSync(`/proc/${info.pid}`);
    const hasUserNamespace = readlinkSync(`/proc/${info.pid}/ns/user`) !== readlinkSync('/proc/self/ns/user');
    return { ...info, node, controller, uid, gid, hasUserNamespace };
  } catch {
    return undefined;
  }
}

/** The program gets none of the node's marks, so faults do not take it for one of the node's processes. */
async function enter(holder: Holder, argv: readonly string[]): Promise<number> {
  const { pid, node, uid, gid } = holder;
  const user = holder.hasUserNamespace ? ['--user', '--preserve-credentials'] : [];
  const namespaces = ['--target', String(pid), ...user, '--net', '--uts', '--ipc', '--mount', '--pid', '--no-fork'];
  // A shell inside cannot return the terminal to a process group outside. With -m, the waiting shell does that.
  const flags = argv.length === 1 && SHELL.test(argv.join()) && [0, 1, 2].every(isatty) ? '-mc' : '-c';
  const child = spawn('nsenter', [...namespaces, '/bin/sh', flags, WAITER, node, process.cwd(), ...argv], {
    stdio: 'inherit',
    env: { ...process.env, [INSIDE_VARIABLE]: holder.controller },
    ...(uid === process.getuid?.() ? {} : { uid, gid }),
  });
  const forward = (signal: NodeJS.Signals): void => {
    // A terminal sends these to the program itself.
    if (['SIGINT', 'SIGQUIT'].includes(signal) && [0, 1, 2].some(isatty)) return;
    const program = listProcesses().find(({ parent }) => parent === child.pid);
    if (program === undefined) child.kill(signal);
    else signalProcess(program.pid, signal);
  };
  const signals = ['SIGINT', 'SIGQUIT', 'SIGTERM', 'SIGHUP'] as const;
  for (const signal of signals) process.on(signal, forward);
  try {
    return await new Promise((resolve, reject) => {
      child.once('error', reject);
      child.once('exit', (code, signal) => resolve(signal === null ? (code ?? 0) : 128 + constants.signals[signal]));
    });
  } catch (cause) {
    throw new FaultlineError('no-nsenter', `cannot enter ${node}: ${(cause as Error).message}`, {
      hint: 'Check that nsenter, from util-linux, is on the PATH.',
      cause,
    });
  } finally {
    for (const signal of signals) process.off(signal, forward);
  }
}
