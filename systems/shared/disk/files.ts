import type { FileSystem, OpenFile } from '../../../src/internal.js';

/** The files in a data folder other than log segments and snapshots. */
export const FILES = { mark: 'log.mark', identity: 'identity.json' } as const;

const PIECE = /^log-(\d{6,})\.wal$/;
const SNAPSHOT = /^snapshot-(\d{6,})\.dat$/;

/**
 * Returns the file name of a log segment (a "piece"). Segment 0 starts when the node is initialized, and segment n with
 * the checkpoint of snapshot n. Recovery needs only snapshot n and the segments from n onward.
 */
export function pieceName(generation: number): string {
  return `log-${String(generation).padStart(6, '0')}.wal`;
}

/** Returns the file name of the snapshot that precedes the segment with the same number. */
export function snapshotName(generation: number): string {
  return `snapshot-${String(generation).padStart(6, '0')}.dat`;
}

/** Returns the numbers of the log segments among these file names, in ascending order. */
export function piecesAmong(names: readonly string[]): readonly number[] {
  return generationsOf(names, PIECE);
}

/** Returns the numbers of a folder's segments and snapshots, in ascending order. */
export function listData(
  files: FileSystem,
  folder: string,
): { readonly pieces: readonly number[]; readonly snapshots: readonly number[] } {
  const names = files.list(folder);
  return { pieces: piecesAmong(names), snapshots: generationsOf(names, SNAPSHOT) };
}

function generationsOf(names: readonly string[], pattern: RegExp): readonly number[] {
  return names
    .flatMap((name) => pattern.exec(name)?.[1] ?? [])
    .map(Number)
    .sort((a, b) => a - b);
}

/**
 * Writes and syncs a temporary file, then renames it into place. The rename is not durable until the folder is synced.
 */
export function replaceDurably(files: FileSystem, path: string, content: Buffer): void {
  const temporary = `${path}.tmp`;
  withFile(files.open(temporary, 'w'), (file) => {
    file.write(content);
    file.sync();
  });
  files.rename(temporary, path);
}

/** Calls `work` with an open file and then closes it, even on error. */
export function withFile(file: OpenFile, work: (file: OpenFile) => void): void {
  try {
    work(file);
  } finally {
    file.close();
  }
}
