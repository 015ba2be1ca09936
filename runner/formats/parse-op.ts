import { FaultlineError } from '../../src/errors.js';
import type { Key, Op, OpError, OpType } from '../../src/history/op.js';
import { areRequests, type RecordedRequest } from '../../src/history/requests.js';
import { OutOfOrder, type EventOrder } from './event-order.js';
import { isNumber } from '../../src/history/exact-number.js';
import { isRecord } from '../../src/history/is-record.js';
import { positionText, shortened } from './import/text-error.js';
import { locateJsonError } from './json-error.js';
import { errorIn, errorOf, withKafkaFields } from './broker-fields.js';
import {
  hasZone,
  ignoredIn,
  isOpType,
  nanosecondsOf,
  withoutColons,
  withUsualNames,
  wrapperProblem,
  type Fields,
} from './fields.js';
import { gapsIn, type Gaps } from './gap-marks.js';
import { assertNoRepeatedName, synonymProblemIn } from './repeated-fields.js';
import { contradictionOf, discrepancyOf, type Discrepancy, type Invoked } from '../../src/history/completions.js';
import { END_OF_LINE, parseJson } from '../../src/history/json.js';

/**
 * The format number of `history.ndjson`. It is a field of the first event, because version 0.1 ignores unknown fields
 * but rejects a header line. A history without it has format 1.
 */
export const HISTORY_FORMAT = 1;

/** A parsed history line, before the reader fills in missing fields. */
export interface OpLine extends Gaps {
  readonly index: number | undefined;
  readonly time: number | undefined;
  /** Set if the time is written as a date. */
  readonly hasZone: boolean | undefined;
  readonly process: Op['process'];
  readonly type: OpType;
  readonly f: string;
  readonly value: unknown;
  readonly key: Op['key'] | undefined;
  readonly node: string | undefined;
  readonly routed?: true;
  readonly readOnly?: boolean;
  readonly final?: true;
  readonly pauseMs?: number;
  readonly requests?: readonly RecordedRequest[];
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
type FieldName = keyof typeof EXPECTED;

/** After an object: the next one, or a comma at the end of the line, as within a JSON array. */
const ANOTHER_OBJECT = /^(,?\s*\{|,\s*$)/;
const NOT_A_DIGIT = /\D/;

/**
 * Parses a non-blank line. Throws FaultlineError `history-json` or `history-line` (usage) with the file, line, column
 * and expected input. `isOwn` if faultline wrote the line, so that nothing in it needs interpreting.
 */
export function parseOpLine(line: string, place: LinePlace, isOwn = false): OpLine {
  const raw = parseLineAsJson(line, place);
  if (place.line === 1) assertKnownFormat(raw, line, place);
  if (!isRecord(raw) || Array.isArray(raw)) throw lineError('history-line', place, 1, 'expected a JSON object');
  if (!isOwn) assertNoRepeatedName(line, raw, place.file, { line: place.line, column: 1 });
  const written = isOwn ? raw : withoutColons(raw);
  const fields = isOwn ? raw : withUsualNames(written);
  const result = lineOrWrongField(fields, isOwn);
  if (typeof result === 'string') throw fieldError(fields, result, line, place);
  const problem = synonymProblemIn(written, result);
  if (problem !== undefined) throw lineError('history-line', place, 1, ...problem);
  return result;
}

/** What `parseOpLine` makes of the fields of a line, or undefined if it refuses them. */
export function opLineOf(fields: Fields, isOwn = false): OpLine | undefined {
  const line = lineOrWrongField(isOwn ? fields : withUsualNames(fields), isOwn);
  return typeof line === 'string' || synonymProblemIn(fields, line) !== undefined ? undefined : line;
}

/** The event of a line, with only the fields that it has. */
export function opOf(line: OpLine, index: number, time: number): Op {
  const { process, type, f, value, key, node, routed, readOnly, final, pauseMs, error, requests } = line;
  return {
    index,
    time,
    process,
    type,
    f,
    value,
    ...(key === undefined ? undefined : { key }),
    ...(node === undefined ? undefined : { node }),
    ...(routed === undefined ? undefined : { routed }),
    ...(readOnly === undefined ? undefined : { readOnly }),
    ...(final === undefined ? undefined : { final }),
    ...(pauseMs === undefined ? undefined : { pauseMs }),
    ...(error === undefined ? undefined : { error }),
    ...(requests === undefined ? undefined : { requests }),
    ...(line.standIn === undefined ? undefined : { standIn: line.standIn }),
    ...(line.isStray === undefined ? undefined : { isStray: line.isStray }),
  };
}

function parseLineAsJson(line: string, place: LinePlace): unknown {
  try {
    return parseJson(line);
  } catch {
    const { offset = 0, expected = 'a value' } = locateJsonError(line) ?? {};
    if (expected === END_OF_LINE && ANOTHER_OBJECT.test(line.slice(offset))) {
      const hint = 'Put one object on each line, or add --format json, which reads objects however they are laid out.';
      throw lineError('history-json', place, offset + 1, `expected ${END_OF_LINE} after an object`, hint);
    }
    throw lineError('history-json', place, offset + 1, `not JSON: expected ${expected}`);
  }
}

function fieldError(fields: Fields, name: FieldName, line: string, place: LinePlace): FaultlineError {
  const wrapper = wrapperProblem(fields);
  if (wrapper !== undefined) return lineError('history-line', place, 1, ...wrapper);
  const actual = fields[name] === undefined ? 'but it is missing' : `found ${JSON.stringify(fields[name])}`;
  return lineError('history-line', place, columnOf(name, line), `${name}: expected ${EXPECTED[name]}, ${actual}`);
}

/** A stored history starts with an event of the runner. In other files, `format` may mean anything. */
function assertKnownFormat(raw: unknown, line: string, place: LinePlace): void {
  if (!isRecord(raw) || raw.process !== 'runner') return;
  if (!isNatural(raw.format) || raw.format <= HISTORY_FORMAT) return;
  const message = `the history has format ${raw.format}, and this version of faultline reads format ${HISTORY_FORMAT}`;
  throw lineError('history-line', place, columnOf('format', line), message, 'Update faultline.');
}

/** Throws OutOfOrder `history-order` if the line's index or time contradicts its position. */
export function assertInOrder(line: OpLine, order: EventOrder, place: LinePlace, text: string): void {
  const { process, type, index, time } = line;
  order.assertSameClock(line, place.file, place);
  const disorder = order.add(process, type, index, time);
  if (disorder === undefined) return;
  const position = positionText(place.file, { line: place.line, column: columnOf(disorder.field, text) });
  throw new OutOfOrder('history-order', position, disorder);
}

/** Compares a line with the invocation that it completes. Throws FaultlineError `history-line` (usage). */
export function compared(
  line: OpLine,
  invoked: Invoked | undefined,
  place: LinePlace,
  text: string,
): Discrepancy | undefined {
  if (invoked === undefined || line.type === 'invoke') return undefined;
  const contradiction = contradictionOf(invoked, line);
  const subject = (): string => `${place.file}:${place.line}:${columnOf('value', text)}: process ${line.process}`;
  if (contradiction === undefined) return discrepancyOf(invoked, line, subject);
  const { field, message, hint } = contradiction;
  throw lineError('history-line', place, columnOf(field, text), `process ${line.process} ${message}`, hint);
}

/** Creates a usage error for a position in a file. Columns start at 1. */
function lineError(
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
function lineOrWrongField(fields: Fields, isOwn: boolean): OpLine | FieldName {
  const { process, type, f } = fields;
  // Many programs write null for what an event does not have, and Jepsen writes -1.
  const index = fields.index === -1 && !isOwn ? undefined : (fields.index ?? undefined);
  const time = fields.time === -1 && !isOwn ? undefined : timeIn(fields);
  const key = fields.key ?? undefined;
  const node = fields.node ?? undefined;
  if (index !== undefined && !isNatural(index)) return 'index';
  if (time !== undefined && !isTime(time)) return 'time';
  if (!isProcess(process)) return 'process';
  if (!isOpType(type)) return 'type';
  if (typeof f !== 'string' || f === '') return 'f';
  if (key !== undefined && !isKey(key)) return 'key';
  if (node !== undefined && typeof node !== 'string') return 'node';
  if (fields.value === undefined && type === 'ok') return 'value';
  const value = withKafkaFields(fields);
  const error = errorOf(isOwn ? fields.error : errorIn(fields));
  const ignored = isOwn ? undefined : ignoredIn(fields);
  const line = { index, time, hasZone: hasZone(fields.time), process, type, f, value, key, node, error, ignored };
  return withMarks(line, fields);
}

/** The time of an event, with a date turned into nanoseconds. Any other text stays, and is then refused. */
function timeIn({ time }: Fields): unknown {
  if (typeof time === 'string') return nanosecondsOf(time) ?? time;
  return time ?? undefined;
}

function withMarks(unmarked: OpLine, fields: Fields): OpLine {
  let line = unmarked;
  if (typeof fields.readOnly === 'boolean') line = { ...line, readOnly: fields.readOnly };
  if (isMarkedFinal(fields)) line = { ...line, final: true };
  if (fields.routed === true) line = { ...line, routed: true };
  if (typeof fields.pauseMs === 'number') line = { ...line, pauseMs: fields.pauseMs };
  if (areRequests(fields.requests)) line = { ...line, requests: fields.requests };
  const gaps = gapsIn(fields);
  return gaps === undefined ? line : { ...line, ...gaps };
}

/** Whether the fields of an event mark a final read, in faultline's spelling or in Maelstrom's. */
export function isMarkedFinal(fields: Fields): boolean {
  return fields.final === true || fields['final?'] === true;
}

/** Returns the column of a field's name, or 1 if the field is missing. */
function columnOf(field: string, line: string): number {
  return Math.max(0, line.search(new RegExp(`"${field}"\\s*:`))) + 1;
}

/** Rejects names that consist of digits, because the checkers would silently skip such a client. */
export function isProcess(value: unknown): value is Op['process'] {
  return isNatural(value) || (typeof value === 'string' && NOT_A_DIGIT.test(value));
}

function isTime(value: unknown): value is number {
  return isNumber(value) && value >= 0;
}

function isKey(value: unknown): value is Key {
  return typeof value === 'string' || isNumber(value);
}

function isNatural(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}
