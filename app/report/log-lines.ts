import type { Op } from '../../src/history/op.js';
import type { LogFile } from '../store/node-logs.js';
import { NS_PER_MS } from '../../src/time/clock.js';
import { clocksNote } from './notes.js';
import { clip, showValue } from '../shared/text.js';

/** Longest line, characters. */
const LONGEST = 300;
/**
 * A line may be as much older than the one before it, milliseconds: clocks show whole milliseconds, and are measured to
 * within a few.
 */
const SLACK = 20;

/** A line of a log at its time in the run. */
export interface LogLine {
  /** Nanoseconds of the run. */
  readonly time: number;
  readonly source: string;
  readonly text: string;
}

/** The lines of logs, with and without a time. */
export interface PlacedLines {
  /** In order of time. */
  readonly lines: readonly LogLine[];
  /** Logs that nowhere say when: their lines in the order of the file. */
  readonly undated: readonly { readonly source: string; readonly lines: readonly string[] }[];
}

/** Names of a structured line's fields that hold its time. */
const TIME_FIELDS = ['time', 'ts', 'timestamp', '@timestamp', 'date'];
/** And those that say nothing more beside the source. */
const QUIET_FIELDS = ['node', 'hostname', 'pid'];

/**
 * Puts the lines of all logs in one order, by the time of the run. `zeroWallMs` is what the controller's wall clock
 * showed at its beginning; a node whose own clock was set wrong is corrected by what the monitor saw of it. A line
 * without a time belongs to the one before it, and if there is none to the next; where no line has one, nothing is said
 * of when they were written.
 */
export function placeLines(files: readonly LogFile[], ops: readonly Op[], zeroWallMs: number): PlacedLines {
  const clocks = ops.flatMap((op) => {
    const note = clocksNote(op);
    return note === undefined ? [] : [{ atMs: op.time / NS_PER_MS, note }];
  });
  const endMs = (ops.at(-1)?.time ?? 0) / NS_PER_MS;
  const placed = files.map((file) => ({ file, lines: placeFile(file, clocks, zeroWallMs, endMs) }));
  return {
    lines: placed.flatMap(({ lines }) => lines ?? []).sort((a, b) => a.time - b.time),
    undated: placed.flatMap(({ file: { source, lines }, lines: dated }) =>
      dated === undefined && lines.length > 0 ? [{ source, lines: lines.map((line) => clip(line, LONGEST)) }] : [],
    ),
  };
}

type Clocks = readonly { readonly atMs: number; readonly note: Readonly<Record<string, number>> }[];

/** Undefined: no line says when it was written. */
function placeFile(
  { source, node, lines }: LogFile,
  clocks: Clocks,
  zeroWallMs: number,
  endMs: number,
): readonly LogLine[] | undefined {
  const offsets =
    node === undefined
      ? []
      : clocks.flatMap(({ atMs, note }) => (note[node] === undefined ? [] : [{ atMs, offsetMs: note[node] }]));
  /** How far a wall clock's time lies outside the run: tells which zone it is of. */
  const outside = (wallMs: number): number => Math.max(0, zeroWallMs - wallMs, wallMs - zeroWallMs - endMs);
  let lastMs = 0;
  let from = 0;
  let undated = 0;
  const placed = lines.map((line, at): LogLine => {
    const { wallMs, runMs, text } = readLine(line, outside);
    if (undated === at && wallMs === undefined && runMs === undefined) undated++;
    if (wallMs !== undefined) {
      const shownMs = wallMs - zeroWallMs;
      // The clock may have been set since the last line: its offset is the first from there on that was measured about
      // then, and by which time does not go back.
      const measured = offsets.findIndex(({ offsetMs }, n) => {
        const ms = shownMs - offsetMs;
        return (
          n >= from &&
          ms >= lastMs - SLACK &&
          ms >= (offsets[n - 1]?.atMs ?? 0) - SLACK &&
          ms <= (offsets[n + 1]?.atMs ?? Infinity) + SLACK
        );
      });
      if (measured >= 0) from = measured;
      if (measured >= 0 || offsets.length === 0) lastMs = shownMs - (offsets[from]?.offsetMs ?? 0);
    }
    lastMs = Math.max(0, Math.min(endMs, runMs ?? lastMs));
    return { time: lastMs * NS_PER_MS, source, text: clip(text, LONGEST) };
  });
  const first = placed[undated];
  return first === undefined
    ? undefined
    : placed.map((line, at) => (at < undated ? { ...line, time: first.time } : line));
}

/**
 * What a line says, and when: by a wall clock (milliseconds since 1970), or since the run began, as the runner writes
 * it.
 */
interface ReadLine {
  readonly wallMs?: number;
  readonly runMs?: number;
  readonly text: string;
}

const ISO_TIMESTAMP = /\d{4}[-/]\d\d[-/]\d\d[T ]\d\d:\d\d:\d\d(?:[.,]\d+)?(?: ?(?:Z|UTC|[+-]\d\d:?\d\d))?/;
const DAY_FIRST_TIMESTAMP = /\d{1,2} [A-Z][a-z]{2} \d{4} \d\d:\d\d:\d\d(?:\.\d+)?/;
const TIMESTAMP = new RegExp(`${ISO_TIMESTAMP.source}|${DAY_FIRST_TIMESTAMP.source}`);

/** What a line of a log says, without its time. */
export function logText(line: string): string {
  return readLine(line.trim(), () => 0).text;
}

function readLine(line: string, outside: (wallMs: number) => number): ReadLine {
  if (line.startsWith('{')) {
    const fields = parseFields(line);
    if (fields !== undefined) return readFields(fields);
  }
  const [since, seconds] = /^ *(\d+\.\d{3}) /.exec(line) ?? [];
  if (since !== undefined && seconds !== undefined)
    return { runMs: Number(seconds) * 1000, text: line.slice(since.length) };
  const stamp = TIMESTAMP.exec(line)?.[0];
  if (stamp === undefined) return { text: line };
  // Without a zone it may be the controller's time or, in a container, universal time: whichever is nearer to the run.
  const plain = stamp.replace(',', '.').replaceAll('/', '-');
  const wallMs = [Date.parse(plain), Date.parse(`${plain}Z`), Date.parse(`${plain} UTC`)]
    .filter((ms) => !Number.isNaN(ms))
    .sort((a, b) => outside(a) - outside(b))[0];
  const text = line
    .replace(stamp, '')
    .replace(/^[\s:[\]-]+/, '')
    .trim();
  return wallMs === undefined ? { text: line } : { wallMs, text };
}

function parseFields(line: string): Readonly<Record<string, unknown>> | undefined {
  try {
    const value: unknown = JSON.parse(line);
    return typeof value === 'object' && value !== null && !Array.isArray(value)
      ? (value as Readonly<Record<string, unknown>>)
      : undefined;
  } catch {
    return undefined;
  }
}

/** `level message name=value ...`; the level only if it is not `info` or `debug`. */
function readFields(fields: Readonly<Record<string, unknown>>): ReadLine {
  const name = TIME_FIELDS.find((field) => fields[field] !== undefined);
  const stamp = name === undefined ? undefined : fields[name];
  const wallMs =
    typeof stamp === 'string'
      ? Date.parse(stamp)
      : typeof stamp === 'number'
        ? stamp > 1e11
          ? stamp
          : stamp * 1000
        : NaN;
  const { level, message, msg, ...rest } = fields;
  const shown = Object.entries(rest).filter(([field]) => field !== name && !QUIET_FIELDS.includes(field));
  const words = [
    ...(typeof level === 'string' && !/^(info|debug)$/i.test(level) ? [level.toUpperCase()] : []),
    ...[message, msg].filter((text) => typeof text === 'string'),
    ...shown.map(([field, value]) => `${field}=${typeof value === 'string' ? value : showValue(value, 120)}`),
  ];
  return { ...(Number.isNaN(wallMs) ? {} : { wallMs }), text: words.join(' ') };
}
