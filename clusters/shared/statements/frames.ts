const NOTHING = Buffer.alloc(0);

/** A protocol whose messages begin with a header that gives their length. */
export interface Framing {
  /** It may change after each message. */
  readonly headerBytes: number;
  /** The length of the body. The header is valid until `message` has returned. */
  bodyBytes(header: Buffer): number;
  /** How many of the first bytes of this body `message` needs. */
  keptBytes(header: Buffer): number;
  /** Called at the end of each message, with the first bytes of its body. Copy what you keep of them. */
  message(header: Buffer, head: Buffer, bodyBytes: number): void;
}

/** Finds the messages in one direction of a connection, without keeping more than their heads. */
export class Frames {
  readonly #framing: Framing;
  readonly #header = Buffer.alloc(16);
  #headerFilled = 0;
  #bodyBytes = 0;
  #bodyRead = 0;
  #keptBytes = 0;
  /** Only used for a body that spans several chunks. */
  #head: Buffer | undefined;

  constructor(framing: Framing) {
    this.#framing = framing;
  }

  /** One step of a `Reader`. */
  read(chunk: Buffer, start: number): number {
    const { headerBytes } = this.#framing;
    let at = start;
    if (this.#headerFilled < headerBytes) {
      while (this.#headerFilled < headerBytes && at < chunk.length)
        this.#header[this.#headerFilled++] = chunk[at++] ?? 0;
      if (this.#headerFilled < headerBytes) return at;
      this.#beginBody();
    }
    const end = Math.min(chunk.length, at + this.#bodyBytes - this.#bodyRead);
    const head = this.#keep(chunk, at, end);
    this.#bodyRead += end - at;
    if (this.#bodyRead < this.#bodyBytes) return end;
    this.#headerFilled = 0;
    this.#head = undefined;
    this.#framing.message(this.#header, head, this.#bodyBytes);
    return end;
  }

  #beginBody(): void {
    this.#bodyBytes = this.#framing.bodyBytes(this.#header);
    if (this.#bodyBytes < 0) throw new RangeError('a message has a negative length');
    this.#bodyRead = 0;
    this.#keptBytes = Math.min(this.#bodyBytes, this.#framing.keptBytes(this.#header));
  }

  #keep(chunk: Buffer, start: number, end: number): Buffer {
    if (this.#keptBytes === 0) return NOTHING;
    if (end - start === this.#bodyBytes) return chunk.subarray(start, start + this.#keptBytes);
    this.#head ??= Buffer.alloc(this.#keptBytes);
    if (this.#bodyRead < this.#keptBytes) chunk.copy(this.#head, this.#bodyRead, start, end);
    return this.#head;
  }
}
