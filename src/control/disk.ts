import type { WriteCache } from './write-cache.js';

/** A delay of syncs that outlasts any fault, so that the disk hangs until it is healed. */
export const HANGING_MS = 3_600_000;

/** A regular file in a node's data folder. */
export interface DiskFile {
  /** The path relative to the data folder, with forward slashes. */
  readonly path: string;
  readonly bytes: number;
  /** When it was last written, by the clock of its file system. Absent in a simulation. */
  readonly modifiedMs?: number | undefined;
  /** Set if it is still as `Node.upload` has left it. Such a file is not the node's data, so no fault damages it. */
  readonly isUploaded?: boolean;
}

/** The room on the file system that holds a node's data. */
export interface DiskSpace {
  /** 0 if it can take no more files. */
  readonly freeBytes: number;
  readonly totalBytes: number;
}

/**
 * Access to a node's data folder, whether or not its program is running. Paths are relative to that folder. Methods
 * throw FaultlineError `bad-path` for a path outside it, and `disk` for a file system error.
 */
export interface Disk {
  /** Lists all regular files, sorted by path. */
  list(): Promise<readonly DiskFile[]>;
  /**
   * Reads at most `length` bytes from offset `at`, which defaults to 0. The file may be large and on a remote host, so
   * read only what you need.
   */
  read(path: string, at?: number, length?: number): Promise<Buffer>;
  /** Overwrites bytes at offset `at`, extending the file if necessary. The file must exist. */
  patch(path: string, at: number, bytes: Buffer): Promise<void>;
  truncate(path: string, length: number): Promise<void>;
  /** Moves a file or folder. */
  rename(from: string, to: string): Promise<void>;
  /**
   * Replaces the contents of folder `to` with a copy of the contents of `from`, except for the entries of `to` listed
   * in `keep`. Use `.` for the data folder.
   */
  replace(from: string, to: string, keep: readonly string[]): Promise<void>;
  /** Measures the free space, so that a node is not blamed for a full disk. Undefined if that is unknown. */
  space?(): Promise<DiskSpace | undefined>;
  /** Uses up all free space. Requires the `full-disk` capability. */
  fill(): Promise<DiskFault>;
  /**
   * Delays every fsync and fdatasync of the running program by `delayMs`. In a simulation, Infinity blocks them until
   * the fault ends. Requires the `slow-disk` capability.
   */
  slow(delayMs: number): Promise<DiskFault>;
  /** Makes every fsync and fdatasync of the running program fail with EIO. Requires the `slow-disk` capability. */
  failSync(): Promise<DiskFault>;
  /**
   * Present if the cluster can cut the power of an unchanged program, and the run needs that. The changes that the
   * other methods make are durable at once.
   */
  readonly cache?: WriteCache | undefined;
}

/** An active disk fault. */
export interface DiskFault {
  /** The mechanism, such as `ballast file` or `strace`. It is recorded in the history. */
  readonly by: string;
  /** Heals the fault and reports whether it took effect. With `isFutile`, repeating it would not help. Idempotent. */
  end(): Promise<{
    readonly observed: boolean;
    readonly evidence: string;
    readonly isFutile?: boolean;
    /** The first few files whose syncs failed, if they are known. */
    readonly files?: readonly string[];
  }>;
}
