import { OUTCOME } from '../../../src/internal.js';
import type { Observed } from '../observed.js';
import { nones } from '../steps.js';

/**
 * The committed transactions, divided into *lanes* in which each depends on those before it. A lane is a session, or a
 * single transaction of unknown outcome, which precedes nothing in its session.
 */
export interface Lanes {
  readonly count: number;
  /** For each row, its lane, or NONE if it did not commit. */
  readonly laneOf: Int32Array;
}

export function lanesOf({ size, committed, outcome, process }: Observed): Lanes {
  const laneOf = nones(size);
  const ofSession = new Map<number, number>();
  let count = 0;
  for (let row = 0; row < size; row++) {
    if (committed[row] === 0) continue;
    if (outcome[row] !== OUTCOME.ok) {
      laneOf[row] = count++;
      continue;
    }
    let lane = ofSession.get(process[row]!);
    if (lane === undefined) {
      lane = count++;
      ofSession.set(process[row]!, lane);
    }
    laneOf[row] = lane;
  }
  return { count, laneOf };
}
