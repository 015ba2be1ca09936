/** Damages the data in the kind of file whose turn it is. */
import { kindOfFile, type Disk, type DiskFile, type Node, type Run } from '../../src/internal.js';
import { Overwrite } from './chunks.js';
import type { Damage, Luck } from './damage.js';
import { fileKindsOf } from './file-kinds.js';
import { dataLength, listData, WINDOW } from './sample.js';

/** This many bytes must be as they were left before a bit is restored. One could be the same by chance. */
const COMPARED_BYTES = 64;
/** What is cut off stays in memory until it is restored. */
const MOST_CUT = 16 * 2 ** 20;

/** With `fileKind`, only a file of that kind is chosen. */
export async function planOwedDamage(
  kind: string,
  node: Node,
  run: Run,
  luck: Luck,
  fileKind?: string,
): Promise<Damage | undefined> {
  const { disk } = node;
  const files = (await listData(disk)).filter(({ path }) => fileKind === undefined || kindOfFile(path) === fileKind);
  const filled: DiskFile[] = [];
  for (const file of files) {
    const bytes = await dataLength(disk, file);
    if (bytes > 0) filled.push({ path: file.path, bytes });
  }
  const chosen = fileKindsOf(run).take(filled, luck.file, node.tier?.name);
  const file = files.find(({ path }) => path === chosen?.path);
  if (chosen === undefined || file === undefined) return undefined;
  return (kind === 'bit-flip' ? flipInData : cutIntoData)(disk, file, chosen.bytes, luck);
}

async function flipInData(disk: Disk, file: DiskFile, dataBytes: number, { place, bit }: Luck): Promise<Damage> {
  const { path, bytes } = file;
  const offset = Math.min(dataBytes - 1, Math.floor(place * dataBytes));
  const before = await disk.read(path, offset, COMPARED_BYTES);
  const after = Buffer.from(before).fill(before.readUInt8() ^ (1 << bit), 0, 1);
  const change = new Overwrite(disk, { ...file, windows: new Map() }, { offset, before, after }, 'others');
  return {
    detail: { file: path, bytes, offset, bit },
    words: `bit ${bit} of byte ${offset} of ${path} changed`,
    spot: { path, at: offset },
    apply: () => change.apply(),
    undo: (hasEnded) => change.undo(hasEnded),
    redo: () => change.redo(),
  };
}

async function cutIntoData(disk: Disk, { path, bytes }: DiskFile, dataBytes: number, { place }: Luck): Promise<Damage> {
  const length = dataBytes - Math.min(dataBytes, MOST_CUT, 1 + Math.floor(place ** 3 * dataBytes));
  // A program may cut its log back to the start of the broken record before it gives up.
  const from = Math.max(0, length - WINDOW);
  const original = await disk.read(path, from, dataBytes - from);
  const sizeNow = async (): Promise<number> => (await disk.list()).find((file) => file.path === path)?.bytes ?? -1;
  const hasNothingNew = async (): Promise<boolean> => {
    const now = await disk.read(path, from, original.length + WINDOW);
    return now.every((byte, i) => byte === 0 || byte === original[i]);
  };
  let isRestored = false;
  return {
    detail: { file: path, bytes, cut: bytes - length },
    words: `${bytes - length} of the ${bytes} bytes of ${path} cut off`,
    spot: { path, at: length === 0 ? undefined : length - 1 },
    apply: () => disk.truncate(path, length),
    undo: async (hasEnded = false) => {
      const size = await sizeNow();
      const fits = hasEnded ? size >= from : size === length;
      if (!fits || !(await hasNothingNew())) return `${path} was overwritten`;
      await disk.patch(path, from, original);
      await disk.truncate(path, bytes);
      isRestored = true;
      return `${path} restored`;
    },
    redo: async () => {
      if (!isRestored || (await sizeNow()) !== bytes || !(await hasNothingNew())) return false;
      await disk.truncate(path, length);
      return true;
    },
  };
}
