/**
 * What a report carries for its viewer: written by the renderer, read in the browser. Operations stand in order of
 * invocation, by column. Times in microseconds of the run. A text is a number into `strings`; -1: none. Columns that
 * grow are stored as differences, which compress well.
 */
export interface RunData {
  readonly end: number;
  readonly strings: readonly string[];
  readonly nodes: readonly string[];
  /** Index of the invocation in the history: difference to the one before. */
  readonly invoke: readonly number[];
  /** Events from the invocation to the completion; 0: there is none. */
  readonly span: readonly number[];
  /** When it was invoked: difference to the one before. */
  readonly start: readonly number[];
  /** How long it took; of one that never completed: up to the end of the run. */
  readonly took: readonly number[];
  /** Row among the clients: processes that follow each other share one. */
  readonly client: readonly number[];
  readonly process: readonly number[];
  readonly f: readonly number[];
  /** Place in OUTCOMES. */
  readonly outcome: readonly number[];
  readonly key: readonly number[];
  readonly node: readonly number[];
  readonly argument: readonly number[];
  readonly result: readonly number[];
  readonly tracks: readonly Track[];
  /** Operations of each finding, by position, in the order of the checkers' results. */
  readonly anomalies: readonly (readonly number[])[];
  /** The findings that name operations, the simplest first. */
  readonly findings: readonly FindingData[];
  /**
   * By node: how far its wall clock was ahead of the controller's, milliseconds; null: it gave no answer. Empty if
   * nobody watched.
   */
  readonly clocks: readonly ClockLine[];
  /** What nodes and the runner logged, in order of time. */
  readonly log: LogColumns;
}

export interface FindingData {
  /** Its position in `anomalies`, which is also the `data-anomaly` of its button. */
  readonly anomaly: number;
  readonly brief: string;
  /** The operation that reveals it. */
  readonly culprit: number;
}

/** How an operation ended; `open`: it never did. */
export const OUTCOMES = ['ok', 'fail', 'unknown', 'open'] as const;

/** The outcomes as people read them, in the same order. */
export const OUTCOME_LABELS = ['ok', 'failed', 'unknown', 'never completed'] as const;

/** States that follow each other. `kind` chooses the look. */
export interface Track {
  readonly label: string;
  readonly group: 'phase' | 'leader' | 'fault' | 'node';
  readonly spans: readonly (readonly [from: number, to: number, label: string, kind: string])[];
}

export interface ClockLine {
  readonly node: string;
  readonly points: readonly (readonly [time: number, offsetMs: number | null])[];
}

export interface LogColumns {
  /** Differences to the line before. */
  readonly time: readonly number[];
  /** Who logged it: a number into `strings`. */
  readonly source: readonly number[];
  readonly text: readonly string[];
  /** Lines that were left out to keep the page small, by source. */
  readonly omitted: Readonly<Record<string, number>>;
}
