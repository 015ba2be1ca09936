import { messageOf } from '../../../src/errors.js';
import { NEWS, PROVED, VIOLATED } from '../../../src/history/notes.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import { heeding } from '../../../src/time/within.js';
import { simplestFirst } from '../../shared/findings.js';
import type { Decision, InterimFinding, InterimJudge } from './provision.js';
import type { Recording } from './recording.js';

/** The pause between two checks is this many times as long as the first of them, and at least a second. */
const PAUSE_FACTOR = 5;
const LEAST_PAUSE_MS = 1000;

/** Checks the history while the load goes on, and does what `decide` makes of the findings. */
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
    const { decide } = recording.parts;
    if (decide === undefined || this.#signal.aborted) return false;
    const found = await heeding(this.#signal, this.judge.check(isAudited)).catch((error: unknown) =>
      this.#stopChecking(error),
    );
    if (found === undefined || this.#signal.aborted) return false;
    const decision = decide(found.map(({ proof }) => proof.finding));
    const lead = leadOf(found, decision);
    if (lead !== undefined) this.#noteProof(lead, decision);
    if (decision.news.length > 0) recording.isViolated = true;
    if (decision.action === 'give-up') this.#giveUp(decision.parts);
    if (decision.action !== 'end' || lead === undefined) return false;
    recording.recorder.note('runner', VIOLATED, lead.summary);
    recording.run.log(`ending the load: ${lead.summary}`);
    recording.endLoad();
    return true;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort(new Error('the history is no longer checked'));
    await this.#watching;
  }

  #noteProof({ proof }: InterimFinding, { action }: Decision): void {
    const kind = `${proof.checker} ${proof.finding.kind} ${action === 'end'}`;
    if (!this.#proved.has(kind)) this.recording.recorder.note('runner', PROVED, proof);
    this.#proved.add(kind);
  }

  #giveUp(brokenParts: Readonly<Record<string, string>>): void {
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

  #stopChecking(error: unknown): undefined {
    if (this.#signal.aborted) return;
    this.recording.trouble(`the check during the load failed, so the load ran its full length: ${messageOf(error)}`);
    this.#stop.abort(error);
  }
}

/** The simplest finding of the first checker that has any. New findings come before known ones. */
function leadOf(found: readonly InterimFinding[], { action, news }: Decision): InterimFinding | undefined {
  const isNew = new Set(news);
  const relevant = isNew.size === 0 ? found : found.filter(({ proof }) => isNew.has(proof.finding));
  // A finding of an audit is final only if the run ends with that audit.
  const final = relevant.filter(({ stands }) => stands || action === 'end');
  const ofChecker = final.filter(({ proof }) => proof.checker === final[0]?.proof.checker);
  const [simplest] = simplestFirst(ofChecker.map(({ proof }) => proof.finding));
  return ofChecker.find(({ proof }) => proof.finding === simplest);
}
