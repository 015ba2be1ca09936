// Waits with each mechanism that Node.js has, and prints its name and whether the wait ended early.
import console from 'node:console';
import { performance } from 'node:perf_hooks';
import { setTimeout } from 'node:timers/promises';

const WAIT_MS = 50;
const ways = {
  timer: () => setTimeout(WAIT_MS),
  atomics: () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, WAIT_MS),
};

for (;;) {
  for (const [way, wait] of Object.entries(ways)) {
    const began = performance.now();
    await wait();
    // Node.js timers may fire early because of rounding.
    console.log(way, performance.now() - began < WAIT_MS - 2 ? 'early' : 'true');
  }
}
