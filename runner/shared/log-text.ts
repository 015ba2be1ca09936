/** Splits a line of a log into its time and its text. */
import { readJsonLine } from './json-log.js';

/** A parsed line. Its time is in milliseconds since 1970 or, in the runner's log, since the run began. */
export interface ReadLine {
  readonly wallMs?: number;
  readonly runMs?: number;
  readonly text: string;
}

const ISO_TIMESTAMP = /\d{4}[-/]\d\d[-/]\d\d[T ]\d\d:\d\d:\d\d(?:[.,]\d+)?(?: ?(?:Z|UTC|[+-]\d\d:?\d\d))?/;
const DAY_FIRST_TIMESTAMP = /\d{1,2} [A-Z][a-z]{2} \d{4} \d\d:\d\d:\d\d(?:\.\d+)?/;
const TIMESTAMP = new RegExp(`${ISO_TIMESTAMP.source}|${DAY_FIRST_TIMESTAMP.source}`);
/** The start of a line in the runner's log: `  12.345 `. */
const SECONDS_OF_RUN = /^ *(\d+\.\d{3}) /;
/** The punctuation that remains at the start of a line without its timestamp, such as `[] - `. */
const LEFT_OF_TIMESTAMP = /^(\[\])?[\s:\]-]*/;
const PROCESS_ID = /^\[?\d+\S{0,3} $/;

/** Returns a log line without its timestamp. */
export function logText(line: string): string {
  return readLine(line.trim(), () => 0).text;
}

/** Also drops a process ID before the timestamp and a mark after it, which differ among lines with the same message. */
export function logMessage(line: string): string {
  const [before = ''] = line.split(TIMESTAMP, 1);
  if (!PROCESS_ID.test(before)) return logText(line);
  return logText(line.slice(before.length)).replace(/^\W /, '');
}

/** `outside` says how far a wall clock time lies outside the run, which decides the time zone. */
export function readLine(line: string, outside: (wallMs: number) => number): ReadLine {
  const json = readJsonLine(line);
  if (json !== undefined) {
    const { time, text } = json;
    const wallMs = typeof time === 'number' ? time : wallMsOf(TIMESTAMP.exec(time ?? line)?.[0] ?? time, outside);
    return wallMs === undefined ? { text } : { wallMs, text };
  }
  const [since, seconds] = SECONDS_OF_RUN.exec(line) ?? [];
  if (since !== undefined && seconds !== undefined)
    return { runMs: Number(seconds) * 1000, text: line.slice(since.length) };
  const stamp = TIMESTAMP.exec(line)?.[0];
  const wallMs = wallMsOf(stamp, outside);
  if (stamp === undefined || wallMs === undefined) return { text: line };
  const text = line.replace(stamp, '').replace(LEFT_OF_TIMESTAMP, '').trim();
  return { wallMs, text };
}

/**
 * A timestamp without a zone may be in the controller's local time or, in a container, UTC. Uses whichever is closer to
 * the run.
 */
function wallMsOf(stamp: string | undefined, outside: (wallMs: number) => number): number | undefined {
  if (stamp === undefined) return undefined;
  const plain = stamp.replace(/,(?=\d)/, '.').replaceAll('/', '-');
  return [Date.parse(plain), Date.parse(`${plain}Z`), Date.parse(`${plain} UTC`)]
    .filter((ms) => !Number.isNaN(ms))
    .sort((a, b) => outside(a) - outside(b))[0];
}
