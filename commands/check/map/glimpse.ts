import { sizeOf } from '../../../runner/formats/read-history.js';

const KEPT_BYTES = 2 ** 21;

/** Lets a history be looked at again after it was read. Of a pipe, it keeps the beginning. */
export class Glimpse {
  readonly #path: string | undefined;
  readonly #kept: Uint8Array[] = [];
  #bytes = 0;

  constructor(source: string) {
    this.#path = source !== '-' && sizeOf(source) !== undefined ? source : undefined;
  }

  /** Takes each chunk while the history is read. */
  keep(chunk: Uint8Array): void {
    if (this.#path !== undefined || this.#bytes >= KEPT_BYTES) return;
    this.#kept.push(Buffer.from(chunk));
    this.#bytes += chunk.length;
  }

  /** The path of the file, or bytes that may end within a record. */
  source(): string | AsyncIterable<Uint8Array> {
    return this.#path ?? this.#chunks();
  }

  async *#chunks(): AsyncGenerator<Uint8Array> {
    yield* this.#kept;
  }
}
