import { canonical } from '../../../src/history/canonical.js';
import { TRANSACTION } from '../../../src/history/changes.js';
import { exactNumber, isNumber } from '../../../src/history/exact-number.js';
import { jsonOf } from '../../../src/history/json.js';
import type { Key, OpType, ProcessId } from '../../../src/history/op.js';
import { errorIn, errorOf, withKafkaFields } from '../broker-fields.js';
import { ignoredIn, nanosecondsOf, withUsualNames, wrapperProblem, type Fields } from '../fields.js';
import { isMarkedFinal } from '../parse-op.js';
import type { ForeignEvent } from './foreign-event.js';
import { formatError, type Place } from './text-error.js';

const HINT =
  'An event has a type, a process, the name f of its operation and a value: {:type :invoke, :f :write, :value 3, ' +
  ':process 0} in EDN, {"type":"invoke","f":"write","value":3,"process":0} in JSON.';

/** Validates an event type. Throws FaultlineError `history-format` (usage). */
export function opType(name: string, source: string, place: Place): OpType {
  if (name === 'invoke' || name === 'ok' || name === 'fail' || name === 'info') return name;
  throw formatError(source, place, `"${name}" is not an event type: expected invoke, ok, fail or info`, HINT);
}

/** Validates a process number or name, which may be absent. Throws FaultlineError `history-format` (usage). */
export function processOf(process: unknown, source: string, place: Place): ProcessId | undefined {
  if (process === undefined || process === null) return undefined;
  if (Number.isSafeInteger(process) && (process as number) >= 0) return process as number;
  if (typeof process === 'string' && /\D/.test(process)) return process;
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
  if (type === undefined && 'valid?' in fields)
    throw formatError(
      source,
      place,
      "this is Jepsen's verdict, not a history",
      'Pass history.edn from the same folder.',
    );
  if (type === undefined)
    throw formatError(source, place, ...(wrapperProblem(fields) ?? ['an event without a type', HINT]));
  if (typeof type !== 'string')
    throw formatError(source, place, `type: expected invoke, ok, fail or info, found ${JSON.stringify(type)}`, HINT);
  if (!(f === undefined || f === null || (typeof f === 'string' && f !== '')))
    throw formatError(source, place, `f: expected the name of an operation, found ${JSON.stringify(f)}`, HINT);
  const index = numberIn(fields, 'index', source, place);
  const time = numberIn(fields, 'time', source, place);
  const error = errorOf(errorIn(fields));
  const ignored = ignoredIn(fields);
  return {
    type: opType(type, source, place),
    // Elle's histories omit the name because they contain only transactions.
    f: f ?? TRANSACTION,
    value: withKafkaFields(fields),
    process: processOf(fields.process, source, place),
    place,
    ...(key === null ? {} : { key: keyOf(key) }),
    ...(index === undefined ? {} : { index }),
    ...(time === undefined ? {} : { time }),
    ...(node === null ? {} : { node: typeof node === 'string' ? node : jsonOf(node) }),
    ...(isMarkedFinal(fields) ? { final: true } : {}),
    ...(error === undefined ? {} : { error }),
    ...(ignored === undefined ? {} : { ignored }),
  };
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
  const number =
    typeof field !== 'string'
      ? field
      : /^\d+(\.\d+)?$/.test(field)
        ? exactNumber(field)
        : name === 'time'
          ? nanosecondsOf(field)
          : undefined;
  if (isNumber(number) && number >= 0) return number;
  throw formatError(
    source,
    place,
    `${name}: expected a non-negative ${name === 'time' ? 'number of nanoseconds' : 'integer'}, ` +
      `found ${JSON.stringify(field)}`,
    'Remove this field if the events are already in the correct order.',
  );
}
