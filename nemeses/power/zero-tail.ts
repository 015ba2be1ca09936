/** A file system may store the new size of a file before its data. After a power failure, the file ends in zeros. */
import { holdsData, type LostFile, type Node, type PowerLoss, type Run, type System } from '../../src/internal.js';
import { killForSure } from '../shared/node-fault.js';

/** How long a node's syncs hang before it is killed. */
const HANG_MS = 500;

export type ZeroedFile = Pick<LostFile, 'path' | 'zeros'>;

/** Zeros in a log of messages test nothing. Whatever its name, a file that the program syncs matters to it. */
export function zeroedDataFiles({ files }: PowerLoss): readonly ZeroedFile[] {
  const dataFiles = files.filter(({ path, syncedAgoMs }) => holdsData(path) || syncedAgoMs !== undefined);
  return dataFiles.filter(({ zeros = 0 }) => zeros > 0);
}

/** A program that syncs each write has unsynced data only for a moment, so its syncs are delayed if possible. */
export async function killDuringSync(node: Node, { cluster, clock }: Run): Promise<void> {
  // This fails if another fault is already tracing the program.
  const delay = cluster.supports('slow-disk') ? await node.disk.slow(2 * HANG_MS).catch(() => undefined) : undefined;
  try {
    if (delay !== undefined) await clock.sleep(HANG_MS);
    await killForSure(node);
  } finally {
    await delay?.end();
  }
}

/**
 * Runs a simulated power failure on a stopped node, and puts zeros in place of what that took from the end of its
 * append-only files. Any other file may be shorter because an older version is back, which must stay intact.
 */
export async function zeroLostTails(
  { disk }: Node,
  system: System,
  cut: () => Promise<string>,
): Promise<{ readonly words: string; readonly files: readonly ZeroedFile[] }> {
  const before = new Map((await disk.list()).map(({ path, bytes }) => [path, bytes]));
  const logs = system.appendOnlyFiles?.([...before.keys()]) ?? [];
  const words = await cut();
  const files: ZeroedFile[] = [];
  for (const { path, bytes } of await disk.list()) {
    const zeros = (before.get(path) ?? 0) - bytes;
    if (zeros <= 0 || !logs.includes(path)) continue;
    await disk.patch(path, bytes, Buffer.alloc(zeros));
    files.push({ path, zeros });
  }
  return { words, files };
}
