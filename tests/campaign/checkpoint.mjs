// Lets a test see which process searches which chunk, and hold it there, without asking faultline.
import { appendFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import process from 'node:process';

const { DRILL_FOLDER: folder, DRILL_NAME: name, DRILL_MIDDLES: middles } = process.env;

/**
 * The middle of chunk n is the seed 256 n + 100, unless a test lists others for its short chunks. Drawn and mutated
 * seeds are far larger, and pass unnoticed.
 */
function isMiddle(seed) {
  return middles === undefined ? seed % 256 === 100 && seed < 10_000 : middles.split(',').includes(String(seed));
}

export function passCheckpoint(seed) {
  if (folder === undefined || !isMiddle(seed)) return;
  const chunk = Math.floor(seed / 256);
  const orders = () => JSON.parse(readFileSync(join(folder, 'orders.json'), 'utf8'));
  appendFileSync(join(folder, 'visits'), `${name} ${chunk}\n`);
  if (chunk === orders().deadly) process.kill(process.pid, 'SIGKILL');
  const isHeld = ({ holdFrom = Infinity, alsoHold = {} }) => chunk >= holdFrom || chunk === alsoHold[name];
  // This blocks the thread, so virtual time stands still and the history stays the same.
  while (isHeld(orders())) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 50);
}
