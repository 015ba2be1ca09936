import type { History } from '../../src/history/history.js';
import { clocksNote } from '../../src/history/notes.js';
import { SpanIndex, type Span } from '../../src/history/spans.js';
import type { Distance } from '../store/log-blocks.js';
import type { LogFile } from '../store/node-logs.js';
import { NS_PER_MS } from '../../src/time/clock.js';
import { readLine, type ReadLine } from '../shared/log-text.js';
import { remembered } from '../shared/remembered.js';
import { clip } from '../shared/text.js';

/** The maximum length of a line, in characters. */
const MAX_LINE_CHARS = 300;
/**
 * How much older a line may appear than the previous one. Timestamps have millisecond resolution, and clock offsets are
 * accurate to a few milliseconds.
 */
const SLACK_MS = 20;

/** A log line with its time in the run. */
export interface LogLine {
  /** Nanoseconds since the run began. */
  readonly time: number;
  readonly source: string;
  readonly text: string;
}

/** Log lines, split by whether their time is known. */
export interface PlacedLines {
  /** In order of time. */
  readonly lines: readonly LogLine[];
  /** Logs without any timestamps, with their lines in file order. */
  readonly undated: readonly { readonly source: string; readonly lines: readonly string[] }[];
}

/**
 * Merges all logs in time order. `zeroWallMs` is the controller's wall clock time at the start of the run. Timestamps
 * from a skewed clock are corrected by the offsets that the monitor measured. A line without a timestamp takes the time
 * of the previous line, or of the next if there is none. Logs without any timestamps are returned separately.
 * With `isVerbatim`, lines keep their own timestamps and their full length.
 */
export function placeLines(
  files: readonly LogFile[],
  history: History,
  zeroWallMs: number,
  isVerbatim = false,
): PlacedLines {
  const times = new LogTimes(history, zeroWallMs);
  const placed = files.map((file) => ({ file, lines: times.place(file, isVerbatim) }));
  return {
    lines: placed.flatMap(({ lines }) => lines ?? []).sort((a, b) => a.time - b.time),
    undated: placed.flatMap(({ file: { source, lines }, lines: dated }) =>
      dated === undefined && lines.length > 0
        ? [{ source, lines: lines.map((line) => clip(line, MAX_LINE_CHARS)) }]
        : [],
    ),
  };
}

/** Gives the lines of logs their times in a run. It reads the history once, however many logs it places. */
export class LogTimes {
  readonly #history: History;
  readonly #zeroWallMs: number;
  readonly #endMs: number;
  readonly #offsets = new Map<string | undefined, Offsets>();

  constructor(history: History, zeroWallMs: number) {
    this.#history = history;
    this.#zeroWallMs = zeroWallMs;
    this.#endMs = (history.lastEvent?.time ?? 0) / NS_PER_MS;
  }

  /** See `placeLines`. Returns undefined if no line has a timestamp. */
  place({ source, node, lines }: Omit<LogFile, 'omitted'>, isVerbatim = false): readonly LogLine[] | undefined {
    const zeroWallMs = this.#zeroWallMs;
    const clock = new LogClock(this.#offsetsOf(node), zeroWallMs, this.#endMs);
    /** How far a wall clock time lies outside the run. Used to guess its time zone. */
    const outside = (wallMs: number): number => Math.max(0, zeroWallMs - wallMs, wallMs - zeroWallMs - this.#endMs);
    const parsed = lines.map((line) => ({ line, parts: readLine(line, outside) }));
    const placed = parsed.map(({ line, parts }): LogLine => {
      const text = isVerbatim ? line : clip(parts.text, MAX_LINE_CHARS);
      return { time: clock.advanceTo(parts) * NS_PER_MS, source, text };
    });
    const firstDated = parsed.findIndex(({ parts }) => parts.wallMs !== undefined || parts.runMs !== undefined);
    const firstTime = placed[firstDated]?.time;
    if (firstTime === undefined) return undefined;
    return placed.map((line, i) => (i < firstDated ? { ...line, time: firstTime } : line));
  }

  #offsetsOf(node: string | undefined): Offsets {
    return remembered(this.#offsets, node, () => offsetsOf(node, this.#history));
  }
}

/** How far a node's clock was ahead of the controller's in one measurement. */
interface Offset {
  /** Counts the measurements of the node. */
  readonly position: number;
  readonly offsetMs: number;
}

/** A node's offsets by the timestamps that they may apply to, in milliseconds. Undefined if none was measured. */
type Offsets = SpanIndex<Offset> | undefined;

/** An offset may apply from the measurement before it to the one after it. */
function offsetsOf(node: string | undefined, { notes }: History): Offsets {
  if (node === undefined) return undefined;
  const measured = notes.flatMap((op) => {
    const offsetMs = clocksNote(op)?.[node];
    return offsetMs === undefined ? [] : { atMs: op.time / NS_PER_MS, offsetMs };
  });
  if (measured.length === 0) return undefined;
  const offsets = measured.map(({ offsetMs }, position) => ({ position, offsetMs }));
  return new SpanIndex(offsets, ({ position, offsetMs }): Span => {
    const previousMs = measured[position - 1]?.atMs ?? 0;
    const nextMs = measured[position + 1]?.atMs ?? Infinity;
    return [previousMs - SLACK_MS + offsetMs, nextMs + SLACK_MS + offsetMs];
  });
}

/** Follows the timestamps of one log, and translates them into times of the run. */
class LogClock {
  readonly #offsets: Offsets;
  readonly #zeroWallMs: number;
  readonly #endMs: number;
  /** The time of the previous line, and the position of the offset that applied to it. */
  #lastMs = 0;
  #lastOffset = 0;

  constructor(offsets: Offsets, zeroWallMs: number, endMs: number) {
    this.#offsets = offsets;
    this.#zeroWallMs = zeroWallMs;
    this.#endMs = endMs;
  }

  /** Returns the time of the next line, in milliseconds since the run began. By default it is that of the previous. */
  advanceTo({ wallMs, runMs }: ReadLine): number {
    const corrected = wallMs === undefined ? undefined : this.#corrected(wallMs - this.#zeroWallMs);
    this.#lastMs = Math.max(0, Math.min(this.#endMs, runMs ?? corrected ?? this.#lastMs));
    return this.#lastMs;
  }

  /** The clock may have changed since the previous line, so this uses the next offset that fits, if any. */
  #corrected(shownMs: number): number | undefined {
    if (this.#offsets === undefined) return shownMs;
    const runsForward = ({ position, offsetMs }: Offset): boolean =>
      position >= this.#lastOffset && shownMs - offsetMs >= this.#lastMs - SLACK_MS;
    const offset = this.#offsets.touching(shownMs).find(runsForward);
    if (offset === undefined) return undefined;
    this.#lastOffset = offset.position;
    return shownMs - offset.offsetMs;
  }
}

/** The date in `31 Dec 18:55:29`. */
const DAY_WITHOUT_YEAR = /\b\d{1,2} [A-Z][a-z]{2}(?= \d\d:\d\d:\d\d)/;

/** Completes a timestamp that has no year with the one that puts it nearest to the run. No verdict relies on that. */
export function withYear(line: string, zeroWallMs: number): string {
  return line.replace(DAY_WITHOUT_YEAR, (day) => {
    if (readLine(line, () => 0).wallMs !== undefined) return day;
    const year = new Date(zeroWallMs).getUTCFullYear();
    const distance = (date: string): number => Math.abs(Date.parse(date) - zeroWallMs);
    const dates = [year, year - 1, year + 1].map((each) => `${day} ${each}`);
    return dates.sort((a, b) => distance(a) - distance(b))[0] ?? day;
  });
}

/** Returns a function that tells how many milliseconds lie between a line and the nearest of some times of the run. */
export function nearness(times: readonly number[], zeroWallMs: number): Distance {
  const distance = (runMs: number): number => Math.min(...times.map((time) => Math.abs(time / NS_PER_MS - runMs)));
  return (line) => {
    const { wallMs, runMs } = readLine(withYear(line, zeroWallMs), (ms) => distance(ms - zeroWallMs));
    const ms = wallMs === undefined ? runMs : wallMs - zeroWallMs;
    return ms === undefined ? undefined : distance(ms);
  };
}
