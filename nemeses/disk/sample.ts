import { FaultlineError, type Disk, type DiskFile } from '../../src/internal.js';
import { nonEmpty } from './damage.js';

/** Files are read in aligned windows of this size, so no chunk is larger. */
export const WINDOW = 65_536;
const MAX_FILES = 128;
/** The most windows to read of one file (4 MiB), and of all files together (32 MiB). */
const MAX_WINDOWS = { file: 64, all: 512 };
/** Files that are not data: a program writes them for people or for other programs. */
const NOT_DATA = /(^|\/)LOG(\.old.*)?$|\.(pid|lock|err)$/;

/** Parts of a file, by offset. A window is short or empty if the file ends before it does. */
export interface Sample extends DiskFile {
  readonly windows: ReadonlyMap<number, Buffer>;
}

/**
 * Samples the largest data files. A file that is among the `earlier` samples is read at the same offsets, so that the
 * two can be compared. `phase`, from 0 to 1, shifts the windows of a file that is too large to read whole.
 */
export async function sampleFiles(disk: Disk, phase: number, earlier: readonly Sample[] = []): Promise<Sample[]> {
  const all = await listData(disk);
  const files = all.sort((a, b) => b.bytes - a.bytes).slice(0, MAX_FILES);
  const samples: Sample[] = [];
  let left = MAX_WINDOWS.all;
  // Small files go first, and leave what they do not need to the large ones.
  for (const [i, file] of files.reverse().entries()) {
    const share = Math.min(MAX_WINDOWS.file, Math.floor(left / (files.length - i)));
    const known = earlier.find(({ path }) => path === file.path)?.windows.keys();
    try {
      const sample = await readSample(disk, file, known ?? (await chooseWindows(disk, file, share, phase)));
      left -= sample.windows.size;
      samples.push(sample);
    } catch (error) {
      // A running program may have removed the file since it was listed.
      if (!(error instanceof FaultlineError && error.code === 'disk')) throw error;
    }
  }
  return samples;
}

export async function readSample(disk: Disk, file: DiskFile, offsets: Iterable<number>): Promise<Sample> {
  const windows = new Map<number, Buffer>();
  for (const at of offsets) windows.set(at, at < file.bytes ? await disk.read(file.path, at, WINDOW) : Buffer.alloc(0));
  return { path: file.path, bytes: file.bytes, windows };
}

/** The start of the file, the end of its data with room to grow, and evenly spaced windows between them. */
async function chooseWindows(disk: Disk, file: DiskFile, count: number, phase: number): Promise<readonly number[]> {
  const all = Math.ceil(file.bytes / WINDOW);
  if (all < count) return Array.from({ length: all + 1 }, (_, i) => i * WINDOW);
  const last = await lastFilledWindow(disk, file);
  const between = Array.from({ length: count - 3 }, (_, i) => Math.floor(((i + phase) * last) / (count - 3)));
  return [...new Set([0, ...between, last, last + 1])].map((index) => index * WINDOW);
}

/** A preallocated log ends in zeros. This finds where they begin, trying the file's last window first. */
async function lastFilledWindow(disk: Disk, file: DiskFile): Promise<number> {
  let last = 0;
  let blank = Math.ceil(file.bytes / WINDOW);
  for (let probe = blank - 1; probe > last; probe = Math.floor((last + blank) / 2))
    if (isBlank(await disk.read(file.path, probe * WINDOW, WINDOW))) blank = probe;
    else last = probe;
  return last;
}

/** The length of a file without the zeros at its end. Small files are not read, because there may be thousands. */
export async function dataLength(disk: Disk, file: DiskFile): Promise<number> {
  if (file.bytes <= WINDOW) return file.bytes;
  const at = WINDOW * (await lastFilledWindow(disk, file));
  const window = await disk.read(file.path, at, WINDOW);
  return at + window.findLastIndex((byte) => byte !== 0) + 1;
}

export async function listData(disk: Disk): Promise<DiskFile[]> {
  return nonEmpty(await disk.list()).filter(({ path }) => !NOT_DATA.test(path));
}

const ZEROS = Buffer.alloc(WINDOW);

export function isBlank(bytes: Buffer): boolean {
  return bytes.equals(ZEROS.subarray(0, bytes.length));
}

/** Whether a file was written between two samples of the same windows. */
export function differs(a: Sample, b: Sample): boolean {
  return a.bytes !== b.bytes || [...a.windows].some(([at, bytes]) => b.windows.get(at)?.equals(bytes) !== true);
}

/** The sampled bytes of an aligned chunk. They are fewer than `size` at the end of the file. */
export function chunkAt({ windows }: Sample, offset: number, size: number): Buffer {
  const within = offset % WINDOW;
  return windows.get(offset - within)?.subarray(within, within + size) ?? Buffer.alloc(0);
}

/** The offsets of all sampled chunks. */
export function offsetsIn({ windows }: Sample, size: number): number[] {
  return [...windows].flatMap(([at, { length }]) =>
    Array.from({ length: Math.ceil(length / size) }, (_, i) => at + i * size),
  );
}
