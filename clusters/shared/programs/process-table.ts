import { execFileSync } from 'node:child_process';
import { closeSync, openSync, readdirSync, readFileSync, readSync } from 'node:fs';

/** What the operating system says of a process. */
export interface ProcessInfo {
  readonly pid: number;
  /** Process group. */
  readonly pgid: number;
  readonly parent: number;
  /**
   * The session, which only a process that makes one of its own ever leaves; where there is no /proc, the process
   * group.
   */
  readonly session: number;
  /** `stopped` by a signal; `dead` and not yet reaped by its parent. */
  readonly state: 'alive' | 'stopped' | 'dead';
  /**
   * In a call that no signal but SIGKILL interrupts: for a slow disk, or until a child of vfork(2) has become another
   * program.
   */
  readonly isHeld: boolean;
  /** When it was started, in the machine's own terms: with the pid it names a process for ever. */
  readonly startTicks: string;
}

const onLinux = process.platform === 'linux';

/** A process by its id, or undefined if there is none. */
export function findProcess(pid: number): ProcessInfo | undefined {
  return onLinux ? readStat(pid) : listWithPs(['-p', String(pid)])[0];
}

/** All processes that can be seen. */
export function listProcesses(): readonly ProcessInfo[] {
  if (!onLinux) return listWithPs(['-A']);
  return readdirSync('/proc').flatMap((name) => {
    const info = /^\d+$/.test(name) ? readStat(Number(name)) : undefined;
    return info === undefined ? [] : [info];
  });
}

/** The living processes of a group. */
export function groupMembers(pgid: number): readonly ProcessInfo[] {
  return listProcesses().filter((info) => info.pgid === pgid && info.state !== 'dead');
}

/**
 * A variable of a process's environment as it was started; undefined if it has none, is gone, or is not ours to read.
 */
export function environmentOf(pid: number, name: string): string | undefined {
  const prefix = `${name}=`;
  return wholeEnvironmentOf(pid)
    .find((entry) => entry.startsWith(prefix))
    ?.slice(prefix.length);
}

/**
 * All of them, `NAME=value`; none if it is gone or not ours to read, and for an instant while it becomes another
 * program.
 */
export function wholeEnvironmentOf(pid: number): readonly string[] {
  try {
    return onLinux
      ? readFileSync(`/proc/${pid}/environ`, 'utf8')
          .split('\0')
          .filter((entry) => entry !== '')
      : ps(['-E', '-ww', '-o', 'command=', '-p', String(pid)]).split(/\s+/);
  } catch {
    return [];
  }
}

/**
 * Kills all processes whose environment has these variables. Only where there is a /proc: elsewhere it would take
 * seconds.
 */
export function killMarked(marks: Readonly<Record<string, string>>): void {
  if (!onLinux) return;
  const entries = Object.entries(marks).map(([name, value]) => `${name}=${value}`);
  for (const { pid } of listProcesses()) {
    const environment = wholeEnvironmentOf(pid);
    if (entries.every((entry) => environment.includes(entry))) send(pid, 'SIGKILL');
  }
}

/** What a process was started as, for messages. */
export function commandOf(pid: number): string {
  try {
    return onLinux
      ? readFileSync(`/proc/${pid}/cmdline`, 'utf8').split('\0').join(' ').trim()
      : ps(['-o', 'command=', '-p', String(pid)]).trim();
  } catch {
    return '';
  }
}

/** Sends a signal to a process group; says whether anyone was there to get it. */
export function signalGroup(pgid: number, signal: NodeJS.Signals): boolean {
  return send(-pgid, signal);
}

/** Sends a signal to one process; says whether it was there to get it. */
export function signalProcess(pid: number, signal: NodeJS.Signals): boolean {
  return send(pid, signal);
}

function send(target: number, signal: NodeJS.Signals): boolean {
  try {
    process.kill(target, signal);
    return true;
  } catch (error) {
    // macOS says EPERM of a group of which only the dead are left.
    if (['ESRCH', 'EPERM'].includes((error as NodeJS.ErrnoException).code ?? '')) return false;
    throw error;
  }
}

/**
 * Fields of /proc/<pid>/stat (proc(5)): after the command in parentheses, which may hold anything, the state is the
 * third.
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
    state: stateOf(fields[0] ?? ''),
    isHeld: fields[0] === 'D',
    startTicks: fields[19] ?? '',
  };
}

const lineBytes = Buffer.alloc(4096);

/** By as few calls as can be: it is done for every process of the machine. Undefined if the file is not there. */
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

/** Where there is no /proc (macOS, BSD). */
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

/** ps gives no lines and an error if nothing was found. */
function ps(args: readonly string[]): string {
  try {
    return execFileSync('ps', args, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'] });
  } catch {
    return '';
  }
}
