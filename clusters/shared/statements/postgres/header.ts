/** After the client's first message, each begins with a letter for its type and a length that counts itself. */

export const HEADER_BYTES = 5;
/** Parameters and columns that begin after this many bytes of their message are not reported. */
export const MAX_HEAD_BYTES = 64 * 1024;

export const typeOf = (header: Buffer): string => String.fromCharCode(header[0] ?? 0);
export const bodyBytes = (header: Buffer): number => header.readInt32BE(1) - 4;
