import type { Op, Operation } from '../op.js';
import { TableBuilder } from './builder.js';
import type { OpTable } from './op-table.js';
import { errorIn, type Draft } from './rows.js';

const VALUE_COLUMNS = ['values', 'argument', 'argument2', 'result', 'result2'] as const;

/** The tables whose columns of values are computed on first use, each with the table that has them by now. */
const LAZY = new WeakMap<OpTable, OpTable | undefined>();

const GETTERS: PropertyDescriptorMap = Object.fromEntries(VALUE_COLUMNS.map((column) => [column, getterOf(column)]));

function getterOf(column: (typeof VALUE_COLUMNS)[number]): PropertyDescriptor {
  return {
    enumerable: true,
    get(this: OpTable) {
      const whole = LAZY.get(this) ?? rebuilt(this, new TableBuilder(this.size));
      LAZY.set(this, whole);
      return whole[column];
    },
  };
}

/**
 * Completes a table that was built without its values. `valueAt` rebuilds the value of an invocation, or of a
 * completion as `ok`, numbered as in `OpTable.events`. The columns of values are computed on first use.
 */
export function withLazyValues(bare: OpTable, valueAt: (event: number) => unknown): OpTable {
  const operation = (row: number): Operation => {
    // The events are new, so they can be changed.
    const made: { invoke: Draft; completion?: Draft } = bare.operation(row);
    const { invoke, completion } = made;
    invoke.value = valueAt(2 * row);
    if (completion !== undefined) completion.value = completion.type === 'ok' ? valueAt(2 * row + 1) : invoke.value;
    return made;
  };
  return withLazyColumns({ errorOf: (row) => errorIn(bare, row), ...bare, operation });
}

/** A copy of a table that computes its columns of values from its operations, when they are first used. */
export function withLazyColumns(table: OpTable): OpTable {
  // If the getters replaced fields, or differed between tables, V8 would look up every column in a hash table.
  const { values: _v, argument: _a, argument2: _a2, result: _r, result2: _r2, ...others } = table;
  const lazy = Object.defineProperties(others, GETTERS) as OpTable;
  LAZY.set(lazy, undefined);
  return lazy;
}

/** Whether it is cheaper to read the values of a table from its operations than from its columns. */
export function hasLazyColumns(table: OpTable): boolean {
  return LAZY.has(table);
}

/** The same rows in another kind of table. It never holds more operations as objects than were open at once. */
export function rebuilt(table: OpTable, builder: TableBuilder): OpTable {
  const completions = new Map<number, Op | undefined>();
  for (const event of table.events) {
    // Each row is a process of its own, because in a partial history one process may have several open operations.
    const row = event >> 1;
    if (event % 2 === 0) {
      const { invoke, completion } = table.operation(row);
      completions.set(row, completion);
      builder.add(invoke, row);
    } else {
      builder.add(completions.get(row) as Op, row);
      completions.delete(row);
    }
  }
  return Object.assign(builder.build(), { process: table.process, operation: (row: number) => table.operation(row) });
}
