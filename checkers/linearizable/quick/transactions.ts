/** Transactions are linearizable if they are strictly serializable, so the isolation checker decides most histories. */
import {
  OUTCOME,
  transactionsOf,
  ValueTable,
  type AnomalyEdge,
  type OpTable,
  type Transactions,
} from '../../../src/internal.js';
import { decideIsolation } from '../../isolation/decide.js';
import type { Decision, Dependency, Violation } from '../../isolation/decision.js';
import { reasonOf } from '../../isolation/explain-edge.js';
import { Scene } from '../../isolation/explain-scene.js';
import { storyOf } from '../../isolation/explain-story.js';
import { STRICT } from '../../isolation/names.js';
import { budgetOf, type Budget } from '../../shared/budget.js';
import { listOf } from '../../shared/words.js';
import { isRead, type MicroOp } from '../micro-ops.js';
import type { Model } from '../model.js';
import { modelOp, operationOf, PENDING, type ObjectHistory, type Quick } from '../object-history.js';
import { partOf, withSources } from '../part.js';
import { about, invalid, NONE, notApplicable, showOp, together } from './shared.js';
import { withUniqueWrites } from './unique-writes.js';

const LIMITS = { timeLimitMs: 5000, memoryLimitBytes: 2 ** 28 };

/** What a read that is wrong by itself shows. Any other violation is a set of transactions that fit no order. */
const READ_FAULTS: Readonly<Record<string, string>> = {
  'never-written': 'although that was never successfully written there',
  duplicate: 'with an element twice that was appended once',
  'incompatible-order': 'in an order that contradicts another read',
  'torn-transaction': 'which no transaction ever left there',
  internal: 'which contradicts another step of the same transaction',
};

/** The shortcuts of a model of transactions. */
export function shortcutsOf(hasLists: boolean): Pick<Model<unknown>, 'quick' | 'cycle' | 'sources'> {
  const sources = (history: ObjectHistory) =>
    sourcesOf(history, (read) => (hasLists ? ((read ?? []) as readonly unknown[]) : [read]));
  return {
    sources,
    quick: (history, initial, budget = budgetOf(LIMITS)) =>
      quickly(history, transactionsOf(tableOf(history), { hasLists, initial }), budget),
    cycle: (history, operations, initial) => {
      const part = partOf(history, withSources(operations, sources(history)), (op) => operations.includes(op));
      const { transactions, decision } = decided(
        transactionsOf(tableOf(part), { hasLists, initial }),
        budgetOf(LIMITS),
      );
      const found = decision.groups.flatMap(({ examples }) => examples).find(({ cycle }) => cycle.length > 0);
      return found === undefined ? [] : edgesOf(new ByEvents(transactions, found));
    },
  };
}

function quickly(history: ObjectHistory, original: Transactions, budget: Budget): Quick {
  // These need no unique values.
  const fault = original.hasLists ? foreignElement(original) : selfContradiction(original);
  if (fault !== undefined) return wrongRead(history, new ByEvents(original, fault), fault.kind);
  const { transactions, decision, isExact } = decided(original, budget);
  const found = decision.groups[0]?.examples[0];
  if (found === undefined) {
    return isExact && decision.levels[STRICT] === true
      ? { kind: 'valid' }
      : notApplicable('values repeat, or too many orders are possible');
  }
  const scene = new ByEvents(transactions, found);
  const kind = found.kind === 'future-read' ? 'internal' : found.kind;
  if (kind in READ_FAULTS) return wrongRead(history, scene, kind);
  // An order that only longer reasoning shows may rest on any transaction.
  const isShown = ({ order, fromStep = 0 }: Dependency): boolean =>
    order?.by === 'overwrite'
      ? transactions.value[order.step] === transactions.value[fromStep]
      : order?.by !== 'inference';
  if (!found.cycle.every(isShown)) return together([...history.inv.keys()]);
  const witnesses = found.cycle.flatMap(({ order }) => (order !== undefined && 'step' in order ? order.step : []));
  return together([...scene.rows, ...witnesses.map((step) => scene.row(step))]);
}

function decided(original: Transactions, budget: Budget) {
  const decide = (transactions: Transactions) => decideIsolation(transactions, STRICT, budget, { onlyPromise: true });
  const decision = decide(original);
  if (!('repeated' in decision)) return { transactions: original, decision, isExact: true };
  const unique = withUniqueWrites(original);
  return { ...unique, decision: decide(unique.transactions) as Decision };
}

/** Finds a read of a register that differs from its transaction's previous step there. */
function selfContradiction(transactions: Transactions): Violation | undefined {
  const { size, outcome, firstStep, isWrite, key, value } = transactions;
  const latest = new Int32Array(transactions.keys).fill(NONE);
  for (let op = 0; op < size; op++) {
    const first = firstStep[op] as number;
    for (let step = first; step < (firstStep[op + 1] as number) && outcome[op] === OUTCOME.ok; step++) {
      const before = latest[key[step] as number] as number;
      if (before >= first && isWrite[step] === 0 && value[before] !== value[step])
        return { kind: 'internal', steps: [step, before], cycle: [] };
      latest[key[step] as number] = step;
    }
  }
  return undefined;
}

/** Finds a read of a list with an element that was never appended. */
function foreignElement({ versions, isWrite, value, listParent, listLast }: Transactions): Violation | undefined {
  const isWritten = new Uint8Array(versions);
  for (const [step, version] of value.entries()) if (isWrite[step] === 1) isWritten[version] = 1;
  const first = listLast.findIndex((version) => isWritten[version] === 0);
  if (first < 0) return undefined;
  const begins = (list: number): boolean => {
    while (list > first) list = listParent[list] as number;
    return list === first;
  };
  const read = value.findIndex((list, step) => isWrite[step] === 0 && begins(list));
  return { kind: 'never-written', steps: [read], version: listLast[first] as number, cycle: [] };
}

function wrongRead(history: ObjectHistory, scene: Scene, kind: string): Quick {
  const [read = 0] = scene.violation.steps;
  const op = scene.row(read);
  const [, name, seen = null] = (modelOp(history, op).result as readonly MicroOp[])[scene.place(read)] as MicroOp;
  const template = `{node} returned {1} for ${scene.transactions.hasLists ? 'list' : 'register'} {0} {of key}`;
  const message = `${storyOf(scene).message} See ${listOf(scene.rows.map((row) => showOp(history, row)))}.`;
  return invalid(kind, about(history, op, `${template}, ${READ_FAULTS[kind]}.`, name, seen), message, scene.rows);
}

function edgesOf(scene: Scene): readonly AnomalyEdge[] {
  return scene.cycle.map((edge) => ({
    from: scene.event(edge.from),
    to: scene.event(edge.to),
    reason: reasonOf(scene, edge),
  }));
}

/** Calls transactions by their events, as the other findings of linearizability do. */
class ByEvents extends Scene {
  override name(row: number): string {
    return `#${this.event(row)}`;
  }
}

/** The object as a table in which each operation is a session of its own. */
function tableOf(history: ObjectHistory): OpTable {
  const { size, values, names, f, argument, argument2, result, result2, events, ret, row, table } = history;
  return {
    size,
    values,
    names,
    f,
    argument,
    argument2,
    result,
    result2,
    events,
    keys: [undefined],
    key: new Int32Array(size),
    process: row,
    outcome: Uint8Array.from(ret, (at) => (at === PENDING ? OUTCOME.info : OUTCOME.ok)),
    invoked: row.map((tableRow) => table.invoked[tableRow] as number),
    completed: row.map((tableRow, op) => (ret[op] === PENDING ? -1 : (table.completed[tableRow] as number))),
    operation: (op) => operationOf(history, op),
  };
}

/**
 * Returns a function that lists the writers of the values that a transaction read. `values` extracts the values from a
 * read. An indeterminate transaction whose writes were never read can be removed from any order. No known read lies
 * between it and the next write of a key that it wrote, because that read would have seen it.
 */
function sourcesOf(
  history: ObjectHistory,
  values: (read: unknown) => readonly unknown[],
): (op: number) => readonly number[] {
  const ids = new ValueTable();
  const names = new ValueTable();
  const writers: Map<number, number[]>[] = [];
  for (let op = 0; op < history.size; op++) {
    const { result, argument } = modelOp(history, op);
    for (const [f, name, value] of (result ?? argument) as readonly MicroOp[]) {
      if (isRead(f)) continue;
      const known = (writers[names.id(name)] ??= new Map());
      const id = ids.id(value ?? null);
      const ops = known.get(id);
      if (ops === undefined) known.set(id, [op]);
      else ops.push(op);
    }
  }
  return (op) => {
    const reads = ((modelOp(history, op).result ?? []) as readonly MicroOp[]).filter(([f]) => isRead(f));
    return reads.flatMap(([, name, read]) => {
      const known = writers[names.id(name)];
      return values(read).flatMap((value) => known?.get(ids.find(value ?? null)) ?? []);
    });
  };
}
