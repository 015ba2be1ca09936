/**
 * The data that the renderer embeds in a report for the browser. Operations are stored by column, in order of
 * invocation. Times are microseconds since the run began. Strings are indices into `strings`, or -1 for none.
 * Increasing columns are delta-encoded, which compresses well.
 */
export interface RunData {
  readonly end: number;
  readonly strings: readonly string[];
  readonly nodes: readonly string[];
  /** The history index of the invocation, delta-encoded. */
  readonly invoke: readonly number[];
  /** The number of events from the invocation to the completion, or 0 if there is no completion. */
  readonly span: readonly number[];
  /** The invocation time, delta-encoded. */
  readonly start: readonly number[];
  /** The duration. An operation that never completed lasts until the end of the run. */
  readonly took: readonly number[];
  /** The positions of the long readers. */
  readonly longReaders?: readonly number[];
  /** The timeline row. Processes that do not overlap in time can share a row. */
  readonly client: readonly number[];
  readonly process: readonly number[];
  readonly f: readonly number[];
  /** An index into OUTCOMES. */
  readonly outcome: readonly number[];
  readonly key: readonly number[];
  readonly node: readonly number[];
  /** The call as text, without and with its result or error. */
  readonly request: readonly number[];
  readonly call: readonly number[];
  readonly tracks: readonly Track[];
  /** Operations of each finding, by position, in the order of the checkers' results. */
  readonly anomalies: readonly (readonly number[])[];
  /** The findings that name operations, the simplest first. */
  readonly findings: readonly FindingData[];
  /**
   * How far each node's wall clock was ahead of the controller's, in milliseconds, or null where the node did not
   * answer. Empty if the clocks were not monitored.
   */
  readonly clocks: readonly ClockLine[];
  /** The log lines of the nodes and the runner, in time order. */
  readonly log: LogColumns;
}

export interface FindingData {
  /** Its position in `anomalies`, which is also the `data-anomaly` of its button. */
  readonly anomaly: number;
  readonly brief: string;
  /** The operation that reveals it. */
  readonly culprit: number;
  /** The names by which `brief` calls operations, such as T1. */
  readonly names?: Readonly<Record<number, string>>;
}

/** The outcomes of an operation. `open` means that it never completed. */
export const OUTCOMES = ['ok', 'fail', 'unknown', 'open'] as const;

/** Display names for OUTCOMES, in the same order. */
export const OUTCOME_LABELS = ['ok', 'failed', 'unknown', 'never completed'] as const;

/** A timeline row of consecutive states. `kind` selects the style. */
export interface Track {
  readonly label: string;
  readonly group: 'phase' | 'leader' | 'admin' | 'fault' | 'hit' | 'node';
  readonly spans: readonly (readonly [from: number, to: number, label: string, kind: string])[];
}

export interface ClockLine {
  readonly node: string;
  readonly points: readonly (readonly [time: number, offsetMs: number | null])[];
}

export interface LogColumns {
  /** Delta-encoded. */
  readonly time: readonly number[];
  /** The name of the log, as an index into `strings`. */
  readonly source: readonly number[];
  readonly text: readonly string[];
  /** Lines that were left out to keep the page small, by source. */
  readonly omitted: Readonly<Record<string, number>>;
}
