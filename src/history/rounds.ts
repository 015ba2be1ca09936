/* The notes of the process `runner` about rounds of faults. The faults of a round start between its two notes. */

/** The value of a `round` note. */
export interface RoundStart {
  /** Counts from 1. */
  readonly number: number;
  readonly sequence: string;
  /** Null if no leader is known. */
  readonly leader: string | null;
}

/** One wait for a leader to be replaced. */
export interface Election {
  /** The event index at which the fault was started. */
  readonly fault: number;
  readonly from: string;
  /** Null if no other node led in time. */
  readonly to: string | null;
  /** How long the wait took. */
  readonly ms: number;
}

/** The value of a `round-end` note. */
export interface RoundEnd {
  readonly elections: readonly Election[];
  /** The length of an election, as estimated by now. */
  readonly unitMs: number;
  /** `leader`: from leader changes. `outage`: from pauses in the writes, as the system names no leader. */
  readonly unitFrom: 'leader' | 'outage' | 'option' | 'guess';
  /** Set if the load ended before the round did. */
  readonly cutShort?: true;
}
