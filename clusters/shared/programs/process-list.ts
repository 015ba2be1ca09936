/** Lists processes with common tools, for the places where the program in process-watcher/ cannot run. */
import { promisify } from 'node:util';
import { execFile } from '../../../src/internal.js';
import type { ProcessInfo } from './process-table.js';

export interface ListedProcess {
  readonly pid: number;
  readonly parent: number;
  /** With the PID, this identifies the process. */
  readonly start: string;
  /** Whether it runs the code of its parent, as a worker or a backend does. Its status means what the parent likes. */
  readonly isFork: boolean;
  /** The TCP ports whose listening sockets it holds. */
  readonly ports: readonly number[];
  /** Empty if the process is exiting. */
  readonly command: string;
}

/** What Linux shows about some live processes. */
export interface ProcListing {
  /** The oldest come first. */
  readonly processes: readonly (ListedProcess & { readonly cgroup: string })[];
  /** That of the shell that has listed them. */
  readonly ownCgroup: string | undefined;
}

/** Positions in /proc/PID/stat, counted from the state. See proc_pid_stat(5). */
const STAT = { state: 0, parent: 1, flags: 6, threads: 17, start: 19 } as const;
const PF_FORKNOEXEC = 0x40;
/** The flag of macOS for a process that has executed a program since its fork. */
const P_EXEC = 0x4000;
/** Captures the port and the inode of a listening socket in /proc/net/tcp. */
const LISTENING = /^ *\d+: \w+:(\w{4}) \S+ 0A(?: +\S+){5} +(\d+)/gm;

/** The shell commands whose output `parseListing` reads. `pids` may be patterns. The sockets are those of the first. */
export function listingScript(pids: readonly (number | string)[]): string {
  const paths = (name: string): string => pids.map((pid) => `/proc/${pid}/${name}`).join(' ');
  return [
    `head -c 4096 /proc/self/cgroup ${paths('stat')} ${paths('cmdline')} ${paths('cgroup')}`,
    `printf '\\n==> sockets <==\\n'; grep -h ' 0A ' /proc/${pids[0]}/net/tcp /proc/${pids[0]}/net/tcp6`,
    // With several folders, ls prints the name of each.
    `printf '\\n==> files <==\\n'; ls -n /proc/self/fd ${paths('fd')} | grep -e socket: -e ^/proc/`,
  ].join('\n');
}

export function parseListing(output: string): ProcListing {
  const [, ...parts] = output.split(/(?:^|\n)==> (\S+) <==\n/);
  const files = new Map(parts.flatMap((path, i) => (i % 2 === 0 ? [[path, parts[i + 1] ?? ''] as const] : [])));
  const sockets = [...(files.get('sockets') ?? '').matchAll(LISTENING)];
  const folders = (files.get('files') ?? '').split(/^\/proc\//m);
  const processes = [...files].flatMap(([path, text]) => {
    const pid = /^\/proc\/(\d+)\/stat$/.exec(path)?.[1];
    const stat = text.slice(text.lastIndexOf(')') + 2).split(' ');
    const start = stat[STAT.start];
    // The first thread can be a zombie while the others go on.
    const isDead = stat[STAT.state] === 'Z' && stat[STAT.threads] === '1';
    if (pid === undefined || start === undefined || isDead) return [];
    const read = (name: string): string => files.get(`/proc/${pid}/${name}`) ?? '';
    const open = folders.find((folder) => folder.startsWith(`${pid}/fd:`)) ?? '';
    const held = sockets.filter(([, , inode]) => open.includes(`socket:[${inode}]`));
    return {
      pid: Number(pid),
      parent: Number(stat[STAT.parent]),
      start,
      isFork: (Number(stat[STAT.flags]) & PF_FORKNOEXEC) !== 0,
      ports: held.map(([, port = '']) => Number.parseInt(port, 16)),
      command: read('cmdline').replace(/\0+$/, ''),
      cgroup: read('cgroup'),
    };
  });
  processes.sort((a, b) => Number(a.start) - Number(b.start) || a.pid - b.pid);
  return { processes, ownCgroup: files.get('/proc/self/cgroup') };
}

/** Describes processes of this machine, oldest first. */
export async function describeProcesses(all: readonly ProcessInfo[]): Promise<readonly ListedProcess[]> {
  const pids = all.map(({ pid }) => pid);
  if (pids.length === 0) return [];
  if (process.platform === 'linux') return parseListing(await outputOf('/bin/sh', '-c', listingScript(pids))).processes;
  const [table, sockets] = await Promise.all([
    outputOf('/bin/ps', '-ww', '-o', 'pid=,flags=,command=', '-p', pids.join()),
    outputOf('/usr/sbin/lsof', '-nP', '-a', '-p', pids.join(), '-iTCP', '-sTCP:LISTEN', '-Fn'),
  ]);
  return parseBsdListing(all, table, sockets);
}

/** Adds the output of ps and lsof to the entries of the process table. */
export function parseBsdListing(all: readonly ProcessInfo[], table: string, sockets: string): readonly ListedProcess[] {
  const startOf = ({ start }: ListedProcess): number => Date.parse(start.replaceAll('-', ' '));
  const processes = all.map(({ pid, parent, startTicks }) => {
    const [, flags = '0', command = ''] = new RegExp(`^ *${pid} +(\\w+) +(.*)`, 'm').exec(table) ?? [];
    const files = sockets.split(/^p/m).find((set) => set.startsWith(`${pid}\n`)) ?? '';
    const ports = [...files.matchAll(/^n.*:(\d+)$/gm)].map(([, port]) => Number(port));
    return { pid, parent, start: startTicks, isFork: (Number.parseInt(flags, 16) & P_EXEC) === 0, ports, command };
  });
  return processes.sort((a, b) => startOf(a) - startOf(b) || a.pid - b.pid);
}

/** These tools exit with an error if a process is gone or has no socket, but still print the rest. */
async function outputOf(file: string, ...args: readonly string[]): Promise<string> {
  const running = promisify(execFile)(file, args, { maxBuffer: Infinity });
  const { stdout = '' } = await running.catch((error: unknown) => error as { readonly stdout?: string });
  return stdout;
}
