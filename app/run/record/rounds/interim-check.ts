import { History } from '../../../../src/history/history.js';
import { deadlineIn } from '../../../../src/time/deadline.js';
import { judge } from '../../../registry/built-ins.js';
import { DEFAULT_LIMITS } from '../../../registry/models.js';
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
    const { parts, run, events, recorder, livenessBoundMs } = this.recording;
    if (parts.interim === undefined || elapsedMs < this.#dueMs || leftMs < LEAST_LEFT_MS) return false;
    const startMs = run.clock.wallMs();
    const timeLimitMs = Math.min(MOST_MS, unitMs / 2);
    // The final check reports any error.
    const judgement = await judge(parts.interim, History.from([...events]), {
      ...DEFAULT_LIMITS,
      timeLimitMs,
      deadline: deadlineIn(timeLimitMs),
      nodes: run.cluster.nodes.map(({ name }) => name),
      nemeses: run.nemeses,
      concurrency: run.concurrency,
      livenessBoundMs,
    }).catch(() => undefined);
    this.#dueMs = elapsedMs + (run.clock.wallMs() - startMs) / SHARE;
    if (judgement?.valid !== false || judgement.kind !== 'safety') return false;
    recorder.note('runner', VIOLATED, judgement.summary);
    this.recording.isViolated = true;
    return true;
  }
}
