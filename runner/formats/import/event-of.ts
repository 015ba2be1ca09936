import { canonical } from '../../../src/history/canonical.js';
import { TRANSACTION } from '../../../src/history/changes.js';
import { exactNumber, isNumber } from '../../../src/history/exact-number.js';
import { jsonOf } from '../../../src/history/json.js';
import type { Key, OpType, ProcessId } from '../../../src/history/op.js';
import { STAND_INS } from '../../../src/history/table/op-table.js';
import { errorIn, errorOf, withKafkaFields } from '../broker-fields.js';
import { hasZone, ignoredIn, isOpType, nanosecondsOf, withUsualNames, wrapperProblem, type Fields } from '../fields.js';
import { gapsIn } from '../gap-marks.js';
import { isMarkedFinal, isProcess } from '../parse-op.js';
import { synonymProblemIn } from '../repeated-fields.js';
import type { ForeignEvent } from './foreign-event.js';
import { formatError, type Place } from './text-error.js';

const HINT =
  'An event has a type, a process, the name f of its operation and a value: {:type :invoke, :f :write, :value 3, ' +
  ':process 0} in EDN, {"type":"invoke","f":"write","value":3,"process":0} in JSON.';

/** A non-negative number that is written as a string: `12` or `12.5`. */
const DECIMAL = /^\d+(\.\d+)?$/;

/** Validates an event type. Throws FaultlineError `history-format` (usage). */
export function opType(name: string, source: string, place: Place): OpType {
  if (isOpType(name)) return name;
  throw formatError(source, place, `"${name}" is not an event type: expected invoke, ok, fail or info`, HINT);
}

/** Validates a process number or name, which may be absent. Throws FaultlineError `history-format` (usage). */
function processOf(process: unknown, source: string, place: Place): ProcessId | undefined {
  if (process === undefined || process === null) return undefined;
  if (isProcess(process)) return process;
  throw formatError(
    source,
    place,
    `process: expected a non-negative integer or a name, found ${JSON.stringify(process)}`,
    HINT,
  );
}

/** Builds an event from a map's fields. Throws FaultlineError `history-format` (usage). */
export function eventOf(written: Fields, source: string, place: Place): ForeignEvent {
  const fields = withUsualNames(written);
  const { type, f, key = null, node = null } = fields;
  if (typeof type !== 'string') throw typeError(fields, source, place);
  const name = operationName(f, source, place);
  const index = numberIn(fields, 'index', source, place);
  const time = numberIn(fields, 'time', source, place);
  const error = errorOf(errorIn(fields));
  const ignored = ignoredIn(fields);
  const event: ForeignEvent = {
    type: opType(type, source, place),
    f: name,
    value: withKafkaFields(fields),
    process: processOf(fields.process, source, place),
    place,
    key: key === null ? undefined : keyOf(key),
    index,
    time,
    hasZone: hasZone(fields.time),
    node: node === null ? undefined : nodeName(node),
    final: isMarkedFinal(fields) || undefined,
    error,
    standIn: type === 'ok' && fields.value === undefined ? STAND_INS.nothing : undefined,
    ignored,
  };
  const problem = synonymProblemIn(written, event);
  if (problem !== undefined) throw formatError(source, place, ...problem);
  const gaps = gapsIn(fields);
  return gaps === undefined ? event : { ...event, ...gaps };
}

/** Says why a map has no type that is a name. It may not be an event at all. */
function typeError(fields: Fields, source: string, place: Place): Error {
  if (fields.type !== undefined) {
    const message = `type: expected invoke, ok, fail or info, found ${JSON.stringify(fields.type)}`;
    return formatError(source, place, message, HINT);
  }
  if ('valid?' in fields) {
    const hint = 'Pass history.edn from the same folder.';
    return formatError(source, place, "this is Jepsen's verdict, not a history", hint);
  }
  const [message, hint] = wrapperProblem(fields) ?? ['an event without a type', HINT];
  return formatError(source, place, message, hint);
}

function operationName(f: unknown, source: string, place: Place): string {
  // Elle's histories omit the name because they contain only transactions.
  if (f === undefined || f === null) return TRANSACTION;
  if (typeof f === 'string' && f !== '') return f;
  throw formatError(source, place, `f: expected the name of an operation, found ${JSON.stringify(f)}`, HINT);
}

export function nodeName(node: unknown): string {
  return typeof node === 'string' ? node : jsonOf(node);
}

/** A key that is neither a string nor a number, such as [table, row], is known by its text. */
export function keyOf(key: unknown): Key {
  return typeof key === 'string' || isNumber(key) ? key : canonical(key);
}

/**
 * Reads an index or time as a non-negative number or numeric string. A time may also be a date. Jepsen writes -1 for an
 * unknown value. Throws FaultlineError `history-format` (usage).
 */
function numberIn(fields: Fields, name: 'index' | 'time', source: string, place: Place): number | undefined {
  const field = fields[name];
  if (field === undefined || field === null || field === -1) return undefined;
  const number = typeof field === 'string' ? numberInText(field, name) : field;
  if (isNumber(number) && number >= 0) return number;
  throw formatError(
    source,
    place,
    `${name}: expected a non-negative ${name === 'time' ? 'number of nanoseconds' : 'integer'}, ` +
      `found ${JSON.stringify(field)}`,
    'Remove this field if the events are already in the correct order.',
  );
}

/** Reads a number that is written as a string, or a time that is written as a date. */
export function numberInText(text: string, field: 'index' | 'time'): number | undefined {
  if (DECIMAL.test(text)) return exactNumber(text);
  return field === 'time' ? nanosecondsOf(text) : undefined;
}
