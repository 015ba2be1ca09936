import type { OpenFile, Random } from '../../../src/internal.js';
import type { Life } from './life.js';
import { systemError } from './paths.js';
import type { SimFile } from './sim-file.js';
import type { Strain } from './strain.js';

/** What an open file needs from the file system that opened it. */
interface Disk {
  readonly life: Life;
  readonly strain: Strain;
  sync(file: SimFile, call: string): void;
  syncLater(file: SimFile, call: string): Promise<void>;
  appendLater(file: SimFile, bytes: Buffer, done: (error: Error | undefined, written: number) => void): void;
  later<T>(duration: 'writeMs', work: () => T, cutShort: (random: Random) => void): Promise<T>;
}

/** A file opened by one incarnation of a program. */
export class SimOpenFile implements OpenFile {
  readonly #file: SimFile;
  readonly #disk: Disk;
  readonly #appends: boolean;
  #closed = false;

  constructor(file: SimFile, disk: Disk, appends: boolean) {
    this.#file = file;
    this.#disk = disk;
    this.#appends = appends;
  }

  write(bytes: Buffer, at?: number): void {
    this.#check('write');
    if (this.#write(bytes, this.#appends ? undefined : at) < bytes.length) throw systemError('ENOSPC', 'write');
  }

  writeLater(bytes: Buffer, from: number): Promise<number> {
    this.#check('write');
    const rest = bytes.subarray(from);
    const work = (): number => {
      const written = this.#write(rest, undefined);
      if (written === 0 && rest.length > 0) throw systemError('ENOSPC', 'write');
      return written;
    };
    return this.#disk.later(
      'writeMs',
      work,
      (random) => void this.#append(rest.subarray(0, random.int(rest.length + 1))),
    );
  }

  appendDurably(bytes: Buffer, done: (error: Error | undefined, written: number) => void): void {
    this.#check('write');
    if (this.#disk.strain.none) this.#disk.appendLater(this.#file, bytes, done);
    else void this.#appendInSteps(bytes, done);
  }

  truncate(length: number): void {
    this.#check('ftruncate');
    if (this.#disk.life.over) return;
    this.#disk.strain.giveBack(Math.max(0, this.#file.length - length));
    this.#file.truncate(length);
  }

  sync(): void {
    this.#check('fsync');
    this.#disk.sync(this.#file, 'fsync');
  }

  syncLater(): Promise<void> {
    this.#check('fdatasync');
    return this.#disk.syncLater(this.#file, 'fdatasync');
  }

  close(): void {
    this.#check('close');
    this.#closed = true;
  }

  /** Writes as many bytes as fit and returns their number. Overwriting needs no space. */
  #write(bytes: Buffer, at = this.#file.length): number {
    if (this.#disk.life.over) return bytes.length;
    const more = Math.max(0, at + bytes.length - this.#file.length);
    const written = bytes.length - (more - this.#disk.strain.takeBytes(more));
    this.#file.write(written < bytes.length ? bytes.subarray(0, Math.max(0, written)) : bytes, at);
    return Math.max(0, written);
  }

  /** Writes and syncs separately, because a disk fault may hit either step. */
  async #appendInSteps(bytes: Buffer, done: (error: Error | undefined, written: number) => void): Promise<void> {
    let written = 0;
    try {
      while (written < bytes.length) written += await this.writeLater(bytes, written);
      await this.syncLater();
    } catch (error) {
      return done(error as Error, written);
    }
    done(undefined, written);
  }

  /** Appends the surviving part of an interrupted write. */
  #append(bytes: Buffer): void {
    this.#file.write(bytes.subarray(0, this.#disk.strain.takeBytes(bytes.length)), this.#file.length);
  }

  #check(call: string): void {
    if (this.#closed) throw systemError('EBADF', call);
  }
}
