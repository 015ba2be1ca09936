import { closeSync, openSync, readSync, unlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { FaultlineError } from '../../src/errors.js';
import { ORDER_HINT } from '../../runner/formats/event-order.js';

/** This much is kept in memory before it goes to a file. */
const MEMORY_BYTES = 2 ** 20;

/** A stream that can be read again from its beginning, as long as it has at most `maxBytes`. */
export class Replayable implements AsyncIterable<Uint8Array> {
  isWhole = true;
  readonly #rest: AsyncIterator<Uint8Array>;
  readonly #maxBytes: number;
  #bytes = 0;
  /** The first bytes are in a file that has no name, and the others in memory. All stay there if the disk refuses. */
  #file: number | undefined;
  #fileBytes = 0;
  #canStore = true;
  #kept: Uint8Array[] = [];

  constructor(stream: AsyncIterable<Uint8Array>, maxBytes: number) {
    this.#rest = stream[Symbol.asyncIterator]();
    this.#maxBytes = maxBytes;
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Uint8Array> {
    if (!this.isWhole)
      throw new FaultlineError('history-order', 'standard input is out of order', { kind: 'usage', hint: ORDER_HINT });
    yield* this.#stored();
    yield* [...this.#kept];
    for (let next = await this.#rest.next(); next.done !== true; next = await this.#rest.next()) {
      this.#keep(next.value);
      yield next.value;
    }
  }

  /** Gives up what has been kept. */
  close(): void {
    if (this.#file !== undefined) closeSync(this.#file);
    this.#file = undefined;
    this.#kept = [];
    this.isWhole = false;
  }

  #keep(chunk: Uint8Array): void {
    this.#bytes += chunk.length;
    if (this.#bytes > this.#maxBytes) this.close();
    if (!this.isWhole) return;
    const isStored = this.#canStore && this.#bytes > MEMORY_BYTES && this.#store([...this.#kept, chunk]);
    if (isStored) this.#kept = [];
    else this.#kept.push(Buffer.from(chunk));
  }

  /** Appends to the file. Returns false if it cannot. */
  #store(chunks: readonly Uint8Array[]): boolean {
    try {
      this.#file ??= namelessFile();
      for (const chunk of chunks) writeFileSync(this.#file, chunk);
      this.#fileBytes = this.#bytes;
    } catch {
      this.#canStore = false;
    }
    return this.#canStore;
  }

  *#stored(): Generator<Uint8Array> {
    for (let at = 0; this.#file !== undefined && at < this.#fileBytes;) {
      const chunk = Buffer.allocUnsafe(Math.min(MEMORY_BYTES, this.#fileBytes - at));
      const got = readSync(this.#file, chunk, { position: at });
      at += got;
      yield chunk.subarray(0, got);
    }
  }
}

/** Opens a new file that disappears when it is closed, even if the process is killed. */
function namelessFile(): number {
  const path = join(tmpdir(), `faultline-stdin-${crypto.randomUUID()}`);
  const file = openSync(path, 'wx+', 0o600);
  unlinkSync(path);
  return file;
}
