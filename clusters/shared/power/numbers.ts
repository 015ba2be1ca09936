/**
 * Reads the numbers in a program's files. Workloads write numbers, so these show which file had a write. Nothing else
 * of a file's contents gets into the history.
 */
import * as fs from 'node:fs';

/** Shorter runs of digits occur by chance in any file. */
const NUMBER = /(?<![\d.])[1-9]\d{2,8}(?!\d)/g;
const MAX_NUMBERS = 64;
/** How much is read of the end of a range. */
const WINDOW_BYTES = 8192;

/** The end of a range of a file, as text. */
export function textBetween(descriptor: number, from: number, to: number): string {
  const start = Math.max(from, to - WINDOW_BYTES);
  const bytes = Buffer.alloc(Math.max(0, to - start));
  return bytes.toString('latin1', 0, fs.readSync(descriptor, bytes, 0, bytes.length, start));
}

export function numbersIn(text: string): readonly number[] {
  return (text.match(NUMBER) ?? []).map(Number);
}

/** The last few distinct numbers, which belong to the latest writes. */
export function latestNumbers(numbers: readonly number[]): readonly number[] {
  return [...new Set(numbers.toReversed())].slice(0, MAX_NUMBERS).reverse();
}
