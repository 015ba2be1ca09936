import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ndjsonLine } from '../app/formats/formats.js';
import { ednLine } from '../app/formats/write-edn.js';
import type { IsolationLevel } from '../checkers/isolation/levels.js';
import { storeEvents, type StoreOptions } from '../checkers/isolation/testing/store.js';
import { showCount } from '../src/text.js';
import { median, printProcess, runCommand, runNode, verdictOf, writeHistory } from './whole-process.js';

interface Row {
  readonly store: StoreOptions & { readonly transactions: number };
  readonly promise: IsolationLevel;
  readonly valid: boolean;
  readonly isEdn?: true;
}

/** A key takes 50 writes, so 100,000 transactions use about 2,500 keys, and a read returns about 25 elements. */
export const STORE: StoreOptions = { clients: 20, keys: 100, writesPerKey: 50, unknown: 0.01, finalReads: true };
const STRICT = 'strict-serializable';
const SNAPSHOTS = 'snapshot-isolation';

function rowsOf(transactions: number, hasLists: boolean): readonly Row[] {
  const store = { transactions, hasLists };
  return [
    { store: { ...store, mode: STRICT }, promise: STRICT, valid: true },
    { store: { ...store, mode: SNAPSHOTS }, promise: SNAPSHOTS, valid: true },
    { store: { ...store, mode: SNAPSHOTS }, promise: 'serializable', valid: false },
    { store: { ...store, mode: 'read-committed' }, promise: SNAPSHOTS, valid: false },
  ];
}

const ROWS: readonly Row[] = [
  ...rowsOf(100_000, true),
  { store: { transactions: 100_000, mode: STRICT }, promise: STRICT, valid: true, isEdn: true },
  ...rowsOf(100_000, false),
  ...rowsOf(1_000_000, true),
  ...rowsOf(1_000_000, false),
];
const BIG: Row = { store: { transactions: 10_000_000, mode: STRICT }, promise: STRICT, valid: true };

/**
 * Times `faultline check` on histories of a simulated store. `--small` leaves out those of a million transactions, and
 * `--big` adds one of ten million.
 */
export async function benchTransactions(): Promise<void> {
  const rows = process.argv.includes('--small')
    ? ROWS.filter(({ store }) => store.transactions < 1_000_000)
    : [...ROWS, ...(process.argv.includes('--big') ? [BIG] : [])];
  process.stdout.write('transactions: `faultline check FILE --promise LEVEL` as a whole process, with 20 clients\n');
  printProcess('empty Node program', '', await median(5, () => runNode(['--eval', ''])));
  const dir = mkdtempSync(join(tmpdir(), 'faultline-bench-'));
  const file = join(dir, 'history');
  try {
    for (const { store, promise, valid, isEdn } of rows) {
      const { transactions, hasLists = true, mode } = store;
      await writeHistory(storeEvents({ ...STORE, ...store }), file, isEdn ? ednLine : ndjsonLine);
      const model = hasLists ? 'list-append' : 'multi-register';
      const args = ['check', file, '--model', model, '--promise', promise];
      const measured = await median(transactions < 1_000_000 ? 5 : 1, () => runCommand(args));
      printProcess(
        `${showCount(transactions)} ${hasLists ? 'lists' : 'registers'}${isEdn ? ' (EDN)' : ''}, ${mode} as ${promise}`,
        verdictOf(measured, valid),
        measured,
        `${(statSync(file).size / 1e6).toFixed(0).padStart(5)} MB read`,
      );
    }
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
}
