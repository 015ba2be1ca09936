import { open } from 'node:fs/promises';

/** So much is read at a time. */
const BLOCK_BYTES = 4 * 1024 * 1024;
const NEWLINE = 0x0a;

/**
 * The lines of a file that grows, each given once: every call reads on from where the last one ended, and what has no
 * newline yet is kept for the next.
 */
export class Tail {
  readonly #path: string;
  #offset = 0;
  #rest = Buffer.alloc(0);

  constructor(path: string) {
    this.#path = path;
  }

  /**
   * Whole lines that have come since, at most those of one block. None: nothing new, or no file yet. `more`: there is
   * more to read at once.
   */
  async read(): Promise<{ readonly lines: readonly string[]; readonly more: boolean }> {
    const block = await this.#block();
    if (block.length === 0) return { lines: [], more: false };
    const bytes = Buffer.concat([this.#rest, block]);
    const end = bytes.lastIndexOf(NEWLINE) + 1;
    this.#rest = Buffer.from(bytes.subarray(end));
    return {
      lines: end === 0 ? [] : bytes.toString('utf8', 0, end - 1).split('\n'),
      more: block.length === BLOCK_BYTES,
    };
  }

  async #block(): Promise<Buffer> {
    try {
      await using file = await open(this.#path, 'r');
      const { buffer, bytesRead } = await file.read(Buffer.allocUnsafe(BLOCK_BYTES), 0, BLOCK_BYTES, this.#offset);
      this.#offset += bytesRead;
      return buffer.subarray(0, bytesRead);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') return Buffer.alloc(0);
      throw error;
    }
  }
}
