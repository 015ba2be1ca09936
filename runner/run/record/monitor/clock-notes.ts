import type { ClocksNote } from '../../../../src/history/notes.js';
import { NS_PER_S } from '../../../../src/time/clock.js';

/** A smaller change may come from a slow response instead of the clock. In milliseconds. */
const CHANGE_MS = 5;
const SILENCE_NS = NS_PER_S;

/**
 * Estimates a clock offset in milliseconds, rounded to a tenth. It assumes that the clock was read halfway through the
 * round trip, so the error is at most half of that trip.
 */
export function offsetMs(wallMs: number, askedMs: number, answeredMs: number): number {
  return Math.round((wallMs - (askedMs + answeredMs) / 2) * 10) / 10;
}

/** Limits clock notes to one per second, unless a clock moves, disappears or returns. */
export class ClockNotes {
  #noted: ClocksNote | undefined;
  #notedNs = 0;

  /** Whether to record these offsets at `nowNs` on the run's clock. If so, they become the new baseline. */
  due(offsets: ClocksNote, nowNs: number): boolean {
    if (
      this.#noted === undefined
        ? Object.keys(offsets).length === 0
        : nowNs - this.#notedNs < SILENCE_NS && !hasChanged(this.#noted, offsets)
    )
      return false;
    this.#noted = offsets;
    this.#notedNs = nowNs;
    return true;
  }
}

function hasChanged(before: ClocksNote, after: ClocksNote): boolean {
  return [...Object.keys(before), ...Object.keys(after)].some(
    (node) => !(Math.abs((before[node] ?? NaN) - (after[node] ?? NaN)) <= CHANGE_MS),
  );
}
