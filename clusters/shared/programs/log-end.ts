import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { LOOK_BACK } from '../../../src/internal.js';

/** Reads at most the last `bytes` of a log, and nothing before the offset `from`. A missing log is empty. */
export function readLogEnd(path: string, from = 0, bytes: number = LOOK_BACK.bytes): string {
  try {
    const file = openSync(path, 'r');
    using _closing = { [Symbol.dispose]: () => closeSync(file) };
    const buffer = Buffer.allocUnsafe(bytes);
    const length = readSync(file, buffer, 0, bytes, Math.max(from, fstatSync(file).size - bytes));
    return buffer.toString('utf8', 0, length);
  } catch {
    return '';
  }
}
