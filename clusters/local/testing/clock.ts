import { wallClock, type Node } from '../../../src/internal.js';
import { dial, eventually } from './sockets.js';

/** A reading of a program's clocks. The error bound is half the round trip plus rounding. */
export interface ClockReading {
  readonly offsetMs: number;
  readonly monotonicMs: number;
  readonly errorMs: number;
  readonly atMs: number;
}

/** Queries the test program in `clock` mode. */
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

/** Whether the node's wall clock is `offsetMs` ahead of this machine's. */
export async function isOff(node: Node, offsetMs: number): Promise<boolean> {
  const reading = await readClocks(node);
  return Math.abs(reading.offsetMs - offsetMs) <= Math.max(reading.errorMs, 3);
}
