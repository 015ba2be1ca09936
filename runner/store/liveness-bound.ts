import { isFaultEvent } from '../../src/history/faults.js';
import { isRunnerNote, LIMITS, limitsIn, roundEndNote, type LimitsNote } from '../../src/history/notes.js';
import type { Op } from '../../src/history/op.js';
import type { RoundEnd, Timing } from '../../src/history/rounds.js';
import { ELECTIONS_TO_RECOVER } from './timing.js';
import { patienceNote, stallNote } from './wait-notes.js';

/** What a plan says about the time to recover. */
interface PlannedBound {
  readonly livenessBoundMs: number;
  readonly isBoundFixed?: true;
  readonly timing?: Timing | undefined;
}

/**
 * The time that a system gets to recover, or its nodes to catch up. It follows from the plan and from the notes so far,
 * so that a run waits exactly as long as its checkers expect.
 */
export class LivenessBound {
  #round: RoundEnd | undefined;
  #limits: LimitsNote | undefined;
  #patienceMs = 0;
  /** The time since the latest fault began in which faultline itself did not run. */
  #stalledMs = 0;

  constructor(
    private readonly plan: PlannedBound,
    notes: readonly Op[] = [],
  ) {
    for (const op of notes) this.observe(op);
  }

  /** Takes in an event that is not a client's. */
  observe(op: Op): void {
    this.#round = roundEndNote(op) ?? this.#round;
    this.#patienceMs = patienceNote(op)?.ms ?? this.#patienceMs;
    this.#stalledMs += stallNote(op)?.ms ?? 0;
    if (isRunnerNote(op, LIMITS)) this.#limits = limitsIn([op]);
    if (isFaultEvent(op) && op.f === 'start') this.#stalledMs = 0;
  }

  /** Only a system that has taken longer than this can be blamed. */
  get ms(): number {
    return Math.max(this.usualMs, this.#patienceMs) + this.#stalledMs;
  }

  /**
   * The limit that was stated, or else what most systems need, given their elections and calls. It is meant for waits
   * that lead to no finding.
   */
  get usualMs(): number {
    const { livenessBoundMs, isBoundFixed, timing } = this.plan;
    if (this.#limits !== undefined && isBoundFixed !== true) return Math.max(livenessBoundMs, this.#limits.recoveryMs);
    if (timing === undefined || !timing.adaptsBound || !timing.failover) return livenessBoundMs;
    const measuredMs = this.#round?.unitFrom === 'guess' ? undefined : this.#round?.unitMs;
    // A system that states its timeout has no excuse for slower elections.
    const isStated = timing.declared?.by === 'electionTimeoutMs';
    const electionMs = (isStated ? undefined : measuredMs) ?? timing.declared?.ms;
    const neededMs = electionMs === undefined ? 2 * timing.quietMs : ELECTIONS_TO_RECOVER * electionMs;
    return Math.max(livenessBoundMs, Math.ceil(neededMs / 1000) * 1000);
  }
}
