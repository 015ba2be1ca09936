import type { Ledger } from './ledger.js';
import { forEachPolled, forEachSent } from './walk.js';

/**
 * Whether the sends that have their partition as their key only repeat their record in place of an offset, as the
 * completions of writes often do. The records may also happen to equal their offsets, but then the polls say so too.
 */
export function sendsEchoRecords(ledger: Ledger): boolean {
  const sends = comparison(ledger, forEachSent);
  if (sends !== 'equal') return false;
  return comparison(ledger, forEachPolled) !== 'equal';
}

/** Compares the known offsets of the operations that have a key with their records. */
function comparison(ledger: Ledger, forEach: typeof forEachSent): 'none' | 'equal' | 'different' {
  let known = 0;
  let equal = 0;
  const count = (_: unknown, offset: number, value: number): void => {
    if (!Number.isNaN(offset)) known++;
    if (offset === ledger.offsetOf(value)) equal++;
  };
  for (let row = 0; row < ledger.table.size && equal === known; row++) {
    if (ledger.steps.isKeyed(row)) forEach(ledger, row, count);
  }
  if (known === 0) return 'none';
  return equal === known ? 'equal' : 'different';
}
