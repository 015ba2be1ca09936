import { statfs } from 'node:fs/promises';
import type { DiskSpace } from '../../../src/internal.js';

/** Measures the file systems of these folders, and returns the one with the least room. */
export async function leastSpaceOf(folders: readonly string[]): Promise<DiskSpace | undefined> {
  const measured = await Promise.all(folders.map((folder) => statfs(folder)));
  // A file system without a limit reports a total of zero.
  const spaces = measured
    .filter(({ blocks }) => blocks > 0)
    .map(({ blocks, bavail, bsize, files, ffree }) => ({
      freeBytes: files > 0 && ffree === 0 ? 0 : bavail * bsize,
      totalBytes: blocks * bsize,
    }));
  return spaces.sort((a, b) => a.freeBytes - b.freeBytes)[0];
}
