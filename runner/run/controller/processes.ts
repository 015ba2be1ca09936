/** Starts controllers. The next one can load its program ahead of time, but it sees no user's code before its task. */
import type { ChildProcess } from 'node:child_process';
import type { Socket } from 'node:net';
import type { Launch } from '../../../src/control/namespaces.js';
import { spawn } from '../../../src/fence/own-work.js';
import { Spare } from '../../shared/spares.js';
import { LAST_WORDS_FD } from '../../shared/stalls/succession.js';

/**
 * How long the namespaces may take to end after the task. They wait until every program that joined them has been
 * reaped, which a stopped `faultline enter` does not do.
 */
export const EXIT_MS = 3000;

type Output = 'inherit' | 'pipe';

const next = new Spare<ChildProcess>(dismiss);

/** Returns a controller that waits for its task. */
export function startController(launch: Launch, output: Output): ChildProcess {
  const ready = next.take(keyOf(launch, output));
  if (ready === undefined || !isAlive(ready)) return spawnController(launch, output);
  holdEventLoop(ready, 'ref');
  return ready;
}

/** Starts the controller for a later task, unless the command keeps no spares. */
export function startNextController(launch: Launch): void {
  next.keep(keyOf(launch, 'inherit'), () => {
    // If it fails, the task starts another and reports the error.
    const child = spawnController(launch, 'inherit').on('error', () => undefined);
    // An empty event loop is how faultline notices that a user's promise will never settle.
    holdEventLoop(child, 'unref');
    return child;
  });
}

function spawnController({ argv, env }: Launch, output: Output): ChildProcess {
  // Detached, so that Ctrl-C reaches only this process, which passes it on.
  return spawn(argv[0], argv.slice(1), {
    env: { ...process.env, ...env },
    stdio: ['ignore', output, output, 'ipc', 'pipe'],
    detached: true,
  });
}

function keyOf({ argv, env }: Launch, output: Output): string {
  return JSON.stringify([argv, { ...process.env, ...env }, process.cwd(), output]);
}

function isAlive({ pid, connected, exitCode, signalCode }: ChildProcess): boolean {
  return pid !== undefined && connected && exitCode === null && signalCode === null;
}

function holdEventLoop(child: ChildProcess, how: 'ref' | 'unref'): void {
  if (child.pid === undefined) return;
  for (const handle of [child, child.channel, child.stdio[LAST_WORDS_FD] as Socket | null]) handle?.[how]();
}

/** The pipes close once the last process in the namespaces is gone. */
async function dismiss(child: ChildProcess): Promise<void> {
  if (!isAlive(child) || child.pid === undefined) return;
  const { promise: closed, resolve } = Promise.withResolvers<unknown>();
  const timer = setTimeout(resolve, EXIT_MS);
  child.once('close', resolve);
  // The whole group, because a process that has only just been forked does not yet die with its parent.
  try {
    process.kill(-child.pid, 'SIGKILL');
  } catch {
    // It has ended by itself.
  }
  await closed;
  clearTimeout(timer);
}
