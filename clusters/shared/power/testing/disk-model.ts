/** What a disk may hold after a power failure, worked out with whole copies of every file and of all names. */
import type { PowerCut } from '../../../../src/internal.js';

const PAGE = 4096;
const WRITE_BACK_MS = 30_000;

export type Kind = 'file' | 'folder' | 'symlink';

/** What a folder holds, by path. Hard links share one object. A symlink's bytes are its target. */
export type Listing = ReadonlyMap<string, { readonly kind: Kind; readonly bytes: Buffer }>;

/** A step of a program. A `file` is a path, or the name under which it was opened. */
export type Action =
  | { readonly is: 'create'; readonly path: string; readonly kind: Kind }
  | { readonly is: 'link' | 'rename'; readonly path: string; readonly to: string }
  | { readonly is: 'remove' | 'syncFolder'; readonly path: string }
  | { readonly is: 'open'; readonly path: string; readonly file: string }
  | { readonly is: 'close' | 'fsync' | 'fdatasync'; readonly file: string }
  | { readonly is: 'write'; readonly file: string; readonly at: number; readonly length: number; readonly tag: number }
  | { readonly is: 'resize'; readonly file: string; readonly size: number }
  | { readonly is: 'wait'; readonly ms: number }
  | { readonly is: 'flush' };

export interface ModelCut extends PowerCut {
  readonly keepsNames?: boolean;
}

/** The things that a cut may do by chance. */
export const CHANCES = [
  'no names',
  'some names',
  'all names',
  'old and new pages',
  'part of an append',
  'a whole append',
  'a truncation without its data',
] as const;
export type Chance = (typeof CHANCES)[number];

export const SYMLINK_TARGET = 'elsewhere';

/** The data of a write. It has no zeros, and differs from page to page. */
export function bytesOf({ length, tag }: { readonly length: number; readonly tag: number }): Buffer {
  return Buffer.alloc(length, Buffer.from(Array.from({ length: 251 }, (_, i) => 1 + ((tag + i) % 255))));
}

interface Inode {
  readonly kind: Kind;
  /** What a program reads. */
  bytes: Buffer;
  disk: Buffer;
  dirtySinceMs?: number | undefined;
}

interface JournalEntry {
  /** All names after the change. */
  readonly names: ReadonlyMap<string, Inode>;
  readonly inodes: readonly (Inode | undefined)[];
  /** The size of every file at that time. A later one reaches the disk only after this entry. */
  readonly sizes: ReadonlyMap<Inode, number>;
  readonly atMs: number;
  readonly resize?: { readonly from: number; readonly to: number };
  readonly renamesSyncedFile?: boolean;
}

export class DiskModel {
  names = new Map<string, Inode>();
  readonly open = new Map<string, Inode>();
  #diskNames: ReadonlyMap<string, Inode>;
  #journal: JournalEntry[] = [];
  /** Includes the removed ones. */
  readonly #inodes: Inode[] = [];
  #nowMs = 0;

  /** Starts with a durable copy of the listing. */
  constructor(listing: Listing) {
    for (const found of new Set(listing.values())) {
      const inode = { ...found, disk: found.bytes };
      this.#inodes.push(inode);
      for (const [path, other] of listing) if (other === found) this.names.set(path, inode);
    }
    this.#diskNames = new Map(this.names);
  }

  inode(name: string): Inode {
    const inode = this.open.get(name) ?? this.names.get(name);
    if (inode === undefined) throw new Error(`the model has no ${name}`);
    return inode;
  }

  perform(action: Action): void {
    switch (action.is) {
      case 'create':
        return this.#create(action.path, action.kind);
      case 'link':
        this.names.set(action.to, this.inode(action.path));
        return this.#record([this.inode(action.path)]);
      case 'rename':
        return this.#rename(action.path, action.to);
      case 'remove': {
        const inode = this.inode(action.path);
        this.names.delete(action.path);
        return this.#record([inode]);
      }
      case 'open':
        return void this.open.set(action.file, this.inode(action.path));
      case 'close':
        return void this.open.delete(action.file);
      case 'write': {
        const file = this.inode(action.file);
        this.#change(file, Math.max(file.bytes.length, action.at + action.length));
        return file.bytes.set(bytesOf(action), action.at);
      }
      case 'resize':
        return this.#resize(this.inode(action.file), action.size);
      case 'fsync':
      case 'fdatasync':
        return this.#sync(this.inode(action.file), action.is);
      case 'syncFolder':
        return this.#commit();
      case 'wait':
        this.#nowMs += action.ms;
        return this.#writeBack(this.#nowMs - WRITE_BACK_MS);
      case 'flush':
        return this.#writeBack(this.#nowMs);
    }
  }

  /** Throws unless the cut may leave this listing. Returns what must have happened by chance. */
  judge(found: Listing, { seed, strict = false, keepsNames = false }: ModelCut): readonly Chance[] {
    const all = this.#journal.length;
    const spared = strict ? 0 : this.#journal.findLastIndex(({ renamesSyncedFile }) => renamesSyncedFile === true) + 1;
    const least = keepsNames ? all : spared;
    const most = seed === undefined || strict ? least : all;
    const readings = Array.from({ length: most - least + 1 }, (_, i) => {
      const reading = this.#explain(found, least + i, seed !== undefined);
      if (typeof reading === 'string' || least === most) return reading;
      return [...reading, i === 0 ? 'no names' : least + i === all ? 'all names' : 'some names'] as const;
    });
    const possible = readings.filter((reading) => typeof reading !== 'string');
    if (possible.length === 0)
      throw new Error(readings.map((why, i) => `with ${least + i} of ${all} changes, ${String(why)}`).join('\n'));
    return CHANCES.filter((chance) => possible.every((reading) => reading.includes(chance)));
  }

  /** How the listing can have come about if `kept` entries of the journal reached the disk, or else why it cannot. */
  #explain(found: Listing, kept: number, hasLuck: boolean): readonly Chance[] | string {
    const names = this.#journal[kept - 1]?.names ?? this.#diskNames;
    if (shapeOf(found) !== shapeOf(names)) return `the names are ${shapeOf(found)} instead of ${shapeOf(names)}`;
    const chances: Chance[] = [];
    for (const [path, inode] of names) {
      const bytes = found.get(path)?.bytes ?? Buffer.alloc(0);
      const old = resized(inode, this.#journal.slice(0, kept));
      if (old.length < inode.disk.length && bytes.length < inode.bytes.length)
        chances.push('a truncation without its data');
      if (bytes.equals(old)) continue;
      if (bytes.length > Math.max(old.length, this.#journal[kept]?.sizes.get(inode) ?? Infinity))
        return `${path} has ${bytes.length} wrong bytes, which it had only after a change that is lost`;
      // Whatever lies beyond a resize that is lost has no place on the disk yet.
      const lost = resizesOf(inode, this.#journal.slice(kept)).flatMap(({ from, to }) => [from, to]);
      const mix = hasLuck ? mixOf(bytes, old, inode.bytes.subarray(0, Math.min(...lost))) : undefined;
      if (mix === undefined) return `${path} has ${bytes.length} wrong bytes; the disk had ${old.length}`;
      chances.push(...mix);
    }
    return chances;
  }

  #create(path: string, kind: Kind): void {
    const bytes = Buffer.from(kind === 'symlink' ? SYMLINK_TARGET : '');
    const inode = { kind, bytes, disk: bytes };
    this.#inodes.push(inode);
    this.names.set(path, inode);
    this.#record([inode]);
  }

  #rename(from: string, to: string): void {
    const [inode, replaced] = [this.inode(from), this.names.get(to)];
    if (inode === replaced) return;
    this.names.delete(to);
    const moved = (path: string): string => (isWithin(path, from) ? to + path.slice(from.length) : path);
    this.names = new Map([...this.names].map(([path, each]) => [moved(path), each]));
    this.#record([inode, replaced], { renamesSyncedFile: inode.dirtySinceMs === undefined });
  }

  #resize(file: Inode, to: number): void {
    const from = file.bytes.length;
    if (from === to) return;
    this.#change(file, to);
    this.#record([file], { resize: { from, to } });
  }

  #change(file: Inode, size: number): void {
    file.bytes = Buffer.concat([file.bytes, Buffer.alloc(1)], size);
    file.dirtySinceMs ??= this.#nowMs;
  }

  /** A sync commits the journal only if the file needs it, so a program cannot rely on one for other files. */
  #sync(file: Inode, call: string): void {
    const hasNewMetadata = call === 'fsync' ? file.dirtySinceMs !== undefined : file.bytes.length !== file.disk.length;
    if (hasNewMetadata || this.#journal.some(({ inodes }) => inodes.includes(file))) this.#commit();
    Object.assign(file, { disk: file.bytes, dirtySinceMs: undefined });
  }

  #writeBack(dueMs: number): void {
    if (this.#journal.some(({ atMs }) => atMs <= dueMs)) this.#commit();
    for (const file of this.#inodes) if ((file.dirtySinceMs ?? Infinity) <= dueMs) this.#sync(file, 'fsync');
  }

  #record(inodes: JournalEntry['inodes'], more: Partial<JournalEntry> = {}): void {
    const sizes = new Map(this.#inodes.map((inode) => [inode, inode.bytes.length]));
    this.#journal.push({ names: new Map(this.names), inodes, sizes, atMs: this.#nowMs, ...more });
  }

  #commit(): void {
    for (const inode of this.#inodes) inode.disk = resized(inode, this.#journal);
    this.#diskNames = new Map(this.names);
    this.#journal = [];
  }
}

export function isWithin(path: string, folder: string): boolean {
  return `${path}/`.startsWith(`${folder}/`);
}

export function isSame(a: Listing, b: Listing): boolean {
  return shapeOf(a) === shapeOf(b) && [...a].every(([path, { bytes }]) => b.get(path)?.bytes.equals(bytes));
}

/** The names as text, with a number that shows which are links of one file. */
function shapeOf(listing: Listing): string {
  const sorted = [...listing].sort(([a], [b]) => (a < b ? -1 : 1));
  const inodes = sorted.map(([, inode]) => inode);
  return `[${sorted.map(([path, inode]) => `${path}: ${inode.kind} ${inodes.indexOf(inode)}`).join(', ')}]`;
}

function resizesOf(file: Inode, entries: readonly JournalEntry[]): readonly NonNullable<JournalEntry['resize']>[] {
  return entries.flatMap(({ inodes, resize }) => (inodes.includes(file) ? (resize ?? []) : []));
}

/** The file on the disk once these entries are there too. They bring its size, but none of its data. */
function resized(file: Inode, entries: readonly JournalEntry[]): Buffer {
  return resizesOf(file, entries).reduce(
    (disk, { from, to }) => (to < from ? disk.subarray(0, to) : Buffer.concat([disk, Buffer.alloc(to)], to)),
    file.disk,
  );
}

/** Undefined unless each page is old or new, and none of the old size is missing. */
function mixOf(bytes: Buffer, old: Buffer, fresh: Buffer): readonly Chance[] | undefined {
  const ages = Array.from({ length: Math.ceil(bytes.length / PAGE) }, (_, i) => {
    const pageOf = (file: Buffer): Buffer => file.subarray(i * PAGE, Math.min((i + 1) * PAGE, bytes.length));
    const [isOld, isNew] = [old, fresh].map((file) => pageOf(file).equals(pageOf(bytes)));
    return isOld === true ? (isNew === true ? 'same' : 'old') : isNew === true ? 'new' : 'wrong';
  });
  if (bytes.length < old.length || ages.includes('wrong')) return undefined;
  if (bytes.length > old.length) return [bytes.length < fresh.length ? 'part of an append' : 'a whole append'];
  return ages.includes('old') ? ['old and new pages'] : [];
}
