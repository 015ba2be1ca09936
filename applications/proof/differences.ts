/** Shortens a value for a proof. A reader must see where it differs from the values that it is compared with. */
import { clip, plural } from '../../runner/index.js';
import { isNumber } from '../../src/history/exact-number.js';
import { isRecord } from '../../src/history/is-record.js';
import { jsonOf } from '../../src/history/json.js';

/** The shares of a shortened text for the part around its first difference, and for what leads up to that. */
const DIFFERENCE_SHARE = 0.5;
const LEAD_SHARE = 0.2;
/** A string inside a shortened value gets this share of the length. */
const STRING_SHARE = 0.5;
/** A value keeps at least this share of the length beside a note. */
const VALUE_SHARE = 0.5;
/** In a longer list, the items that have changed tell more than a field of every item. */
const FEW_ITEMS = 5;

/**
 * Formats a value as JSON of about `length` characters at most. A longer one loses what it shares with all `others`.
 * If it must also lose its middle, the length of its list of objects follows.
 */
export function showDiffering(value: unknown, others: readonly unknown[], length: number): string {
  const whole = jsonOf(value);
  if (whole.length <= length) return whole;
  const different = others.filter((other) => jsonOf(other) !== whole);
  // The latest items of a list are usually at its end.
  if (different.length === 0) return cutWithNote(whole, value, length);
  const pruned = differences(value, different, length);
  if (pruned.length <= length) return pruned;
  const shortest = differences(value, different, length * STRING_SHARE);
  return shortest.length <= length ? shortest : cutWithNote(shortest, value, length);
}

function cutWithNote(text: string, value: unknown, length: number): string {
  const note = noteOnList(value);
  return withoutMiddle(text, Math.max(length - note.length, Math.floor(length * VALUE_SHARE))) + note;
}

/** Without its middle, a list of objects looks like a single one: the start of the first, the end of the last. */
function noteOnList(value: unknown): string {
  const [longest] = listsOfObjectsIn(value).sort((a, b) => jsonOf(b.items).length - jsonOf(a.items).length);
  if (longest === undefined) return '';
  const count = plural(longest.items.length, 'item');
  return longest.name === undefined ? ` (${count})` : ` (${count} in ${longest.name})`;
}

interface NamedList {
  /** That of its field, unless the list is the whole value. */
  readonly name: string | undefined;
  readonly items: readonly unknown[];
}

/** The outermost lists that have several objects. */
function listsOfObjectsIn(value: unknown, name?: string): NamedList[] {
  if (Array.isArray(value)) return value.filter(isObject).length > 1 ? [{ name, items: value }] : [];
  return isObject(value) ? Object.entries(value).flatMap(([field, part]) => listsOfObjectsIn(part, field)) : [];
}

/** Cuts a text to `length` characters, and keeps the place where it first differs from one of the `others`. */
export function clipDiffering(text: string, others: readonly string[], length: number): string {
  if (text.length <= length) return text;
  const firsts = others.filter((other) => other !== text).map((other) => sharedStart(text, other));
  const first = firsts.length === 0 ? 0 : Math.min(...firsts);
  if (first < length * (1 - LEAD_SHARE)) return clip(text, length);
  const end = clip(text.slice(first - Math.floor(length * LEAD_SHARE)), Math.floor(length * DIFFERENCE_SHARE));
  return clip(text, length - end.length) + end;
}

/** Leaves out whole fields of a decoded form, from its end, but none in which it differs from one of the `others`. */
export function clipForm(form: string, others: readonly string[], length: number): string {
  const fields = form.split('&');
  const otherForms = others.map((other) => other.split('&'));
  const kept: (string | undefined)[] = [...fields];
  const shown = (): string => withGaps(kept, () => '…').join('&');
  for (const [i, field] of [...fields.entries()].slice(1).reverse()) {
    if (shown().length <= length) break;
    if (otherForms.every((other) => other.includes(field))) kept[i] = undefined;
  }
  const fieldLength = Math.floor(length * (1 - LEAD_SHARE));
  const clipped = (field: string, i: number): string =>
    clipDiffering(
      field,
      otherForms.flatMap((other) => other[i] ?? []),
      fieldLength,
    );
  return withGaps(
    kept.map((field, i) => field && clipped(field, i)),
    () => '…',
  ).join('&');
}

/** Cuts a text to `length` characters, and keeps both its ends. */
export function withoutMiddle(text: string, length: number): string {
  if (text.length <= length) return text;
  const half = Math.floor(length / 2);
  return `${text.slice(0, half)}…${text.slice(text.length - (length - half - 1))}`;
}

/** A value as it would be if it had everything that is expected. Its further fields stay as they are. */
export function overlaid(value: unknown, expected: unknown): unknown {
  if (Array.isArray(value) && Array.isArray(expected)) return expected.map((item, i) => overlaid(value[i], item));
  if (!isObject(value) || !isObject(expected)) return expected;
  const fields = Object.entries(expected).map(([name, part]) => [name, overlaid(value[name], part)] as const);
  return { ...value, ...Object.fromEntries(fields) };
}

/** An object without the innermost fields that have these names. Compared with it, those fields differ. */
export function withoutFields(value: unknown, names: ReadonlySet<string>): unknown {
  if (Array.isArray(value) && value.length <= FEW_ITEMS) return value.map((item) => withoutFields(item, names));
  if (!isObject(value)) return value;
  const fields = Object.entries(value).flatMap(([name, part]) => {
    const rest = withoutFields(part, names);
    return names.has(name) && jsonOf(rest) === jsonOf(part) ? [] : [[name, rest] as const];
  });
  return Object.fromEntries(fields);
}

function differences(value: unknown, others: readonly unknown[], length: number): string {
  if (typeof value === 'string') return clipDiffering(jsonOf(value), others.map(jsonOf), Math.floor(length));
  const lists = others.filter((other) => Array.isArray(other));
  if (Array.isArray(value) && lists.length > 0) return `[${differingItems(value, lists, length).join(',')}]`;
  const objects = others.filter(isObject);
  if (isObject(value) && objects.length > 0) return `{${differingFields(value, objects, length).join(',')}}`;
  return jsonOf(value);
}

type Fields = Readonly<Record<string, unknown>>;

function isObject(value: unknown): value is Fields {
  return isRecord(value) && !isNumber(value);
}

function differingFields(object: Fields, others: readonly Fields[], length: number): readonly string[] {
  const fields = Object.entries(object).map(([name, part]) => {
    const json = jsonOf(part);
    const counterparts = others.map((other) => other[name]).filter((one) => one === undefined || jsonOf(one) !== json);
    return counterparts.length === 0 ? undefined : `${jsonOf(name)}:${partOf(part, counterparts, length)}`;
  });
  return withGaps(fields, () => '…');
}

/** Lists of the same length are compared item by item. Otherwise, an item differs if the other list lacks it. */
function differingItems(list: readonly unknown[], others: readonly (readonly unknown[])[], length: number) {
  const comparisons = others.map((other) => counterpartsIn(other, list));
  const items = list.map((item, i) => {
    const counterparts = comparisons.flatMap((comparison) => (comparison.has(i) ? [comparison.get(i)] : []));
    return counterparts.length === 0 ? undefined : partOf(item, counterparts, length);
  });
  return withGaps(items, (count) => `…${plural(count, 'item')}`);
}

/** The positions at which `list` differs from `other`, each with the item that `other` has instead, if any. */
function counterpartsIn(other: readonly unknown[], list: readonly unknown[]): ReadonlyMap<number, unknown> {
  const unmatched = other.map(jsonOf);
  const counterparts = new Map<number, unknown>();
  for (const [i, json] of list.map(jsonOf).entries()) {
    if (other.length === list.length) {
      if (json !== unmatched[i]) counterparts.set(i, other[i]);
    } else if (unmatched.includes(json)) unmatched.splice(unmatched.indexOf(json), 1);
    else counterparts.set(i, undefined);
  }
  return counterparts;
}

/** A short part is easier to recognize if it stays whole. */
function partOf(part: unknown, counterparts: readonly unknown[], length: number): string {
  const whole = jsonOf(part);
  const limit = length * STRING_SHARE;
  if (whole.length <= limit) return whole;
  return differences(part, counterparts, typeof part === 'string' ? limit : length);
}

/** Replaces each run of omitted parts by one gap. */
function withGaps(parts: readonly (string | undefined)[], gapOf: (count: number) => string): readonly string[] {
  const shown: string[] = [];
  let omitted = 0;
  for (const part of parts) {
    if (part !== undefined && omitted > 0) shown.push(gapOf(omitted));
    if (part !== undefined) shown.push(part);
    omitted = part === undefined ? omitted + 1 : 0;
  }
  return omitted > 0 ? [...shown, gapOf(omitted)] : shown;
}

function sharedStart(a: string, b: string): number {
  let length = 0;
  while (length < a.length && a[length] === b[length]) length++;
  return length;
}
