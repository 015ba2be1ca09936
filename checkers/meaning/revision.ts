import { OUTCOME, valueOf, type Operation, type OpTable } from '../../src/index.js';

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
  /** The names of the changes that returned something other than their argument, such as a revision. */
  readonly acknowledged = new Set<string>();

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

  doubt(doubt: Doubt, likely: Meaning, least: Meaning): void {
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
  const [f, outcome] = [table.f.slice(), table.outcome.slice()];
  const [argument, argument2] = [table.argument.slice(), table.argument2.slice()];
  const [result, result2] = [table.result.slice(), table.result2.slice()];
  const put = (row: number, value: unknown, first: Int32Array, second: Int32Array): void => {
    const isPair = Array.isArray(value) && value.length === 2;
    first[row] = values.id(isPair ? value[0] : value);
    second[row] = isPair ? values.id(value[1]) : -1;
  };
  for (const [row, meaning] of meanings) {
    if (meaning.f !== undefined)
      f[row] = names.includes(meaning.f) ? names.indexOf(meaning.f) : names.push(meaning.f) - 1;
    if (meaning.type !== undefined) outcome[row] = OUTCOME[meaning.type];
    if (meaning.argument !== undefined) put(row, meaning.argument, argument, argument2);
    if (outcome[row] !== OUTCOME.ok) result[row] = result2[row] = -1;
    else if (meaning.result !== undefined) put(row, meaning.result, result, result2);
  }
  const operation = (row: number): Operation => {
    const [original, meaning] = [table.operation(row), meanings.get(row)];
    if (meaning === undefined) return original;
    const { f = original.invoke.f, argument: value = original.invoke.value } = meaning;
    const { completion, recorded = original } = original;
    const invoke = { ...original.invoke, f, value };
    if (completion === undefined) return { invoke, recorded };
    const { type = completion.type, result = completion.value } = meaning;
    return { invoke, completion: { ...completion, f, type, value: type === 'ok' ? result : value }, recorded };
  };
  return { ...table, names, f, outcome, argument, argument2, result, result2, operation };
}
