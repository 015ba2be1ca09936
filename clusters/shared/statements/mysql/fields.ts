/** Reads the fields of a payload in turn. Reading past its end throws a `RangeError`. */

/** First bytes of a length-encoded integer. */
const NULL = 0xfb;
const WIDTHS: Readonly<Record<number, number>> = { 0xfc: 2, 0xfd: 3, 0xfe: 8 };

export class Fields {
  #at: number;

  constructor(
    private readonly payload: Buffer,
    start = 0,
  ) {
    this.#at = start;
  }

  /** Whether this many bytes are left. */
  has(length: number): boolean {
    return this.#at + length <= this.payload.length;
  }

  skip(length: number): void {
    this.#at += length;
  }

  /** An unsigned integer of this many bytes. */
  integer(width: number): number {
    const start = this.#at;
    this.#at += width;
    return width === 8 ? Number(this.payload.readBigUInt64LE(start)) : this.payload.readUIntLE(start, width);
  }

  /** A length-encoded integer. */
  count(): number {
    const first = this.integer(1);
    const width = WIDTHS[first];
    return width === undefined ? first : this.integer(width);
  }

  bytes(length: number): Buffer {
    const bytes = this.#upTo(length);
    if (bytes.length < length) throw new RangeError('a field is longer than its packet');
    return bytes;
  }

  bitmap(bits: number): { has(bit: number): boolean } {
    const bytes = this.bytes(Math.ceil(bits / 8));
    return { has: (bit) => (bytes.readUInt8(bit >> 3) & (1 << (bit & 7))) !== 0 };
  }

  /** A length-encoded string, or as much of it as the payload has. */
  string(): Buffer {
    return this.#upTo(this.count());
  }

  /** A column of a row in the text protocol. */
  stringOrNull(): Buffer | null {
    if (this.payload[this.#at] !== NULL) return this.string();
    this.skip(1);
    return null;
  }

  rest(): Buffer {
    return this.#upTo(this.payload.length);
  }

  #upTo(length: number): Buffer {
    const start = this.#at;
    this.#at += length;
    return this.payload.subarray(start, this.#at);
  }
}
