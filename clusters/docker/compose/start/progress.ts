import { NS_PER_MS, type Clock } from '../../../../src/internal.js';
import type { PlacedNode } from '../copy/copy.js';

/** A diagnosis reads logs and lists processes, which is too slow for every poll. */
const DIAGNOSIS_MS = 1000;

/** What the start of a copy remembers from one poll to the next. */
export class Progress {
  /** The nodes that were healthy and listened when they were last looked at. */
  readonly ready = new Set<PlacedNode>();
  /** The nodes that have run out of memory. A restart clears the engine's note of that. */
  readonly starved = new Set<PlacedNode>();
  /** Describes the job or service that had failed at the last diagnosis. */
  failedJob: string | undefined;
  #deadlineNs: number;
  #diagnosisNs = 0;
  #areNodesLaunched = false;

  /** `timeoutMs` is the nodes' own time. What they depend on gets twice as much before that. */
  constructor(
    private readonly clock: Pick<Clock, 'now'>,
    readonly timeoutMs: number,
  ) {
    this.#deadlineNs = clock.now() + 2 * timeoutMs * NS_PER_MS;
  }

  isOver(): boolean {
    return this.clock.now() > this.#deadlineNs;
  }

  /** Gives the nodes their full time again. */
  renew(): void {
    this.#deadlineNs = this.clock.now() + this.timeoutMs * NS_PER_MS;
  }

  /** The nodes' time begins when no dependency holds any of them back. */
  noteLaunch(areNodesLaunched: boolean): void {
    if (areNodesLaunched && !this.#areNodesLaunched) this.renew();
    this.#areNodesLaunched = areNodesLaunched;
  }

  isDiagnosisDue(): boolean {
    return this.clock.now() >= this.#diagnosisNs;
  }

  noteDiagnosis(): void {
    this.#diagnosisNs = this.clock.now() + DIAGNOSIS_MS * NS_PER_MS;
  }
}
