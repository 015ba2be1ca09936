import { join } from 'node:path/posix';
import type { z } from 'zod';
import type { FileSystem, OpenFile } from '../../../src/internal.js';
import { isFull, SERVER_EXIT, ServerError, whenThereIsSpace, type Waiter } from '../failure.js';
import { syncFolderLater, type DurableCopy } from './durable-copy.js';
import { FILES, listData, pieceName, withFile } from './files.js';
import { MarkFile, readMark, type Mark } from './mark.js';
import { encodeRecord, payloadsOf, scanLog, TYPE_RECORDS, type LogScan } from './wal-format.js';

export interface WalCounters {
  /** Counts of persist effects, fsyncs and bytes. One fsync covers all effects queued during the previous one. */
  writes: number;
  fsyncs: number;
  bytes: number;
}

export interface OpenedWal<R> {
  readonly wal: Wal<R>;
  readonly records: readonly R[];
  /** The number of bytes truncated because the last write was torn. */
  readonly tornBytes: number;
}

/** How a node writes its files. */
export interface WriteOptions {
  readonly files: FileSystem;
  readonly sleep: (ms: number) => Promise<void>;
  /** Called when the disk is full and writes are waiting for space. */
  readonly onFull: () => void;
  /** Set to false to skip fsync. For benchmarks only. */
  readonly sync: boolean;
  /** Skips the folder sync after creating or renaming a file, for the bug skip-folder-sync. */
  readonly skipFolderSync?: boolean;
  /** Receives data as it becomes durable. */
  readonly copy?: DurableCopy | undefined;
}

export interface WalOptions<R> extends WriteOptions {
  /** See Machine.stir. */
  readonly stir?: () => void;
  /** The schema of a payload, which holds all or part of one append. */
  readonly schema: z.ZodType<R[]>;
  /** Serializes a record. Defaults to JSON.stringify. */
  readonly textOf?: (record: R) => string;
  /** The first segment to read. */
  readonly from: number;
  /** Called with the LSN up to which all writes are durable. */
  readonly onDurable: (upTo: number) => void;
  /** Called once if the disk fails. No later write becomes durable. */
  readonly onFailure: (error: Error) => void;
  /** Delays each fsync by this many milliseconds, for the bug ack-before-fsync. */
  readonly idleMs?: number;
}

/** Records that are written together. */
interface Batch {
  readonly bytes: Buffer[];
  /** Whether the batch starts a new segment. */
  readonly begins: boolean;
  /** The LSN and sequence number of the last record. */
  lsn: number;
  seq: number;
}

const REMEDY =
  'This node may have lost its promises and must not vote. Replace it with a node that ' +
  'has an empty disk and a new ID. Keep the file for inspection.';

/**
 * An append-only write-ahead log with checksummed records and group commit. Records that arrive during a write and its
 * fsync go out together in the next one. The log is split into segments ("pieces") that each start with a checkpoint,
 * so that data before a snapshot can be deleted. Only the last segment is written to, and it is created only after all
 * earlier ones are durable.
 */
export class Wal<R> {
  readonly counters: WalCounters = { writes: 0, fsyncs: 0, bytes: 0 };
  readonly #folder: string;
  readonly #options: WalOptions<R>;
  readonly #waiter: Waiter;
  #file: OpenFile;
  /** Undefined if fsync is disabled. */
  #mark: MarkFile | undefined;
  /** The end of the durable part of the log. */
  #end: Mark;
  #batches: Batch[] = [];
  #begun: { readonly generation: number; readonly done: () => void }[] = [];
  /** The segment that new records go to. */
  #generation: number;
  /** The sequence number of that segment's newest record. */
  #seq: number;
  #busy = false;
  #failed = false;
  #closed = false;

  private constructor(folder: string, file: OpenFile, end: Mark, options: WalOptions<R>) {
    this.#folder = folder;
    this.#file = file;
    this.#end = end;
    this.#generation = end.generation;
    this.#seq = end.seq;
    this.#options = options;
    // Waiting on a full disk is safe. The write is not acknowledged, and a leader that waits too long steps down.
    this.#waiter = { onFull: options.onFull, sleep: options.sleep, over: () => this.#closed };
  }

  /**
   * Opens and reads the log. Throws a ServerError (data) for a missing segment, or for any damage other than a torn
   * tail.
   */
  static open<R>(folder: string, options: WalOptions<R>): OpenedWal<R> {
    const { files, from } = options;
    const durable = readMark(files, join(folder, FILES.mark));
    const last = lastPiece(folder, durable, options);
    const older = Array.from({ length: last - from }, (_, i) => readWholePiece(folder, from + i, durable, options));
    const path = join(folder, pieceName(last));
    const file = files.open(path, 'a');
    try {
      files.syncFolder(folder);
      const bytes = files.read(path);
      const scan = scanLog(bytes);
      const end: Mark = { generation: last, seq: scan.records.length, bytes: scan.records.at(-1)?.end ?? 0 };
      refuseDamage(path, scan, end, durable);
      const tornBytes = bytes.length - end.bytes;
      if (tornBytes > 0) file.truncate(end.bytes);
      const wal = new Wal(folder, file, end, options);
      // The previous incarnation may have crashed before syncing these records, and new promises will depend on them.
      if (options.sync) {
        const whole = bytes.subarray(0, end.bytes);
        rewrite(files, path, whole, durable?.generation === last ? durable.bytes : 0);
        wal.#syncAll(whole);
      }
      return { wal, records: [...older.flat(), ...recordsOf(path, scan, options.schema)], tornBytes };
    } catch (error) {
      file.close();
      throw error;
    }
  }

  /** The segment that new records go to. */
  get generation(): number {
    return this.#generation;
  }

  /**
   * Queues records, and calls `onDurable` once they are all on disk. `begins` starts a new segment. An oversized append
   * is split into several disk records within one batch. A torn write may keep only the first few, which is safe
   * because none of them was acknowledged.
   */
  append(lsn: number, records: readonly R[], begins = false): void {
    if (this.#failed || this.#closed) return;
    this.counters.writes++;
    if (begins) this.#generation++;
    if (begins) this.#seq = 0;
    const bytes: Buffer[] = [];
    for (const payload of payloadsOf(records, this.#options.textOf))
      bytes.push(encodeRecord(++this.#seq, TYPE_RECORDS, payload));
    const newest = this.#batches.at(-1);
    if (newest === undefined || begins) this.#batches.push({ bytes, begins, lsn, seq: this.#seq });
    else {
      newest.bytes.push(...bytes);
      newest.lsn = lsn;
      newest.seq = this.#seq;
    }
    if (!this.#busy) this.#next(undefined);
  }

  /** Resolves once the given segment has been durably started. */
  begun(generation: number): Promise<void> {
    if (this.#end.generation >= generation) return Promise.resolve();
    return new Promise((done) => this.#begun.push({ generation, done }));
  }

  /** Syncs and closes the files, unless a write is in progress or has failed. Queued records are not written. */
  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    if (this.#busy || this.#failed) return;
    if (this.#options.sync) {
      this.#file.sync();
      this.#mark?.sync();
      this.#options.copy?.mark(this.#end);
    }
    this.#options.copy?.close();
    this.#mark?.close();
    this.#file.close();
  }

  /** Starts writing the next batch, if any, and then reports the previous one as durable. */
  #next(written: Batch | undefined): void {
    const next = this.#closed ? undefined : this.#batches.shift();
    this.#busy = next !== undefined;
    if (next !== undefined) this.#writeOut(next);
    if (written !== undefined) this.#tell(written);
  }

  /** Uses callbacks in the common case, because a promise per write has a measurable cost. */
  #writeOut(batch: Batch): void {
    const { sync, idleMs = 0 } = this.#options;
    const bytes = batch.bytes.length === 1 ? (batch.bytes[0] as Buffer) : Buffer.concat(batch.bytes);
    if (!sync || batch.begins || idleMs > 0) return this.#follow(this.#writeInSteps(batch, bytes, 0), batch);
    this.#file.appendDurably(bytes, (error, written) => {
      if (error === undefined) return this.#written(batch, bytes);
      if (written < bytes.length && isFull(error))
        return this.#follow(this.#writeInSteps(batch, bytes, written, error), batch);
      this.#fail(error);
    });
  }

  #written(batch: Batch, bytes: Buffer): void {
    this.counters.bytes += bytes.length;
    this.counters.fsyncs++;
    if (this.#closed) return;
    this.#options.copy?.moreLog(bytes);
    this.#end = { generation: this.#end.generation, seq: batch.seq, bytes: this.#end.bytes + bytes.length };
    try {
      this.#mark?.write(this.#end);
    } catch (error) {
      return this.#follow(this.#markAgain(error), batch);
    }
    this.#next(batch);
  }

  #follow(work: Promise<void>, batch: Batch): void {
    this.#options.stir?.();
    work.then(
      () => this.#next(batch),
      (error: unknown) => this.#fail(error as Error),
    );
  }

  /** After a failed fsync, the disk contents are unknown ("fsyncgate", 2018). Stop instead of retrying. */
  #fail(error: Error): void {
    this.#busy = false;
    this.#failed = true;
    this.#options.onFailure(error);
  }

  /**
   * The slow path, for a batch that starts a segment, ran out of space at `offset` (`failed`), or is not synced
   * immediately.
   */
  async #writeInSteps(batch: Batch, bytes: Buffer, offset: number, failed?: Error): Promise<void> {
    const { files, sync, copy, skipFolderSync, sleep, idleMs = 0 } = this.#options;
    if (batch.begins) await whenThereIsSpace(() => this.#nextPiece(), this.#waiter);
    let from = offset;
    let error = failed;
    while (from < bytes.length) {
      const start = from;
      from += await whenThereIsSpace(() => this.#file.writeLater(bytes, start), this.#waiter, error);
      error = undefined;
    }
    this.counters.bytes += bytes.length;
    if (sync) {
      this.counters.fsyncs++;
      if (idleMs > 0) await sleep(idleMs);
      await this.#file.syncLater();
      if (this.#closed) return;
      copy?.moreLog(bytes);
      if (batch.begins && skipFolderSync !== true) await syncFolderLater(files, this.#folder, copy);
    }
    if (this.#closed) return;
    const before = batch.begins ? { generation: this.#end.generation + 1, bytes: 0 } : this.#end;
    this.#end = { generation: before.generation, seq: batch.seq, bytes: before.bytes + bytes.length };
    if (!sync) return;
    // Update the mark first, so that it and the durable copy cover everything that is acknowledged.
    try {
      this.#mark?.write(this.#end);
    } catch (error) {
      await this.#markAgain(error);
    }
  }

  #markAgain(failed: unknown): Promise<void> {
    return whenThereIsSpace(() => this.#mark?.write(this.#end), this.#waiter, failed);
  }

  /** Switches to a new segment file. The previous one is fully durable. */
  #nextPiece(): void {
    const generation = this.#end.generation + 1;
    const file = this.#options.files.open(join(this.#folder, pieceName(generation)), 'ax');
    this.#file.close();
    this.#file = file;
    if (this.#options.sync) this.#options.copy?.newPiece(generation);
  }

  #tell({ lsn, begins }: Batch): void {
    if (this.#closed) return;
    this.#options.onDurable(lsn);
    if (!begins) return;
    const begun = this.#begun.filter(({ generation }) => generation <= this.#end.generation);
    this.#begun = this.#begun.filter((waiter) => !begun.includes(waiter));
    for (const { done } of begun) done();
  }

  /** Makes the recovered last segment and its mark durable. */
  #syncAll(bytes: Buffer): void {
    this.#file.sync();
    const { files, copy } = this.#options;
    copy?.folderAtStart();
    copy?.wholePiece(this.#end.generation, bytes);
    this.#mark = MarkFile.open(files, join(this.#folder, FILES.mark), this.#end);
    copy?.mark(this.#end);
  }
}

/** Returns the number of the last segment. Throws a ServerError (data) if any segment since `from` is missing. */
function lastPiece(
  folder: string,
  mark: Mark | undefined,
  { files, from }: Pick<WalOptions<unknown>, 'files' | 'from'>,
): number {
  const pieces = listData(files, folder).pieces.filter((piece) => piece >= from);
  const last = Math.max(pieces.at(-1) ?? from, mark?.generation ?? from);
  const missing = Array.from({ length: last - from + 1 }, (_, i) => from + i).find((piece) => !pieces.includes(piece));
  if (missing === undefined) return last;
  throw new ServerError(
    SERVER_EXIT.data,
    `${join(folder, pieceName(missing))} is missing; the log needs segments ${from} to ${last}. ${REMEDY}`,
  );
}

/** Reads a segment other than the last, which must be complete. */
function readWholePiece<R>(
  folder: string,
  generation: number,
  mark: Mark | undefined,
  { files, schema }: Pick<WalOptions<R>, 'files' | 'schema'>,
): readonly R[] {
  const path = join(folder, pieceName(generation));
  const bytes = files.read(path);
  const scan = scanLog(bytes);
  const end: Mark = { generation, seq: scan.records.length, bytes: scan.records.at(-1)?.end ?? 0 };
  refuseDamage(path, scan, end, mark);
  if (scan.kind !== 'whole')
    throw new ServerError(
      SERVER_EXIT.data,
      `${path} ends in the middle of a record, although it was complete when the next segment began. ${REMEDY}`,
    );
  return recordsOf(path, scan, schema);
}

/** Throws a ServerError (data) if the segment has lost durable records. */
function refuseDamage(path: string, scan: LogScan, end: Mark, mark: Mark | undefined): void {
  if (scan.kind === 'corrupt')
    throw new ServerError(
      SERVER_EXIT.data,
      `${path} is corrupt: the record at byte ${scan.badOffset} is damaged, but record ` +
        `${scan.laterSeq} after it is intact, so this is not a torn write. ${REMEDY}`,
    );
  if (mark?.generation !== end.generation) return;
  if (mark.seq > end.seq)
    throw new ServerError(
      SERVER_EXIT.data,
      `${path} has lost records: ${mark.seq} of them (${mark.bytes} bytes) were durable, but only ` +
        `${end.seq} (${end.bytes} bytes) are intact, so this is not a torn write. ${REMEDY}`,
    );
  const marked = mark.seq === 0 ? 0 : scan.records[mark.seq - 1]?.end;
  if (marked !== mark.bytes)
    throw new ServerError(
      SERVER_EXIT.data,
      `${path} does not match its durability mark: record ${mark.seq} should end at ` +
        `byte ${mark.bytes}, but ends at byte ${marked}. ${REMEDY}`,
    );
}

function recordsOf<R>(path: string, scan: LogScan, schema: z.ZodType<R[]>): readonly R[] {
  return scan.records.flatMap(({ seq, payload }) => {
    const parsed = schema.safeParse(JSON.parse(payload.toString('utf8')));
    if (parsed.success) return parsed.data;
    throw new ServerError(
      SERVER_EXIT.data,
      `${path}: record ${seq} has a valid checksum but an unknown format ` +
        `(${parsed.error.issues[0]?.message ?? ''}). It was written by another version of this ` +
        'program.',
    );
  });
}

/**
 * Rewrites the bytes from an offset onward. After a failed fsync, the kernel marks the unwritten pages as clean. Reads
 * still return them, and the next fsync would succeed without writing them ("fsyncgate", 2018).
 */
function rewrite(files: FileSystem, path: string, bytes: Buffer, from: number): void {
  if (from < bytes.length) withFile(files.open(path, 'r+'), (file) => file.write(bytes.subarray(from), from));
}
