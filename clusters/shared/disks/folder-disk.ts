import { cp, mkdir, readdir, rename, truncate } from 'node:fs/promises';
import { dirname, join, resolve, sep } from 'node:path';
import {
  FaultlineError,
  messageOf,
  type Disk,
  type DiskFault,
  type DiskFile,
  type DiskSpace,
} from '../../../src/internal.js';
import { emptyFolder, listFiles, readPart, writePart } from './files.js';
import { leastSpaceOf } from './space.js';
import { delaying, effectIn, FAILING, type Tampering } from './sync-trace.js';
import { attachTracer, type TracerSpec } from './tracer.js';
import { Uploads } from './uploads.js';

/** Returns the tracer's settings, or undefined if the node's program is not running. */
export type TracedProgram = () => TracerSpec | undefined;

/** A node's data folder on this machine. To delay or fail fsync, strace attaches to the program's processes. */
export class FolderDisk implements Disk {
  readonly uploads = new Uploads();
  readonly #node: string;
  readonly #folder: string;
  readonly #program: TracedProgram;
  readonly #fill: Disk['fill'] | undefined;

  constructor(node: string, folder: string, program: TracedProgram, fill?: Disk['fill']) {
    this.#fill = fill;
    this.#node = node;
    this.#folder = folder;
    this.#program = program;
  }

  async list(): Promise<readonly DiskFile[]> {
    return this.uploads.mark(await this.#tried('list', () => listFiles(this.#folder)));
  }

  async read(path: string, at?: number, length?: number): Promise<Buffer> {
    return this.#tried(`read ${path}`, () => readPart(this.#inside(path), at, length));
  }

  async patch(path: string, at: number, bytes: Buffer): Promise<void> {
    await this.#tried(`write to ${path}`, () => writePart(this.#inside(path), at, bytes));
  }

  async truncate(path: string, length: number): Promise<void> {
    await this.#tried(`truncate ${path}`, () => truncate(this.#inside(path), length));
  }

  async rename(from: string, to: string): Promise<void> {
    await this.#tried(`move ${from}`, async () => {
      const target = this.#inside(to);
      await mkdir(dirname(target), { recursive: true });
      await rename(this.#inside(from), target);
    });
  }

  async replace(from: string, to: string, keep: readonly string[]): Promise<void> {
    await this.#tried(`replace ${to}`, async () => {
      const source = this.#inside(from);
      const target = this.#inside(to);
      // Read the source first, so that the target survives if that fails.
      const names = await readdir(source);
      await mkdir(target, { recursive: true });
      await emptyFolder(target, keep);
      for (const name of names)
        await cp(join(source, name), join(target, name), { recursive: true, force: true, verbatimSymlinks: true });
    });
  }

  async space(): Promise<DiskSpace | undefined> {
    return this.#tried('measure the free space', () => leastSpaceOf([this.#folder]));
  }

  async fill(): Promise<DiskFault> {
    if (this.#fill !== undefined) return this.#tried('fill the disk', this.#fill);
    throw new FaultlineError('unsupported', `${this.#node}: the nodes share the disk of this machine`);
  }

  async slow(delayMs: number): Promise<DiskFault> {
    return this.#trace(delaying(delayMs));
  }

  async failSync(): Promise<DiskFault> {
    return this.#trace(FAILING);
  }

  async #trace(tampering: Tampering): Promise<DiskFault> {
    const program = this.#program();
    if (program === undefined) throw new FaultlineError('not-running', `${this.#node}: its program is not running`);
    const detach = await attachTracer(program, tampering);
    let end: ReturnType<DiskFault['end']> | undefined;
    return {
      by: 'strace',
      end: () => (end ??= detach().then((output) => effectIn(output, tampering, resolve(this.#folder)))),
    };
  }

  #inside(path: string): string {
    const full = resolve(this.#folder, path);
    if (full !== resolve(this.#folder) && !full.startsWith(resolve(this.#folder) + sep))
      throw new FaultlineError('bad-path', `${this.#node}: ${path} leaves the data folder`);
    return full;
  }

  async #tried<T>(what: string, work: () => Promise<T>): Promise<T> {
    try {
      return await work();
    } catch (cause) {
      if (cause instanceof FaultlineError) throw cause;
      throw new FaultlineError('disk', `${this.#node}: cannot ${what}: ${messageOf(cause)}`, { cause });
    }
  }
}
