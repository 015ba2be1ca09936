/** Finds the records that say two different things about one field. */
import { shorten } from '../../src/history/call-text.js';
import { canonical } from '../../src/history/canonical.js';
import { jsonOf, repeatedFieldIn } from '../../src/history/json.js';
import type { ProcessId } from '../../src/history/op.js';
import { mayBeClient } from '../../src/history/table/index.js';
import { READS } from './broker-fields.js';
import { ARGUMENT_NAMES, bareName, NAMES, RESULT_NAMES, THREAD_NAMES, TIME_NAMES, type Fields } from './fields.js';
import { formatError, Places, type Place } from './import/text-error.js';

/** The lists of names that mean the same, by each of their names. */
type Synonyms = ReadonlyMap<string, readonly string[]>;

/** What a reader has made of an event or a whole operation. */
interface Read {
  readonly type: keyof typeof SYNONYMS;
  readonly f?: string;
  readonly process?: ProcessId | undefined;
  /** The names of the fields that it has not read. */
  readonly ignored?: readonly string[] | undefined;
}

const synonymsOf = (...groups: readonly (readonly string[])[]): Synonyms =>
  new Map(groups.flatMap((group) => group.map((name) => [name, group])));

/** A thread may run several processes in turn, and a `method` or `command` may say how an operation was sent. */
const COMMON = [
  NAMES.process.filter((name) => !THREAD_NAMES.includes(name)),
  ['f', 'op', 'operation', 'fn', 'function'],
  NAMES.key,
  NAMES.error,
];
const OF_CALL = [...COMMON, ARGUMENT_NAMES, TIME_NAMES.start, TIME_NAMES.end];
const SYNONYMS = {
  operation: synonymsOf(...OF_CALL, RESULT_NAMES),
  'unsuccessful operation': synonymsOf(...OF_CALL),
  invoke: synonymsOf(...COMMON, ARGUMENT_NAMES),
  ok: synonymsOf(...COMMON, RESULT_NAMES),
  fail: synonymsOf(...COMMON),
  info: synonymsOf(...COMMON),
};
/** The value of any other completion may repeat the argument. */
const OF_ANSWERED_READ = synonymsOf(...COMMON, [...RESULT_NAMES, 'value', 'val', 'v']);
const ANSWERING = [...READS, 'dequeue', 'pop', 'extract-min'];
const HINT = 'Remove one of them.';
const SYNONYM_HINT = 'Both names mean the same. Remove or rename one of them, or choose one with --map.';

/**
 * Throws FaultlineError `history-format` (usage) if an object in a JSON text has different values for one name. `data`
 * is the parsed text, which has only one of them, and `begins` is where the text stands in its file.
 */
export function assertNoRepeatedName(text: string, data: unknown, source: string, begins: Required<Place>): void {
  const repeated = repeatedFieldIn(text, data);
  if (repeated === undefined) return;
  const place = new Places(text, begins).of(repeated.offset);
  throw formatError(source, place, `an object has two values for the field ${shorten(repeated.name, 60)}`, HINT);
}

/** The cause and remedy if a field of a client's record was not read, and contradicts one with the same meaning. */
export function synonymProblemIn(written: Fields, read: Read): readonly [message: string, hint: string] | undefined {
  if (read.ignored === undefined || !mayBeClient(read.process ?? 0)) return undefined;
  const synonyms = read.type === 'ok' && ANSWERING.includes(read.f) ? OF_ANSWERED_READ : SYNONYMS[read.type];
  for (const name of read.ignored) {
    const group = synonyms.get(bareName(name));
    const value = written[name] ?? null;
    if (group === undefined || value === null) continue;
    const differs = ([other, field]: [string, unknown]): boolean =>
      field !== undefined && group.includes(bareName(other)) && canonical(field) !== canonical(value);
    const [other, field] = Object.entries(written).find(differs) ?? [];
    if (other !== undefined) return [`${other} is ${shown(field)}, but ${name} is ${shown(value)}`, SYNONYM_HINT];
  }
  return undefined;
}

const shown = (value: unknown): string => shorten(jsonOf(value), 60);
