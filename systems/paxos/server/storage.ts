import { join } from 'node:path/posix';
import type { FileSystem } from '../../../src/internal.js';
import { compiledWhenHot } from '../../shared/compiled.js';
import { listData, pieceName, snapshotName } from '../../shared/disk/files.js';
import { Wal, type WalCounters, type WalOptions } from '../../shared/disk/wal.js';
import { SERVER_EXIT, ServerError } from '../../shared/failure.js';
import { sameBallot, type Recovered, type Slot, type WalRecord } from '../core/index.js';
import { hideDamage } from './hidden-damage.js';
import { readSnapshot, SnapshotFile } from './snapshot-file.js';
import { walRecordsSchema } from './wire.js';

/** The number of serialized records to cache, and the maximum length of each. */
const CACHE_SIZE = 256;

const MAX_CHARACTERS = 4096;

type Accepted = Extract<WalRecord, { type: 'accepted' }>;

const latest: ({ readonly record: Accepted; readonly text: string } | undefined)[] = Array.from(
  { length: CACHE_SIZE },
  () => undefined,
);

const recordsSchema = compiledWhenHot(walRecordsSchema);

/** The fsync delay with the bug ack-before-fsync. */
const IDLE_MS = 100;

/** The options of the log that Storage passes on. It sets the others itself. */
type LogOptions = Omit<WalOptions<WalRecord>, 'schema' | 'textOf' | 'from' | 'skipFolderSync' | 'idleMs'>;

export interface StorageOptions extends LogOptions {
  /** Called when a snapshot is durable and a restart would recover it. */
  readonly onSnapshot: (slot: Slot) => void;
  /** Called for disk problems that lose no acknowledged data. */
  readonly onWarning: (text: string) => void;
  /** The enabled bugs. */
  readonly bugs: readonly string[];
}

export interface OpenedStorage {
  readonly storage: Storage;
  readonly recovered: Recovered;
}

/**
 * A node's storage: a segmented log and the two newest snapshots. Each snapshot has the number of the segment that
 * started with it, and replaces all earlier segments. The previous snapshot and its segments are kept, so a damaged
 * snapshot loses no data unless it came from another node, in which case the slots in between were never stored here.
 */
export class Storage {
  readonly #folder: string;
  readonly #options: StorageOptions;
  readonly #wal: Wal<WalRecord>;
  #saving: { readonly generation: number; readonly file: SnapshotFile } | undefined;
  #closed = false;
  /** Set only by the bug that compacts the log before its snapshot is in place. */
  #earlyRemoval: Promise<void> | undefined;

  private constructor(folder: string, wal: Wal<WalRecord>, options: StorageOptions) {
    this.#folder = folder;
    this.#wal = wal;
    this.#options = options;
  }

  /**
   * Reads the newest intact snapshot and the log after it. Throws a ServerError (data) if required data is missing or
   * damaged.
   */
  static open(folder: string, options: StorageOptions): OpenedStorage {
    const { files } = options;
    for (const name of files.list(folder).filter((each) => each.endsWith('.dat.tmp'))) files.remove(join(folder, name));
    hideDamage(files, folder, options.bugs);
    const { damaged, ...found } = newestSnapshot(files, folder);
    const from = compactsEarly(options) ? Math.max(found.from, listData(files, folder).pieces[0] ?? 0) : found.from;
    const { wal, records, tornBytes } = Wal.open<WalRecord>(folder, {
      from,
      schema: recordsSchema(),
      textOf: recordText,
      skipFolderSync: skipsFolderSync(options),
      idleMs: options.bugs.includes('ack-before-fsync') ? IDLE_MS : 0,
      ...options,
    });
    for (const { path, why } of damaged) putAside(folder, path, why, missingSlot(found, records), options);
    if (tornBytes > 0) options.onWarning(`the last write was torn; truncated ${tornBytes} bytes from the log`);
    const storage = new Storage(folder, wal, options);
    return { storage, recovered: { records, ...(found.snapshot === undefined ? {} : { snapshot: found.snapshot }) } };
  }

  get counters(): WalCounters {
    return this.#wal.counters;
  }

  /**
   * Queues records, and calls `onDurable` once they are on disk. With `checkpoint`, they start a new segment and
   * snapshot.
   */
  append(lsn: number, records: readonly WalRecord[], checkpoint: boolean): void {
    this.#wal.append(lsn, records, checkpoint);
    if (!checkpoint) return;
    this.#options.stir?.();
    const { generation } = this.#wal;
    this.#saving = {
      generation,
      file: new SnapshotFile(join(this.#folder, snapshotName(generation)), {
        skipFolderSync: skipsFolderSync(this.#options),
        ...this.#options,
      }),
    };
    if (!compactsEarly(this.#options)) return;
    this.#earlyRemoval = this.#wal.begun(generation).then(() => this.#removeBefore(generation));
    this.#inTheBackground(this.#earlyRemoval);
  }

  /** Queues parts of the latest checkpoint's snapshot. After the last part, calls `onSnapshot` once it is durable. */
  saveSnapshot(slot: Slot, parts: readonly string[], last: boolean): void {
    if (this.#saving === undefined) throw new Error('cannot save a snapshot without a checkpoint');
    const { generation, file } = this.#saving;
    file.add(parts);
    this.#options.stir?.();
    if (!last) return;
    this.#saving = undefined;
    this.#inTheBackground(this.#finish(slot, generation, file));
  }

  /** Abandons any unfinished snapshot and closes the log. */
  close(): void {
    this.#closed = true;
    this.#saving?.file.abandon();
    this.#wal.close();
  }

  async #finish(slot: Slot, generation: number, file: SnapshotFile): Promise<void> {
    await file.finish(slot, this.#earlyRemoval ?? this.#wal.begun(generation));
    if (this.#closed) return;
    this.#options.onSnapshot(slot);
    await this.#prune();
  }

  /**
   * Deletes files that the two newest snapshots do not need. Snapshots go first, as one is useless without its
   * segments.
   */
  async #prune(): Promise<void> {
    const { snapshots } = listData(this.#options.files, this.#folder);
    const oldest = snapshots.at(-2);
    if (oldest !== undefined) await this.#removeBefore(oldest);
  }

  async #removeBefore(generation: number): Promise<void> {
    const { files } = this.#options;
    const { snapshots, pieces } = listData(files, this.#folder);
    const names = [
      ...snapshots.filter((each) => each < generation).map(snapshotName),
      ...pieces.filter((each) => each < generation).map(pieceName),
    ];
    for (const name of names) {
      if (this.#closed) return;
      await files.removeLater(join(this.#folder, name));
      if (this.#options.sync) this.#options.copy?.remove(name);
    }
  }

  #inTheBackground(work: Promise<void>): void {
    work.catch((error: unknown) => {
      if (!this.#closed) this.#options.onFailure(error as Error);
    });
  }
}

function compactsEarly({ bugs }: StorageOptions): boolean {
  return bugs.includes('compact-before-snapshot-durable');
}

function skipsFolderSync({ bugs }: StorageOptions): boolean {
  return bugs.includes('skip-folder-sync');
}

interface Found {
  readonly snapshot?: NonNullable<Recovered['snapshot']>;
  /** The first log segment that the snapshot does not cover. */
  readonly from: number;
  /** Newer snapshots that are unusable, with the reasons. */
  readonly damaged: readonly { readonly path: string; readonly why: string }[];
}

/**
 * Finds the newest intact snapshot, falling back to the complete log. Throws a ServerError (data) if neither exists.
 */
function newestSnapshot(files: FileSystem, folder: string): Found {
  const { snapshots, pieces } = listData(files, folder);
  const damaged: { readonly path: string; readonly why: string }[] = [];
  for (const generation of snapshots.toReversed()) {
    const path = join(folder, snapshotName(generation));
    const snapshot = readSnapshot(files, path);
    if (typeof snapshot !== 'string') return { snapshot, from: generation, damaged };
    const without = [...snapshots.filter((other) => other < generation), 0].some((other) => pieces.includes(other));
    if (!without)
      throw new ServerError(
        SERVER_EXIT.data,
        `${path} cannot be used: ${snapshot}, and the earlier log has been deleted. ${REPLACE}`,
      );
    damaged.push({ path, why: snapshot });
  }
  return { from: 0, damaged };
}

/**
 * Returns the first chosen slot that is in neither the snapshot nor the log. This happens if the damaged snapshot came
 * from another node.
 */
function missingSlot({ snapshot }: Pick<Found, 'snapshot'>, records: readonly WalRecord[]): Slot | undefined {
  const held = new Set(records.flatMap((record) => (record.type === 'accepted' ? [record.slot] : [])));
  const upTo = records.reduce((most, record) => (record.type === 'chosen' ? Math.max(most, record.upTo) : most), 0);
  for (let slot = (snapshot?.slot ?? 0) + 1; slot <= upTo; slot++) if (!held.has(slot)) return slot;
  return undefined;
}

/**
 * Sets a damaged snapshot aside if an earlier snapshot or the log holds the same data. Otherwise leaves it in place and
 * throws a ServerError (data).
 */
function putAside(
  folder: string,
  path: string,
  why: string,
  missing: Slot | undefined,
  { files, onWarning }: StorageOptions,
): void {
  if (missing !== undefined)
    throw new ServerError(
      SERVER_EXIT.data,
      `${path} cannot be used: ${why}. It came from another node, and no ` +
        `other file here contains slot ${missing}. ${REPLACE}`,
    );
  files.rename(path, `${path}.damaged`);
  files.syncFolder(folder);
  onWarning(`${path} cannot be used: ${why}. It was set aside, and its data was recovered from older files`);
}

const REPLACE = 'Replace this node with one that has an empty disk and a new ID. Keep the file for inspection.';

/**
 * Serializes a record as JSON. The result is cached, because simulated nodes all accept the same command object in
 * quick succession.
 */
function recordText(record: WalRecord): string {
  if (record.type !== 'accepted') return JSON.stringify(record);
  const place = record.slot % CACHE_SIZE;
  const found = latest[place];
  if (
    found?.record.command === record.command &&
    found.record.slot === record.slot &&
    sameBallot(found.record.ballot, record.ballot)
  )
    return found.text;
  const text = JSON.stringify(record);
  if (text.length <= MAX_CHARACTERS) latest[place] = { record, text };
  return text;
}
