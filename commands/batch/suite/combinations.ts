import { groupBy } from '../../../src/history/group-by.js';
import { optionText } from '../../../runner/shared/load-options.js';
import type { SuiteEntry } from '../../../src/options/suite-schema.js';

type Values = Readonly<Record<string, unknown>>;

/** One combination of the values of a matrix. */
export interface Combination {
  /** The entry's name and values, such as `registers (append, kill)`. Numbers and booleans include the option name. */
  readonly name: string;
  readonly values: Values;
}

export interface Combinations {
  readonly chosen: readonly Combination[];
  /** The indices of the `exclude` items that match no combination. */
  readonly idle: readonly number[];
}

/**
 * Returns the combinations of an entry's matrix, minus the excluded ones. The last option varies fastest. An entry
 * without a matrix has one combination. A command-line value (`overrides`) replaces a whole list, so nothing runs
 * twice.
 */
export function combinationsOf(
  { name, matrix = {}, exclude = [] }: Pick<SuiteEntry, 'name' | 'matrix' | 'exclude'>,
  overrides: Values = {},
): Combinations {
  const lists = Object.entries(matrix).flatMap(([key, values]) =>
    values === undefined ? [] : [[key, values as readonly unknown[]] as const],
  );
  const all = product(lists.map(([key, values]) => [key, overrides[key] === undefined ? values : [overrides[key]]]));
  const tests = exclude.map(matcher);
  const written = product(lists);
  return {
    chosen: all
      .filter((values) => !tests.some((fits) => fits(values)))
      .map((values) => ({
        name: lists.length === 0 ? name : `${name} (${Object.entries(values).map(label).join(', ')})`,
        values,
      })),
    idle: tests.flatMap((fits, index) => (written.some(fits) ? [] : [index])),
  };
}

function product(lists: readonly (readonly [string, readonly unknown[]])[]): readonly Values[] {
  return lists.reduce<readonly Values[]>(
    (made, [key, values]) => made.flatMap((before) => values.map((value) => ({ ...before, [key]: value }))),
    [{}],
  );
}

/** Returns a test of whether a combination has all the values of an item. */
function matcher(item: Values): (values: Values) => boolean {
  const conditions = Object.entries(item).map(([key, value]) => [key, optionText(value)] as const);
  return (values) =>
    conditions.length > 0 && conditions.every(([key, text]) => key in values && optionText(values[key]) === text);
}

/**
 * Returns a function that gives a combination the name that it had in earlier runs (`known`, oldest first), if only the
 * order of the matrix's keys has changed since. `names` are all that the suite has now.
 */
export function earlierNames(names: readonly string[], known: readonly string[]): (name: string) => string {
  const now = groupBy(names, unordered);
  const before = groupBy(known, unordered);
  return (name) => {
    const earlier = before.get(unordered(name));
    // With two options that have the same values, `a (5s, 9s)` and `a (9s, 5s)` are different tests.
    const isAmbiguous = now.get(unordered(name))?.length !== 1;
    return isAmbiguous || earlier?.includes(name) === true ? name : (earlier?.at(-1) ?? name);
  };
}

function unordered(name: string): string {
  const at = name.lastIndexOf(' (') + 2;
  return at < 2 ? name : name.slice(0, at) + name.slice(at, -1).split(', ').sort().join(', ');
}

function label([key, value]: readonly [string, unknown]): string {
  return typeof value === 'number' || typeof value === 'boolean'
    ? `${key} ${String(value)}`
    : optionText(value).replaceAll(',', '+');
}
