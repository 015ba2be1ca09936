import type { Op, Operation } from '../op.js';
import { OUTCOME, tableBy, TableBuilder, valueOf, type IsOperation, type OpTable } from '../table/index.js';
import { hasLazyColumns, rebuilt, withLazyValues } from '../table/lazy-values.js';
import { answer, ask, refusal } from './micro-ops.js';
import { Steps, type TransactionOptions } from './steps.js';
import type { Transactions } from './transactions.js';

/** The builder of each table that was read as transactions. */
const BUILDERS = new WeakMap<OpTable, TransactionBuilder>();

/**
 * Builds a table whose values are kept as steps, because interning each of them takes many times as long. The table
 * is a complete one: its columns of values are computed when they are first used.
 */
export class TransactionBuilder extends TableBuilder {
  readonly steps: Steps;
  readonly options: TransactionOptions;
  /** The values that are no steps, by event as in `OpTable.events`. */
  readonly malformed = new Map<number, { readonly value: unknown; readonly complaint: string }>();
  /** What the columns of values hold while the table is built. */
  readonly noValue = this.values.id(null);

  constructor(options: TransactionOptions, expected?: number, isOperation?: IsOperation) {
    super(expected, isOperation);
    this.steps = new Steps(options);
    this.options = options;
  }

  protected override addValue({ index, type, f, key, value }: Op, process: number): void {
    const row = type === 'invoke' ? this.size : this.openRow(process);
    let complaint: string | undefined;
    if (type === 'invoke') {
      const group = this.keyId(key);
      this.invoke(index, process, this.nameId(f), group, this.noValue, -1);
      complaint = ask(this.steps, f, group, value);
    } else {
      this.complete(index, process, OUTCOME.ok, this.noValue, -1);
      complaint = answer(this.steps, row, value);
    }
    if (complaint !== undefined) this.malformed.set(2 * row + (type === 'invoke' ? 0 : 1), { value, complaint });
  }

  protected override argumentOf(row: number): unknown {
    return this.malformed.get(2 * row)?.value ?? this.steps.microOps(row, false);
  }

  override build(): OpTable {
    const table = withLazyValues(super.build(), (event) => this.#valueAt(event));
    BUILDERS.set(table, this);
    return table;
  }

  #valueAt(event: number): unknown {
    const malformed = this.malformed.get(event);
    return malformed ? malformed.value : this.steps.microOps(event >> 1, (event & 1) === 1);
  }
}

/** Returns a builder for transactions, or an ordinary one without `options`. */
export function builderFor(
  options: TransactionOptions | undefined,
  expected?: number,
  isOperation?: IsOperation,
): TableBuilder {
  return options ? new TransactionBuilder(options, expected, isOperation) : new TableBuilder(expected, isOperation);
}

/**
 * Takes the transactions of a table apart into steps, at no cost if it was built for the same options. Throws
 * MalformedTransaction, unless the operation at fault failed: such a row has no steps.
 */
export function transactionsOf(table: OpTable, options: TransactionOptions): Transactions {
  const check = (row: number, complaint: string | undefined): void => {
    if (complaint !== undefined && table.outcome[row] !== OUTCOME.fail)
      throw refusal(table.operation(row), complaint, options.hasLists);
  };
  const built = BUILDERS.get(table);
  if (built?.options.hasLists === options.hasLists && (built.options.initial ?? null) === (options.initial ?? null)) {
    for (const [event, { complaint }] of built.malformed) check(event >> 1, complaint);
    return built.steps.of(table);
  }
  if (hasLazyColumns(table)) {
    const builder = new TransactionBuilder(options, table.size);
    rebuilt(table, builder);
    BUILDERS.set(table, builder);
    return transactionsOf(table, options);
  }
  const steps = new Steps(options);
  const { names, f, key, outcome, values, argument, argument2, result, result2 } = table;
  for (const event of table.events) {
    const row = event >> 1;
    if ((event & 1) === 0) {
      const value = valueOf(values, argument[row] as number, argument2[row] as number);
      check(row, ask(steps, names[f[row] as number] as string, key[row] as number, value));
    } else if (outcome[row] === OUTCOME.ok)
      check(row, answer(steps, row, valueOf(values, result[row] as number, result2[row] as number)));
  }
  return steps.of(table);
}

/** Like `transactionsOf`, for operations in memory. */
export function transactionsIn(operations: readonly Operation[], options: TransactionOptions): Transactions {
  return transactionsOf(tableBy(new TransactionBuilder(options, operations.length), operations), options);
}
