import { canonical } from '../canonical.js';
import type { TransactionStep } from '../changes.js';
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
  /** What is wrong with the values that are no steps, by event as in `OpTable.events`. */
  readonly malformed = new Map<number, string>();
  /** The values that cannot be rebuilt from the steps, by event. */
  readonly #asWritten = new Map<number, unknown>();
  /** What the columns of values hold while the table is built. */
  readonly noValue = this.values.id(null);

  constructor(options: TransactionOptions, expected?: number, isOperation?: IsOperation) {
    super(expected, isOperation);
    this.steps = new Steps(options);
    this.options = options;
  }

  protected override addValue(op: Op, process: number): void {
    if (op.type === 'invoke') this.#addArgument(op, process);
    else this.#addResult(op, process);
  }

  protected override argumentOf(row: number): unknown {
    return this.#valueAt(2 * row);
  }

  #addArgument({ index, f, key, value }: Op, process: number): void {
    const row = this.size;
    const group = this.keyId(key);
    this.invoke(index, process, this.nameId(f), group, this.noValue, -1);
    this.#note(2 * row, value, ask(this.steps, f, group, value));
  }

  #addResult({ index, value }: Op, process: number): void {
    const row = this.openRow(process);
    this.complete(index, process, OUTCOME.ok, this.noValue, -1);
    // The steps keep what the result says was written, even if the invocation asked for something else.
    const argument = this.isExact ? this.argumentOf(row) : undefined;
    this.#note(2 * row + 1, value, answer(this.steps, row, value));
    if (this.isExact) this.#keepUnlessRebuilt(2 * row, argument);
  }

  #note(event: number, value: unknown, complaint: string | undefined): void {
    if (complaint !== undefined) {
      this.malformed.set(event, complaint);
      this.#asWritten.set(event, value);
    } else if (this.isExact) {
      this.steps.spelling.learn(value as readonly TransactionStep[], event % 2 === 1);
      this.#keepUnlessRebuilt(event, value);
    }
  }

  #keepUnlessRebuilt(event: number, value: unknown): void {
    if (canonical(this.#valueAt(event)) !== canonical(value)) this.#asWritten.set(event, value);
  }

  override build(): OpTable {
    const table = withLazyValues(super.build(), (event) => this.#valueAt(event));
    BUILDERS.set(table, this);
    return table;
  }

  #valueAt(event: number): unknown {
    if (this.#asWritten.size > 0 && this.#asWritten.has(event)) return this.#asWritten.get(event);
    return this.steps.microOps(event >> 1, (event & 1) === 1);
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
    for (const [event, complaint] of built.malformed) check(event >> 1, complaint);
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

/** The steps of a table that was built as transactions, unless one of them is malformed. They cost nothing. */
export function storedSteps(table: OpTable): Transactions | undefined {
  const built = BUILDERS.get(table);
  return built?.malformed.size === 0 ? built.steps.of(table) : undefined;
}

/** Like `tableOf`, but keeps the values as the steps of transactions. */
export function transactionTableOf(operations: readonly Operation[], options: TransactionOptions): OpTable {
  return tableBy(new TransactionBuilder(options, operations.length), operations);
}
