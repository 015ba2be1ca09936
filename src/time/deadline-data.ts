// Apart from deadline.ts, because the types of the browser code include this one and know nothing of Node.

/** When all work on one history should end. It is plain data, and means the same in every thread. */
export interface Deadline {
  /** A reading of `nowMs`. */
  readonly at: number;
  /** Searches stop by themselves at the deadline. Whatever still runs this much later is interrupted, if finite. */
  readonly graceMs: number;
  /** The time limit that it stems from, for messages. */
  readonly limitMs: number;
}
