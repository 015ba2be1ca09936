/** Finds the fields in which two masked states differ, and shows their values. */
import { clip, plural } from '../../runner/index.js';
import { jsonOf } from '../../src/history/json.js';
import { showDiffering } from '../proof/differences.js';
import { fieldOf, isInside, isList, isObject, pathTo, VARIES } from './variation.js';

const CELL_LENGTH = 60;
/** The fields by which a reader recognizes the items of a list. */
const NAMES = ['name', 'login', 'username', 'title', 'label', 'key', 'body', 'text'];

/** By path, all values that a state has there. They are several if the path leads through a list. */
function columnsOf(state: unknown): ReadonlyMap<string, readonly unknown[]> {
  const columns = new Map<string, unknown[]>();
  const visit = (value: unknown, path: string): void => {
    const column = columns.get(path) ?? [];
    column.push(value);
    columns.set(path, column);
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

/** The outermost paths at which two states differ. That is the whole state if only their arrangement does. */
export function differingFields(a: unknown, b: unknown): readonly string[] {
  if (jsonOf(a) === jsonOf(b)) return [];
  const [left, right] = [outlineOf(a), outlineOf(b)];
  const fields: string[] = [];
  // An outline has each path before those inside it.
  for (const path of new Set([...left.keys(), ...right.keys()])) {
    if (left.get(path) !== right.get(path) && !fields.some((outer) => isInside(path, outer))) fields.push(path);
  }
  return fields.length === 0 ? [''] : fields;
}

/** What each of these states has at a path. A long value keeps what sets it apart. */
export function cellsOf(states: readonly unknown[], path: string): readonly string[] {
  const values = states.map((state) => {
    const column = columnsOf(state).get(path);
    return path.includes('[]') ? column : column?.[0];
  });
  const isOutlineEnough = new Set(states.map((state) => outlineOf(state).get(path))).size > 1;
  return values.map((value) => {
    if (value === undefined || value === null) return 'not set';
    if (value === VARIES) return 'set';
    if (isOutlineEnough && isList(value) && value.some(isObject)) return clip(itemWords(value), CELL_LENGTH);
    return showDiffering(value, values, CELL_LENGTH);
  });
}

/** Such as `2 items: "alice", "alice"`. */
function itemWords(items: readonly unknown[]): string {
  const valuesOf = (name: string): readonly unknown[] => items.map((item) => isObject(item) && fieldOf(item, name));
  const isTelling = (value: unknown): boolean => typeof value === 'string' && value !== VARIES && value !== '';
  const names = NAMES.map(valuesOf).find((values) => values.every(isTelling));
  const count = plural(items.length, 'item');
  return names === undefined ? count : `${count}: ${names.map(jsonOf).join(', ')}`;
}
