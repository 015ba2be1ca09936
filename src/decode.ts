/** The one place where the bytes of a user's file become text. */
import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js';

export type Decoder = InstanceType<typeof TextDecoder>;

export const NOT_UTF8_HINT =
  'Save it as UTF-8, or as UTF-16 with a byte order mark. If it is an archive or a spreadsheet, unpack or export it.';

/**
 * The decoder for a file that begins with these bytes: UTF-8, unless a byte order mark says UTF-16. It drops that mark.
 * If it is `fatal`, it throws a TypeError at invalid bytes. Otherwise it turns them into U+FFFD.
 */
export function decoderFor(start: Uint8Array, { fatal } = { fatal: true }): Decoder {
  return new TextDecoder(getBOMEncoding(start) ?? 'utf-8', { fatal });
}

/** The text of a file that belongs to another program, which decides whether invalid bytes are a mistake. */
export function decodeLeniently(bytes: Uint8Array): string {
  return decoderFor(bytes, { fatal: false }).decode(bytes);
}
