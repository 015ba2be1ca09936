import { basename, dirname } from 'node:path/posix';
import { z } from 'zod';
import type { FileSystem, OpenFile } from '../../../src/internal.js';
import { syncFolderLater } from '../../shared/disk/durable-copy.js';
import { encodeRecord, scanLog, TYPE_END, TYPE_PART } from '../../shared/disk/wal-format.js';
import type { WriteOptions } from '../../shared/disk/wal.js';
import { whenThereIsSpace, type Waiter } from '../../shared/failure.js';
import type { Recovered } from '../core/index.js';

/** Large snapshots are synced in chunks of this size, because one big fsync would delay the log's fsyncs. */
const SYNC_BYTES = 1024 * 1024;

const endSchema = z.strictObject({ slot: z.int().min(1), parts: z.int().min(1) });

/**
 * Reads a snapshot file, which holds checksummed parts and an end record. If it is unusable, returns the reason as a
 * string.
 */
export function readSnapshot(files: FileSystem, path: string): NonNullable<Recovered['snapshot']> | string {
  const scan = scanLog(files.read(path));
  const last = scan.records.at(-1);
  if (scan.kind !== 'whole' || last?.type !== TYPE_END) return 'it is damaged';
  const end = endSchema.safeParse(JSON.parse(last.payload.toString('utf8')));
  if (!end.success) return 'it was written by another version of this program';
  const { slot, parts: count } = end.data;
  const parts = scan.records.filter(({ type }) => type === TYPE_PART).map(({ payload }) => payload.toString('utf8'));
  if (parts.length !== count) return `it has ${parts.length} of ${count} parts`;
  return { slot, parts };
}

/** Writes a snapshot to a temporary file, and renames it once it is complete and durable. */
export class SnapshotFile {
  readonly #path: string;
  readonly #options: WriteOptions;
  readonly #file: Promise<OpenFile>;
  readonly #waiter: Waiter;
  #abandoned = false;
  #seq = 0;
  #unsynced = 0;
  #work: Promise<void>;

  constructor(path: string, options: WriteOptions) {
    this.#path = path;
    this.#options = options;
    const { files, onFull, sleep } = options;
    this.#waiter = { onFull, sleep, over: () => this.#abandoned };
    this.#file = whenThereIsSpace(() => files.open(`${path}.tmp`, 'w'), this.#waiter);
    this.#work = this.#file.then(() => undefined);
    // `finish` reports the error.
    this.#work.catch(() => undefined);
  }

  add(parts: readonly string[]): void {
    this.#write(parts.map((part) => encodeRecord(++this.#seq, TYPE_PART, part)));
  }

  /** Renames the snapshot into place after `ready` resolves. Resolves once the rename is durable. */
  async finish(slot: number, ready: Promise<void>): Promise<void> {
    this.#write([encodeRecord(this.#seq + 1, TYPE_END, JSON.stringify({ slot, parts: this.#seq }))]);
    await this.#work;
    const file = await this.#file;
    const { files, sync, skipFolderSync, copy } = this.#options;
    if (sync) await file.syncLater();
    file.close();
    await ready;
    await whenThereIsSpace(() => files.renameLater(`${this.#path}.tmp`, this.#path), this.#waiter);
    if (!sync) return;
    copy?.renamed(basename(this.#path));
    if (!skipFolderSync) await syncFolderLater(files, dirname(this.#path), copy);
  }

  /** Abandons the snapshot and closes its file. */
  abandon(): void {
    this.#abandoned = true;
    this.#work.then(async () => (await this.#file).close()).catch(() => undefined);
  }

  #write(records: readonly Buffer[]): void {
    const bytes = Buffer.concat(records);
    this.#work = this.#work.then(async () => {
      const file = await this.#file;
      for (let from = 0; from < bytes.length;)
        from += await whenThereIsSpace(() => file.writeLater(bytes, from), this.#waiter);
      this.#unsynced += bytes.length;
      if (!this.#options.sync || this.#unsynced < SYNC_BYTES) return;
      this.#unsynced = 0;
      await file.syncLater();
    });
    this.#work.catch(() => undefined);
  }
}
