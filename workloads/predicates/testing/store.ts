/** A simulated SQL database that runs the transactions of the workload `predicates`, one statement at a time. */
import {
  isQueryStep,
  Random,
  RANGE_TXN,
  type Op,
  type RangeStatement,
  type RangeStep,
  type TableRow,
} from '../../../src/internal.js';
import { drawGroup, OPENING, type Transaction } from '../group.js';

export interface RangeStoreOptions {
  readonly transactions: number;
  /** When a query looks at the table: at the commit, at the start of its transaction, or when it runs. */
  readonly mode: 'strict-serializable' | 'snapshot-isolation' | 'read-committed';
  readonly clients?: number;
  readonly seed?: number;
  readonly statements?: readonly RangeStatement[];
  /** The share of transactions whose client gets no answer. Half of them commit. */
  readonly unknown?: number;
}

export type Table = ReadonlyMap<number, number>;

interface Running {
  readonly key: string;
  readonly steps: Transaction;
  /** The table as each step has found it. */
  readonly tables: Table[];
}

export function* rangeStoreEvents(options: RangeStoreOptions): Generator<Op> {
  const { transactions, mode, clients = 8, seed = 1, statements = ['select'], unknown = 0 } = options;
  const random = Random.fromSeed(seed);
  const tables = new Map<string, Table>();
  const running = new Map<number, Running>();
  const processes = Array.from({ length: clients }, (_, client) => client);
  const waiting: Omit<Running, 'tables'>[] = [];
  let index = 0;
  const event = (client: number, type: Op['type'], key: string, value: Transaction): Op => {
    const process = processes[client] as number;
    return { index, time: 1000 * index++, process, type, f: RANGE_TXN, key, value };
  };

  for (let begun = 0; begun < transactions || running.size > 0;) {
    const client = random.int(clients);
    const txn = running.get(client);
    if (txn === undefined) {
      if (begun === transactions) continue;
      begun++;
      const next = waiting.shift();
      if (next !== undefined) {
        running.set(client, { ...next, tables: [] });
        yield event(client, 'invoke', next.key, next.steps);
        continue;
      }
      const key = `k${tables.size}`;
      const ofGroup = drawGroup(random, tables.size, statements);
      tables.set(key, applied(new Map(), OPENING));
      waiting.push(...ofGroup.map((steps) => ({ key, steps })));
      yield event(client, 'invoke', key, OPENING);
      yield event(client, 'ok', key, OPENING);
      continue;
    }

    const { key, steps } = txn;
    const latest = tables.get(key) as Table;
    if (txn.tables.length < steps.length) {
      txn.tables.push(mode === 'snapshot-isolation' ? (txn.tables[0] ?? latest) : latest);
      continue;
    }
    running.delete(client);
    const answered = answers(steps, (place) =>
      mode === 'strict-serializable' ? latest : (txn.tables[place] as Table),
    );
    const isLost = random.float() < unknown;
    if (!isLost || random.int(2) === 0) tables.set(key, applied(latest, answered));
    yield isLost ? event(client, 'info', key, steps) : event(client, 'ok', key, answered);
    if (isLost) processes[client] = (processes[client] as number) + clients;
  }
}

export function answers(steps: Transaction, tableAt: (place: number) => Table): Transaction {
  const done: RangeStep[] = [];
  for (const step of steps) {
    if (isQueryStep(step)) {
      const [f, range] = step;
      const rows = rowsIn(applied(tableAt(done.length), done), range[0], range[1]);
      done.push([f, range, f === 'delete-where' ? rows.length : rows]);
    } else {
      done.push(step);
    }
  }
  return done;
}

function rowsIn(table: Table, from: number, to: number): readonly TableRow[] {
  return [...table].filter(([, bucket]) => from <= bucket && bucket <= to).sort(([a], [b]) => a - b);
}

export function applied(table: Table, steps: Transaction): Table {
  const changed = new Map(table);
  for (const step of steps) {
    if (step[0] === 'insert' || step[0] === 'update') changed.set(step[1], step[2]);
    if (step[0] === 'delete') changed.delete(step[1]);
    if (step[0] === 'delete-where' && step[2] === 1)
      for (const [id] of rowsIn(changed, step[1][0], step[1][1])) changed.delete(id);
  }
  return changed;
}
