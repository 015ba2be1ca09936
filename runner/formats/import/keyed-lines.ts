import type { ReadOp, TableBuilder } from '../../../src/history/table/index.js';
import { EventOrder } from '../event-order.js';
import { Assembler, type ImportOptions } from './assemble.js';

/** Takes the key out of the value of the event in this line. Throws what `Assembler` does. */
export type SplitKey = (op: ReadOp, line: number) => ReadOp;

/** Does what `--keyed` asks for with NDJSON. A `builder` must get each event before the next one is split. */
export function keySplitter(options: ImportOptions, builder?: TableBuilder): SplitKey {
  // The reader has already checked the order.
  const inAnyOrder = { ...options, onStamp: () => undefined, period: undefined, needsInvocations: true };
  const table = builder && { builder, progress: { events: 0, order: new EventOrder(inAnyOrder) } };
  const assembler = new Assembler(inAnyOrder, table);
  return (op, line) => {
    if (table !== undefined) table.progress.events = op.index;
    return assembler.add({ ...op, place: { line } });
  };
}
