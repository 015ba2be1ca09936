/** The requests of the FUSE protocol, version 7.31. Layouts and numbers are those of the kernel's linux/fuse.h. */
import * as fs from 'node:fs';
import type { CachedFolder } from './cached-folder.js';
import { PAGE } from './dirty-file.js';
import type { Extent, Write } from './failing-call.js';
import { reserve } from './reserve.js';
import { refusal, shown, type Entry, type Place } from './tree.js';

export const MOST_WRITTEN = 2 ** 20;
/** The length of a request's header. */
const BODY = 40;
/** Where the data of a write begins. */
const WRITE_DATA_AT = 40;
/** How long the kernel may cache names and attributes, in seconds. A cut makes it forget those that change. */
const CACHED_S = 86_400;
const { O_DIRECT, O_DSYNC, O_RDWR, O_WRONLY, S_IFMT, S_IFREG } = fs.constants;
/** ASYNC_READ, BIG_WRITES, ASYNC_DIO and MAX_PAGES. Without WRITEBACK_CACHE, every write arrives at once. */
const FEATURES = (1 << 0) | (1 << 5) | (1 << 15) | (1 << 22);
const KEEP_CACHE = 2;
/** Marks a write that comes from the page cache, which here means from a mapping. */
const WRITE_CACHE = 1;
export const SET = { mode: 1, uid: 2, gid: 4, size: 8, atime: 16, mtime: 32 };
export const ALLOCATE = { keepSize: 1, hole: 2, zeros: 2 | 16 };
/** The requests that change a name, with the offset of that name. */
export const NAME_AT = { symlink: 0, mknod: 16, mkdir: 8, create: 16, link: 8, remove: 0, rename: 8, rename2: 16 };
const RENAME_NOREPLACE = 1;
export const NOTHING = Buffer.alloc(0);
/** An ordinary user's namespace maps only one group, and the kernel refuses to write to a folder of any other. */
const OWN_GROUP = process.getuid?.() === 0 ? undefined : process.getgid?.();

/** The name of each opcode. For any other the answer is ENOSYS, and the kernel does without or does it itself. */
// prettier-ignore
const OPCODES = {
  1: 'lookup', 2: 'forget', 3: 'getattr', 4: 'setattr', 5: 'readlink', 6: 'symlink', 8: 'mknod', 9: 'mkdir',
  10: 'remove', 11: 'remove', 12: 'rename', 13: 'link', 14: 'open', 15: 'read', 16: 'write', 17: 'statfs',
  18: 'release', 20: 'fsync', 26: 'init', 27: 'opendir', 28: 'readdir', 29: 'release', 30: 'fsyncdir', 35: 'create',
  36: 'interrupt', 42: 'batchForget', 43: 'fallocate', 45: 'rename2',
} as const;
export type CallName = (typeof OPCODES)[keyof typeof OPCODES];
const CHANGES = /^(setattr|symlink|mk|remove|rename|link|write|fsync|create|fallocate)/;

/** A request of the kernel. Offsets count from the end of its header. */
export class Request {
  readonly name: CallName | undefined;

  constructor(
    private readonly bytes: Buffer,
    private readonly length = bytes.length,
  ) {
    this.name = OPCODES[bytes.readUInt32LE(4) as keyof typeof OPCODES];
  }

  /** A copy that stays valid when the next request is read. */
  copy(): Request {
    return new Request(Buffer.from(this.from(-BODY)));
  }

  /** A copy of a write that has only its first bytes. */
  shortenedTo(bytes: number): Request {
    return new Request(Buffer.from(this.from(-BODY)), BODY + WRITE_DATA_AT + bytes);
  }

  get unique(): bigint {
    return this.bytes.readBigUInt64LE(8);
  }

  get entryId(): number {
    return this.u64(16 - BODY);
  }

  /** The ID of the calling thread, or 0 if it is in a process namespace that the layer cannot see. */
  get thread(): number {
    return this.u32(32 - BODY);
  }

  get owner(): readonly [number, number] {
    return [this.u32(24 - BODY), this.u32(28 - BODY)];
  }

  /** Whether it changes the disk and a signal can interrupt it, which is not so for mapped and direct writes. */
  get canWait(): boolean {
    const isBackground = this.name === 'write' && ((this.u32(20) & 1) !== 0 || (this.u32(32) & O_DIRECT) !== 0);
    return CHANGES.test(this.name ?? '') && !isBackground;
  }

  /** Only for a write. */
  get extent(): Extent {
    return { at: this.u64(8), length: this.u32(16) };
  }

  /** Only for a write. Its bytes are valid until the next request is read. */
  get write(): Write {
    return { handle: this.u64(0), at: this.u64(8), bytes: this.from(WRITE_DATA_AT) };
  }

  u32(at: number): number {
    return this.bytes.readUInt32LE(BODY + at);
  }

  u64(at: number): number {
    return this.u32(at) + this.u32(at + 4) * 2 ** 32;
  }

  from(at: number): Buffer {
    return this.bytes.subarray(BODY + at, this.length);
  }

  /** The strings from this offset to the end. */
  texts(at: number): readonly string[] {
    return this.from(at).toString('latin1').split('\0');
  }
}

/** Encodes numbers as 32 bits each, and bigints as 64 bits. */
export function pack(...values: readonly (number | bigint)[]): Buffer {
  const bytes = Buffer.allocUnsafe(values.length * 8);
  let end = 0;
  for (const value of values)
    end =
      typeof value === 'number'
        ? bytes.writeUInt32LE(value >>> 0, end)
        : bytes.writeBigUInt64LE(BigInt.asUintN(64, value), end);
  return bytes.subarray(0, end);
}

interface Handle {
  readonly entry: Entry;
  readonly canWrite: boolean;
  /** The names in a folder, as of its last rewind. */
  names?: readonly string[];
}

/** Carries out requests on a folder. Each method returns the body of its answer, or undefined if it has none. */
export class FuseCalls implements Record<Exclude<CallName, 'interrupt'>, (request: Request) => Buffer | undefined> {
  readonly #folder: CachedFolder;
  readonly #tree: CachedFolder['tree'];
  readonly #handles = new Map<number, Handle>();
  readonly #opens = new Map<Entry, number>();
  readonly #readBuffer = Buffer.alloc(MOST_WRITTEN);
  #lastHandle = 0;

  constructor(folder: CachedFolder) {
    this.#folder = folder;
    this.#tree = folder.tree;
  }

  /** The paths of the files that are open for writing. */
  openForWriting(): readonly string[] {
    const places = [...this.#handles.values()].map(({ entry, canWrite }) => canWrite && this.#tree.placeOf(entry));
    return [...new Set(places.flatMap((place) => (place ? shown(place) : [])))];
  }

  init(request: Request): Buffer {
    // Two 16-bit fields: max_background and congestion_threshold.
    const background = 16 | (12 << 16);
    const granularityNs = 1;
    const fields = [7, 31, request.u32(8), request.u32(12) & FEATURES, background, MOST_WRITTEN, granularityNs];
    return Buffer.concat([pack(...fields, MOST_WRITTEN / PAGE)], 64);
  }

  lookup(request: Request): Buffer {
    const entry = this.#tree.find(this.#place(request, 0));
    if (entry === undefined) throw refusal('ENOENT');
    return this.#describe(entry);
  }

  forget(request: Request): undefined {
    this.#tree.forget(request.entryId, request.u64(0));
  }

  batchForget(request: Request): undefined {
    for (let i = 0; i < request.u32(0); i++) this.#tree.forget(request.u64(8 + 16 * i), request.u64(16 + 16 * i));
  }

  getattr(request: Request): Buffer {
    return pack(BigInt(CACHED_S), 0n, ...this.#attributes(this.#entry(request)));
  }

  setattr(request: Request): Buffer {
    const entry = this.#entry(request);
    const path = this.#tree.pathOf(entry);
    const has = (field: number): boolean => (request.u32(0) & field) !== 0;
    if (has(SET.uid | SET.gid))
      fs.lchownSync(path, has(SET.uid) ? request.u32(76) : -1, has(SET.gid) ? request.u32(80) : -1);
    if (has(SET.mode)) fs.chmodSync(path, request.u32(68) & 0o7777);
    if (has(SET.size)) this.#folder.resize(entry, request.u64(16));
    if (!this.#opens.has(entry)) this.#tree.close(entry);
    if (has(SET.atime | SET.mtime)) {
      const { atimeMs, mtimeMs } = fs.lstatSync(path);
      const atime = has(SET.atime) ? request.u64(32) + request.u32(56) / 1e9 : atimeMs / 1000;
      fs.lutimesSync(path, atime, has(SET.mtime) ? request.u64(40) + request.u32(60) / 1e9 : mtimeMs / 1000);
    }
    return this.getattr(request);
  }

  readlink(request: Request): Buffer {
    return fs.readlinkSync(this.#tree.pathOf(this.#entry(request)), 'buffer');
  }

  symlink(request: Request): Buffer {
    const target = Buffer.from(request.texts(0)[1] ?? '', 'latin1');
    return this.#describe(this.#create(request, NAME_AT.symlink, (path) => fs.symlinkSync(target, path)));
  }

  mknod(request: Request): Buffer {
    const entry = this.#createFile(request, request.u32(0));
    if ((request.u32(0) & S_IFMT) !== S_IFREG) entry.type = request.u32(0) & S_IFMT;
    return this.#describe(entry);
  }

  mkdir(request: Request): Buffer {
    return this.#describe(
      this.#create(request, NAME_AT.mkdir, (path) => void fs.mkdirSync(path, request.u32(0) & 0o7777)),
    );
  }

  create(request: Request): Buffer {
    const file = this.#createFile(request, request.u32(4));
    return Buffer.concat([this.#describe(file), this.#open(file, request.u32(0), KEEP_CACHE)]);
  }

  link(request: Request): Buffer {
    const source = this.#tree.pathOf(this.#tree.get(request.u64(0)));
    return this.#describe(this.#folder.create(this.#place(request, NAME_AT.link), (path) => fs.linkSync(source, path)));
  }

  remove(request: Request): Buffer {
    this.#folder.remove(this.#place(request, NAME_AT.remove));
    return NOTHING;
  }

  rename(request: Request, namesAt = NAME_AT.rename): Buffer {
    const to = { folder: this.#tree.get(request.u64(0)), name: request.texts(namesAt)[1] ?? '' };
    this.#folder.rename(this.#place(request, namesAt), to);
    return NOTHING;
  }

  rename2(request: Request): Buffer {
    // The kernel has checked that nothing is replaced.
    if (request.u32(8) !== RENAME_NOREPLACE) throw refusal('EINVAL');
    return this.rename(request, NAME_AT.rename2);
  }

  open(request: Request): Buffer {
    return this.#open(this.#entry(request), request.u32(0), KEEP_CACHE);
  }

  opendir(request: Request): Buffer {
    return this.#open(this.#entry(request), 0, 0);
  }

  release(request: Request): Buffer {
    const entry = this.#handles.get(request.u64(0))?.entry;
    this.#handles.delete(request.u64(0));
    if (entry === undefined) return NOTHING;
    const opens = (this.#opens.get(entry) ?? 1) - 1;
    if (opens > 0) this.#opens.set(entry, opens);
    else if (this.#opens.delete(entry)) this.#tree.close(entry);
    return NOTHING;
  }

  read(request: Request): Buffer {
    const descriptor = this.#tree.open(this.#entry(request));
    return this.#readBuffer.subarray(0, fs.readSync(descriptor, this.#readBuffer, 0, request.u32(16), request.u64(8)));
  }

  write(request: Request): Buffer {
    const file = this.#entry(request);
    const isMapped = (request.u32(20) & WRITE_CACHE) !== 0;
    const written = this.#folder.write(file, request.from(WRITE_DATA_AT), request.u64(8), isMapped);
    // Other synchronous writes are followed by a request for an fsync.
    if ((request.u32(32) & O_DSYNC) !== 0 && (request.u32(32) & O_DIRECT) !== 0) this.#folder.syncFile(file, true);
    return pack(written, 0);
  }

  fallocate(request: Request): Buffer {
    const file = this.#entry(request);
    const from = request.u64(8);
    const end = from + request.u64(16);
    const mode = request.u32(24);
    if ((mode & ~(ALLOCATE.keepSize | ALLOCATE.zeros)) !== 0) throw refusal('EOPNOTSUPP');
    const { size } = fs.fstatSync(this.#tree.open(file));
    if ((mode & ALLOCATE.hole) === 0) reserve(this.#tree, file, { at: from, length: end - from });
    const zerosEnd = (mode & ALLOCATE.zeros) === 0 ? 0 : Math.min(end, size);
    for (let at = from; at < zerosEnd;)
      at += this.#folder.write(file, Buffer.alloc(Math.min(MOST_WRITTEN, zerosEnd - at)), at);
    if ((mode & ALLOCATE.keepSize) === 0 && end > size) this.#folder.resize(file, end);
    return NOTHING;
  }

  fsync(request: Request): Buffer {
    this.#folder.syncFile(this.#entry(request), (request.u32(8) & 1) !== 0);
    return NOTHING;
  }

  fsyncdir(request: Request): Buffer {
    this.#folder.syncFolder(this.#entry(request));
    return NOTHING;
  }

  readdir(request: Request): Buffer {
    const handle = this.#handles.get(request.u64(0));
    const start = request.u64(8);
    if (handle === undefined) throw refusal('EINVAL');
    const { entry: folder } = handle;
    if (start === 0 || handle.names === undefined) handle.names = ['.', '..', ...this.#tree.list(folder)];
    const records: Buffer[] = [];
    for (let i = start, room = request.u32(16); i < handle.names.length; i++) {
      const name = handle.names[i] ?? '';
      // A path through `..` would enter the mount, and the layer would wait for its own answer.
      const path =
        name === '..' ? this.#tree.pathOf(folder.places[0]?.folder ?? folder) : this.#tree.pathAt({ folder, name });
      const stats = fs.lstatSync(path, { bigint: true, throwIfNoEntry: false });
      if (stats === undefined) continue;
      const length = (24 + name.length + 7) & ~7;
      if ((room -= length) < 0) break;
      const special = stats.isFile() && stats.size === 0n ? this.#tree.find({ folder, name })?.type : undefined;
      const head = pack(stats.ino, BigInt(i + 1), name.length, ((special ?? Number(stats.mode)) & S_IFMT) >> 12);
      records.push(Buffer.concat([head, Buffer.from(name, 'latin1')], length));
    }
    return Buffer.concat(records);
  }

  statfs(): Buffer {
    const all = fs.statfsSync(this.#tree.pathOf(this.#tree.root), { bigint: true });
    const size = Number(all.bsize);
    return Buffer.concat([pack(all.blocks, all.bfree, all.bavail, all.files, all.ffree, size, 255, size)], 80);
  }

  #entry(request: Request): Entry {
    return this.#tree.get(request.entryId);
  }

  #place(request: Request, nameAt: number): Place {
    return { folder: this.#entry(request), name: request.texts(nameAt)[0] ?? '' };
  }

  #create(request: Request, nameAt: number, make: (path: Buffer) => void): Entry {
    const [uid, gid] = request.owner;
    return this.#folder.create(this.#place(request, nameAt), (path) => {
      make(path);
      if (uid !== process.getuid?.() || gid !== process.getgid?.()) fs.lchownSync(path, uid, gid);
    });
  }

  #createFile(request: Request, mode: number): Entry {
    return this.#create(request, NAME_AT.create, (path) => fs.closeSync(fs.openSync(path, 'wx', mode & 0o7777)));
  }

  #open(entry: Entry, flags: number, options: number): Buffer {
    this.#handles.set(++this.#lastHandle, { entry, canWrite: (flags & (O_WRONLY | O_RDWR)) !== 0 });
    this.#opens.set(entry, (this.#opens.get(entry) ?? 0) + 1);
    return pack(BigInt(this.#lastHandle), options, 0);
  }

  /** The answer that hands the kernel a reference to an entry. */
  #describe(entry: Entry): Buffer {
    const attributes = this.#attributes(entry);
    entry.lookups++;
    return pack(BigInt(entry.id), 0n, BigInt(CACHED_S), BigInt(CACHED_S), 0n, ...attributes);
  }

  #attributes(entry: Entry): readonly (number | bigint)[] {
    const options = { bigint: true } as const;
    const { descriptor } = entry;
    const stats =
      descriptor === undefined ? fs.lstatSync(this.#tree.pathOf(entry), options) : fs.fstatSync(descriptor, options);
    const times = [stats.atimeNs, stats.mtimeNs, stats.ctimeNs];
    const mode = entry.type === undefined ? Number(stats.mode) : (Number(stats.mode) & ~S_IFMT) | entry.type;
    const links = Number(stats.nlink) - this.#tree.hiddenLinks(entry);
    return [
      ...[stats.ino, stats.size, stats.blocks],
      ...times.map((ns) => ns / 1_000_000_000n),
      ...times.map((ns) => Number(ns % 1_000_000_000n)),
      ...[mode, links, Number(stats.uid), OWN_GROUP ?? Number(stats.gid), 0, PAGE, 0],
    ];
  }
}
