import { closeSync, existsSync, openSync, readFileSync, statfsSync, writeSync } from 'node:fs';
import {
  chmod,
  link,
  mkdir,
  open,
  readdir,
  realpath,
  rename,
  rm,
  stat,
  truncate,
  unlink,
  writeFile,
} from 'node:fs/promises';
import { dirname, join, resolve, sep } from 'node:path';
import type { DiskFault, DiskFile, DiskSpace } from '../../../src/internal.js';
import { copyAsIs, emptyFolder, listFiles, makeFolderLike, readPart, writePart } from './files.js';
import { leastSpaceOf } from './space.js';
import { AgentError } from '../helpers/run-tool.js';

const CHUNK = Buffer.alloc(1 << 20);
const TMPFS = 0x01021994;

/** Judges a disk that was filled. It is no fault for a program that keeps its data elsewhere. */
export function fullDiskEffect(
  { wasFull, hasData }: { readonly wasFull: boolean; readonly hasData: boolean },
  evidence: string,
  paths: readonly string[] = [],
): Awaited<ReturnType<DiskFault['end']>> {
  const where = paths.length === 0 ? '' : ` (${paths.join(', ')}); mount a volume where it keeps its data`;
  if (!hasData)
    return { observed: false, evidence: `it has written no data to the disk that was filled${where}`, isFutile: true };
  return { observed: wasFull, evidence: wasFull ? evidence : 'space became free before the fault was healed' };
}

/** A node's volume: the program's data folder, the file that fakes its clock, and room for ballast. */
export class Volume {
  readonly #root: string;
  #data: string;
  readonly #mountedData: boolean;
  /** When the volume was prepared, by its own clock. Older files came with the node's image. */
  #preparedMs = 0;
  #isLocated = false;

  /**
   * With `mountedData`, each folder in `data` is a volume of the program. The one to which it has written the most is
   * the data folder, which keeps its permissions and takes the ballast. If a power layer covers them, the ballast goes
   * into `room`, the volume underneath.
   */
  constructor(root: string, mountedData = false) {
    this.#mountedData = mountedData;
    this.#root = root;
    this.#data = join(root, 'data');
  }

  /** Creates world-writable folders, the clock file and its spare. */
  async prepare(): Promise<void> {
    for (const folder of [this.#data, this.#clock()]) {
      await mkdir(folder, { recursive: true });
      if (!this.#mountedData) await chmod(folder, 0o777);
    }
    for (const name of ['rc', 'spare']) await writeFile(this.#clock(name), '+0');
    if (this.#mountedData) this.#preparedMs = (await stat(this.#clock('rc'))).mtimeMs;
  }

  async list(): Promise<readonly DiskFile[]> {
    await this.#locate();
    return listFiles(this.#data);
  }

  async read(path: string, at?: number, length?: number): Promise<Buffer> {
    return readPart(await this.#inside(path), at, length);
  }

  async patch(path: string, at: number, bytes: Buffer): Promise<void> {
    await writePart(await this.#inside(path), at, bytes);
  }

  async truncate(path: string, length: number): Promise<void> {
    await truncate(await this.#inside(path), length);
  }

  async rename(from: string, to: string): Promise<void> {
    const source = await this.#inside(from);
    const target = await this.#inside(to);
    await makeFolderLike(dirname(target), source);
    await rename(source, target);
  }

  async replace(from: string, to: string, keep: readonly string[]): Promise<void> {
    const source = await this.#inside(from);
    const target = await this.#inside(to);
    const names = await readdir(source);
    await makeFolderLike(target, source);
    await emptyFolder(target, keep);
    for (const name of names) await copyAsIs(join(source, name), join(target, name));
  }

  /** Empties all mounted volumes, because a program may keep its log apart from its snapshots. */
  async wipe(): Promise<void> {
    if (!this.#mountedData) return emptyFolder(this.#data);
    const parent = join(this.#root, 'data');
    const volumes = await readdir(parent);
    if (volumes.length === 0) throw new AgentError('no-volume', 'it has no data volume to empty');
    for (const name of volumes) await emptyFolder(join(parent, name));
  }

  /** Of several mounted volumes, the fullest counts. */
  async space(): Promise<DiskSpace | undefined> {
    if (!this.#mountedData) return leastSpaceOf([this.#root]);
    const parent = join(this.#root, 'data');
    return leastSpaceOf((await readdir(parent)).map((name) => join(parent, name)));
  }

  /** Fills the volume and returns the number of bytes written. */
  async fill(): Promise<number> {
    await this.#locate();
    // Any other file system would be the host's own disk.
    if (this.#mountedData && statfsSync(dirname(this.#ballast())).type !== TMPFS)
      throw new AgentError('no-volume', 'it has no data volume to fill');
    await this.#discard();
    const file = openSync(this.#ballast(), 'w');
    let bytes = 0;
    try {
      for (let size = CHUNK.length; size >= 1;) {
        try {
          const written = writeSync(file, CHUNK, 0, size);
          bytes += written;
          if (written < size) size = Math.max(1, Math.floor(size / 2));
        } catch (error) {
          if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') throw error;
          if (size === 1) break;
          size = Math.floor(size / 2);
        }
      }
    } catch (error) {
      await this.#discard();
      throw error;
    } finally {
      closeSync(file);
    }
    return bytes;
  }

  /** Frees the space and returns whether the volume was still full. */
  async free(): Promise<boolean> {
    const probe = `${this.#ballast()}-probe`;
    const wasFull = await writeFile(probe, CHUNK.subarray(0, 4096)).then(
      () => false,
      (error: NodeJS.ErrnoException) => error.code === 'ENOSPC',
    );
    await rm(probe, { force: true });
    await this.#discard();
    return wasFull;
  }

  async hasData(): Promise<boolean> {
    return (await this.#written(this.#data)) > 0;
  }

  /** The bytes of the files that the program has written here, except hidden ones and those that mark it as running. */
  async #written(folder: string): Promise<number> {
    // Listing fails if the program removes a folder meanwhile.
    const files = await listFiles(folder).catch(() => undefined);
    if (files === undefined) return Infinity;
    let total = 0;
    for (const { path, bytes } of files.filter(({ path }) => !/\.(pid|lock)$|(^|\/)\.[^/]*$/.test(path))) {
      // A file that has just been removed is a sign of life too.
      const { mtimeMs = Infinity } = (await stat(join(folder, path)).catch(() => undefined)) ?? {};
      if (mtimeMs >= this.#preparedMs) total += bytes;
    }
    return total;
  }

  /** Chooses among the mounted volumes. Once one has data, the choice is final, so that a fault can be undone. */
  async #locate(): Promise<void> {
    if (!this.#mountedData || this.#isLocated) return;
    const parent = join(this.#root, 'data');
    let most = -1;
    for (const name of (await readdir(parent)).sort()) {
      const bytes = await this.#written(join(parent, name));
      if (bytes > most) {
        most = bytes;
        this.#data = join(parent, name);
      }
    }
    this.#isLocated = most > 0;
  }

  /**
   * Atomically replaces the file that libfaketime reads, since a partial write would mean a different time. Two
   * existing files alternate, so this works on a full disk.
   */
  async setClock(text: string): Promise<void> {
    const rc = this.#clock('rc');
    const spare = this.#clock('spare');
    const was = this.#clock('was');
    const file = await open(spare, 'r+');
    try {
      await file.write(text, 0);
      await file.truncate(Buffer.byteLength(text));
    } finally {
      await file.close();
    }
    await unlink(was).catch(() => undefined);
    await link(rc, was);
    await rename(spare, rc);
    await rename(was, spare);
  }

  /** The offset that libfaketime reads now. */
  clockOffsetMs(): number {
    return Number(readFileSync(this.#clock('rc'), 'utf8')) * 1000;
  }

  #clock(name = ''): string {
    return join(this.#root, 'clock', name);
  }

  #ballast(): string {
    if (!this.#mountedData) return join(this.#root, 'ballast');
    const room = join(this.#root, 'room');
    return join(existsSync(room) ? room : this.#data, '.faultline-ballast');
  }

  async #discard(): Promise<void> {
    await unlink(this.#ballast()).catch(() => undefined);
  }

  /** Resolves a path. Throws AgentError `bad-path` if it leaves the data folder, even through a symbolic link. */
  async #inside(path: string): Promise<string> {
    const full = resolve(this.#data, path);
    const real = await realpath(this.#data);
    if (!within(this.#data, full) || !within(real, await nearestReal(full)))
      throw new AgentError('bad-path', `${path} leaves the data folder`);
    return full;
  }
}

function within(folder: string, path: string): boolean {
  return path === folder || path.startsWith(folder + sep);
}

/** The real path of a file, or of its nearest existing ancestor. */
async function nearestReal(path: string): Promise<string> {
  try {
    return await realpath(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT' || dirname(path) === path) throw error;
    return nearestReal(dirname(path));
  }
}
