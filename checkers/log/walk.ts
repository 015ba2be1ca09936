/** Walks through the sends and polls of an operation: those of its result if it has one, or else those it asked for. */
import { SEND } from '../../src/internal.js';
import type { Ledger, Partition } from './ledger.js';

/** `offset` is NaN if it is unknown, and `value` is the code of the record's value. */
type Visit = (partition: Partition, offset: number, value: number) => void;

export function forEachSent(ledger: Ledger, row: number, visit: Visit): void {
  const { steps } = ledger;
  const { tape } = steps;
  const start = startOf(ledger, row);
  for (let n = tape[start] as number, at = start + 1; n > 0; n--, at = steps.after(at)) {
    if (tape[at] !== SEND) continue;
    const partition = ledger.partitionOf(row, tape[at + 1] as number);
    visit(partition, ledger.offsetOf(tape[at + 2] as number), tape[at + 3] as number);
  }
}

export function forEachPolled(ledger: Ledger, row: number, visit: Visit): void {
  const { steps } = ledger;
  const { tape } = steps;
  const start = startOf(ledger, row);
  for (let n = tape[start] as number, step = start + 1; n > 0; n--, step = steps.after(step)) {
    // A send has a negative number in place of the number of partitions.
    for (let left = tape[step] as number, at = step + 1; left > 0; left--) {
      const code = tape[at] as number;
      const end = at + 2 + 2 * (tape[at + 1] as number);
      for (at += 2; at < end; at += 2)
        visit(ledger.partitionOf(row, code), ledger.offsetOf(tape[at] as number), tape[at + 1] as number);
    }
  }
}

function startOf({ steps }: Ledger, row: number): number {
  return steps.startOf(2 * row + 1) || steps.startOf(2 * row);
}
