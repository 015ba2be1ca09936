/*
 * Many nodes write their logs themselves, and a server may log a token before faultline has seen it. So the logs are
 * filtered when the run ends. Each secret is overwritten in place, because a node may still be appending to its file,
 * and because the recorded sizes that place a line among the faults must still fit.
 */
import { isUtf8 } from 'node:buffer';
import { closeSync, fstatSync, openSync, readSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { messageOf } from '../../src/errors.js';
import { secretSpans } from '../../src/secrets/hide.js';
import { replaceSpans } from '../../src/secrets/passwords.js';
import { MEBIBYTE } from '../../src/text-file.js';
import { allLogsOf } from './node-logs.js';

const NEWLINE = 0x0a;
/** The pieces of a line that is too long to read at once overlap by this much. */
const OVERLAP_BYTES = 8192;

/** Overwrites the secrets in the logs of a run with asterisks. Returns whether there were any. */
export function maskLogs(dir: string, warn: (message: string) => void): boolean {
  let hasMasked = false;
  for (const path of allLogsOf(dir)) {
    try {
      if (maskFile(join(dir, path))) hasMasked = true;
    } catch (error) {
      const isGone = (error as NodeJS.ErrnoException).code === 'ENOENT';
      if (!isGone) warn(`${path} may still contain secrets: ${messageOf(error)}`);
    }
  }
  return hasMasked;
}

function maskFile(path: string): boolean {
  const file = openSync(path, 'r+');
  using _closing = { [Symbol.dispose]: () => closeSync(file) };
  const { size } = fstatSync(file);
  const buffer = Buffer.allocUnsafe(MEBIBYTE);
  let hasMasked = false;
  for (let position = 0; position < size;) {
    const length = readSync(file, buffer, 0, buffer.length, position);
    const isLast = length < buffer.length;
    const wholeLines = isLast ? length : buffer.lastIndexOf(NEWLINE) + 1;
    const masked = maskedBytes(buffer.subarray(0, wholeLines || length));
    if (masked !== undefined) {
      writeSync(file, masked, 0, masked.length, position);
      hasMasked = true;
    }
    if (isLast) break;
    position += wholeLines || length - OVERLAP_BYTES;
  }
  return hasMasked;
}

/** Undefined if these bytes have no secret. */
function maskedBytes(bytes: Buffer): Buffer | undefined {
  const encoding = isUtf8(bytes) ? 'utf8' : 'latin1';
  const text = bytes.toString(encoding);
  const spans = secretSpans(text);
  if (spans.length === 0) return undefined;
  const mask = (secret: string): string =>
    secret.replace(/.+/g, (line) => '*'.repeat(Buffer.byteLength(line, encoding)));
  return Buffer.from(replaceSpans(text, spans, mask), encoding);
}
