const NONE = Buffer.alloc(0);
/** The initial and second capacity. Files that grow at all tend to grow often. */
const MIN_BYTES = 64;
const NEXT_BYTES = 4096;
/** Up to this many bytes, a loop is faster than creating a view. */
const FEW_BYTES = 64;

/** A growable buffer with spare capacity, so that an append copies only the new bytes. */
export class Bytes {
  #room = NONE;
  #length = 0;

  get length(): number {
    return this.#length;
  }

  /** Writes bytes at an offset, filling any gap with zeros. */
  write(bytes: Buffer, at: number): void {
    if (bytes.length === 0) return;
    const end = at + bytes.length;
    this.#reserve(end);
    // The spare capacity may still hold truncated data.
    if (at > this.#length) this.#room.fill(0, this.#length, at);
    if (bytes.length <= FEW_BYTES) for (let i = 0; i < bytes.length; i++) this.#room[at + i] = bytes[i] as number;
    else this.#room.set(bytes, at);
    this.#length = Math.max(this.#length, end);
  }

  /** Copies a range from another buffer to the same position in this one. */
  writePart(other: Bytes, from: number, to: number): void {
    const whole = Math.min(to, other.#length);
    if (whole - from > FEW_BYTES || from > this.#length) return this.write(other.view(from, whole), from);
    if (whole <= from) return;
    this.#reserve(whole);
    for (let i = from; i < whole; i++) this.#room[i] = other.#room[i] as number;
    this.#length = Math.max(this.#length, whole);
  }

  /** Truncates, or pads with zeros. */
  resize(length: number): void {
    this.#reserve(length);
    if (length > this.#length) this.#room.fill(0, this.#length, length);
    this.#length = length;
  }

  /** Returns a range without copying it. Read it before the next write. */
  view(from = 0, to = this.#length): Buffer {
    return this.#room.subarray(from, Math.max(from, Math.min(to, this.#length)));
  }

  #reserve(length: number): void {
    if (length <= this.#room.length) return;
    const before = this.#room.length;
    const room = Buffer.allocUnsafe(Math.max(before === 0 ? MIN_BYTES : NEXT_BYTES, 2 * before, length));
    this.#room.copy(room, 0, 0, this.#length);
    this.#room = room;
  }
}
