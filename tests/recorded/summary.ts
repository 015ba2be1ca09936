/** Shortens plans and texts, so that a recorded file can be read and still notices every change. */
import { createHash } from 'node:crypto';
import { isRecord } from '../../src/history/is-record.js';

interface Named {
  readonly name: string;
}

const MAX_VALUE_LENGTH = 200;
/** These lines of `faultline plan` only repeat the plan's fields. */
const ABOUT_FAMILIES = /\(priority \d|^If time is left|^Rounds that/;

export function digest(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 12);
}

/** One line for each field, in alphabetical order. */
export function fieldLines(fields: object): readonly string[] {
  return Object.entries(sorted(fields)).map(([name, value]) => `${name}: ${valueText(value)}`);
}

/** The order of keys means nothing in a plan. */
function sorted<T>(value: T): T {
  if (Array.isArray(value)) return value.map(sorted) as T;
  if (!isRecord(value)) return value;
  const names = Object.keys(value).sort();
  return Object.fromEntries(names.map((name) => [name, sorted(value[name])])) as T;
}

function valueText(value: unknown): string {
  if (typeof value === 'string') return value;
  const json = JSON.stringify(value);
  if (json.length <= MAX_VALUE_LENGTH) return json;
  return `${outline(value as object)} (${digest(json)})`;
}

function outline(value: object): string {
  if (!Array.isArray(value)) return `an object of ${Object.keys(value).length}`;
  const names = value.flatMap((item: Partial<Named>) => item.name ?? []);
  return names.length === value.length ? names.join(' ') : `a list of ${value.length}`;
}

/** Keeps the sentences and headings of `faultline plan`. Its first line is the command, and its lists are indented. */
export function shortText(text: string): readonly string[] {
  const [, ...lines] = text.split('\n');
  return lines.filter((line) => /^\S/.test(line) && !ABOUT_FAMILIES.test(line)).map((line) => `  ${line}`);
}
