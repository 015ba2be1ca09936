import { lstatSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { filesBelow } from './stored-file.js';

export interface FileEntry {
  /** The path relative to the run's folder, with forward slashes. */
  readonly name: string;
  readonly bytes: number;
}

/** All files of a run with their sizes. */
export async function fileEntries(path: string): Promise<readonly FileEntry[]> {
  return withSizes(
    path,
    (await filesBelow(path)).map(({ name }) => name),
  );
}

/** The files directly in a folder, sorted by name, with their sizes. */
export function topLevelFiles(path: string): readonly FileEntry[] {
  return withSizes(
    path,
    readdirSync(path, { withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map(({ name }) => name)
      .sort(),
  );
}

function withSizes(path: string, names: readonly string[]): readonly FileEntry[] {
  return names.flatMap((name) => {
    const stats = lstatSync(join(path, name), { throwIfNoEntry: false });
    return stats === undefined ? [] : [{ name, bytes: stats.size }];
  });
}
