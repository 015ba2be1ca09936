import {
  appendFileSync,
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';
import type { FileSystem } from '../../../src/internal.js';
import { FILES, listData, pieceName, snapshotName } from './files.js';
import { encodeMark, type Mark } from './mark.js';
import { nodeFiles } from './node-files.js';

/**
 * A copy of the data folder that receives only fsynced data, and so holds what would survive a power failure. It
 * exposes missing fsyncs without a custom file system. A new or renamed file appears only after the folder is synced,
 * even if its contents were synced earlier. The copy itself is never synced, since it is read only after the process
 * has been killed.
 */
export class DurableCopy {
  readonly #folder: string;
  readonly #data: string;
  /** The file descriptor of the active log segment, if the copy has it. */
  #log: number | undefined;
  #piece = '';
  /** Files created since the last folder sync, which a power failure would lose, with their synced lengths. */
  readonly #unlinked = new Map<string, number>();
  readonly #removed = new Set<string>();

  private constructor(folder: string, data: string) {
    this.#folder = folder;
    this.#data = data;
  }

  /** Opens the copy, or creates it from the data folder's contents, which `init` has made durable. */
  static open(folder: string, data: string): DurableCopy {
    const copy = new DurableCopy(folder, data);
    mkdirSync(folder, { recursive: true });
    if (existsSync(join(folder, FILES.identity))) return copy;
    const { pieces, snapshots } = listData(nodeFiles, data);
    // Copy the identity last, because it marks the copy as complete.
    for (const name of [...pieces.map(pieceName), ...snapshots.map(snapshotName), FILES.mark, FILES.identity])
      if (existsSync(join(data, name))) copy.#replace(name, readFileSync(join(data, name)));
    return copy;
  }

  identity(text: string): void {
    this.#replace(FILES.identity, Buffer.from(text));
  }

  mark(mark: Mark): void {
    this.#replace(FILES.mark, encodeMark(mark));
  }

  /** Sets the durable contents of the active segment after recovery. */
  wholePiece(generation: number, bytes: Buffer): void {
    const path = join(this.#folder, pieceName(generation));
    const held = existsSync(path) ? statSync(path).size : 0;
    if (held > bytes.length) truncateSync(path, bytes.length);
    if (held < bytes.length && held > 0 && readFileSync(path).equals(bytes.subarray(0, held)))
      appendFileSync(path, bytes.subarray(held));
    else if (!existsSync(path) || !readFileSync(path).equals(bytes)) this.#replace(pieceName(generation), bytes);
    this.#piece = pieceName(generation);
    this.#append();
  }

  /** Records that a new log segment has become the active one. */
  newPiece(generation: number): void {
    this.close();
    this.#piece = pieceName(generation);
    this.#unlinked.set(this.#piece, 0);
  }

  /** Appends newly durable bytes to the active segment. */
  moreLog(bytes: Buffer): void {
    const unlinked = this.#unlinked.get(this.#piece);
    if (unlinked !== undefined) this.#unlinked.set(this.#piece, unlinked + bytes.length);
    else if (this.#log === undefined) throw new Error('the copy of the log is not open');
    else for (let from = 0; from < bytes.length;) from += writeSync(this.#log, bytes, from);
  }

  /** Records that a fully synced file was renamed into place. */
  renamed(name: string): void {
    this.#unlinked.set(name, statSync(join(this.#data, name)).size);
  }

  /**
   * Records a deletion. It survives a power failure unless an earlier change is lost, because file systems keep changes
   * to a folder in order.
   */
  remove(name: string): void {
    this.#unlinked.delete(name);
    if (this.#unlinked.size > 0) this.#removed.add(name);
    else rmSync(join(this.#folder, name), { force: true });
  }

  /**
   * Call this when a folder fsync starts, and call the result when it completes. Changes made in between are not
   * covered.
   */
  folderSync(): () => void {
    const names = [...this.#unlinked.keys()];
    const removed = [...this.#removed];
    return () => {
      for (const name of names) this.#link(name);
      for (const name of removed) rmSync(join(this.#folder, name), { force: true });
      for (const name of removed) this.#removed.delete(name);
    };
  }

  /**
   * Records the folder sync at startup, which makes files from earlier incarnations durable. The last log segment is
   * handled separately.
   */
  folderAtStart(): void {
    const { pieces, snapshots } = listData(nodeFiles, this.#data);
    for (const name of [...pieces.slice(0, -1).map(pieceName), ...snapshots.map(snapshotName)])
      if (!existsSync(join(this.#folder, name))) this.#replace(name, readFileSync(join(this.#data, name)));
  }

  close(): void {
    if (this.#log !== undefined) closeSync(this.#log);
    this.#log = undefined;
  }

  #link(name: string): void {
    const durable = this.#unlinked.get(name);
    if (durable === undefined) return;
    this.#unlinked.delete(name);
    this.#replace(name, readFileSync(join(this.#data, name)).subarray(0, durable));
    if (name === this.#piece) this.#append();
  }

  #append(): void {
    this.close();
    this.#log = openSync(join(this.#folder, this.#piece), 'a');
  }

  #replace(name: string, bytes: Buffer): void {
    const path = join(this.#folder, name);
    writeFileSync(`${path}.tmp`, bytes);
    renameSync(`${path}.tmp`, path);
  }
}

/** Syncs a folder asynchronously and updates the durable copy. */
export async function syncFolderLater(files: FileSystem, path: string, copy: DurableCopy | undefined): Promise<void> {
  const done = copy?.folderSync();
  await files.syncFolderLater(path);
  done?.();
}
