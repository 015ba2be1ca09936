import type Docker from 'dockerode';
import { withDeadline } from '../../deadline.js';

/** A process in a container. */
export interface Process {
  readonly pid: string;
  readonly command: string;
  readonly children: readonly Process[];
}

const SHELL = /^-?(ba|da|a|z|k)?sh$/;
/** These only start another program. */
const WRAPPER = /^((docker|dumb)-init|tini(-static)?|catatonit|init|su|sudo|runuser|timeout)$/;
/** These only pass output on, or wait for events. */
const PASSIVE = /^(tail|cat|tee|logger|pause|crond?)$/;
/** A program that builds again whenever a file changes. */
const WATCHER =
  /\s--watch(?!=false)\b|\b(nodemon|watchexec|chokidar|inotifywait)\b|\b(tsc|webpack|sass|rollup)\b.* -w\b|[\s:]watch$/;
/** The count and the unit in `sleep 1.5m`. */
const SLEEP_TIME = / ([\d.]+)([smhd]?)$/;
const UNIT_MS: Readonly<Record<string, number>> = { '': 1000, s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 };

/** The main process of a container, without those of health checks. Undefined if the engine does not tell. */
export async function mainProcessOf(container: Docker.Container, pid: number): Promise<Process | undefined> {
  const listed = container.top({ ps_args: '-eo pid,ppid,args' }) as Promise<{ Processes?: string[][] | null }>;
  const answer = await withDeadline('listing processes', listed).catch(() => undefined);
  return treeOf(answer?.Processes ?? [], String(pid));
}

/** Each row has the id of a process, that of its parent, and its command. */
export function treeOf(rows: readonly (readonly string[])[], main: string): Process | undefined {
  const living = rows.filter(([, , command = '']) => !command.endsWith('<defunct>'));
  const build = ([pid = '', , command = '']: readonly string[]): Process => ({
    pid,
    command,
    children: living.filter(([, parent]) => parent === pid).map(build),
  });
  const row = living.find(([pid]) => pid === main);
  return row && build(row);
}

export const flattened = (process: Process): Process[] => [process, ...process.children.flatMap(flattened)];
const programOf = ({ command }: Process): string => command.split(' ', 1)[0]?.replace(/.*\//, '') ?? '';
const isShell = (process: Process): boolean => SHELL.test(programOf(process));

/** How long a process sleeps in all, if it is `sleep`. */
export function sleepMsOf(process: Process): number | undefined {
  if (programOf(process) !== 'sleep') return undefined;
  const [, count, unit = ''] = SLEEP_TIME.exec(process.command) ?? [];
  return count === undefined ? Infinity : Number(count) * (UNIT_MS[unit] ?? 0);
}

/** Whether a process and its children only keep their container alive. A sleep counts if it exceeds `longMs`. */
export function isIdle(process: Process, longMs: number): boolean {
  const { command, children } = process;
  if (PASSIVE.test(programOf(process)) || (sleepMsOf(process) ?? 0) > longMs) return true;
  // A shell without arguments waits for its terminal.
  if (children.length === 0) return isShell(process) && !command.includes(' ');
  return (isShell(process) || WRAPPER.test(programOf(process))) && children.every((child) => isIdle(child, longMs));
}

/** Whether a process or one below it watches files, and so never ends. */
export const watchesFiles = (main: Process): boolean => flattened(main).some(({ command }) => WATCHER.test(command));

/** Whether a script is still in charge of something, so that more steps may follow. */
export const hasScript = (main: Process): boolean =>
  flattened(main).some((process) => isShell(process) && process.children.length > 0);

/** Whether a script does anything but wait for a server: it may have started it in the background, or the reverse. */
export function worksBesideServer(process: Process, longMs: number, isBelowServer = false): boolean {
  const active = process.children.filter((child) => !isIdle(child, longMs));
  if (isShell(process) && active.length > (isBelowServer ? 0 : 1)) return true;
  const isServer = !isShell(process) && !WRAPPER.test(programOf(process));
  return active.some(
    (child) => sleepMsOf(child) !== undefined || worksBesideServer(child, longMs, isBelowServer || isServer),
  );
}
