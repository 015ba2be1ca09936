import { deflateRawSync, inflateRawSync } from 'node:zlib';

const TEXTS_PER_BLOCK = 256;
/** This many blocks stay unpacked, because callers mostly move through the texts in order, or near it. */
const UNPACKED_BLOCKS = 64;

/** A list of texts without line breaks. They are compressed, and lie outside the JavaScript heap. */
export class PackedTexts {
  readonly #blocks: Buffer[] = [];
  #last: string[] = [];
  /** By block, the oldest first. */
  readonly #unpacked = new Map<number, readonly string[]>();

  /** Returns the position of the text. */
  add(text: string): number {
    const position = this.#blocks.length * TEXTS_PER_BLOCK + this.#last.length;
    if (this.#last.push(text) === TEXTS_PER_BLOCK) {
      // The result of zlib is a view of a much larger buffer.
      this.#blocks.push(Buffer.from(deflateRawSync(this.#last.join('\n'), { level: 1 })));
      this.#last = [];
    }
    return position;
  }

  at(position: number): string {
    const block = Math.floor(position / TEXTS_PER_BLOCK);
    const texts = block === this.#blocks.length ? this.#last : this.#textsOf(block);
    return texts[position % TEXTS_PER_BLOCK] as string;
  }

  #textsOf(block: number): readonly string[] {
    const known = this.#unpacked.get(block);
    if (known !== undefined) return known;
    const [oldest] = this.#unpacked.keys();
    if (this.#unpacked.size === UNPACKED_BLOCKS) this.#unpacked.delete(oldest as number);
    const texts = inflateRawSync(this.#blocks[block] as Buffer)
      .toString()
      .split('\n');
    this.#unpacked.set(block, texts);
    return texts;
  }
}
