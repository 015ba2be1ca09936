import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ednLine } from '../runner/formats/write-edn.js';
import { lookUp } from '../runner/shared/suggest.js';
import { storeEvents } from '../checkers/isolation/testing/store.js';
import { MODELS } from '../checkers/model-table.js';
import type { Op } from '../src/internal.js';
import { showCount } from '../src/text.js';
import { generate, historyOf, type HistorySpec } from './histories.js';
import { BANK, MEMBERS, ORDINARY, type Ordinary } from './ordinary.js';
import { logRow, queueRow } from './streams.js';
import { STORE } from './transactions.js';
import { inTurn, optionOf, printProcess, runCommand, runNode, verdictOf, writeHistory } from './whole-process.js';

interface Row {
  readonly label: string;
  readonly model: string;
  readonly valid: boolean;
  readonly events: () => Iterable<Op>;
  readonly isEdn?: true;
}

/** Rows that take turns. Each is compared with the first, or with an empty Node program if the histories are short. */
interface Group {
  readonly rows: readonly Row[];
  readonly areShort?: true;
}

const MILLION = 1_000_000;
const TIME_LIMIT = '20s';

function registers(label: string, spec: Omit<HistorySpec, 'valid'>, valid = true): Row {
  const model = spec.kind === 'uniq' ? 'register' : 'cas-register';
  return { label, model, valid, events: () => generate({ ...spec, valid }) };
}

function objects(label: string, model: string, operations: number, valid = true): Row {
  const ordinary = (model === 'set' ? MEMBERS : ORDINARY[model]) as Ordinary<unknown>;
  return { label, model, valid, events: () => historyOf(ordinary, { operations, clients: 10, valid }) };
}

function pair(rowOf: (valid: boolean) => Row): Group {
  return { rows: [rowOf(true), { ...rowOf(false), label: '  the same, invalid' }] };
}

const FEW = { kind: 'small', clients: 5 } as const;
const LONG = { kind: 'uniq', clients: 50, operations: MILLION } as const;

const COMMON: readonly Group[] = [
  {
    areShort: true,
    rows: [
      registers('1,000 operations', { ...FEW, operations: 1000 }),
      registers('10,000 keys of 20 operations', { ...FEW, keys: 10_000, operations: 200_000 }),
      registers('200 keys of 200 operations', { ...FEW, keys: 200, operations: 40_000 }),
      objects('a set of 2,000 operations, invalid', 'set', 2000, false),
    ],
  },
  {
    rows: [
      registers('a million operations of a register', LONG),
      { ...registers('  the same, as EDN', LONG), isEdn: true },
      registers('  the same, invalid', LONG, false),
      objects('a million of a set', 'set', MILLION),
      objects('a million of a queue', 'fifo-queue', MILLION),
      objects('a million of a stack', 'stack', MILLION),
    ],
  },
];

function crowded(clients: number, operations: number): Group {
  const label = `5 values, ${clients} clients, ${showCount(operations)} operations`;
  return pair((valid) => registers(label, { kind: 'small', clients, operations }, valid));
}

const DOUBTFUL = { kind: 'small', clients: 100, operations: 10_000, indeterminate: 0.1 } as const;

const CROWDED: readonly Group[] = [
  crowded(20, 10_000),
  crowded(50, 1000),
  crowded(50, 100_000),
  // It has no invalid twin: among five values, a write with an unknown outcome can explain any read.
  { rows: [registers('5 values, 100 clients, 10,000 operations, 10% unknown', DOUBTFUL)] },
];

const BIG = registers('ten million operations, 2% unknown', {
  kind: 'uniqcas',
  clients: 50,
  operations: 10 * MILLION,
  indeterminate: 0.02,
});

/** An invalid history has a single error, or comes from a system with a bug. */
function modelRow(model: string, length: number, doubt: number, valid: boolean): Row {
  const ordinary: Ordinary<unknown> | undefined = model.startsWith('bank') ? BANK : ORDINARY[model];
  const { transactions, isLog } = MODELS[model] ?? {};
  const operations = ordinary?.grows ? Math.round(10 * Math.sqrt(length)) : length;
  const store = { ...STORE, ...transactions, transactions: operations, unknown: doubt };
  const events = (): Iterable<Op> => {
    const bug = valid ? undefined : 'loses';
    if (isLog) return logRow(model, bug).events(operations, doubt);
    if (model === 'queue') return queueRow(model, true, bug).events(operations, doubt);
    if (transactions) return storeEvents({ ...store, ...(!valid && { bug: 'stale-read' }) });
    if (ordinary === undefined) throw new Error(`the benchmark has no history for the model ${model}`);
    return historyOf(ordinary, { operations, clients: 10, valid, doubt: ordinary.excusable ? 0 : doubt });
  };
  return { label: `${model}, ${showCount(operations)} operations`, model, valid, events };
}

/**
 * Times `faultline check` on common histories, on crowded ones, and on a valid and an invalid one of every model.
 * `--model=stack,set` runs only those models, `--operations=100000` sets the length of their histories, and
 * `--unknown=0.01` their share of unknown outcomes. `--only=common` runs one of these three parts, and
 * `--only=big` a history of ten million operations.
 */
export async function benchCheckers(): Promise<void> {
  const chosen = optionOf('model')?.split(',');
  const length = Number(optionOf('operations') ?? 20_000);
  const doubt = Number(optionOf('unknown') ?? 0);
  // Range queries have a benchmark of their own.
  const all = Object.keys(MODELS).filter((model) => MODELS[model]?.hasStatements !== true);
  const models = (chosen ?? all).map((model) => pair((valid) => modelRow(model, length, doubt, valid)));
  const parts: Readonly<Record<string, readonly Group[]>> = {
    common: COMMON,
    crowded: CROWDED,
    models,
    big: [{ rows: [BIG] }],
  };
  const names = optionOf('only') ?? (chosen ? 'models' : 'common,crowded,models');
  const groups = names.split(',').flatMap((name) => lookUp('part', name, parts));
  process.stdout.write(
    'checkers: `faultline check FILE --model NAME` as a whole process (medians, and the ratio of processor time to ' +
      'the row marked 1.00)\n',
  );
  const dir = mkdtempSync(join(tmpdir(), 'faultline-bench-'));
  try {
    for (const group of groups) await measure(group, dir);
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
}

async function measure({ rows, areShort }: Group, dir: string): Promise<void> {
  const empty = join(dir, 'empty.cjs');
  writeFileSync(empty, '');
  const runs = areShort ? [() => runNode([empty])] : [];
  for (const [i, { events, model, isEdn }] of rows.entries()) {
    const file = join(dir, `history-${i}`);
    await writeHistory(events(), file, isEdn && ednLine);
    runs.push(() => runCommand(['check', file, '--model', model, '--time-limit', TIME_LIMIT]));
  }
  const all = await inTurn(areShort ? 9 : 3, runs);
  for (const [i, measured] of all.entries()) {
    const row = rows[areShort ? i - 1 : i];
    const ratio = measured.processorSeconds / (all[0]?.processorSeconds ?? NaN);
    const verdict = row === undefined ? '' : verdictOf(measured, row.valid);
    printProcess(row?.label ?? 'empty Node program', verdict, measured, ` ${ratio.toFixed(2).padStart(6)} x`);
  }
}
