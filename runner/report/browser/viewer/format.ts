import type { Histogram } from '../../charts/histogram.js';
import type { Range } from './axis.js';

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
  /** Set if the page has only a part of a long run. */
  readonly abridged?: Abridged;
  /** The range to show at first. Defaults to the whole run. */
  readonly opening?: Range;
  /** Set if that range is the incident of the finding in the headline. */
  readonly incident?: IncidentData;
}

export interface IncidentData {
  /** The position of its finding in `anomalies`, or -1. */
  readonly anomaly: number;
  /** The position of the operation with the first wrong answer, or -1. */
  readonly answer: number;
  /** When and where it went wrong, and what happened then. `source` is empty if the node is not known. */
  readonly time: number;
  readonly source: string;
  readonly words: string;
  /** The time at which the log opens. */
  readonly focus: number;
}

export interface Abridged {
  readonly summary: Summary;
  /** The page has every operation that was invoked in these. They are in order of time, and do not overlap. */
  readonly stretches: readonly Range[];
}

/** All operations of a run, counted in equal intervals. Each column has an entry for each interval. */
export interface Summary {
  readonly end: number;
  /** The length of an interval. */
  readonly step: number;
  readonly operations: number;
  readonly load: Range;
  /** How many operations were invoked, and how many of those succeeded. */
  readonly begun: readonly number[];
  readonly succeeded: readonly number[];
  /** How many completed, in a column for each outcome except `open`. */
  readonly ended: readonly (readonly number[])[];
  /** The latencies of those that were invoked, in a column for each of the same outcomes. */
  readonly latencies: readonly (readonly Histogram[])[];
  /** The percentage of the time in which any fault was active. */
  readonly faults: readonly number[];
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
  /** A node has a `node` row for its faults. If roles are known, a `role` row with the same label precedes it. */
  readonly group: 'phase' | 'leader' | 'admin' | 'fault' | 'hit' | 'role' | 'node';
  readonly spans: readonly (readonly [from: number, to: number, label: string, kind: string])[];
  /**
   * Set if `spans` has only those in the stretches of an abridged page. For each interval of its summary, this is the
   * percentage of the time that all spans cover.
   */
  readonly shares?: readonly number[];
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
  /** The positions of the lines that a node wrote as its role changed. */
  readonly atTurns: readonly number[];
  /** Lines that were left out to keep the page small, by source. */
  readonly omitted: Readonly<Record<string, number>>;
}
