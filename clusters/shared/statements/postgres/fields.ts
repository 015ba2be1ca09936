import { clipText, MAX_VALUES } from '../clip.js';

/** Reads the fields of a message in order. Its end may be missing, and then the fields there are empty. */
export class Fields {
  readonly #head: Buffer;
  #at = 0;

  constructor(head: Buffer) {
    this.#head = head;
  }

  get isOver(): boolean {
    return this.#at >= this.#head.length;
  }

  skip(bytes: number): void {
    this.#at += bytes;
  }

  letter(): string {
    return String.fromCharCode(this.#head[this.#at++] ?? 0);
  }

  uint16(): number {
    this.#at += 2;
    return this.#at > this.#head.length ? 0 : this.#head.readUInt16BE(this.#at - 2);
  }

  int32(): number {
    this.#at += 4;
    return this.#at > this.#head.length ? 0 : this.#head.readInt32BE(this.#at - 4);
  }

  string(): string {
    const start = this.#at;
    const end = this.skipString();
    return end > start ? clipText(this.#head, start, end) : '';
  }

  /** Returns where its text ends. */
  skipString(): number {
    const zero = this.#head[this.#at] === 0 ? this.#at : this.#head.indexOf(0, this.#at);
    const end = zero === -1 ? this.#head.length : zero;
    this.#at = end + 1;
    return end;
  }

  /** Reads a parameter or a column, and converts it unless it is NULL. */
  value(convert: (bytes: Buffer, start: number, end: number) => string): string | null {
    const length = this.int32();
    if (length < 0) return null;
    this.#at += length;
    return convert(this.#head, this.#at - length, Math.min(this.#at, this.#head.length));
  }

  /** Reads a count and that many items, and returns the first of them. */
  list<T>(item: (index: number) => T): readonly T[] {
    const items: T[] = [];
    const count = this.uint16();
    for (let index = 0; index < count && !this.isOver; index++) {
      const read = item(index);
      if (index < MAX_VALUES) items.push(read);
    }
    return items;
  }
}
