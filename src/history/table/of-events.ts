import type { Op, Operation } from '../op.js';
import { TableBuilder } from './builder.js';
import { Circumstances } from './circumstances.js';
import { withLazyColumns } from './lazy-values.js';
import { OUTCOME, type TimedTable } from './op-table.js';

/** Leaves out the values. Interning them is slow, and many checkers take them apart in a way of their own. */
class BareBuilder extends TableBuilder {
  protected override addValue({ index, type, f, key }: Op, process: number): void {
    if (type === 'invoke') this.invoke(index, process, this.nameId(f), this.keyId(key), 0, -1);
    else this.complete(index, process, OUTCOME.ok, 0, -1);
  }
}

/** The table of events that are in memory already. `clients` has their operations, one for each row. */
export function tableOfEvents(ops: readonly Op[], clients: readonly Operation[]): TimedTable {
  const builder = new BareBuilder(clients.length);
  builder.circumstances = new Circumstances();
  // The indices of an excerpt have gaps.
  builder.circumstances.expect(Math.max(ops.length, ops.at(-1)?.index ?? 0) + 32);
  for (const op of ops) builder.add(op);
  // As in every other table, each call gives new objects. Code that relies on their identity thus fails in any test.
  const operation = (row: number): Operation => {
    const { invoke, completion } = clients[row] as Operation;
    return completion === undefined
      ? { invoke: { ...invoke } }
      : { invoke: { ...invoke }, completion: { ...completion } };
  };
  return withLazyColumns({ ...builder.build(), operation }) as TimedTable;
}
