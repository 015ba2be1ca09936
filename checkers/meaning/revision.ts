import { OUTCOME, valueOf, type Operation, type OpTable } from '../../src/internal.js';

/** What an operation amounts to. Whatever is left out stays as it was recorded. */
export interface Meaning {
  readonly f?: string;
  readonly argument?: unknown;
  readonly type?: keyof typeof OUTCOME;
  readonly result?: unknown;
}

/** An operation that can be understood in two ways. */
export interface Doubt {
  readonly row: number;
  /** Completes "It is unclear whether ...". */
  readonly whether: string;
  readonly advice: string;
}

/** Collects what the operations of a table amount to, without changing the table. */
export class Revision {
  readonly table: OpTable;
  /** For each row, its most likely meaning and its weakest one. */
  readonly likely = new Map<number, Meaning>();
  readonly least = new Map<number, Meaning>();
  readonly doubts: Doubt[] = [];
  /** A doubt that leaves nothing to check. */
  obstacle: Doubt | undefined;
  /** The names of the changes that returned something other than their argument, such as a version number. */
  readonly withOtherResults = new Set<string>();

  constructor(table: OpTable) {
    this.table = table;
  }

  argument(row: number): unknown {
    const { values, argument, argument2 } = this.table;
    return valueOf(values, argument[row] as number, argument2[row] as number) ?? null;
  }

  /** Only for a row that is `ok`. */
  result(row: number): unknown {
    const { values, result, result2 } = this.table;
    return valueOf(values, result[row] as number, result2[row] as number) ?? null;
  }

  name(row: number): string {
    return this.table.names[this.table.f[row] as number] as string;
  }

  /** Records a row that has two meanings. An empty meaning is the row as it was recorded. */
  doubt(doubt: Doubt, { likely, least }: { readonly likely: Meaning; readonly least: Meaning }): void {
    this.doubts.push(doubt);
    this.likely.set(doubt.row, likely);
    this.least.set(doubt.row, least);
  }
}

/** A table in which some rows have other meanings. Their operations keep the original as `recorded`. */
export function revised(table: OpTable, meanings: ReadonlyMap<number, Meaning>): OpTable {
  if (meanings.size === 0) return table;
  const { values } = table;
  const names = [...table.names];
  const f = table.f.slice();
  const outcome = table.outcome.slice();
  const argument = table.argument.slice();
  const argument2 = table.argument2.slice();
  const result = table.result.slice();
  const result2 = table.result2.slice();
  const put = (row: number, value: unknown, first: Int32Array, second: Int32Array): void => {
    first[row] = values.id(isPair(value) ? value[0] : value);
    second[row] = isPair(value) ? values.id(value[1]) : -1;
  };
  for (const [row, meaning] of meanings) {
    if (meaning.f !== undefined) {
      if (!names.includes(meaning.f)) names.push(meaning.f);
      f[row] = names.indexOf(meaning.f);
    }
    if (meaning.type !== undefined) outcome[row] = OUTCOME[meaning.type];
    if (meaning.argument !== undefined) put(row, meaning.argument, argument, argument2);
    if (outcome[row] !== OUTCOME.ok) result[row] = result2[row] = -1;
    else if (meaning.result !== undefined) put(row, meaning.result, result, result2);
  }
  const operation = (row: number): Operation => revisedOperation(table.operation(row), meanings.get(row));
  return { ...table, names, f, outcome, argument, argument2, result, result2, operation };
}

function revisedOperation(original: Operation, meaning: Meaning | undefined): Operation {
  if (meaning === undefined) return original;
  const { f = original.invoke.f, argument = original.invoke.value } = meaning;
  const { completion, recorded = original } = original;
  const invoke = { ...original.invoke, f, value: argument };
  if (completion === undefined) return { invoke, recorded };
  const { type = completion.type, result = completion.value } = meaning;
  return { invoke, completion: { ...completion, f, type, value: type === 'ok' ? result : argument }, recorded };
}

export function isPair(value: unknown): value is readonly [unknown, unknown] {
  return Array.isArray(value) && value.length === 2;
}
