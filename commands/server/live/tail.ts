import { open } from 'node:fs/promises';

const BLOCK_BYTES = 4 * 1024 * 1024;
const NEWLINE = 0x0a;

/** Reads a growing file line by line. Each call continues after the last one and holds back an incomplete line. */
export class Tail {
  readonly #path: string;
  readonly #blockBytes: number;
  #offset: number;
  #rest = Buffer.alloc(0);

  constructor(path: string, offset = 0, blockBytes = BLOCK_BYTES) {
    this.#path = path;
    this.#offset = offset;
    this.#blockBytes = blockBytes;
  }

  /**
   * Returns the new complete lines, at most one block of them, or none if the file does not exist yet. `more` is true
   * if another call may return further lines immediately.
   */
  async read(): Promise<{ readonly lines: readonly string[]; readonly more: boolean }> {
    const { bytes, more } = await this.readBytes();
    return { lines: bytes.length === 0 ? [] : bytes.toString('utf8', 0, bytes.length - 1).split('\n'), more };
  }

  /** Like `read`, without decoding the lines. Each ends with a newline. */
  async readBytes(): Promise<{ readonly bytes: Buffer; readonly more: boolean }> {
    const block = await this.#block();
    if (block.length === 0) return { bytes: block, more: false };
    const bytes = Buffer.concat([this.#rest, block]);
    const end = bytes.lastIndexOf(NEWLINE) + 1;
    this.#rest = Buffer.from(bytes.subarray(end));
    return { bytes: bytes.subarray(0, end), more: block.length === this.#blockBytes };
  }

  async #block(): Promise<Buffer> {
    try {
      await using file = await open(this.#path, 'r');
      const { buffer, bytesRead } = await file.read(Buffer.allocUnsafe(this.#blockBytes), { position: this.#offset });
      this.#offset += bytesRead;
      return buffer.subarray(0, bytesRead);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') return Buffer.alloc(0);
      throw error;
    }
  }
}
