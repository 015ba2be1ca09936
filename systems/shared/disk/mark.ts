import type { FileSystem, OpenFile } from '../../../src/internal.js';
import { SERVER_EXIT, ServerError } from '../failure.js';
import { crc32c } from './crc32c.js';
import { replaceDurably } from './files.js';

/**
 * Records how much of the log is durable, so that recovery can distinguish lost records from a torn write
 * (Protocol-Aware Recovery, FAST'18, section 3.3.3). The mark is overwritten after each successful log fsync and is not
 * synced itself, so it costs one small write and is never ahead of the log. It is exact after a kill. After a power
 * failure it may be old or missing, but never partial.
 */
export interface Mark {
  /** The active log segment. All earlier segments are fully durable. */
  readonly generation: number;
  /** The segment's last durable record. */
  readonly seq: number;
  /** The offset of the end of that record. */
  readonly bytes: number;
}

/**
 * On disk: "mark" | CRC-32C over the rest (u32) | sequence number (u48) | bytes (u48) | generation (u48), big-endian.
 * It is smaller than a sector, so it cannot be torn.
 */
const MARK_BYTES = 26;
const MAGIC = 0x6d61726b;

/** Encodes a mark, optionally into an existing buffer of the right length. */
export function encodeMark({ generation, seq, bytes }: Mark, buffer = Buffer.allocUnsafe(MARK_BYTES)): Buffer {
  buffer.writeUInt32BE(MAGIC, 0);
  buffer.writeUIntBE(seq, 8, 6);
  buffer.writeUIntBE(bytes, 14, 6);
  buffer.writeUIntBE(generation, 20, 6);
  buffer.writeUInt32BE(crc32c(buffer, 8), 4);
  return buffer;
}

/** The mark of a log, or undefined if the file is missing or empty. Throws ServerError (data) for a damaged one. */
export function readMark(files: FileSystem, path: string): Mark | undefined {
  const buffer = files.exists(path) ? files.read(path) : Buffer.alloc(0);
  if (buffer.length === 0) return undefined;
  if (
    buffer.length !== MARK_BYTES ||
    buffer.readUInt32BE(0) !== MAGIC ||
    buffer.readUInt32BE(4) !== crc32c(buffer, 8)
  ) {
    throw new ServerError(
      SERVER_EXIT.data,
      `${path} is damaged, so the log may be incomplete. This node may have lost its promises and ` +
        'must not vote. Replace it with a node that has an empty disk and a new ID.',
    );
  }
  return { generation: buffer.readUIntBE(20, 6), seq: buffer.readUIntBE(8, 6), bytes: buffer.readUIntBE(14, 6) };
}

/** The open mark of a log that is being written. */
export class MarkFile {
  readonly #file: OpenFile;
  readonly #buffer = Buffer.allocUnsafe(MARK_BYTES);

  private constructor(file: OpenFile) {
    this.#file = file;
  }

  /**
   * Opens the file and durably writes a mark. A new file is renamed into place, because a write that extends a file can
   * be torn.
   */
  static open(files: FileSystem, path: string, mark: Mark): MarkFile {
    if (!files.exists(path) || files.size(path) < MARK_BYTES) {
      replaceDurably(files, path, encodeMark(mark));
      return new MarkFile(files.open(path, 'r+'));
    }
    const opened = new MarkFile(files.open(path, 'r+'));
    opened.write(mark);
    opened.#file.sync();
    return opened;
  }

  write(mark: Mark): void {
    this.#file.write(encodeMark(mark, this.#buffer), 0);
  }

  sync(): void {
    this.#file.sync();
  }

  close(): void {
    this.#file.close();
  }
}
