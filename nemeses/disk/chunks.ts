import type { Disk } from '../../src/internal.js';
import { pick, type Damage, type Luck } from './damage.js';
import { chunkAt, differs, isBlank, offsetsIn, readSample, sampleFiles, WINDOW, type Sample } from './sample.js';

/** The smallest unit that a disk writes. */
const SECTOR = 512;
const PAGE = 4096;
/** The most data after a damaged chunk that is kept, in case the program discards it. */
const MAX_REST = 16 * 2 ** 20;

/** Plans to put back what a chunk held in the earlier samples. Only a chunk that has changed since is chosen. */
export async function loseWrite(disk: Disk, luck: Luck, earlier: readonly Sample[]): Promise<Damage | undefined> {
  const { file, place, chunk = PAGE } = luck;
  const written = (await sampleFiles(disk, place, earlier)).flatMap((now) => {
    const old = earlier.find(({ path }) => path === now.path);
    const offsets = old === undefined ? [] : writtenChunks(old, now, chunk);
    return old === undefined || offsets.length === 0 ? [] : [{ old, now, offsets }];
  });
  const chosen = pick(written, file);
  const offset = pick(chosen?.offsets ?? [], place);
  if (chosen === undefined || offset === undefined) return undefined;
  const { old, now } = chosen;
  const older = olderChunk(old, now, offset, chunk);
  return new Overwrite(disk, now, { offset, before: chunkAt(now, offset, chunk), after: older }, 'an older version');
}

/** Plans to copy a chunk over a different one, if possible in a file that is being written. Neither is blank. */
export async function misdirect(disk: Disk, luck: Luck, earlier: readonly Sample[]): Promise<Damage | undefined> {
  const files = (await sampleFiles(disk, luck.place, earlier)).flatMap((now) => {
    const old = earlier.find(({ path }) => path === now.path);
    const change = misdirection(now, old, luck, luck.chunk ?? PAGE);
    return change === undefined ? [] : [{ now, change, isInUse: old === undefined || differs(old, now) }];
  });
  const inUse = files.filter(({ isInUse }) => isInUse);
  const chosen = pick(inUse.length > 0 ? inUse : files, luck.file);
  return chosen && new Overwrite(disk, chosen.now, chosen.change, `a copy of those at ${chosen.change.source}`);
}

/** The two lengths differ only at the end of a file, which then changes its size. */
interface Change {
  readonly offset: number;
  readonly before: Buffer;
  readonly after: Buffer;
  readonly source?: number;
}

/** Chooses the two chunks in one file. Smaller chunks are tried if it has no two that differ. */
function misdirection(now: Sample, old: Sample | undefined, luck: Luck, size: number): Change | undefined {
  if (size < SECTOR) return undefined;
  const filled = offsetsIn(now, size).filter((at) => !isBlank(chunkAt(now, at, size)));
  const written = luck.recent === true && old !== undefined ? writtenChunks(old, now, size) : [];
  const recent = filled.filter((at) => written.includes(at));
  const offset = pick(recent.length > 0 ? recent : filled, luck.place) ?? 0;
  const before = chunkAt(now, offset, size);
  const copyOf = (at: number): Buffer => chunkAt(now, at, before.length);
  const fits = (bytes: Buffer): boolean => bytes.length === before.length && !isBlank(bytes) && !bytes.equals(before);
  const sources = filled.filter((at) => fits(copyOf(at)));
  const source = pick(sources, luck.source ?? 0);
  if (source === undefined) return misdirection(now, old, luck, size / 2);
  return { offset, before, after: copyOf(source), source };
}

function writtenChunks(old: Sample, now: Sample, size: number): readonly number[] {
  return offsetsIn(now, size).filter((at) => !olderChunk(old, now, at, size).equals(chunkAt(now, at, size)));
}

/** What a file has gained since becomes zeros. A file of one chunk gets its old size, or no checksum would fit. */
function olderChunk(old: Sample, now: Sample, offset: number, size: number): Buffer {
  const older = chunkAt(old, offset, size);
  return Math.max(old.bytes, now.bytes) <= size ? older : Buffer.concat([older], chunkAt(now, offset, size).length);
}

/** Reads up to the end of a file's data, and a window of the zeros after it. Returns undefined if that is too much. */
async function readRest(disk: Disk, path: string, from: number): Promise<Buffer | undefined> {
  const windows: Buffer[] = [];
  while (windows.length * WINDOW < MAX_REST) {
    const window = await disk.read(path, from + windows.length * WINDOW, WINDOW);
    windows.push(window);
    // The damaged chunk lies within the first two.
    if (windows.length > 2 && isBlank(window)) return Buffer.concat(windows);
  }
  return undefined;
}

/** Whether bytes were only removed or zeroed from some point on, so that putting them back overwrites nothing new. */
function isCutShort(now: Buffer, was: Buffer): boolean {
  const end = now.findLastIndex((byte) => byte !== 0) + 1;
  return !now.equals(was) && now.subarray(0, end).equals(was.subarray(0, end));
}

/** The damage that replaces one chunk of a file. */
export class Overwrite implements Damage {
  readonly detail: Damage['detail'];
  readonly words: string;
  /** The file just after the damage. Undefined until `apply` has succeeded. */
  #damaged: Sample | undefined;
  /** The undamaged data from `#restOffset` on, in case the program discards it. */
  #rest: Buffer | undefined;
  readonly #restOffset: number;
  readonly #resizes: boolean;
  #isRestored = false;

  constructor(
    private readonly disk: Disk,
    private readonly sample: Sample,
    private readonly change: Change,
    withWhat: string,
  ) {
    const { path, bytes } = sample;
    const { before, after, ...where } = change;
    // A program cuts its log at the start of a record, which may be before the chunk.
    this.#restOffset = Math.max(0, where.offset - WINDOW);
    this.#resizes = before.length !== after.length;
    this.detail = {
      file: path,
      bytes,
      ...where,
      length: before.length,
      ...(this.#resizes && { resized: after.length }),
    };
    this.words = `the ${before.length} bytes at ${where.offset} of ${path} replaced by ${withWhat}`;
  }

  async apply(): Promise<void> {
    if (!this.#resizes) this.#rest = await readRest(this.disk, this.sample.path, this.#restOffset);
    await this.#put(this.change.after);
    this.#damaged = await this.#sampleAgain();
  }

  async wasUsed(): Promise<boolean> {
    const now = await this.#sampleAgain();
    return now !== undefined && this.#damaged !== undefined && differs(this.#damaged, now);
  }

  async undo(hasEnded?: boolean): Promise<string> {
    const { path } = this.sample;
    const { before, after } = this.change;
    const file = await this.#listed();
    if (file === undefined) return `${path} is gone`;
    const discarded = hasEnded === true ? await this.#discardedRest(file.bytes) : undefined;
    if (discarded !== undefined) {
      await this.disk.patch(path, this.#restOffset, discarded);
      await this.disk.truncate(path, this.sample.bytes);
      this.#isRestored = true;
      return `${path} restored, with the data that the node had discarded`;
    }
    if (await this.#holds(before)) return `${path} ${this.#isRestored ? 'restored' : 'has its original bytes'}`;
    // Restoring a part would tear a page that the program has written. If `apply` failed, the program has not run.
    if (this.#damaged !== undefined && !(await this.#holds(after))) return `${path} was overwritten`;
    await this.#put(before);
    this.#isRestored = true;
    return `${path} restored`;
  }

  async redo(): Promise<boolean> {
    if (!this.#isRestored || !(await this.#holds(this.change.before))) return false;
    await this.#put(this.change.after);
    return true;
  }

  /** Returns the undamaged rest of the file, if the program has cut it off and has written nothing new. */
  async #discardedRest(size: number): Promise<Buffer | undefined> {
    const rest = this.#rest;
    const endsWithinRest = size >= this.#restOffset && size <= this.sample.bytes;
    if (rest === undefined || !endsWithinRest) return undefined;
    const { offset, after } = this.change;
    const start = offset - this.#restOffset;
    const damagedRest = Buffer.from(rest).fill(after, start, start + after.length);
    const now = await this.disk.read(this.sample.path, this.#restOffset, rest.length);
    return isCutShort(now, damagedRest) ? rest : undefined;
  }

  /** Whether the chunk has this content. If the damage resizes the file, the file must also end there. */
  async #holds(content: Buffer): Promise<boolean> {
    if ((await this.#listed()) === undefined) return false;
    const length = this.#resizes ? content.length + 1 : content.length;
    return content.equals(await this.disk.read(this.sample.path, this.change.offset, length));
  }

  async #put(content: Buffer): Promise<void> {
    const { path } = this.sample;
    const { offset } = this.change;
    await this.disk.patch(path, offset, content);
    if (this.#resizes) await this.disk.truncate(path, offset + content.length);
  }

  async #sampleAgain(): Promise<Sample | undefined> {
    const file = await this.#listed();
    return file && readSample(this.disk, file, this.sample.windows.keys());
  }

  async #listed() {
    const files = await this.disk.list();
    return files.find(({ path }) => path === this.sample.path);
  }
}
