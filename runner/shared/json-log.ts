import { isRecord } from '../../src/history/is-record.js';
import { showValue } from './text.js';

type Fields = Readonly<Record<string, unknown>>;

/** The names that logging libraries and databases give to the parts of a line, in any case. */
const TIME = /^(@?(t|timestamp)|time|ts|date|datetime|asctime|timemillis|instant)$/i;
const LEVEL = /^(@?level|lvl|levelname|log\.level|(error_)?severity|s|@l)$/i;
const MESSAGE = /^(@?message|msg|@m)$/i;
/** Fields that only repeat the source of the line. */
const REDUNDANT = ['node', 'hostname', 'pid'];

/** A word such as `warn` or `D2`, or one of pino's numbers. */
const ANY_LEVEL = /^([a-z]+\d?|[1-6]0)$/i;
const USUAL_LEVEL = /^(info|debug|trace|log|I|D\d?|[123]0)$/i;
/** The levels of MongoDB and of pino. */
const LEVELS = new Map(Object.entries({ W: 'WARN', E: 'ERROR', F: 'FATAL', 40: 'WARN', 50: 'ERROR', 60: 'FATAL' }));

/** A log line in JSON. */
export interface JsonLine {
  /** A timestamp, or milliseconds since 1970. */
  readonly time: string | number | undefined;
  /** `level message name=value ...`, without levels such as `info` and `debug`. */
  readonly text: string;
}

/** Returns undefined unless the line is a JSON object. */
export function readJsonLine(line: string): JsonLine | undefined {
  const fields = parse(line);
  if (fields === undefined) return undefined;
  const rest = new Map(Object.entries(flattened(fields)).filter(([name]) => !REDUNDANT.includes(name)));
  const take = <T>(pattern: RegExp, read: (value: unknown) => T | undefined): T | undefined => {
    const [name = '', value] = [...rest].find(([name, value]) => pattern.test(name) && read(value) !== undefined) ?? [];
    if (value === undefined) return undefined;
    rest.delete(name);
    return read(value);
  };
  const time = take(TIME, timeOf);
  const level = take(LEVEL, (value) => (ANY_LEVEL.test(show(value)) ? show(value) : undefined));
  const message = take(MESSAGE, (value) => (typeof value === 'string' ? value : undefined));
  const words = [
    level === undefined || USUAL_LEVEL.test(level) ? undefined : (LEVELS.get(level) ?? level.toUpperCase()),
    message,
    ...[...rest].map(([name, value]) => `${name}=${show(value)}`),
  ];
  return { time, text: words.filter((word) => word !== undefined).join(' ') };
}

function parse(line: string): Fields | undefined {
  try {
    return line.startsWith('{') ? (JSON.parse(line) as Fields) : undefined;
  } catch {
    return undefined;
  }
}

/** MongoDB keeps the details in `attr`, behind a message ID and a thread that would use up the line. */
function flattened(fields: Fields): Fields {
  const { t, s, c, msg, attr } = fields;
  if (!isRecord(t) || typeof c !== 'string' || typeof msg !== 'string') return fields;
  const head = { t, s, msg: c === '-' ? msg : `${c}: ${msg}` };
  // The head must come first, and also win against a detail of the same name.
  return { ...head, ...(isRecord(attr) ? attr : {}), ...head };
}

function timeOf(value: unknown): JsonLine['time'] {
  if (isRecord(value)) {
    const { $date, $numberLong, epochSecond, nanoOfSecond = 0 } = value;
    return timeOf($date ?? $numberLong ?? Number(epochSecond) + Number(nanoOfSecond) / 1e9);
  }
  if (typeof value === 'string' && Number.isNaN(Number(value))) return /\d\d:\d\d/.test(value) ? value : undefined;
  // Unix time comes in seconds, milliseconds, microseconds or nanoseconds.
  return [1e3, 1, 1e-3, 1e-6].map((scale) => Number(value) * scale).find((ms) => ms > 1e11 && ms < 1e14);
}

function show(value: unknown): string {
  return typeof value === 'string' ? value : showValue(value, 120);
}
