import { FaultlineError } from '../../src/errors.js';
import type { Op, OpError, OpType } from '../../src/history/op.js';
import { ORDER_HINT, type EventOrder } from './event-order.js';
import { isNumber } from '../../src/history/exact-number.js';
import { isRecord } from '../../src/history/is-record.js';
import { shortened } from './import/text-error.js';
import { locateJsonError } from './json-error.js';
import { errorIn, errorOf, withKafkaFields } from './broker-fields.js';
import { ignoredIn, nanosecondsOf, withoutColons, withUsualNames, wrapperProblem } from './fields.js';
import { contradictionOf, type Invoked } from '../../src/history/completions.js';
import { END_OF_LINE, parseJson } from '../../src/history/json.js';

/**
 * The format number of `history.ndjson`. It is a field of the first event, because version 0.1 ignores unknown fields
 * but rejects a header line. A history without it has format 1.
 */
export const HISTORY_FORMAT = 1;

/** A parsed history line, before the reader fills in missing fields. */
export interface OpLine {
  readonly index: number | undefined;
  readonly time: number | undefined;
  readonly process: Op['process'];
  readonly type: OpType;
  readonly f: string;
  readonly value: unknown;
  readonly key: Op['key'] | undefined;
  readonly node: string | undefined;
  readonly routed?: true;
  readonly readOnly?: boolean;
  readonly final?: true;
  readonly error: OpError | undefined;
  /** The names of its other fields. */
  readonly ignored: readonly string[] | undefined;
}

/** The position of a line, for error messages. */
export interface LinePlace {
  readonly file: string;
  /** Starts at 1. */
  readonly line: number;
}

/** The expected content of each field, for error messages. */
const EXPECTED = {
  index: 'a non-negative integer',
  time: 'a non-negative number of nanoseconds',
  process: 'a non-negative integer (without quotes) for a client, or a name such as "nemesis/partition"',
  type: '"invoke", "ok", "fail" or "info"',
  f: 'the name of the operation, such as "read"',
  key: 'a string or a number',
  node: 'the name of a node',
  value: 'the result of the operation (null if it has none)',
} as const;

/**
 * Parses a non-blank line. Throws FaultlineError `history-json` or `history-line` (usage) with the file, line, column
 * and expected input. `isOwn` if faultline wrote the line, so that nothing in it needs interpreting.
 */
export function parseOpLine(line: string, place: LinePlace, isOwn = false): OpLine {
  let raw: unknown;
  try {
    raw = parseJson(line);
  } catch {
    const error = locateJsonError(line);
    if (error?.expected === END_OF_LINE && /^(,?\s*\{|,\s*$)/.test(line.slice(error.offset))) {
      const hint = 'Put one object on each line, or add --format json, which reads objects however they are laid out.';
      throw lineError('history-json', place, error.offset + 1, `expected ${END_OF_LINE} after an object`, hint);
    }
    throw lineError(
      'history-json',
      place,
      (error?.offset ?? 0) + 1,
      `not JSON: expected ${error?.expected ?? 'a value'}`,
    );
  }
  if (place.line === 1) assertKnownFormat(raw, line, place);
  if (!isRecord(raw) || Array.isArray(raw)) throw lineError('history-line', place, 1, 'expected a JSON object');
  const fields = isOwn ? raw : withUsualNames(withoutColons(raw));
  const result = lineOrWrongField(fields, isOwn);
  if (typeof result !== 'string') return result;
  const wrapper = wrapperProblem(fields);
  if (wrapper !== undefined) throw lineError('history-line', place, 1, ...wrapper);
  const found = fields[result] === undefined ? 'but it is missing' : `found ${JSON.stringify(fields[result])}`;
  throw lineError('history-line', place, columnOf(result, line), `${result}: expected ${EXPECTED[result]}, ${found}`);
}

/** A stored history starts with an event of the runner. In other files, `format` may mean anything. */
function assertKnownFormat(raw: unknown, line: string, place: LinePlace): void {
  if (!isRecord(raw) || raw.process !== 'runner' || !isNatural(raw.format) || raw.format <= HISTORY_FORMAT) return;
  const message = `the history has format ${raw.format}, and this version of faultline reads format ${HISTORY_FORMAT}`;
  throw lineError('history-line', place, columnOf('format', line), message, 'Update faultline.');
}

/** Throws FaultlineError `history-order` (usage) if the line's index or time contradicts its position. */
export function assertInOrder(
  { process, type, index, time }: OpLine,
  order: EventOrder,
  place: LinePlace,
  text: string,
): void {
  const found = order.add(process, type, index, time);
  if (found !== undefined)
    throw lineError(
      'history-order',
      place,
      columnOf(found.field, text),
      `${found.field}: ${found.message}`,
      ORDER_HINT,
    );
}

/** Throws FaultlineError `history-line` (usage) if the line contradicts the invocation that it completes. */
export function assertCompletes(line: OpLine, invoked: Invoked | undefined, place: LinePlace, text: string): void {
  const found = invoked === undefined || line.type === 'invoke' ? undefined : contradictionOf(invoked, line);
  if (found !== undefined)
    throw lineError(
      'history-line',
      place,
      columnOf(found.field, text),
      `process ${line.process} ${found.message}`,
      found.hint,
    );
}

/** Creates a usage error for a position in a file. Columns start at 1. */
export function lineError(
  code: string,
  place: LinePlace,
  column: number,
  message: string,
  hint = FORMAT_HINT,
): FaultlineError {
  return new FaultlineError(code, `${place.file}:${place.line}:${column}: ${shortened(message)}`, {
    kind: 'usage',
    hint,
  });
}

const FORMAT_HINT =
  'A history has one JSON object per line, such as {"process":0,"type":"invoke","f":"write","value":1}. The ' +
  'fields key, index, time, node and error are optional.';

/** Validates without a schema library: reading a large history spends most of its time here. */
function lineOrWrongField(raw: Readonly<Record<string, unknown>>, isOwn: boolean): OpLine | keyof typeof EXPECTED {
  const { process, type, f, value } = raw;
  // Many programs write null for what an event does not have.
  const index = raw.index ?? undefined;
  const time = typeof raw.time === 'string' ? (nanosecondsOf(raw.time) ?? raw.time) : (raw.time ?? undefined);
  const [key, node] = [raw.key ?? undefined, raw.node ?? undefined];
  if (index !== undefined && !isNatural(index)) return 'index';
  if (time !== undefined && !(isNumber(time) && time >= 0)) return 'time';
  if (!isProcess(process)) return 'process';
  if (type !== 'invoke' && type !== 'ok' && type !== 'fail' && type !== 'info') return 'type';
  if (typeof f !== 'string' || f === '') return 'f';
  if (key !== undefined && typeof key !== 'string' && !isNumber(key)) return 'key';
  if (node !== undefined && typeof node !== 'string') return 'node';
  const error = errorOf(isOwn ? raw.error : errorIn(raw));
  if (value === undefined && type === 'ok') return 'value';
  let line: OpLine = {
    index,
    time,
    process,
    type,
    f,
    value: withKafkaFields(raw),
    key,
    node,
    error,
    ignored: ignoredIn(raw),
  };
  if (typeof raw.readOnly === 'boolean') line = { ...line, readOnly: raw.readOnly };
  if (isMarkedFinal(raw)) line = { ...line, final: true };
  return raw.routed === true ? { ...line, routed: true } : line;
}

/** Whether the fields of an event mark a final read, in faultline's spelling or in Maelstrom's. */
export function isMarkedFinal(fields: Readonly<Record<string, unknown>>): boolean {
  return fields.final === true || fields['final?'] === true;
}

/** Returns the column of a field's name, or 1 if the field is missing. */
function columnOf(field: string, line: string): number {
  return Math.max(0, line.search(new RegExp(`"${field}"\\s*:`))) + 1;
}

/** Rejects names that consist of digits, because the checkers would silently skip such a client. */
function isProcess(value: unknown): value is Op['process'] {
  return isNatural(value) || (typeof value === 'string' && /\D/.test(value));
}

function isNatural(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}
