/** Learns which parts of a state differ even if the same calls are made one at a time, and leaves them out. */
import { andList } from '../../runner/index.js';
import { isNumber } from '../../src/history/exact-number.js';
import { isRecord } from '../../src/history/is-record.js';
import { jsonOf } from '../../src/history/json.js';
import { ROUND_ID } from '../../src/secrets/possible-tokens.js';

/** Stands for a value of which only its presence is compared. */
export const VARIES = '<varies>';

/** The date before a time is still compared, because it is often an action that moves it. */
const TIME = /(?<=\d{4}-\d\d-\d\d[T ])\d\d:\d\d(:\d\d([.,]\d+)?)?( ?(Z|UTC|[+-]\d\d:?\d\d))?/g;
const UUID = /[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/gi;
const ID_OF_ROUND = new RegExp(ROUND_ID, 'gi');
const MAX_TIMES = 3;

export type Fields = Readonly<Record<string, unknown>>;

/** By path, the values of a state that its mask replaces because they vary. */
export type Hidden = Map<string, unknown[]>;

export function isObject(value: unknown): value is Fields {
  return isRecord(value) && !isNumber(value);
}

export function isList(value: unknown): value is readonly unknown[] {
  return Array.isArray(value);
}

/** A path looks like `labels[].id`. That of the whole state is empty. */
export function pathTo(name: string, parent: string): string {
  return parent === '' ? name : `${parent}.${name}`;
}

/** Whether a path stands for all of the state, which may be a list of plain values. */
export function isWhole(path: string): boolean {
  return withoutBrackets(path) === '';
}

export function labelOf(path: string): string {
  if (path === '') return 'the result of read';
  return isWhole(path) ? 'the items of read' : path;
}

export function isInside(path: string, outer: string): boolean {
  if (outer === '') return path !== '';
  return path.startsWith(`${outer}.`) || path.startsWith(`${outer}[`);
}

export function fieldOf(object: Fields, name: string): unknown {
  return Object.hasOwn(object, name) ? object[name] : undefined;
}

export class Variation {
  /** The paths whose values vary. Whether they have a value is still compared. */
  readonly #values = new Set<string>();
  /** The paths of which nothing is compared, such as a list whose length varies. */
  readonly #wholes = new Set<string>();
  /** The paths of objects whose keys vary, as ids do. They count as lists. */
  readonly #dictionaries = new Set<string>();
  readonly #times = new Set<string>();
  readonly #uuids = new Set<string>();
  readonly #ignored: ReadonlySet<string>;
  readonly #ignoredSoFar = new Set<string>();

  /** `ignored` are the paths that the user has named. Their brackets are optional. */
  constructor(private readonly ignored: readonly string[] = []) {
    this.#ignored = new Set(ignored.map(withoutBrackets));
  }

  /** Words for the paths that are not compared, or only in part. The outer ones come first, and times last. */
  get varying(): readonly string[] {
    const wholes = [...this.#wholes];
    const depthOf = (path: string): number => path.split('.').length;
    const listed = (paths: Iterable<string>): readonly string[] =>
      [...new Set(paths)]
        .filter((path) => !wholes.some((whole) => isInside(path, whole)))
        .sort((a, b) => depthOf(a) - depthOf(b) || (a < b ? -1 : 1));
    const fields = listed([...wholes, ...this.#values, ...this.#uuids]);
    const times = listed(this.#times).filter((path) => !fields.includes(path));
    const ofTimes = times.length === 0 ? [] : [`the time in ${andList(times.map(labelOf), MAX_TIMES)}`];
    return [...fields.map(labelOf), ...ofTimes];
  }

  /** The ignored paths that no state has had. */
  get strays(): readonly string[] {
    return this.ignored.filter((path) => !this.#ignoredSoFar.has(withoutBrackets(path)));
  }

  /** Takes two states that must count as equal. From then on, they have the same mask. */
  learn(a: unknown, b: unknown): void {
    this.#learn([a], [b], '');
  }

  /**
   * The state in a canonical form: without what varies, without null fields, and with its lists sorted. The values that
   * vary are added to `hidden`.
   */
  mask(state: unknown, hidden?: Hidden): unknown {
    return this.#mask(state, '', hidden);
  }

  /** Each side has all the values that its state has at this path, which are several inside a list. */
  #learn(left: readonly unknown[], right: readonly unknown[], path: string): void {
    const areAlike = (): boolean => this.#textOf(left, path) === this.#textOf(right, path);
    if (areAlike()) return;
    if (this.#textOf(left.filter(isScalar), path) !== this.#textOf(right.filter(isScalar), path))
      this.#values.add(path);
    const leftFields = columnsOf(left.filter(isObject));
    const rightFields = columnsOf(right.filter(isObject));
    if (hasOwnKey(leftFields, rightFields) && hasOwnKey(rightFields, leftFields)) this.#dictionaries.add(path);
    if (!this.#dictionaries.has(path)) this.#learnFields(leftFields, rightFields, path);
    const itemsOf = (values: readonly unknown[]) => values.flatMap((value) => this.#itemsOf(value, path) ?? []);
    const [leftItems, rightItems] = [itemsOf(left), itemsOf(right)];
    if (leftItems.length === rightItems.length) this.#learn(leftItems, rightItems, `${path}[]`);
    if (!areAlike()) this.#wholes.add(path);
  }

  #learnFields(left: Columns, right: Columns, path: string): void {
    // If only one side has an object, the path as a whole varies.
    if (left.size === 0 || right.size === 0) return;
    for (const name of new Set([...left.keys(), ...right.keys()]))
      this.#learn(left.get(name) ?? [], right.get(name) ?? [], pathTo(name, path));
  }

  #textOf(values: readonly unknown[], path: string): string {
    const masks = values.map((value) => this.#mask(value, path)).filter((mask) => mask !== null);
    return masks.map(jsonOf).sort().join();
  }

  #mask(value: unknown, path: string, hidden?: Hidden): unknown {
    if (value === undefined || this.#isIgnored(path) || value === null || this.#wholes.has(path)) return null;
    const items = this.#itemsOf(value, path);
    if (items !== undefined) return sorted(items.map((item) => this.#mask(item, `${path}[]`, hidden)));
    if (isObject(value)) return this.#maskFields(value, path, hidden);
    const hasUuid = typeof value === 'string' && value.search(UUID) >= 0;
    if (hidden !== undefined && (hasUuid || this.#values.has(path))) addTo(hidden, path, value);
    if (this.#values.has(path)) return VARIES;
    if (typeof value !== 'string') return value;
    if (value.search(TIME) >= 0) this.#times.add(path);
    if (hasUuid) this.#uuids.add(path);
    return value.replace(TIME, '<time>').replace(UUID, '<uuid>').replace(ID_OF_ROUND, '<id>');
  }

  #maskFields(object: Fields, path: string, hidden?: Hidden): Fields {
    const fields = Object.entries(object).map(([key, value]) => {
      const name = nameOf(key);
      return [name, this.#mask(value, pathTo(name, path), hidden)] as const;
    });
    const set = fields.filter(([, value]) => value !== null);
    return Object.fromEntries(set.sort(([a], [b]) => (a < b ? -1 : 1)));
  }

  /** Undefined unless the value is a list, or counts as one. */
  #itemsOf(value: unknown, path: string): readonly unknown[] | undefined {
    if (isList(value)) return value;
    return isObject(value) && this.#dictionaries.has(path) ? Object.values(value) : undefined;
  }

  #isIgnored(path: string): boolean {
    if (this.#ignored.size === 0 || !this.#ignored.has(withoutBrackets(path))) return false;
    this.#ignoredSoFar.add(withoutBrackets(path));
    return true;
  }
}

/** The values of some objects, by the name of their field. */
type Columns = ReadonlyMap<string, readonly unknown[]>;

function columnsOf(objects: readonly Fields[]): Columns {
  const columns = new Map<string, unknown[]>();
  for (const [key, value] of objects.flatMap((object) => Object.entries(object))) addTo(columns, nameOf(key), value);
  return columns;
}

export function addTo(columns: Map<string, unknown[]>, name: string, value: unknown): void {
  const column = columns.get(name) ?? [];
  column.push(value);
  columns.set(name, column);
}

function hasOwnKey(columns: Columns, others: Columns): boolean {
  return [...columns.keys()].some((name) => !others.has(name));
}

/** A key may be made of the round's id too. */
function nameOf(key: string): string {
  return key.replace(ID_OF_ROUND, '<id>');
}

function isScalar(value: unknown): boolean {
  return value !== null && value !== undefined && !isList(value) && !isObject(value);
}

function sorted(items: readonly unknown[]): readonly unknown[] {
  const texts = items.map((item) => ({ item, text: jsonOf(item) }));
  return texts.sort((a, b) => (a.text < b.text ? -1 : 1)).map(({ item }) => item);
}

function withoutBrackets(path: string): string {
  return path.replaceAll('[]', '').replace(/^\./, '');
}
