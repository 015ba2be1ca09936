/** What all readers know about the names of an event's fields. */
import { isNumber } from '../../src/history/exact-number.js';
import { isRecord } from '../../src/history/is-record.js';

export type Fields = Readonly<Record<string, unknown>>;

/** The fields that are read, but that a table has no column for. */
export const MARKS: readonly string[] = ['final', 'final?', 'routed', 'readOnly'];
const KAFKA_FIELDS: readonly string[] = ['seek-to-beginning?', 'rebalance-log'];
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
  ...KAFKA_FIELDS,
]);

/** What people call the fields, as `bareName` spells it. The first that an event has counts. */
export const NAMES = {
  index: ['index'],
  time: ['time'],
  type: ['type', 'status', 'outcome'],
  process: ['process', 'processid', 'client', 'clientid', 'thread', 'threadid', 'worker', 'session'],
  f: ['f', 'op', 'operation', 'fn', 'function', 'method', 'command'],
  key: ['key', 'k'],
  node: ['node'],
  error: ['error', 'err'],
} as const;
export const ARGUMENT_NAMES = ['value', 'val', 'v', 'input', 'argument', 'arg', 'args'] as const;
export const RESULT_NAMES = ['result', 'output', 'response'] as const;
/** The times of a record that is a whole operation. */
export const TIME_NAMES = {
  start: ['start', 'starttime', 'started', 'call', 'calltime', 'begin', 'invoked', 'invoketime'],
  end: ['end', 'endtime', 'ended', 'return', 'returntime', 'finish', 'finished', 'completed', 'completetime'],
} as const;
const ALL_NAMES = new Set<string>([...Object.values(NAMES).flat(), ...ARGUMENT_NAMES, ...RESULT_NAMES]);

/** `ClientId`, `client_id` and `:client-id` are all `clientid`. */
export const bareName = (name: string): string => name.toLowerCase().replace(/[-_ :]/g, '');

/** Whether a field that is not one of the usual may change what an event says. */
export const mayMatter = (name: string): boolean => KAFKA_FIELDS.includes(name) || ALL_NAMES.has(bareName(name));

/** The names of the fields that say something and that no checker will see, if there are any. */
export function ignoredIn(fields: Fields): readonly string[] | undefined {
  let names: string[] | undefined;
  for (const name in fields) if (!READ.has(name) && fields[name] !== null) (names ??= []).push(name);
  return names;
}

/** Gives the fields of an event their usual names. A field with another name counts only in place of a missing one. */
export function withUsualNames(fields: Fields): Fields {
  if (ignoredIn(fields) === undefined) return fields;
  const usual = renamed(fields, NAMES);
  return renamed(usual, { value: usual.type === 'ok' ? [...RESULT_NAMES, 'value', 'val', 'v'] : ARGUMENT_NAMES });
}

/** Gives each name in `names` that is missing to the first field that is called by one of its other names. */
export function renamed(fields: Fields, names: Readonly<Record<string, readonly string[]>>): Fields {
  const entries = Object.entries(fields).filter(([, field]) => field !== undefined);
  const bare = entries.map(([name]) => (Object.hasOwn(names, name) ? '' : bareName(name)));
  for (const [name, others] of Object.entries(names)) {
    const found = fields[name] !== undefined ? undefined : others.find((other) => bare.includes(other));
    if (found !== undefined) (entries[bare.indexOf(found)] as [string, unknown])[0] = name;
  }
  return Object.fromEntries(entries);
}

/** Whether the first record of a history is a whole operation, or one of Porcupine's events. */
export function isOperationRecord(record: Fields): boolean {
  const { start, type, process, kind, id } = renamed(record, { ...NAMES, ...TIME_NAMES, kind: ['kind'], id: ['id'] });
  if (type === 'invoke' || String(process).startsWith('nemesis')) return false;
  return start !== undefined || (typeof kind === 'boolean' && id !== undefined);
}

/** Takes the colons off the keywords of an event that was converted from EDN to JSON. */
export function withoutColons(fields: Fields): Fields {
  const isConverted = fields.type === undefined ? Object.keys(fields).some(isKeyword) : isKeyword(fields.type);
  return isConverted || isKeyword(fields.f) || isKeyword(fields.process) ? (plain(fields) as Fields) : fields;
}

const isKeyword = (text: unknown): text is string => typeof text === 'string' && /^:[^\s:]/.test(text);

function plain(data: unknown): unknown {
  if (isKeyword(data)) return data.slice(1);
  if (Array.isArray(data)) return data.map(plain);
  if (!isRecord(data) || isNumber(data)) return data;
  return Object.fromEntries(Object.entries(data).map(([name, value]) => [plain(name), plain(value)]));
}
