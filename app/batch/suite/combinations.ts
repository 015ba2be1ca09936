import { optionText } from '../../shared/load-options.js';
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
  return {
    chosen: all
      .filter((values) => !exclude.some((item) => fits(item, values)))
      .map((values) => ({
        name: lists.length === 0 ? name : `${name} (${Object.entries(values).map(label).join(', ')})`,
        values,
      })),
    idle: exclude.flatMap((item, index) => (product(lists).some((values) => fits(item, values)) ? [] : [index])),
  };
}

function product(lists: readonly (readonly [string, readonly unknown[]])[]): readonly Values[] {
  return lists.reduce<readonly Values[]>(
    (made, [key, values]) => made.flatMap((before) => values.map((value) => ({ ...before, [key]: value }))),
    [{}],
  );
}

/** Whether a combination has all the values of an item. */
function fits(item: Values, values: Values): boolean {
  const conditions = Object.entries(item);
  return (
    conditions.length > 0 &&
    conditions.every(([key, value]) => key in values && optionText(values[key]) === optionText(value))
  );
}

function label([key, value]: readonly [string, unknown]): string {
  return typeof value === 'number' || typeof value === 'boolean'
    ? `${key} ${String(value)}`
    : optionText(value).replaceAll(',', '+');
}
