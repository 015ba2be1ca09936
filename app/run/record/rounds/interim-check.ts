import { USUAL_LOAD_MS } from '../../../store/timing.js';
import type { Recording } from '../recording.js';

/** The name of the runner's note that the load ends because the history already shows a violation. */
export const VIOLATED = 'violated';
/** A check is not worth it if less of the load is left. */
const LEAST_LEFT_MS = 15_000;
/** A check holds up clients and relays, so it gets half an election, and at most this long. */
const MOST_MS = 3000;
/** The checks take at most this share of the load. */
const SHARE = 0.1;

/** Checks the history between rounds, so that a slow system gets its longer load only while it looks correct. */
export class InterimCheck {
  #dueMs = USUAL_LOAD_MS;

  constructor(private readonly recording: Recording) {}

  /** Whether the load can end now. The final phase and the final check follow as usual. */
  async findsViolation({ elapsedMs, leftMs, unitMs }: Record<'elapsedMs' | 'leftMs' | 'unitMs', number>) {
    const { parts, run, events, recorder } = this.recording;
    if (parts.interim === undefined || elapsedMs < this.#dueMs || leftMs < LEAST_LEFT_MS) return false;
    const startMs = run.clock.wallMs();
    const violation = await parts.interim([...events], Math.min(MOST_MS, unitMs / 2));
    this.#dueMs = elapsedMs + (run.clock.wallMs() - startMs) / SHARE;
    if (violation === undefined) return false;
    recorder.note('runner', VIOLATED, violation);
    this.recording.isViolated = true;
    return true;
  }
}
