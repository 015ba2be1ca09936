/** Fields within records, however deeply they are nested. */
import { isNumber } from '../../../src/history/exact-number.js';
import { isRecord } from '../../../src/history/is-record.js';
import { parseJson } from '../../../src/history/json.js';
import { locateJsonError } from '../../../runner/formats/json-error.js';

export type Path = readonly string[];

const MAX_DEPTH = 4;
const MAX_PATHS = 200;

export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return isRecord(value) && !isNumber(value);
}

/** The fields of an envelope: an object, the JSON text of one, or a list of objects, as a query returns it. */
export function opened(value: unknown): Readonly<Record<string, unknown>> | undefined {
  if (isObject(value)) return value;
  if (Array.isArray(value)) return isObject(value[0]) ? { 0: value[0] } : undefined;
  const isJson = typeof value === 'string' && value.startsWith('{') && locateJsonError(value) === undefined;
  return isJson ? opened(parseJson(value)) : undefined;
}

/** The paths of the fields that any of the records has. An object comes before its own fields. */
export function pathsIn(records: readonly unknown[]): readonly Path[] {
  const paths = new Map<string, Path>();
  const visit = (value: unknown, parent: Path): void => {
    const fields = opened(value);
    if (fields === undefined || parent.length === MAX_DEPTH) return;
    for (const name of Object.keys(fields)) {
      if (paths.size === MAX_PATHS) return;
      const path = [...parent, name];
      paths.set(path.join('\0'), path);
      visit(fields[name], path);
    }
  };
  for (const record of records) visit(record, []);
  return [...paths.values()];
}

export function valueAt(record: unknown, path: Path): unknown {
  return path.reduce((value, name) => {
    const fields = opened(value) ?? {};
    return Object.hasOwn(fields, name) ? fields[name] : undefined;
  }, record);
}

/** The words of a path in lower case: `output client id` for `Output.clientId`. */
export function wordsOf(path: Path): string {
  const spaced = path.join(' ').replace(/([a-z])([A-Z])/g, '$1 $2');
  return spaced
    .replace(/[\W_]+/g, ' ')
    .toLowerCase()
    .trim();
}

/** Words that suggest that a field holds an answer, or an argument. They never decide how a record is read. */
export const ANSWER_WORDS =
  /\b(out(put)?|res(ult|p|ponse)?|reply|ret(val|urned)?|got|answer|observed|seen|read|actual)\b/;
export const ARGUMENT_WORDS = /\b(in(put)?|arg(s|ument)?|sent|written|wrote|val(ue)?|v|data|payload|body|amount)\b/;

/** JavaScript that gets a field of `record`. The `examples` show which fields on its path are JSON text. */
export function accessorOf(path: Path, examples: readonly unknown[]): string {
  return path.reduce((outer, name, depth) => {
    const holders = examples.map((record) => valueAt(record, path.slice(0, depth)));
    const isText = holders.some((holder) => typeof holder === 'string' && opened(holder) !== undefined);
    const object = isText ? `JSON.parse(${outer} || 'null')` : outer;
    if (/^[A-Za-z_$][\w$]*$/.test(name)) return `${object}${depth === 0 ? '.' : '?.'}${name}`;
    return `${object}${depth === 0 ? '' : '?.'}[${JSON.stringify(name)}]`;
  }, 'record');
}
