/**
 * A replacement for node:fs in programs that also run in a simulation. Paths are absolute. As in Node, errors have a
 * `code` such as `ENOENT`, `ENOSPC` or `EIO`.
 */
export interface FileSystem {
  exists(path: string): boolean;
  /** Returns the sorted names in a folder. */
  list(folder: string): readonly string[];
  /** Returns a file's size in bytes. */
  size(path: string): number;
  read(path: string): Buffer;
  /** Creates a folder and its parents, unless it exists. */
  makeFolder(path: string): void;
  /**
   * Opens a file. `a` appends, creating the file if necessary; `ax` does the same but fails if the file exists; `r+`
   * reads and writes in place; `w` truncates or creates.
   */
  open(path: string, mode: 'a' | 'ax' | 'r+' | 'w'): OpenFile;
  rename(from: string, to: string): void;
  /** The asynchronous form of `rename`. */
  renameLater(from: string, to: string): Promise<void>;
  /** Removes a file if it exists. */
  remove(path: string): void;
  removeLater(path: string): Promise<void>;
  /** Makes the creation and removal of a folder's entries durable. */
  syncFolder(path: string): void;
  syncFolderLater(path: string): Promise<void>;
}

/** An open file. Writes are not durable until `sync` or `syncLater` has completed. */
export interface OpenFile {
  /** Writes all bytes at offset `at`, or at the end if `at` is omitted or the file was opened for appending. */
  write(bytes: Buffer, at?: number): void;
  /**
   * Asynchronously appends `bytes`, starting at buffer offset `from`, and resolves to the number written. On a full
   * disk the write may be partial, and the caller can continue from there later. Rejects with `ENOSPC` if nothing was
   * written. The file must have been opened with `a`, `ax` or `w`.
   */
  writeLater(bytes: Buffer, from: number): Promise<number>;
  /**
   * Asynchronously appends all bytes and makes the file's content and length durable, then calls `done` once. On
   * failure, `done` receives the error and the number of bytes written; if all were written, it was the sync that
   * failed. The file must have been opened as for `writeLater`.
   */
  appendDurably(bytes: Buffer, done: (error: Error | undefined, written: number) => void): void;
  truncate(length: number): void;
  sync(): void;
  /** Asynchronously makes the content and length durable (fdatasync). */
  syncLater(): Promise<void>;
  close(): void;
}
