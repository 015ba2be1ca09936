import { messageOf } from '../../../src/errors.js';
import { NEWS, PROVED, VIOLATED } from '../../../src/history/notes.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import { heeding } from '../../../src/time/within.js';
import type { InterimJudge, InterimViolation } from './provision.js';
import type { Recording } from './recording.js';

/** The pause between two checks is this many times as long as the first of them, and at least a second. */
const PAUSE_FACTOR = 5;
const LEAST_PAUSE_MS = 1000;

/** Checks the history while the load goes on, and ends the load at the first violation that the run looks for. */
export class InterimCheck implements AsyncDisposable {
  readonly #stop = new AbortController();
  readonly #signal: AbortSignal;
  readonly #watching: Promise<void>;
  /** The kinds of finding that have a note. A load that goes on may show each of them many times. */
  readonly #proved = new Set<string>();

  constructor(
    private readonly recording: Recording,
    private readonly judge: InterimJudge,
  ) {
    this.#signal = AbortSignal.any([this.#stop.signal, recording.loadOver]);
    this.#watching = this.#watch().catch(() => undefined);
  }

  /**
   * Checks the history so far, and returns whether that has ended the load. Set `isAudited` if the history ends with a
   * whole audit, which makes every finding count.
   */
  async check(isAudited = false): Promise<boolean> {
    const { recording } = this;
    if (this.#signal.aborted) return false;
    const violation = await heeding(this.#signal, this.judge.check(isAudited)).catch((error: unknown) =>
      this.#giveUp(error),
    );
    if (violation === undefined || this.#signal.aborted) return false;
    this.#noteProof(violation);
    if (violation.isKnown === true) return false;
    recording.isViolated = true;
    if (!violation.isWanted) {
      this.#endParts(violation);
      return false;
    }
    recording.recorder.note('runner', VIOLATED, violation.summary);
    recording.run.log(`ending the load: ${violation.summary}`);
    recording.endLoad();
    return true;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort(new Error('the history is no longer checked'));
    await this.#watching;
  }

  #noteProof({ proof, isWanted }: InterimViolation): void {
    if (proof === undefined) return;
    const kind = `${proof.checker} ${proof.finding.kind} ${isWanted}`;
    if (!this.#proved.has(kind)) this.recording.recorder.note('runner', PROVED, proof);
    this.#proved.add(kind);
  }

  #endParts({ brokenParts = {} }: InterimViolation): void {
    const { endedParts, recorder } = this.recording;
    for (const [part, title] of Object.entries(brokenParts)) {
      if (!endedParts.has(part)) recorder.note('runner', NEWS, `broken: ${title}. The rest of the load goes on.`);
      endedParts.add(part);
    }
  }

  async #watch(): Promise<void> {
    const { clock } = this.recording.run;
    await clock.sleep(LEAST_PAUSE_MS, this.#signal);
    // The first check also waits for its thread to start, so its length says nothing about the next.
    await this.check();
    let tookMs = 0;
    for (;;) {
      await clock.sleep(Math.max(LEAST_PAUSE_MS, PAUSE_FACTOR * tookMs), this.#signal);
      const startNs = clock.now();
      await this.check();
      tookMs = (clock.now() - startNs) / NS_PER_MS;
    }
  }

  #giveUp(error: unknown): undefined {
    if (this.#signal.aborted) return;
    this.recording.trouble(`the check during the load failed, so the load ran its full length: ${messageOf(error)}`);
    this.#stop.abort(error);
  }
}
