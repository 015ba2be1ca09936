import { z } from 'zod';
import type { Disk, DiskFile, System } from '../../src/internal.js';

/** A change to the files of a stopped node. It is planned in advance so that it can be undone even if interrupted. */
export interface Damage {
  /** The exact change, for the history. */
  readonly detail: Readonly<Record<string, unknown>>;
  readonly words: string;
  /** The byte that a program must read to meet the damage. A file that was emptied has none. */
  readonly spot?: { readonly path: string; readonly at: number | undefined };
  apply(): Promise<void>;
  /**
   * Restores the original bytes unless the program has overwritten them, and reports which happened. It is idempotent,
   * and safe if the damage was not fully applied. Absent if the damage does not need undoing. `hasEnded` says that the
   * program gave up on the damaged files.
   */
  undo?(hasEnded?: boolean): Promise<string>;
  /** Applies the damage again if `undo` has restored the bytes and they are still there. Returns whether it did. */
  redo?(): Promise<boolean>;
  /** For damage that a program may not notice: whether it has written to the damaged file since. */
  wasUsed?(): Promise<boolean>;
}

/** The random choices for one node. The file, the position or amount, and the source are each from 0 to 1. */
export const luckSchema = z.object({
  file: z.number().min(0).max(1),
  place: z.number().min(0).max(1).default(0),
  bit: z.int().min(0).max(7).default(0),
  /** Either bytes in hex, or the number of bytes to copy from the start of the file. */
  tail: z.union([z.string().regex(/^([0-9a-f]{2})+$/), z.int().min(1)]).optional(),
  /** The size of a chunk in bytes. */
  chunk: z.literal([512, 1024, 2048, 4096, 8192, 16_384, 32_768, 65_536]).optional(),
  /** The chunk that a misdirected write copies, and whether it lands on one that was just written. */
  source: z.number().min(0).max(1).optional(),
  recent: z.boolean().optional(),
});
export type Luck = z.infer<typeof luckSchema>;

export async function flipBit(disk: Disk, { file, place, bit }: Luck): Promise<Damage | undefined> {
  const chosen = pick(nonEmpty(await disk.list()), file);
  if (chosen === undefined) return undefined;
  const { path, bytes } = chosen;
  const offset = Math.min(bytes - 1, Math.floor(place * bytes));
  const before = (await disk.read(path, offset, 1))[0] ?? 0;
  const after = before ^ (1 << bit);
  return {
    detail: { file: path, bytes, offset, bit },
    words: `bit ${bit} of byte ${offset} of ${path} changed`,
    apply: () => disk.patch(path, offset, Buffer.from([after])),
    undo: async () => {
      const now = (await disk.list()).some((listed) => listed.path === path)
        ? (await disk.read(path, offset, 1))[0]
        : undefined;
      if (now === before) return `${path} is unchanged`;
      if (now !== after) return `${path} was overwritten`;
      await disk.patch(path, offset, Buffer.from([before]));
      return `${path} restored`;
    },
  };
}

/** Truncates a file. Small cuts are more likely, because programs tend to be careless about the end of a file. */
export async function truncate(disk: Disk, { file, place }: Luck): Promise<Damage | undefined> {
  const chosen = pick(nonEmpty(await disk.list()), file);
  if (chosen === undefined) return undefined;
  const { path, bytes } = chosen;
  const length = bytes - Math.min(bytes, 1 + Math.floor(place ** 3 * bytes));
  const kept = await disk.read(path, length);
  return {
    detail: { file: path, bytes, cut: bytes - length },
    words: `${bytes - length} of the ${bytes} bytes of ${path} cut off`,
    apply: () => disk.truncate(path, length),
    undo: async () => {
      const now = (await disk.list()).find((listed) => listed.path === path)?.bytes;
      if (now !== length) return `${path} was overwritten`;
      await disk.patch(path, length, kept);
      return `${path} restored`;
    },
  };
}

export async function tearTail(disk: Disk, system: System, { file, tail = 1 }: Luck): Promise<Damage | undefined> {
  const files = dataFiles(await disk.list());
  const logs = system.appendOnlyFiles?.(files.map(({ path }) => path)) ?? [];
  const chosen = pick(
    files.filter(({ path }) => logs.includes(path)),
    file,
  );
  if (chosen === undefined) return undefined;
  const { path, bytes } = chosen;
  const garbage = typeof tail === 'string' ? Buffer.from(tail, 'hex') : await disk.read(path, 0, tail);
  if (garbage.length === 0) return undefined;
  return {
    detail: { file: path, bytes, tail: garbage.toString('hex') },
    words: `a torn write of ${garbage.length} bytes at the end of ${path}`,
    apply: () => disk.patch(path, bytes, garbage),
  };
}

export function pick<T>(from: readonly T[], luck: number): T | undefined {
  return from[Math.min(from.length - 1, Math.floor(luck * from.length))];
}

/** Plans to move the contents of the data folder into a hidden folder. */
export async function loseDirectory(disk: Disk): Promise<Damage | undefined> {
  const files = await disk.list();
  const entries = topEntries(dataFiles(files).map(({ path }) => path));
  const uploads = topEntries(files.filter(({ isUploaded }) => isUploaded).map(({ path }) => path));
  // If the data lies inside an uploaded folder, the program would be lost with it.
  if (entries.length === 0 || entries.some((entry) => uploads.includes(entry))) return undefined;
  const aside = freshName(topEntries(files.map(({ path }) => path)));
  let back = false;
  return {
    detail: { files: entries },
    words: `${entries.join(', ')} removed`,
    apply: async () => {
      for (const entry of entries) await disk.rename(entry, `${aside}/${entry}`);
    },
    undo: async () => {
      if (!back) await putBack(disk, aside, entries, uploads);
      back = true;
      return 'its files were restored';
    },
  };
}

/** Restores the files and discards any that the program has created since, because the two states cannot be mixed. */
async function putBack(
  disk: Disk,
  aside: string,
  entries: readonly string[],
  uploads: readonly string[],
): Promise<void> {
  const files = await disk.list();
  const made = dataFiles(files).length > 0;
  const gone = (entry: string): boolean =>
    !files.some(({ path }) => path === `${aside}/${entry}` || path.startsWith(`${aside}/${entry}/`));
  if (!made || entries.some(gone)) {
    // Skip entries that an interrupted attempt has already restored.
    for (const entry of entries) if (!gone(entry)) await disk.rename(`${aside}/${entry}`, entry);
    return;
  }
  await disk.replace(
    aside,
    '.',
    topEntries(files.map(({ path }) => path)).filter((entry) => entry.startsWith('.') || uploads.includes(entry)),
  );
  // Free the space that the remaining copy uses.
  for (const { path } of files) if (path.startsWith(`${aside}/`)) await disk.truncate(path, 0);
}

function topEntries(paths: readonly string[]): readonly string[] {
  return [...new Set(paths.map((path) => path.split('/')[0] ?? path))];
}

function freshName(taken: readonly string[]): string {
  for (let i = 1; ; i++) if (!taken.includes(`.lost-${i}`)) return `.lost-${i}`;
}

/** Returns the files that a program reads at startup, which excludes uploads and hidden files and folders. */
function dataFiles(files: readonly DiskFile[]): readonly DiskFile[] {
  return files.filter(
    ({ path, isUploaded }) => isUploaded !== true && !path.split('/').some((part) => part.startsWith('.')),
  );
}

export function nonEmpty(files: readonly DiskFile[]): readonly DiskFile[] {
  return dataFiles(files).filter(({ bytes }) => bytes > 0);
}
