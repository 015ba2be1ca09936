import { isNumber } from '../history/exact-number.js';

export type Leaf = string | number;
/** It gets the name of the value's field, and that of the field around it. */
type Change<Value> = (value: Value, name: string, parent: string) => Value;
type Rename = (name: string) => string;

/**
 * Applies `change` to the strings and numbers in JSON data, and `rename` to the names of its fields. The items of a
 * list get the name of that list. Every part in which nothing changes remains the same object.
 */
export function mapData(data: unknown, change: Change<Leaf>, rename: Rename = String): unknown {
  const mapped = (value: unknown, name: string, parent: string): unknown => {
    if (typeof value === 'string' || typeof value === 'number') return change(value, name, parent);
    if (typeof value !== 'object' || value === null || isNumber(value)) return value;
    if (Array.isArray(value)) {
      const items = value.map((item) => mapped(item, name, parent));
      return items.every((item, i) => Object.is(item, value[i])) ? value : items;
    }
    const fields = Object.entries(value as Record<string, unknown>);
    let isSame = true;
    for (const field of fields) {
      const [key, part] = field;
      field[0] = rename(key);
      field[1] = mapped(part, key, name);
      isSame &&= field[0] === key && Object.is(field[1], part);
    }
    return isSame ? value : Object.fromEntries(fields);
  };
  return mapped(data, '', '');
}

/** Like `mapData`, for the strings alone. */
export function mapStrings<T>(data: T, change: Change<string>, rename?: Rename): T {
  if (typeof data !== 'string' && (typeof data !== 'object' || data === null)) return data;
  return mapData(
    data,
    (leaf, name, parent) => (typeof leaf === 'string' ? change(leaf, name, parent) : leaf),
    rename,
  ) as T;
}

/** The strings and numbers in JSON data, each as text and with the name of its field. */
export function leavesOf(data: unknown): (readonly [name: string, text: string, parent: string])[] {
  const leaves: (readonly [string, string, string])[] = [];
  mapData(data, (leaf, name, parent) => {
    leaves.push([name, String(leaf), parent]);
    return leaf;
  });
  return leaves;
}
