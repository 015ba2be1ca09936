import { open } from 'node:fs/promises';

const BLOCK_BYTES = 4 * 1024 * 1024;
const NEWLINE = 0x0a;

/** Reads a growing file line by line. Each call continues after the last one and holds back an incomplete line. */
export class Tail {
  readonly #path: string;
  #offset = 0;
  #rest = Buffer.alloc(0);

  constructor(path: string) {
    this.#path = path;
  }

  /**
   * Returns the new complete lines, at most one block of them, or none if the file does not exist yet. `more` is true
   * if another call may return further lines immediately.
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
