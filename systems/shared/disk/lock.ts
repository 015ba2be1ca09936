import { readFileSync, readlinkSync, renameSync, symlinkSync, unlinkSync } from 'node:fs';
import { SERVER_EXIT, ServerError } from '../failure.js';

/** How many times the lock may change hands before acquiring it fails. */
const ATTEMPTS = 10;

/** A process that holds or wants a lock. */
export interface Holder {
  /** Uniquely identifies this process. Must be usable in a file name. */
  readonly name: string;
  /** Whether the holder with this name is still running. */
  isAlive(other: string): boolean;
}

/**
 * Identifies this process by its PID and, if /proc exists, its start time. PIDs alone are reused, and in a container
 * every incarnation gets the same one.
 */
export const thisProcess: Holder = { name: nameOf(process.pid, startOf(process.pid)?.time), isAlive };

/**
 * Acquires a lock and returns a function that releases it. The lock is a symbolic link whose target names the holder.
 * It is created atomically, and is harmless if a killed process leaves it behind.
 *
 * A stale link is never unlinked: if two processes found the same dead holder X, the slower one could remove the faster
 * one's new lock. Instead, a process first acquires a secondary lock named after X, which gives it the sole right to
 * replace X. It then rereads the link and, if it still names X, renames the secondary lock over it. A stale secondary
 * lock is taken over in the same way.
 *
 * Throws a ServerError if the lock is held or cannot be created.
 */
export function lock(path: string, self: Holder = thisProcess): () => void {
  acquire(path, self, path);
  return () => unlinkQuietly(path);
}

function acquire(path: string, self: Holder, folderLock: string): void {
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    if (make(path, self)) return;
    const holder = holderOf(path);
    if (holder === self.name) return;
    if (holder === undefined) continue;
    if (self.isAlive(holder))
      throw new ServerError(
        SERVER_EXIT.config,
        `${folderLock}: process ${holder.split('-')[0]} uses this data folder. Stop it, or give --data another folder.`,
      );
    const beside = `${path}.${holder}`;
    acquire(beside, self, folderLock);
    if (holderOf(path) === holder) return renameSync(beside, path);
    unlinkQuietly(beside);
  }
  throw new ServerError(SERVER_EXIT.io, `cannot lock ${folderLock}: another process is starting on it`);
}

/** Creates the link. Returns false if it already exists. */
function make(path: string, self: Holder): boolean {
  try {
    symlinkSync(self.name, path);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false;
    throw new ServerError(SERVER_EXIT.io, `cannot lock ${path}: ${(error as Error).message}`);
  }
}

function holderOf(path: string): string | undefined {
  try {
    return readlinkSync(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw new ServerError(SERVER_EXIT.io, `cannot read the lock ${path}: ${(error as Error).message}`);
  }
}

function nameOf(pid: number, start: string | undefined): string {
  return start === undefined ? String(pid) : `${pid}-${start}`;
}

function isAlive(other: string): boolean {
  const [pid, start] = other.split('-');
  try {
    process.kill(Number(pid), 0);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EPERM') return false;
  }
  const now = startOf(Number(pid));
  // Without start times to compare, assume that it is the same process.
  if (now === undefined || start === undefined) return true;
  // A zombie still has its PID.
  return now.time === start && now.state !== 'Z' && now.state !== 'X';
}

/**
 * Returns a process's state and its start time in ticks since boot (field 22 of /proc/PID/stat). The preceding command
 * name, in parentheses, can contain any character.
 */
function startOf(pid: number): { readonly time: string; readonly state: string } | undefined {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    const [state = '', ...rest] = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    return { state, time: rest[18] ?? '' };
  } catch {
    return undefined;
  }
}

function unlinkQuietly(path: string): void {
  try {
    unlinkSync(path);
  } catch {
    // It is gone already.
  }
}
