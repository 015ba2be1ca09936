import { closeSync, openSync, readdirSync, readSync } from 'node:fs';
import { execFileSync } from '../../../src/internal.js';
import { readOrEmpty, tryOr } from '../fallback.js';

/** An entry of the operating system's process table. */
export interface ProcessInfo {
  readonly pid: number;
  /** Process group. */
  readonly pgid: number;
  readonly parent: number;
  /** The session, which a process can leave only by creating its own. Without /proc, this is the process group. */
  readonly session: number;
  /** `stopped` means stopped by a signal, and `dead` means not yet reaped by its parent. */
  readonly state: 'alive' | 'stopped' | 'dead';
  /** Whether it is in an uninterruptible sleep, waiting for a slow disk or for a vfork(2) child to exec. */
  readonly isHeld: boolean;
  /** The start time in a platform-specific format. With the PID, it identifies a process uniquely. */
  readonly startTicks: string;
}

const onLinux = process.platform === 'linux';

/** A process by its id, or undefined if there is none. */
export function findProcess(pid: number): ProcessInfo | undefined {
  return onLinux ? readStat(pid) : listWithPs(['-p', String(pid)])[0];
}

/** All visible processes. */
export function listProcesses(): readonly ProcessInfo[] {
  if (!onLinux) return listWithPs(['-A']);
  return readdirSync('/proc').flatMap((name) => {
    const info = /^\d+$/.test(name) ? readStat(Number(name)) : undefined;
    return info === undefined ? [] : [info];
  });
}

/** The live processes of a group. */
export function groupMembers(pgid: number): readonly ProcessInfo[] {
  return listProcesses().filter((info) => info.pgid === pgid && info.state !== 'dead');
}

/**
 * A variable from a process's initial environment. Undefined if it is unset, or the process is gone or inaccessible.
 */
export function environmentOf(pid: number, name: string): string | undefined {
  const prefix = `${name}=`;
  return wholeEnvironmentOf(pid)
    .find((entry) => entry.startsWith(prefix))
    ?.slice(prefix.length);
}

/** All variables as `NAME=value`. Empty if the process is gone, inaccessible or in the middle of an exec. */
export function wholeEnvironmentOf(pid: number): readonly string[] {
  if (!onLinux) return ps(['-E', '-ww', '-o', 'command=', '-p', String(pid)]).split(/\s+/);
  return readOrEmpty(`/proc/${pid}/environ`)
    .split('\0')
    .filter((entry) => entry !== '');
}

/**
 * Kills all processes whose environment has these variables. Does nothing without /proc, where it would take seconds.
 */
export function killMarked(marks: Readonly<Record<string, string>>): void {
  if (!onLinux) return;
  const entries = Object.entries(marks).map(([name, value]) => `${name}=${value}`);
  for (const { pid } of listProcesses()) {
    const environment = wholeEnvironmentOf(pid);
    if (entries.every((entry) => environment.includes(entry))) send(pid, 'SIGKILL');
  }
}

/** A process's command line, for messages. */
export function commandOf(pid: number): string {
  if (!onLinux) return ps(['-o', 'command=', '-p', String(pid)]).trim();
  return readOrEmpty(`/proc/${pid}/cmdline`).replaceAll('\0', ' ').trim();
}

/** Signals a process group. Returns whether any process received the signal. */
export function signalGroup(pgid: number, signal: NodeJS.Signals): boolean {
  return send(-pgid, signal);
}

/** Signals a process. Returns whether it received the signal. */
export function signalProcess(pid: number, signal: NodeJS.Signals): boolean {
  return send(pid, signal);
}

function send(target: number, signal: NodeJS.Signals): boolean {
  try {
    process.kill(target, signal);
    return true;
  } catch (error) {
    // macOS returns EPERM for a group that contains only zombies.
    if (['ESRCH', 'EPERM'].includes((error as NodeJS.ErrnoException).code ?? '')) return false;
    throw error;
  }
}

/**
 * Parses /proc/<pid>/stat (proc(5)). The state, field 3, follows the parenthesized command, which may contain any
 * character.
 */
function readStat(pid: number): ProcessInfo | undefined {
  const stat = readLine(`/proc/${pid}/stat`);
  if (stat === undefined) return undefined;
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return {
    pid,
    parent: Number(fields[1]),
    pgid: Number(fields[2]),
    session: Number(fields[3]),
    // The first thread can be a zombie while the others still hold the process's sockets and locks.
    state: fields[0] === 'Z' && Number(fields[17]) > 1 ? 'alive' : stateOf(fields[0] ?? ''),
    isHeld: fields[0] === 'D',
    startTicks: fields[19] ?? '',
  };
}

const lineBytes = Buffer.alloc(4096);

/** Uses few system calls, because it runs for every process. Returns undefined if the file does not exist. */
function readLine(path: string): string | undefined {
  let file: number | undefined;
  try {
    file = openSync(path, 'r');
    return lineBytes.toString('latin1', 0, readSync(file, lineBytes));
  } catch {
    return undefined;
  } finally {
    if (file !== undefined) closeSync(file);
  }
}

function stateOf(letter: string): ProcessInfo['state'] {
  if (/^[Tt]/.test(letter)) return 'stopped';
  return /^[ZXx]/.test(letter) ? 'dead' : 'alive';
}

/** The fallback for systems without /proc (macOS, BSD). */
function listWithPs(selection: readonly string[]): readonly ProcessInfo[] {
  const line = /^\s*(\d+)\s+(\d+)\s+(\d+)\s+(\S+)\s+(.+?)\s*$/;
  return ps(['-o', 'pid=,ppid=,pgid=,stat=,lstart=', ...selection])
    .split('\n')
    .flatMap((text) => {
      const [, pid, parent, pgid, state = '', started = ''] = line.exec(text) ?? [];
      return pid === undefined
        ? []
        : [
            {
              pid: Number(pid),
              parent: Number(parent),
              pgid: Number(pgid),
              session: Number(pgid),
              state: stateOf(state),
              isHeld: /^[DU]/.test(state),
              startTicks: started.replaceAll(/\s+/g, '-'),
            },
          ];
    });
}

/** ps fails without output if nothing matches. */
function ps(args: readonly string[]): string {
  return tryOr(() => execFileSync('ps', args, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'] }), '');
}
