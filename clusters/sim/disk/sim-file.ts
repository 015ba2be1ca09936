import type { Random } from '../../../src/internal.js';
import { Bytes } from './bytes.js';
import type { DiskModel } from './model.js';

/** Overwrites within a sector are atomic. */
const SECTOR_BYTES = 512;
/** The probability that a power cut undoes an unsynced truncation. */
const UNDONE = 0.5;

/** An unsynced change: a byte range or a truncation. */
type Change = { kind: 'bytes'; at: number; end: number } | { kind: 'cut'; length: number };

/** The number of unsynced bytes, and how many of them were lost. */
export interface Loss {
  readonly unsynced: number;
  readonly lost: number;
}

/**
 * A file with a page cache, which programs read, and a durable copy (the platter). Dirty changes are kept in order. A
 * sync persists everything that was dirty when it began, and possibly later writes.
 */
export class SimFile {
  readonly #cache = new Bytes();
  readonly #platter = new Bytes();
  readonly #model: DiskModel;
  readonly #random: Random;
  #dirty: Change[] = [];
  /** The number of leading dirty changes that are being synced and must not be extended. */
  #frozen = 0;
  /** The number of changes that are no longer dirty. */
  #done = 0;

  constructor(model: DiskModel, random: Random) {
    this.#model = model;
    this.#random = random;
  }

  get length(): number {
    return this.#cache.length;
  }

  read(): Buffer {
    return Buffer.from(this.#cache.view());
  }

  write(bytes: Buffer, at: number): void {
    if (bytes.length === 0) return;
    // A gap is filled with zeros and is dirty too.
    this.#touch(Math.min(at, this.#cache.length), at + bytes.length);
    this.#cache.write(bytes, at);
  }

  truncate(length: number): void {
    if (length > this.#cache.length) this.#touch(this.#cache.length, length);
    // Persist a pending sync's data early, so that the truncation cannot remove it.
    else this.#settle(this.#frozen);
    this.#cache.resize(length);
    this.#dirty = this.#dirty.filter((change) => change.kind === 'cut' || change.at < length);
    for (const change of this.#dirty) if (change.kind === 'bytes') change.end = Math.min(change.end, length);
    if (this.#platter.length > length) this.#dirty.push({ kind: 'cut', length });
  }

  /** Starts a sync and returns the token for `endSync`. */
  beginSync(): number {
    this.#frozen = this.#dirty.length;
    return this.#done + this.#dirty.length;
  }

  endSync(begun: number): void {
    this.#settle(begun - this.#done);
  }

  /**
   * Simulates a failed sync. A random part of the dirty data becomes durable. The rest stays readable, but no later
   * sync retries it ("fsyncgate", 2018). Truncations survive, because they are in the file system's journal.
   */
  failSync(begun: number, random: Random): void {
    this.#leave(begun - this.#done, random, 0);
  }

  /** Simulates a power failure: a random part of the dirty data survives, and the cache is reloaded. */
  cut(random: Random): Loss {
    const unsynced = this.#dirty.reduce(
      (sum, change) => sum + (change.kind === 'bytes' ? change.end - change.at : 0),
      0,
    );
    const lost = this.#leave(this.#dirty.length, random, UNDONE);
    this.#cache.resize(0);
    this.#cache.write(this.#platter.view(), 0);
    return { unsynced, lost };
  }

  /** Makes all dirty changes durable. */
  flush(): void {
    this.#settle(this.#dirty.length);
  }

  /** Writes to both the cache and the platter. For external changes while the program is not writing. */
  patch(bytes: Buffer, at: number): void {
    this.flush();
    for (const side of [this.#cache, this.#platter]) side.write(bytes, at);
  }

  /** Like `patch`. */
  resize(length: number): void {
    this.flush();
    for (const side of [this.#cache, this.#platter]) side.resize(length);
  }

  #touch(at: number, end: number): void {
    const last = this.#dirty.at(-1);
    const open = this.#dirty.length > this.#frozen && last?.kind === 'bytes' && at >= last.at && at <= last.end;
    if (!open) {
      this.#dirty.push({ kind: 'bytes', at, end });
      return;
    }
    // Write back a dirty in-place range only if it is the first change, so that order is preserved.
    if (
      end <= last.end &&
      this.#dirty.length === 1 &&
      last.end <= this.#platter.length &&
      this.#random.float() < this.#model.writeBack
    )
      this.#platter.writePart(this.#cache, last.at, last.end);
    last.end = Math.max(last.end, end);
  }

  /** Makes the first `count` changes durable. */
  #settle(count: number): void {
    for (const change of this.#take(count)) {
      if (change.kind === 'cut') this.#platter.resize(Math.min(change.length, this.#platter.length));
      else this.#platter.writePart(this.#cache, change.at, change.end);
    }
  }

  /**
   * Persists a random part of the first `count` changes and returns the number of bytes lost. `undone` is the
   * probability of losing a truncation.
   */
  #leave(count: number, random: Random, undone: number): number {
    let lost = 0;
    // An append survives only if all earlier appends did.
    let grows = true;
    let over = false;
    for (const change of this.#take(count)) {
      if (change.kind === 'cut') {
        over ||= random.float() < undone;
        if (!over) this.#platter.resize(Math.min(change.length, this.#platter.length));
        continue;
      }
      const { at, end } = change;
      const middle = Math.min(Math.max(at, this.#platter.length), end);
      const inPlace = over ? 0 : this.#leaveInPlace(at, middle, random);
      const added: number = over || !grows ? 0 : this.#leaveAtEnd(middle, end, random);
      grows &&= added === end - middle;
      lost += end - at - inPlace - added;
    }
    return lost;
  }

  #leaveInPlace(at: number, end: number, random: Random): number {
    const stop = at + this.#part(end - at, random);
    const whole = stop === end ? end : Math.max(at, stop - (stop % SECTOR_BYTES));
    if (whole > at) this.#platter.writePart(this.#cache, at, whole);
    return whole - at;
  }

  #leaveAtEnd(at: number, end: number, random: Random): number {
    if (end === at) return 0;
    const kept = this.#part(end - at, random);
    if (kept > 0) this.#platter.writePart(this.#cache, at, at + kept);
    else if (at > this.#platter.length) return 0;
    if (at + kept < end && random.float() < this.#model.zeros)
      this.#platter.resize(at + kept + 1 + random.int(end - at - kept));
    return kept;
  }

  /** Picks how many of the bytes survive. */
  #part(bytes: number, random: Random): number {
    if (random.float() < this.#model.torn) return random.int(bytes + 1);
    return random.float() < 0.5 ? bytes : 0;
  }

  #take(count: number): readonly Change[] {
    const taken = this.#dirty.splice(0, Math.max(0, count));
    this.#done += taken.length;
    this.#frozen = Math.max(0, this.#frozen - taken.length);
    return taken;
  }
}
