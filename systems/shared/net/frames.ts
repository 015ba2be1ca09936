import { z } from 'zod';

/** Maximum frame size. A frame is a length (u32, big-endian) followed by that many bytes of UTF-8 JSON. */
export const MAX_FRAME_BYTES = 32 * 1024 * 1024;
const HEADER = 4;

export function encodeFrame(text: string): Buffer {
  const length = Buffer.byteLength(text);
  const frame = Buffer.allocUnsafe(HEADER + length);
  frame.writeUInt32BE(length, 0);
  frame.write(text, HEADER);
  return frame;
}

/** Splits a stream of chunks into frames. Throws a RangeError for an oversized frame. */
export class FrameReader {
  #chunks: Buffer[] = [];
  #size = 0;

  /** Consumes a chunk and returns the text of each frame that is now complete. */
  push(chunk: Buffer): readonly string[] {
    this.#chunks.push(chunk);
    this.#size += chunk.length;
    const texts: string[] = [];
    for (;;) {
      const length = this.#peekLength();
      if (length === undefined || this.#size < HEADER + length) return texts;
      const bytes = this.#joined();
      texts.push(bytes.toString('utf8', HEADER, HEADER + length));
      this.#chunks = [bytes.subarray(HEADER + length)];
      this.#size -= HEADER + length;
    }
  }

  #peekLength(): number | undefined {
    if (this.#size < HEADER) return undefined;
    if ((this.#chunks[0]?.length ?? 0) < HEADER) this.#joined();
    const length = this.#chunks[0]?.readUInt32BE(0) ?? 0;
    if (length > MAX_FRAME_BYTES)
      throw new RangeError(`a frame of ${length} bytes exceeds the maximum of ${MAX_FRAME_BYTES}`);
    return length;
  }

  #joined(): Buffer {
    const bytes = this.#chunks.length === 1 ? (this.#chunks[0] as Buffer) : Buffer.concat(this.#chunks);
    this.#chunks = [bytes];
    return bytes;
  }
}

/** Bumped when messages change in a way that older nodes do not understand. */
export const PROTOCOL_VERSION = 6;

/** The first frame on a connection. It names the sender, the recipient, the cluster and its initial membership. */
export const helloSchema = z.strictObject({
  type: z.literal('hello'),
  version: z.literal(PROTOCOL_VERSION),
  cluster: z.string(),
  genesis: z.string(),
  from: z.int().min(1),
  to: z.int().min(1),
});
