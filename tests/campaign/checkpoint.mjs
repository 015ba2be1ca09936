// Lets a test see which process searches which chunk, and hold it there, without asking faultline.
import { appendFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import process from 'node:process';

const { DRILL_FOLDER: folder, DRILL_NAME: name } = process.env;

/** The middle of chunk n is the seed 256 n + 100. Drawn and mutated seeds are far larger, and pass unnoticed. */
export function passCheckpoint(seed) {
  if (folder === undefined || seed % 256 !== 100 || seed > 10_000) return;
  const chunk = Math.floor(seed / 256);
  const orders = () => JSON.parse(readFileSync(join(folder, 'orders.json'), 'utf8'));
  appendFileSync(join(folder, 'visits'), `${name} ${chunk}\n`);
  if (chunk === orders().deadly) process.kill(process.pid, 'SIGKILL');
  // This blocks the thread, so virtual time stands still and the history stays the same.
  while (chunk >= (orders().holdFrom ?? Infinity)) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 50);
}
