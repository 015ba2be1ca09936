import { wallClock, type Node } from '../../../src/index.js';
import { dial, eventually } from './sockets.js';

/**
 * What a program's clocks show, and how much that may be wrong: half of the round trip, and the rounding. Milliseconds.
 */
export interface ClockReading {
  readonly offsetMs: number;
  readonly monotonicMs: number;
  readonly errorMs: number;
  readonly atMs: number;
}

/** Asks the test program in its mode `clock`. */
export async function readClocks(node: Node): Promise<ClockReading> {
  const peer = await dial(node.listen('peer'));
  const [asked, wall] = [performance.now(), wallClock().getTime()];
  peer.socket.write('?');
  const [shown = 0, monotonicMs = 0] = (await eventually('an answer', () => peer.text.endsWith('\n') && peer.text))
    .split(' ')
    .map(Number);
  const took = performance.now() - asked;
  peer.socket.destroy();
  return { offsetMs: shown - (wall + took / 2), monotonicMs, errorMs: took / 2 + 2, atMs: asked + took / 2 };
}

/** Whether its wall clock is ahead of this machine's by so much. */
export async function isOff(node: Node, offsetMs: number): Promise<boolean> {
  const reading = await readClocks(node);
  return Math.abs(reading.offsetMs - offsetMs) <= Math.max(reading.errorMs, 3);
}
