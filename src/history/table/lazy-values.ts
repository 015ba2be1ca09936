import type { Operation } from '../op.js';
import { tableOf } from './builder.js';
import type { OpTable } from './op-table.js';

const VALUE_COLUMNS = ['values', 'argument', 'argument2', 'result', 'result2'] as const;

/**
 * Completes a table that was built without its values. `valueAt` rebuilds the value of an invocation, or of a
 * completion as `ok`, numbered as in `OpTable.events`. The columns of values are computed on first use.
 */
export function withLazyValues(bare: OpTable, valueAt: (event: number) => unknown): OpTable {
  const operation = (row: number): Operation => {
    const { invoke, completion } = bare.operation(row);
    const value = valueAt(2 * row);
    if (completion === undefined) return { invoke: { ...invoke, value } };
    const result = completion.type === 'ok' ? valueAt(2 * row + 1) : value;
    return { invoke: { ...invoke, value }, completion: { ...completion, value: result } };
  };
  const table: OpTable = { ...bare, operation };
  let whole: OpTable | undefined;
  const all = (): OpTable => (whole ??= tableOf(Array.from(table.f, (_, row) => table.operation(row))));
  for (const column of VALUE_COLUMNS) Object.defineProperty(table, column, { get: () => all()[column] });
  return table;
}
