import { randomBytes } from 'node:crypto';
import { readFileSync, readlinkSync } from 'node:fs';
import { hostname } from 'node:os';
import { isPredecessor } from '../../src/internal.js';
import { tryOr } from '../shared/fallback.js';

/** The labels on every resource that a run creates. */
export const LABEL = {
  run: 'faultline.run',
  node: 'faultline.node',
  /** `holder` or `program`, `exec`, `network`, `volume`. */
  role: 'faultline.role',
  /** The owner; see `controllerName`. */
  controller: 'faultline.controller',
  /** The controller's working directory. */
  folder: 'faultline.folder',
} as const;

export type Role = 'holder' | 'program' | 'exec' | 'network' | 'volume';

const HIDDEN = 'hidden';

export function labelsOf(runId: string, role: Role, node?: string): Record<string, string> {
  return {
    [LABEL.run]: runId,
    [LABEL.role]: role,
    [LABEL.controller]: controllerName(),
    [LABEL.folder]: process.cwd(),
    ...(node === undefined ? {} : { [LABEL.node]: node }),
  };
}

/** The name and labels of a short-lived container. The random suffix lets several of a kind exist at once. */
export function helperIdentity(
  runId: string,
  purpose: string,
  node?: string,
): { name: string; Labels: Record<string, string> } {
  const parts = ['faultline', runId, node ?? [], purpose, randomBytes(3).toString('hex')];
  return { name: parts.flat().join('-'), Labels: labelsOf(runId, 'exec', node) };
}

/**
 * Identifies this process uniquely by host, boot, PID, start time and PID namespace. PIDs are reused, but not with the
 * same start time.
 */
export function controllerName(): string {
  return [hostname(), bootId(), process.pid, startOf(process.pid) ?? '0', namespaceOfIds()].join(' ');
}

/** Whether the named controller is alive. Returns undefined if it ran on another host or in another container. */
export function controllerLives(name: string): boolean | undefined {
  const [host, boot, pid, start, ids] = name.split(' ');
  if (host !== hostname()) return undefined;
  if (boot !== bootId()) return false;
  if (ids !== namespaceOfIds()) return undefined;
  if (isPredecessor(Number(pid))) return false;
  const now = startOf(Number(pid));
  return now === start || now === HIDDEN;
}

/**
 * A process's start time in clock ticks since boot. Returns undefined if it does not exist, and HIDDEN if it exists but
 * cannot be inspected. On systems without /proc, the PID alone has to do.
 */
function startOf(pid: number): string | undefined {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    return fields[0] === 'Z' ? undefined : fields[19];
  } catch {
    // Fall back to signal 0 if /proc is missing or hides other users' processes (hidepid).
  }
  try {
    process.kill(pid, 0);
    return process.platform === 'linux' ? HIDDEN : '0';
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM' ? HIDDEN : undefined;
  }
}

function namespaceOfIds(): string {
  return tryOr(() => readlinkSync('/proc/self/ns/pid'), '-');
}

function bootId(): string {
  return tryOr(() => readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim(), '-');
}
