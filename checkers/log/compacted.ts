import { OUTCOME } from '../../src/internal.js';
import type { Ledger } from './ledger.js';

/** Returns a test of whether a record lies below an offset that the system has named as the oldest that remains. */
export function compactedIn(ledger: Ledger): (record: number) => boolean {
  const { table } = ledger;
  const asking = table.names.indexOf('oldest');
  if (asking < 0) return () => false;
  const oldest = new Map<unknown, number>();
  for (let row = 0; row < table.size; row++) {
    if (table.f[row] !== asking || table.outcome[row] !== OUTCOME.ok) continue;
    const { invoke, completion } = table.operation(row);
    oldest.set(invoke.key, Math.max(oldest.get(invoke.key) ?? 0, Number(completion?.value)));
  }
  return (record) => ledger.firstOffset(record) < (oldest.get(ledger.partitionAt(record).name) ?? 0);
}
