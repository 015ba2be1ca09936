import * as fs from 'node:fs';
import { constants } from 'node:os';
import type { Room } from './failing-call.js';

/** The hidden folder in which removed files wait, because a power failure may bring them back. */
const LIMBO = '.faultline-removed';
const NOT_ASCII = /[\x80-\xff]/;
const { O_RDWR, O_NOFOLLOW } = fs.constants;

/** A name in a folder. Names are Latin-1 strings, which can hold any bytes. */
export interface Place {
  readonly folder: Entry;
  readonly name: string;
}

/** A file, folder or link. */
export interface Entry {
  /** The number by which the kernel knows it. The root has 1. */
  readonly id: number;
  readonly inode: bigint;
  /** The names that it is known to have. Only hard links make more than one. */
  readonly places: Place[];
  /** How many references to it the kernel holds. */
  lookups: number;
  /** The type of a socket or a pipe. The kernel handles those by itself, so an empty file stands for them. */
  type?: number;
  descriptor?: number | undefined;
  /** How far `fallocate` has reserved space for a file. */
  reserved?: number;
  /** Whether it is gone for good, and waits only for the kernel to forget it. */
  isErased?: boolean;
}

/** An error that is passed on to the program. */
export function refusal(code: keyof typeof constants.errno): NodeJS.ErrnoException {
  return Object.assign(new Error(code), { code, errno: -constants.errno[code] });
}

/** The entries of a real folder, with their current names. */
export class Tree {
  readonly root: Entry;
  readonly #base: string;
  readonly #limbo: Entry;
  readonly #byId = new Map<number, Entry>();
  readonly #byInode = new Map<bigint, Entry>();
  #lastNumber = 0;

  constructor(folder: string) {
    this.#base = Buffer.from(folder).toString('latin1');
    this.root = this.#add(fs.statSync(folder, { bigint: true }).ino);
    const place = { folder: this.root, name: LIMBO };
    fs.rmSync(this.pathAt(place), { recursive: true, force: true });
    fs.mkdirSync(this.pathAt(place), 0o700);
    this.#limbo = this.#add(0n);
    this.#limbo.places.push(place);
  }

  get(id: number): Entry {
    const entry = this.#byId.get(id);
    if (entry === undefined) throw refusal('ESTALE');
    return entry;
  }

  find(place: Place): Entry | undefined {
    if (place.folder === this.root && place.name === LIMBO) return undefined;
    const stats = fs.lstatSync(this.pathAt(place), { bigint: true, throwIfNoEntry: false });
    if (stats === undefined) return undefined;
    const entry = this.#byInode.get(stats.ino) ?? this.#add(stats.ino);
    if (indexOf(entry, place) < 0) entry.places.push(place);
    return entry;
  }

  list(folder: Entry): readonly string[] {
    return fs.readdirSync(this.pathOf(folder), 'latin1').filter((name) => folder !== this.root || name !== LIMBO);
  }

  pathAt(place: Place | undefined): Buffer {
    return Buffer.from(`${this.#base}/${relative(place)}`, 'latin1');
  }

  pathOf(entry: Entry): Buffer {
    return this.pathAt(entry.places[0]);
  }

  /** A name of the entry that the program can see, unless it has removed them all. */
  placeOf(entry: Entry): Place | undefined {
    return entry.places.find(({ folder }) => folder !== this.#limbo);
  }

  /** How many of its links only keep it in limbo. */
  hiddenLinks(entry: Entry): number {
    return entry.places.filter(({ folder }) => folder === this.#limbo).length;
  }

  roomOf(file: Entry): Room {
    return { size: fs.lstatSync(this.pathOf(file)).size, reserved: file.reserved ?? 0 };
  }

  /** A descriptor for reading and writing the file, which stays open until `close`. */
  open(file: Entry): number {
    return (file.descriptor ??= fs.openSync(this.pathOf(file), O_RDWR | O_NOFOLLOW));
  }

  close(file: Entry): void {
    if (file.descriptor !== undefined) fs.closeSync(file.descriptor);
    file.descriptor = undefined;
  }

  move(entry: Entry, from: Place, to: Place): void {
    fs.renameSync(this.pathAt(from), this.pathAt(to));
    entry.places[indexOf(entry, from)] = to;
  }

  /** Moves a name into limbo, and returns its place there. */
  hide(entry: Entry, from: Place): Place {
    const place = { folder: this.#limbo, name: String(++this.#lastNumber) };
    this.move(entry, from, place);
    return place;
  }

  /** Removes a name from limbo. The last one stays as long as the program may use the file. */
  erase(entry: Entry, place: Place): void {
    const isLast = entry.places.length === 1;
    entry.isErased = isLast;
    if (isLast && entry.lookups > 0) return;
    fs.rmSync(this.pathAt(place), { recursive: true });
    entry.places.splice(indexOf(entry, place), 1);
    if (!isLast) return;
    this.close(entry);
    this.#byId.delete(entry.id);
    this.#byInode.delete(entry.inode);
  }

  /** Drops references of the kernel. */
  forget(id: number, count: number): void {
    const entry = this.#byId.get(id);
    if (entry === undefined) return;
    entry.lookups -= count;
    if (entry.isErased === true && entry.places[0] !== undefined) this.erase(entry, entry.places[0]);
  }

  /** Leaves only the program's own files in the folder. */
  removeLimbo(): void {
    fs.rmSync(this.pathOf(this.#limbo), { recursive: true, force: true });
  }

  #add(inode: bigint): Entry {
    const entry = { id: ++this.#lastNumber, inode, places: [], lookups: 0 };
    this.#byId.set(entry.id, entry);
    this.#byInode.set(inode, entry);
    return entry;
  }
}

/** The path from the root, as text for people. */
export function shown(place: Place | undefined): string {
  const path = relative(place);
  return NOT_ASCII.test(path) ? Buffer.from(path, 'latin1').toString() : path || '.';
}

function relative(place: Place | undefined): string {
  if (place === undefined) return '';
  const [parent] = place.folder.places;
  return parent === undefined ? place.name : `${relative(parent)}/${place.name}`;
}

function indexOf({ places }: Entry, { folder, name }: Place): number {
  return places.findIndex((place) => place.folder === folder && place.name === name);
}
