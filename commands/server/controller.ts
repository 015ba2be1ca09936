import { readFileSync, statSync } from 'node:fs';
import { uptime } from 'node:os';
import { join } from 'node:path';
import { FILES, RunFolder } from '../../runner/store/run-folder.js';
import { wallClock } from '../../src/time/clock.js';

/** A history modified within this many milliseconds counts as still being written, wherever its controller runs. */
const GROWING_MS = 10_000;
/** The unit in which Linux reports the start time of a process. */
const TICKS_PER_SECOND = 100;
/** The tolerance, in milliseconds, for clocks that are rounded and read at different moments. */
const SLACK_MS = 5_000;
/** How far the clock of a file server may be ahead of this machine's. */
const MAX_SKEW_MS = 60_000;

/** The process that executes a run, and the run's start time (ISO 8601). */
export interface Controller {
  readonly pid: number;
  readonly started: string;
  /** How long after the start run.json was created. Only a copy of the folder has a long delay. */
  readonly fileDelayMs: number;
}

/** Reads the controller from a run's folder. Returns undefined if it cannot be read. */
export function controllerOf(dir: string): Controller | undefined {
  try {
    const { controllerPid, started } = RunFolder.open(dir).run();
    const { birthtimeMs, ctimeMs } = statSync(join(dir, FILES.run));
    return { pid: controllerPid, started, fileDelayMs: (birthtimeMs || ctimeMs) - Date.parse(started) };
  } catch {
    return undefined;
  }
}

/**
 * Whether a run without results is still running: either its controller is alive on this machine, or its history grew
 * recently, as when another machine writes to a shared folder.
 */
export function goesOn(controller: Controller | undefined, historyPath: string): boolean {
  if (controller === undefined) return grewLately(historyPath);
  // In a copy, the history looks freshly written and the process id may be from another machine.
  const { fileDelayMs } = controller;
  return (
    (fileDelayMs < MAX_SKEW_MS && isController(controller)) || (fileDelayMs < GROWING_MS && grewLately(historyPath))
  );
}

/** Whether the process is alive and started before the run. A later one has merely reused the id. */
export function isController({ pid, started }: Controller): boolean {
  try {
    process.kill(pid, 0);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EPERM') return false;
  }
  const since = startOf(pid);
  return since === undefined || since <= Date.parse(started) + SLACK_MS;
}

/** Returns the start time of a process in milliseconds since 1970, or undefined if it is unavailable. */
function startOf(pid: number): number | undefined {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    const ticks = Number(stat.slice(stat.lastIndexOf(')') + 2).split(' ')[19]);
    return wallClock().getTime() - (uptime() - ticks / TICKS_PER_SECOND) * 1000;
  } catch {
    return undefined;
  }
}

function grewLately(path: string): boolean {
  const stats = statSync(path, { throwIfNoEntry: false });
  return stats !== undefined && wallClock().getTime() - stats.mtimeMs < GROWING_MS;
}
