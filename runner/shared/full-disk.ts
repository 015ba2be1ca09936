import { accessSync, constants as access, statfsSync } from 'node:fs';
import { constants, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { FaultlineError, isUsageError, messageOf } from '../../src/errors.js';
import { PRIVATE_PREFIX } from './private-paths.js';

const CODE = 'disk-full';
/** Many file systems refuse writes before their last block is gone. */
const LEAST_BYTES = 64 * 1024;
const REMEDIES = {
  ENOSPC: 'The disk is full, or out of inodes. Free some space',
  EDQUOT: 'Your disk quota is used up. Free some space',
  EROFS: 'The disk is read-only. Mount it for writing',
};
type Trouble = keyof typeof REMEDIES;

/** The codes of the errors that concern the results folder. */
const IN_RESULTS = ['results-folder', 'store-write', 'journal-write'];
/** A failed write of faultline's own, as opposed to one that a node or a client reports. */
const FAILED_WRITE = /^(?:.*\bcannot (?:be )?(?:writ|create|open).*: )?(ENOSPC|EDQUOT|EROFS): /;
/** How Node reports that it could not make a parent of the folder, whatever the reason was. */
const FAILED_MKDIR = /ENOENT: no such file or directory, mkdir '(.*)'/;
const NO_SPACE = /no space left on device|disk quota exceeded/i;
/** The kernel gives the same error when other resources run out. */
const NO_DISK = /inotify|watch|shared memory|\bshm|semget|semaphore|keyring|unshare/i;
const MAX_QUOTE = 200;

/**
 * If a disk that is full or read-only caused the error, returns one that says so, with the place and the remedy.
 * `runDir` is the folder of the run that had the error.
 */
export function diskError(error: unknown, runDir?: string): FaultlineError | undefined {
  if (error instanceof FaultlineError && error.code === CODE) return error;
  const trouble = troubleOf(error);
  if (trouble === undefined) return undefined;
  const said = messageOf(error)
    .replace(FAILED_MKDIR, "EROFS: read-only file system, mkdir '$1'")
    .replace(/(UNKNOWN: unknown error|(Unknown system error -\d+): \2),/, 'EDQUOT: disk quota exceeded,');
  if (error instanceof FaultlineError) {
    const setting = IN_RESULTS.includes(error.code) ? '--results' : settingOf(said, runDir);
    return fullDisk(said, remedy(trouble, setting), error);
  }
  // An error in writing to an open file does not name it.
  const { path = /'(\/.*?)'/.exec(said)?.[1] } = error as NodeJS.ErrnoException;
  const folder = path === undefined ? ([runDir ?? '.', tmpdir()].find(isFull) ?? runDir) : dirname(path);
  const message = `cannot write to ${folder === '.' ? process.cwd() : (folder ?? 'a file')}: ${said}`;
  return fullDisk(message, remedy(trouble, folder === tmpdir() ? 'TMPDIR' : settingOf(message, runDir)), error);
}

/** The error for the folder of a run that `isFull`. */
export function noRoom(runDir: string): FaultlineError {
  return fullDisk(`cannot write to ${runDir}: no space left on device`, remedy('ENOSPC', settingOf(runDir, runDir)));
}

/** The error for a node whose log reports a full disk. Use it only where no measurement can decide. */
export function ranOut(node: string, lines: readonly string[]): FaultlineError | undefined {
  const line = lines.find((text) => NO_SPACE.test(text) && !NO_DISK.test(text));
  if (line === undefined) return undefined;
  const quote = line.length > MAX_QUOTE ? NO_SPACE.exec(line)?.[0] : line.trim();
  const hint = "Free some space on the disk that holds the nodes' data, such as the Docker engine's.";
  return fullDisk(`${node} ran out of disk space: "${quote}"`, hint);
}

/** Throws if a full disk explains a problem with nodes that had no faults. */
export function ruleOutFullDisk(problem: string, runDir: string, holdsData: boolean): void {
  if (isFull(runDir)) throw noRoom(runDir);
  const error = holdsData ? undefined : ranOut('a node', problem.split('\n'));
  if (error !== undefined) throw error;
}

function fullDisk(message: string, hint: string, cause?: unknown): FaultlineError {
  return new FaultlineError(CODE, message, { hint, cause, kind: isUsageError(cause) ? 'usage' : 'crash' });
}

/** Whether the disk that holds a folder has no room for this user. */
export function isFull(folder: string): boolean {
  return freeBytes(folder) < LEAST_BYTES;
}

/** How much can still be written to a folder. Infinity if that is unknown. */
export function freeBytes(folder: string): number {
  try {
    const { blocks, bfree, bavail, bsize, files, ffree } = statfsSync(folder);
    if (files > 0 && ffree === 0) return 0;
    // A file system without a limit reports a total of zero.
    if (blocks === 0) return Infinity;
    return (process.getuid?.() === 0 ? bfree : bavail) * bsize;
  } catch {
    return Infinity;
  }
}

function troubleOf(error: unknown): Trouble | undefined {
  if (!(error instanceof Error)) return undefined;
  // Node 20 has no name for EDQUOT.
  const errno = -constants.errno.EDQUOT;
  if ((error as NodeJS.ErrnoException).errno === errno || error.message.includes(`system error ${errno}`))
    return 'EDQUOT';
  const folder = FAILED_MKDIR.exec(error.message)?.[1];
  if (folder !== undefined && isReadOnly(folder)) return 'EROFS';
  return (FAILED_WRITE.exec(error.message)?.[1] as Trouble | undefined) ?? troubleOf(error.cause);
}

function isReadOnly(path: string): boolean {
  try {
    accessSync(path, access.W_OK);
    return false;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    return code === 'EROFS' || (code === 'ENOENT' && dirname(path) !== path && isReadOnly(dirname(path)));
  }
}

/** The option or variable that chose the folder in a message. */
function settingOf(message: string, runDir: string | undefined): string | undefined {
  const rest = message.split(join(tmpdir(), '/')).slice(1);
  if (message.includes(PRIVATE_PREFIX) || rest.some((name) => /^(faultline|fl)-/.test(name))) return 'TMPDIR';
  return runDir !== undefined && message.includes(runDir) ? '--results' : undefined;
}

function remedy(trouble: Trouble, setting: string | undefined): string {
  const move = setting === undefined ? 'write to' : `set ${setting} to a folder on`;
  return `${REMEDIES[trouble]}, or ${move} another disk.`;
}
