/** Tells from their texts which rows the statements on one table are about. */
import type { Traced } from '../../../runner/index.js';
import { sharedTable } from './timeline.js';

/** The values that every row of a statement has, by their columns. */
type Pinned = ReadonlyMap<string, string>;

const VALUE = /^(<[a-z]+>|'[^']*'|-?\d+|true|false)$/i;
const STAND_IN = /^<[a-z]+>$/;
/** A shortened id has letters, although its ending may have none. */
const MAY_HAVE_CASE = /^…|\p{L}/u;
const ONE_ROW = /^(?:INSERT|REPLACE) INTO \w+ ?\(([^()]*)\) VALUES ?\(([^()]*)\)$/i;
const ASSIGNMENTS = /^UPDATE \w+ SET (.*?) WHERE /i;
const LISTED_COLUMNS = /^SELECT \w+(, \w+)* FROM /i;
const AFTER_CONDITION = / (?:ORDER BY|LIMIT|FOR|RETURNING) .*/i;
/** Text that was cut, unlike the start of a long id. */
const CUT = /…(?!\w)/;
/** With any of these, a comparison need not hold for every row. */
const NO_CONJUNCTION = /\b(OR|XOR|CASE|SELECT|NOT(?! NULL))\b|\|\|/i;

/** Whether `other` uses a table of the write, unless it plainly reads other rows or other columns. */
export function mayMeet(write: Traced, other: Traced): boolean {
  if (sharedTable(write, other) === undefined) return false;
  if (other.verb !== 'select') return true;
  return !areApart(write, other) && !setsOtherColumns(write, other);
}

/** Whether a read lists its columns, and has no name in common with what an update assigns. */
function setsOtherColumns(update: Traced, read: Traced): boolean {
  const [, assignments] = ASSIGNMENTS.exec(update.text) ?? [];
  if (assignments === undefined || CUT.test(assignments)) return false;
  if (!LISTED_COLUMNS.test(read.text) || read.tables.length !== 1 || CUT.test(read.text)) return false;
  const named = namesIn(read.text);
  return !namesIn(assignments).some((name) => named.includes(name));
}

function namesIn(text: string): readonly string[] {
  return text.toLowerCase().match(/\b[a-z_]\w*/g) ?? [];
}

/** Whether two statements on one table plainly have no row in common. */
export function areApart(one: Traced, other: Traced): boolean {
  const pinned = pinnedBy(one);
  return [...pinnedBy(other)].some(([column, value]) => {
    const own = pinned.get(column) ?? value;
    return !mayStandFor(own, value) && !mayStandFor(value, own);
  });
}

/**
 * A database may ignore case, but a trace can show `ann-17` and `ANN-17` in different forms: only one of two ids that
 * end alike is shortened, and a spelling that the test has not seen gets a stand-in.
 */
function mayStandFor(shown: string, value: string): boolean {
  if (shown.startsWith('…')) return value.endsWith(shown.slice(1));
  if (STAND_IN.test(shown) && !STAND_IN.test(value)) return MAY_HAVE_CASE.test(value);
  return shown === value;
}

/** Whether an update gives its rows a value for which the read has searched. */
export function movesInto(update: Traced, read: Traced): boolean {
  const [, assignments = ''] = ASSIGNMENTS.exec(update.text) ?? [];
  const assigned = plainOnes(assignments.split(/, ?/).map((assignment) => assignment.split(/ ?= ?/)));
  return [...pinnedBy(read)].some(([column, value]) => assigned.get(column) === value);
}

function pinnedBy({ text, tables }: Traced): Pinned {
  if (tables.length !== 1) return new Map();
  return plainOnes(/^(INSERT|REPLACE)\b/i.test(text) ? insertedBy(text) : comparedIn(text));
}

function plainOnes(pairs: readonly (readonly string[])[]): Pinned {
  const plain = pairs.filter(([, value = '']) => VALUE.test(value));
  return new Map(plain.map(([column = '', value = '']) => [column, spelledAlike(value)]));
}

/** A driver may send a value in another form than the text of a statement has it, such as `'t'` for `TRUE`. */
function spelledAlike(value: string): string {
  const bare = value.replaceAll("'", '').toLowerCase();
  return bare.replace(/^t(rue)?$/, '1').replace(/^f(alse)?$/, '0');
}

function insertedBy(text: string): readonly (readonly string[])[] {
  const [, columnList = '', valueList = ''] = ONE_ROW.exec(text) ?? [];
  const columns = columnList.split(/, ?/);
  const values = valueList.split(/, ?/);
  const isWhole = columns.length === values.length && !CUT.test(text);
  return isWhole ? columns.map((column, i) => [column, values[i] ?? '']) : [];
}

/** An update may move its rows to another value of a column, so the columns before its condition do not count. */
function comparedIn(text: string): readonly (readonly string[])[] {
  const [start = '', condition = '', ...further] = text.split(/ WHERE /i);
  const isNested = further.length > 0 || /.\b(SELECT|JOIN)\b/i.test(start);
  if (isNested || CUT.test(condition) || NO_CONJUNCTION.test(condition)) return [];
  const isUpdate = /^UPDATE\b/i.test(start);
  if (isUpdate && CUT.test(start)) return [];
  const assigned = isUpdate ? start.split(/\W+/) : [];
  const comparisons = condition.replace(AFTER_CONDITION, '').split(/ AND /i);
  const pairs = comparisons.map((comparison) => /^\(*(\w+) ?= ?(.+?)\)*$/.exec(comparison)?.slice(1) ?? []);
  return pairs.filter(([column = '']) => !assigned.includes(column));
}
