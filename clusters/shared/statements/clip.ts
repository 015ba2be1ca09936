/** How much of a statement or a reply is kept. */

export const MAX_TEXT_BYTES = 16 * 1024;
export const MAX_VALUES = 64;
const MAX_VALUE_CHARACTERS = 200;
/** Enough for one character more than a value keeps. */
export const MAX_VALUE_BYTES = 4 * (MAX_VALUE_CHARACTERS + 1);
const MAX_HEX_BYTES = 32;

/** Readers give up on a connection that exceeds this, so that their memory stays bounded. */
export const MAX_UNANSWERED = 100_000;
/** Prepared statements are forgotten beyond this, because a client may never close them, or do so in SQL. */
export const MAX_REMEMBERED_BYTES = 512 * MAX_TEXT_BYTES;

export function clipText(bytes: Buffer, start = 0, end = bytes.length): string {
  if (end - start <= MAX_TEXT_BYTES) return bytes.toString('utf8', start, end);
  return `${bytes.toString('utf8', start, start + MAX_TEXT_BYTES)}…`;
}

export function clipValue(bytes: Buffer, start = 0, end = bytes.length): string {
  const text = bytes.toString('utf8', start, Math.min(end, start + MAX_VALUE_BYTES));
  return text.length <= MAX_VALUE_CHARACTERS ? text : `${text.slice(0, MAX_VALUE_CHARACTERS)}…`;
}

/** The form of a binary value whose type is not known. */
export function hexValue(bytes: Buffer): string {
  return `\\x${bytes.toString('hex', 0, MAX_HEX_BYTES)}${bytes.length > MAX_HEX_BYTES ? '…' : ''}`;
}
