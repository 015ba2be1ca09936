/** What all readers know about the names of an event's fields. */
import { exactNumber, isNumber } from '../../src/history/exact-number.js';
import { isRecord } from '../../src/history/is-record.js';
import type { OpType } from '../../src/history/op.js';
import { hasSendsOrPolls, MAY_FIND_NOTHING, READS, REFUSED_IF_FALSE } from './broker-fields.js';
import { GAP_MARKS } from './gap-marks.js';
import { isError, outcomeOf, splitFlags, typeCalled, type Claim } from './outcome.js';

export type Fields = Readonly<Record<string, unknown>>;

/** The fields that are read, but that a table has no column for. */
const MARKS: readonly string[] = ['final', 'final?', 'routed', 'readOnly', 'pauseMs', 'requests'];
export const KAFKA_FIELDS: readonly string[] = ['seek-to-beginning?', 'rebalance-log'];
const READ = new Set([
  'index',
  'time',
  'process',
  'type',
  'f',
  'key',
  'node',
  'error',
  'value',
  ...MARKS,
  ...GAP_MARKS,
  ...KAFKA_FIELDS,
]);

/** Common names for each field, normalized by `bareName`. The first one that an event has is used. */
export const NAMES = {
  index: ['index'],
  time: ['time', 'timestamp', 'timens', 'timeus', 'timems', 'tns'],
  type: ['type', 'status', 'outcome'],
  process: ['process', 'processid', 'client', 'clientid', 'thread', 'threadid', 'worker', 'session', 'proc', 'p'],
  f: ['f', 'op', 'operation', 'fn', 'function', 'method', 'command'],
  key: ['key', 'k'],
  node: ['node'],
  error: ['error', 'err'],
} as const;
/** The names of a process that may also stand beside one, because a thread may run several processes in turn. */
export const THREAD_NAMES: readonly string[] = ['thread', 'threadid', 'worker', 'workerid'];
export const ARGUMENT_NAMES = ['value', 'val', 'v', 'input', 'argument', 'arg', 'args'] as const;
export const RESULT_NAMES = ['result', 'output', 'response'] as const;
/** The flag by which a read says whether it found a value. */
export const FOUND = { found: ['found', 'exists'] } as const;
const withUnits = (...stems: string[]): readonly string[] =>
  ['', 'time', 'at', 'ts', 'ns', 'us', 'ms', 'timens'].flatMap((unit) => stems.map((stem) => stem + unit));
/** The times of a record that is a whole operation. */
export const TIME_NAMES = {
  start: withUnits('start', 'started', 'call', 'begin', 'invoked', 'invoke'),
  end: withUnits('end', 'ended', 'return', 'returned', 'finish', 'finished', 'completed', 'complete'),
} as const;

const SEPARATORS = /[-_ :?]/g;
const CAPITALIZED = /^[A-Z]/;
/** 2026-01-31T12:00:00.000000001Z. The groups are the day, the time of day, the fraction and the zone. */
const DATE = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d:\d\d)(?:\.(\d{1,9}))?(Z|[+-]\d\d:?\d\d)?$/;
const ZONE = /(Z|[+-]\d\d:?\d\d)$/;
/** `:read` */
const KEYWORD = /^:[^\s:]/;

export const isOpType = (type: unknown): type is OpType =>
  type === 'invoke' || type === 'ok' || type === 'fail' || type === 'info';

/** `ClientId`, `client_id` and `:client-id` are all `clientid`. */
export const bareName = (name: string): string => name.toLowerCase().replace(SEPARATORS, '');

export const isResultName = (name: string): boolean => (RESULT_NAMES as readonly string[]).includes(bareName(name));

/** The names of the fields that say something and that no checker will see, if there are any. */
export function ignoredIn(fields: Fields): readonly string[] | undefined {
  let names: string[] | undefined;
  for (const name in fields) {
    if (READ.has(name) || fields[name] === null) continue;
    names ??= [];
    names.push(name);
  }
  return names;
}

const TIME = { time: NAMES.time };
const TIMELESS = { ...NAMES, time: ['time'] };
const ARGUMENT = { value: ARGUMENT_NAMES };
const RESULT = { value: [...RESULT_NAMES, 'value', 'val', 'v'] };

/** Gives the fields of an event their usual names. A field with another name counts only in place of a missing one. */
export function withUsualNames(fields: Fields): Fields {
  if (ignoredIn(fields) === undefined && isOpType(fields.type)) return fields;
  const hasTime = fields.time !== undefined || hasOtherTime(fields);
  const usual = withUsualType(renamed(fields, hasTime ? NAMES : TIMELESS));
  if (usual.type !== 'ok') {
    const hasResult = usual.type !== 'invoke' && RESULT_NAMES.some((name) => hasSendsOrPolls(usual[name]));
    return withoutFlags(renamed(usual, hasResult ? RESULT : ARGUMENT));
  }
  return withFlagsApplied(renamed(usual, RESULT));
}

/** A field such as `timestamp` may also hold something else. */
function hasOtherTime(fields: Fields): boolean {
  const { time } = renamed(fields, TIME);
  return typeof time === 'string' ? nanosecondsOf(time) !== undefined : isNumber(time) && time >= 0;
}

/** A program that capitalizes types, as in `Invoke`, capitalizes its operations too. */
function withUsualType(fields: Fields): Fields {
  const { type, f } = fields;
  const usual = typeCalled(type) ?? type;
  if (usual === type) return fields;
  const isCapital = CAPITALIZED.test(type as string) && typeof f === 'string';
  return { ...fields, type: usual, ...(isCapital && { f: f.toLowerCase() }) };
}

/** Flags add nothing to an invocation or a failure. One that claims success stays, so that a warning names it. */
function withoutFlags(fields: Fields): Fields {
  const { claim, others } = splitFlags(fields);
  const isContradicted = claim === 'successful' && fields.type !== 'invoke';
  return claim === undefined || isContradicted ? fields : others;
}

/** Lets flags such as `found` and `committed` override what an `ok` event seems to say. */
function withFlagsApplied(written: Fields): Fields {
  const { found, ...rest } = renamed(written, FOUND);
  const saysFound = READS.includes(written.f) && typeof found === 'boolean';
  // A read that found nothing has no value, although Go writes 0 or "".
  const fields = saysFound ? { ...rest, value: found ? (rest.value ?? null) : null } : written;
  const { claim, others } = splitFlags(fields);
  if (claim === undefined) return fields;
  const foundNothing = saysFound && !found && claim === 'unsuccessful' && !isError(fields.error);
  return withOutcome({ value: null, ...others }, foundNothing ? 'successful' : claim);
}

function withOutcome(fields: Fields, claim: Claim): Fields {
  const { f } = fields;
  const error = isError(fields.error) ? fields.error : undefined;
  if (claim === 'successful') return fields;
  if (claim === 'unsuccessful' && error === undefined) {
    if (REFUSED_IF_FALSE.includes(f)) return { ...fields, value: false };
    // In Go, `ok` is also false if nothing is there. The checkers know this error as ambiguous.
    if (MAY_FIND_NOTHING.includes(f)) return { ...fields, type: 'fail', error: claim };
  }
  // Only a transaction repeats its steps. Any other value may be a placeholder for the result.
  const value = Array.isArray(fields.value) ? fields.value : null;
  return { ...fields, type: outcomeOf(f, claim, error), value };
}

/** Converts a date such as 2026-01-31T12:00:00.000000001Z to nanoseconds since 1970, or undefined if invalid. */
export function nanosecondsOf(date: string): number | undefined {
  const digits = nanosecondDigits(date);
  return digits === undefined ? undefined : exactNumber(digits);
}

/** The same as `nanosecondsOf`, as text. */
export function nanosecondDigits(date: string): string | undefined {
  const [, day, clock, fraction = '', zone = 'Z'] = DATE.exec(date) ?? [];
  const ms = day === undefined ? NaN : Date.parse(`${day}T${clock}${zone}`);
  return ms > 0 ? `${ms / 1000}${fraction.padEnd(9, '0')}` : undefined;
}

/** Whether a time that has been accepted names its zone. Undefined unless it is written as a date. */
export function hasZone(time: unknown): boolean | undefined {
  if (typeof time !== 'string' || time[4] !== '-') return undefined;
  return ZONE.test(time);
}

/** The cause and remedy if a record is not an event, but holds the whole history in one of its fields. */
export function wrapperProblem(fields: Fields): readonly [message: string, hint: string] | undefined {
  if ((fields.type ?? fields.process ?? fields.f) !== undefined) return undefined;
  const isHistory = (list: unknown): boolean => Array.isArray(list) && isRecord(list[0]) && !isNumber(list[0]);
  const name = Object.keys(fields).find((field) => field !== 'value' && isHistory(fields[field]));
  if (name === undefined) return undefined;
  const hint = `Pass only that list. In JSON, jq '.[${JSON.stringify(name)}]' extracts it.`;
  return [`this is not an event, but its field ${name} has a list of records`, hint];
}

type Names = Readonly<Record<string, readonly string[]>>;

/** For each table of names, the fields that it was last used for. The records of a file have few kinds of them. */
const RECENT = new WeakMap<Names, { readonly written: readonly string[]; readonly usual: readonly string[] }[]>();
const MAX_RECENT = 32;

/** Gives each missing name in `names` to the first field that has one of its spellings, whatever the case. */
export function renamed(fields: Fields, names: Names): Fields {
  const all = Object.keys(fields);
  const written = Object.values(fields).includes(undefined) ? all.filter((name) => fields[name] !== undefined) : all;
  const usual = cachedUsualNames(written, names);
  if (areSame(usual, all)) return fields;
  const result: Record<string, unknown> = {};
  for (let n = 0; n < usual.length; n++) result[usual[n] as string] = fields[written[n] as string];
  return result;
}

function cachedUsualNames(written: readonly string[], names: Names): readonly string[] {
  if (!RECENT.has(names)) RECENT.set(names, []);
  const recent = RECENT.get(names) ?? [];
  const known = recent.find((entry) => areSame(entry.written, written));
  if (known !== undefined) return known.usual;
  const usual = usualNames(written, names);
  if (recent.unshift({ written, usual }) > MAX_RECENT) recent.pop();
  return usual;
}

const areSame = (a: readonly string[], b: readonly string[]): boolean =>
  a.length === b.length && a.every((name, n) => name === b[n]);

function usualNames(written: readonly string[], names: Names): readonly string[] {
  // To assign to __proto__ would not make a field.
  const usual = written.map((name) => (name === '__proto__' ? 'proto' : name));
  const bare = written.map((name) => (Object.hasOwn(names, name) ? '' : bareName(name)));
  for (const [name, others] of Object.entries(names)) {
    if (written.includes(name)) continue;
    const synonym = others.find((other) => bare.includes(other));
    if (synonym !== undefined) usual[bare.indexOf(synonym)] = name;
  }
  return usual;
}

/** Whether the first record of a history is a whole operation, or one of Porcupine's events. */
export function isOperationRecord(record: Fields): boolean {
  const { start, type, process, kind, id } = renamed(record, { ...NAMES, ...TIME_NAMES, kind: ['kind'], id: ['id'] });
  if (typeCalled(type) === 'invoke' || String(process).startsWith('nemesis')) return false;
  return start !== undefined || (typeof kind === 'boolean' && id !== undefined);
}

/** Takes the colons off the keywords of an event that was converted from EDN to JSON. */
export function withoutColons(fields: Fields): Fields {
  const isConverted = fields.type === undefined ? Object.keys(fields).some(isKeyword) : isKeyword(fields.type);
  return isConverted || isKeyword(fields.f) || isKeyword(fields.process) ? (plain(fields) as Fields) : fields;
}

const isKeyword = (text: unknown): text is string => typeof text === 'string' && KEYWORD.test(text);

function plain(data: unknown): unknown {
  if (isKeyword(data)) return data.slice(1);
  if (Array.isArray(data)) return data.map(plain);
  if (!isRecord(data) || isNumber(data)) return data;
  return Object.fromEntries(Object.entries(data).map(([name, value]) => [plain(name), plain(value)]));
}
