import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ndjsonLine } from '../runner/formats/formats.js';
import { ednLine } from '../runner/formats/write-edn.js';
import type { IsolationLevel } from '../checkers/isolation/levels.js';
import { blindEvents, type BlindOptions } from '../checkers/isolation/testing/blind-writes.js';
import { storeEvents, type StoreOptions } from '../checkers/isolation/testing/store.js';
import { showCount } from '../src/text.js';
import type { Op } from '../src/internal.js';
import { rangeStoreEvents, type RangeStoreOptions } from '../workloads/predicates/testing/store.js';
import {
  inTurn,
  median,
  printProcess,
  runCommand,
  runNode,
  verdictOf,
  writeHistory,
  type WholeProcess,
} from './whole-process.js';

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

/** Registers whose history is also written without times. */
const UNTIMED: readonly Row[] = [
  { store: { transactions: 100_000, mode: STRICT }, promise: 'read-committed', valid: true },
  { store: { transactions: 100_000, mode: 'read-committed' }, promise: 'read-committed', valid: true },
  { store: { transactions: 100_000, mode: STRICT }, promise: 'causal', valid: true },
  { store: { transactions: 100_000, mode: 'read-committed' }, promise: 'causal', valid: false },
];

/** Each key is written about 200 times, and hardly any read shows the order of two writes. */
const BLIND: BlindOptions = { seed: 1, transactions: 100_000, sessions: 20, keys: 1000, steps: 4 };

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
    await benchWithoutTimes(dir);
    await benchBlindWrites(dir);
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
}

/** Compares histories with range queries to those of lists, from stores with the same isolation. */
export async function benchPredicates(): Promise<void> {
  process.stdout.write('predicates: `faultline check FILE --promise LEVEL` as a whole process, beside list-append\n');
  const dir = mkdtempSync(join(tmpdir(), 'faultline-bench-'));
  const lists = join(dir, 'lists.ndjson');
  const ranges = join(dir, 'ranges.ndjson');
  try {
    for (const { store, promise, valid } of rowsOf(100_000, true)) {
      const { transactions, mode } = store as RangeStoreOptions;
      await writeHistory(storeEvents({ ...STORE, ...store }), lists, ndjsonLine);
      await writeHistory(rangeStoreEvents({ ...STORE, transactions, mode, seed: 1 }), ranges, ndjsonLine);
      const check = (file: string, model: string) => () =>
        runCommand(['check', file, '--model', model, '--promise', promise]);
      const checks = [check(lists, 'list-append'), check(ranges, 'predicates')];
      const [ofLists, ofRanges] = (await inTurn(5, checks)) as [WholeProcess, WholeProcess];
      const ratio = (ofRanges.seconds / ofLists.seconds).toFixed(2);
      printProcess(`${showCount(transactions)} lists, ${mode} as ${promise}`, verdictOf(ofLists, valid), ofLists);
      printProcess('  the same with range queries', verdictOf(ofRanges, valid), ofRanges, `  ${ratio} times as long`);
    }
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
}

/** Compares each history as NDJSON with the same in the format `plume`, which has no times. */
async function benchWithoutTimes(dir: string): Promise<void> {
  const timed = join(dir, 'history.ndjson');
  const untimed = join(dir, 'history.txt');
  for (const { store, promise, valid } of UNTIMED) {
    // The format has no unknown outcomes, and would count each step of a failed transaction as one.
    const events = [...storeEvents({ ...STORE, ...store, hasLists: false, unknown: 0 })];
    const committed = withoutFailures(events);
    await writeHistory(committed, timed, ndjsonLine);
    await writeHistory(
      committed.filter(({ type }) => type === 'ok'),
      untimed,
      plumeLines,
    );
    const check = (file: string) => () =>
      runCommand(['check', file, '--model', 'multi-register', '--promise', promise]);
    const [withTimes, withoutTimes] = (await inTurn(5, [check(timed), check(untimed)])) as [WholeProcess, WholeProcess];
    const label = `${showCount(store.transactions)} registers, ${store.mode} as ${promise}`;
    const ratio = (withoutTimes.processorSeconds / withTimes.processorSeconds).toFixed(2);
    printProcess(label, verdictOf(withTimes, valid), withTimes);
    printProcess('  the same without times', verdictOf(withoutTimes, valid), withoutTimes, `  ${ratio} times as long`);
  }
}

/** Times the weak levels on a serializable history in the format `plume`. */
async function benchBlindWrites(dir: string): Promise<void> {
  const file = join(dir, 'blind-writes.txt');
  const completions = [...blindEvents(BLIND)].filter(({ type }) => type === 'ok');
  await writeHistory(completions, file, plumeLines);
  for (const promise of ['read-committed', 'causal']) {
    const measured = await median(5, () =>
      runCommand(['check', file, '--model', 'multi-register', '--promise', promise]),
    );
    const label = `${showCount(BLIND.transactions)} with blind writes and without times, as ${promise}`;
    printProcess(label, verdictOf(measured, true), measured);
  }
}

function withoutFailures(events: readonly Op[]): readonly Op[] {
  const invoked = new Map<Op['process'], Op>();
  const failed = new Set<Op | undefined>();
  for (const event of events) {
    if (event.type === 'fail') failed.add(event).add(invoked.get(event.process));
    invoked.set(event.process, event);
  }
  return events.filter((event) => !failed.has(event));
}

function plumeLines({ index, process, value }: Op): string {
  const steps = value as readonly (readonly [f: string, key: number, value: number | null])[];
  return steps.map(([f, key, version]) => `${f}(${key},${version ?? 0},${process},${index})`).join('\n');
}
