import { posix } from 'node:path';
import type { Disk, DiskFile } from '../../../src/internal.js';

/** Remembers which files in a node's data folder were put there by `Node.upload`, such as its program. */
export class Uploads {
  readonly #files = new Map<string, DiskFile>();

  /** Must be called after each upload, with its path on the node. */
  async note({ disk, dataDir }: { readonly disk: Disk; readonly dataDir: string }, remotePath: string): Promise<void> {
    const top = posix.relative(dataDir, posix.resolve(dataDir, remotePath));
    // Disk faults skip hidden files anyway, and reach nothing outside the folder.
    if (top.split('/').some((part) => part.startsWith('.'))) return;
    for (const file of await disk.list())
      if (top === '' || `${file.path}/`.startsWith(`${top}/`)) this.#files.set(file.path, file);
  }

  /** Sets `isUploaded` on those of the files that have not changed since their upload. */
  mark(files: readonly DiskFile[]): readonly DiskFile[] {
    return files.map((file) => {
      const { bytes, modifiedMs } = this.#files.get(file.path) ?? {};
      return bytes === file.bytes && modifiedMs === file.modifiedMs ? { ...file, isUploaded: true } : file;
    });
  }
}
