import { onTestFinished } from 'vitest';
import { SimClock } from '../clock.js';

/** A virtual clock that stops when the current test ends. A repeating timer would otherwise keep a core busy. */
export function testClock(): SimClock {
  const clock = new SimClock();
  onTestFinished(() => clock.stop());
  return clock;
}
