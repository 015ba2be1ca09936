/** Runs a client program on this machine. */
import type { ChildProcess } from 'node:child_process';
import type { Socket } from 'node:net';
import type { RunningClient } from '../../../src/control/client-place.js';
import { messageOf } from '../../../src/errors.js';
import { fencedCommand } from '../../../runner/shared/fence/client-code.js';
import { spawn } from '../../../src/fence/own-work.js';
import type { CommandLine } from '../../../src/plugin/system-fields/nodes.js';

const HAS_PROCESS_GROUPS = process.platform !== 'win32';

/** The program does not keep faultline alive, and is killed when faultline ends in any way. */
export function startChild(command: CommandLine, folder: string): RunningClient {
  const [file, ...args] = fencedCommand(command, folder);
  const child = spawn(file, args, { cwd: folder, detached: HAS_PROCESS_GROUPS });
  const { stdin, stdout, stderr } = child;
  let isGone = false;
  const kill = (): void => {
    if (child.pid !== undefined && !isGone) killGroup(child.pid);
  };
  const guard = child.pid === undefined ? undefined : startGuard(child.pid);
  const ended = new Promise<string>((resolve) => {
    child.on('error', (error) => resolve(startFailure(command[0], error)));
    child.on('exit', (code, signal) => resolve(signal ? `was killed by ${signal}` : `ended with exit code ${code}`));
  }).finally(() => {
    kill();
    isGone = true;
    guard?.kill();
  });
  child.unref();
  for (const stream of [stdin, stdout, stderr]) (stream as Socket).on('error', () => undefined).unref();
  return { stdin, stdout, stderr, ended, kill };
}

/** Kills the group once its own input closes. On Windows, a child that is not detached ends with its parent. */
function startGuard(pid: number): ChildProcess | undefined {
  if (!HAS_PROCESS_GROUPS) return undefined;
  const script = `read -r line; kill -s KILL -- -${pid}`;
  const guard = spawn('/bin/sh', ['-c', script], { cwd: '/', detached: true, stdio: ['pipe', 'ignore', 'ignore'] });
  guard.on('error', () => undefined).unref();
  (guard.stdin as Socket).unref();
  return guard;
}

function killGroup(pid: number): void {
  try {
    process.kill(HAS_PROCESS_GROUPS ? -pid : pid, 'SIGKILL');
  } catch {
    // Nothing of it is left.
  }
}

function startFailure(program: string, error: NodeJS.ErrnoException): string {
  if (error.code !== 'ENOENT') return `cannot be started: ${messageOf(error)}`;
  if (!program.includes('/')) return `needs ${program}, which is not on the PATH`;
  return 'cannot be started, because its first line names no interpreter that exists, or has a Windows line ending';
}
