/** Finds the fields in which two masked states differ, and shows their values. */
import { clip, plural } from '../../runner/index.js';
import { jsonOf } from '../../src/history/json.js';
import { showDiffering } from '../proof/differences.js';
import { alignedWith, NAMES } from './counterparts.js';
import { addTo, fieldOf, isInside, isList, isObject, pathTo, VARIES } from './variation.js';

const CELL_LENGTH = 60;

/** By path, all values that a state has there. They are several if the path leads through a list. */
export function columnsOf(state: unknown): ReadonlyMap<string, readonly unknown[]> {
  const columns = new Map<string, unknown[]>();
  const visit = (value: unknown, path: string): void => {
    addTo(columns, path, value);
    if (isList(value)) for (const item of value) visit(item, `${path}[]`);
    if (isObject(value)) for (const [name, part] of Object.entries(value)) visit(part, pathTo(name, path));
  };
  visit(state, '');
  return columns;
}

/** Of a list, this tells only the length, and of an object only that it is there. */
function textOf(value: unknown): string {
  if (isList(value)) return `[${value.length}]`;
  return isObject(value) ? '{}' : jsonOf(value);
}

/** By path, a text for what a state has there. */
export function outlineOf(state: unknown): ReadonlyMap<string, string> {
  return new Map([...columnsOf(state)].map(([path, values]) => [path, values.map(textOf).sort().join()]));
}

/** The outermost paths at which two states differ. Each item of a list is compared with its closest counterpart. */
export function differingFields(a: unknown, b: unknown): readonly string[] {
  const found = new Set<string>();
  const visit = (left: unknown, right: unknown, path: string): void => {
    if (textOf(left) !== textOf(right)) found.add(path);
    else if (isList(left) && isList(right)) for (const [i, item] of left.entries()) visit(item, right[i], `${path}[]`);
    else if (isObject(left) && isObject(right)) {
      for (const name of new Set([...Object.keys(left), ...Object.keys(right)]))
        visit(fieldOf(left, name), fieldOf(right, name), pathTo(name, path));
    }
  };
  visit(a, alignedWith(a, b), '');
  // The order of the fields must not depend on the items in which they differ.
  const paths = [...new Set([...columnsOf(a).keys(), ...columnsOf(b).keys()])].filter((path) => found.has(path));
  return paths.filter((path) => !paths.some((outer) => isInside(path, outer)));
}

/** What each of these states has at a path. A long value keeps what sets it apart. */
export function cellsOf(states: readonly unknown[], path: string): readonly string[] {
  const aligned = states.map((state) => alignedWith(states[0], state));
  const byItem = cellsByItem(aligned, path);
  if (byItem !== undefined) return byItem;
  const outlines = aligned.map((state) => outlineOf(state).get(path));
  const hasOnlyMoved = (state: unknown, i: number): boolean =>
    outlines[i] === outlines[0] && differingFields(aligned[0], state).includes(path);
  // A value that has only moved to another item is shown with the rest of that item.
  const shown = aligned.some(hasOnlyMoved) ? path.slice(0, path.indexOf('[]')) : path;
  const values = aligned.map((state) => {
    const column = columnsOf(state).get(shown);
    return shown.includes('[]') ? column : column?.[0];
  });
  const isOutlineEnough = shown === path && new Set(outlines).size > 1;
  return values.map((value) => {
    if (isOutlineEnough && isList(value) && value.some(isObject)) return clip(itemWords(value), CELL_LENGTH);
    return wordsOfValue(value, values);
  });
}

/** Such as `1005, 1005 (equal)`. */
export function cellOfEqualities(values: readonly unknown[]): string {
  if (values.length === 0) return 'not set';
  const texts = values.map(jsonOf);
  const { size } = new Set(texts);
  const list = clip(texts.join(', '), CELL_LENGTH);
  if (texts.length === 1) return list;
  if (size === texts.length) return `${list} (distinct)`;
  return size === 1 ? `${list} (equal)` : `${list} (${size} distinct of ${texts.length})`;
}

function wordsOfValue(value: unknown, others: readonly unknown[]): string {
  if (value === undefined || value === null) return 'not set';
  return value === VARIES ? 'set' : showDiffering(value, others, CELL_LENGTH);
}

/** Such as `"cook": false, "wash": true`, for the items that differ. Undefined unless a field tells them apart. */
function cellsByItem(states: readonly unknown[], path: string): readonly string[] | undefined {
  const [, ofItems, field] = /^(.*\[\])\.(.+)$/.exec(path) ?? [];
  if (ofItems === undefined || field === undefined) return undefined;
  const lists = states.map((state) => columnsOf(state).get(ofItems) ?? []);
  const key = keyOf(lists, field);
  if (key === undefined || lists.every(({ length }) => length < 2)) return undefined;
  const prefix = NAMES.includes(key) ? '' : `${key} `;
  const entryOf = (item: unknown) => [prefix + jsonOf(partOf(item, key)), columnsOf(item).get(field)?.[0]] as const;
  const rows = lists.map((items) => new Map(items.map(entryOf)));
  const valuesOf = (label: string): readonly unknown[] => rows.map((row) => row.get(label));
  const differs = (label: string): boolean => new Set(valuesOf(label).map(jsonOf)).size > 1;
  const labels = [...new Set(rows.flatMap((row) => [...row.keys()]))].filter(differs).sort();
  if (labels.length === 0) return undefined;
  return rows.map((row) => {
    const present = labels.filter((label) => row.has(label));
    const entries = present.map((label) => `${label}: ${wordsOfValue(row.get(label), valuesOf(label))}`);
    return entries.length === 0 ? 'not set' : clip(entries.join(', '), 2 * CELL_LENGTH);
  });
}

/** A field other than `except` that tells the items of each list apart. Unless it is a name, the lists agree in it. */
function keyOf(lists: readonly (readonly unknown[])[], except: string): string | undefined {
  const columnsAt = (name: string) => lists.map((items) => items.map((item) => partOf(item, name)));
  const isLabel = (value: unknown): boolean => typeof value === 'number' || isName(value);
  const isShort = (value: unknown): boolean => jsonOf(value).length <= CELL_LENGTH / 2;
  const tellsApart = (name: string): boolean =>
    columnsAt(name).every((all) => all.every(isLabel) && all.every(isShort) && new Set(all).size === all.length);
  const isAgreed = (name: string): boolean =>
    new Set(columnsAt(name).map((values) => values.map(jsonOf).sort().join())).size === 1;
  const first = lists.flat().find(isObject) ?? {};
  return [...NAMES, ...Object.keys(first).filter(isAgreed)].find((name) => name !== except && tellsApart(name));
}

function partOf(item: unknown, name: string): unknown {
  return isObject(item) ? fieldOf(item, name) : undefined;
}

function isName(value: unknown): boolean {
  return typeof value === 'string' && value !== VARIES && value !== '';
}

/** Such as `2 items: "alice", "alice"`. */
function itemWords(items: readonly unknown[]): string {
  const names = NAMES.map((name) => items.map((item) => partOf(item, name))).find((values) => values.every(isName));
  const count = plural(items.length, 'item');
  return names === undefined ? count : `${count}: ${names.map(jsonOf).join(', ')}`;
}
