import { OUTCOME, type Key, type OpTable } from '../../src/internal.js';
import { Accesses } from '../linearizable/accesses.js';
import type { AnyModel } from '../linearizable/model.js';
import { objectsOf, type ObjectHistory } from '../linearizable/object-history.js';
import { Zones } from '../linearizable/zones.js';
import { budgetOf, remainingMs } from '../shared/budget.js';
import { Digraph } from '../shared/digraph.js';
import { weakerPromises, type PromiseOptions, type WeakerPromises } from './weaker-promises.js';

/** Beyond this many tangled operations, a part of them is tried first, which comes from this many keys. */
const MANY = 2000;
const FEW_KEYS = 20;

/**
 * The verdicts of `weakerPromises` for registers of which only the `suspect` keys may not be linearizable. Its findings
 * and counts may differ.
 *
 * Real time implies the order of each session, so whatever breaks a promise about one key is also a cycle in real time,
 * and only the tangled operations need to be checked. Sequential consistency spans all keys. It follows from that of
 * each key if the sessions visit the keys in one order, and otherwise takes a check of the whole history.
 */
export function promisesNear(
  table: OpTable,
  model: AnyModel,
  suspect: ReadonlySet<Key | undefined>,
  options: PromiseOptions,
): Omit<WeakerPromises, 'levels'> {
  const budget = budgetOf({ memoryLimitBytes: Infinity, ...options }, options.clock);
  const promisesOf = (rows: Iterable<number>): WeakerPromises =>
    weakerPromises(
      Array.from(rows, (row) => table.operation(row)),
      { ...options, timeLimitMs: remainingMs(budget) },
    );
  const moves = movesBetweenKeys(table);
  if (moves === undefined) return promisesOf(table.f.keys());
  const accesses = new Accesses(model, options.initial, table.names, table.values);
  const zones = new Zones(accesses);
  const objects = objectsOf(table, 'judge', []).filter(({ key }) => suspect.has(key));
  const rowsOf = (object: ObjectHistory, intoWrites?: boolean, most?: number): readonly number[] =>
    accesses.load(object)
      ? zones.tangled(object, intoWrites, most).map((op) => object.row[op] as number)
      : [...object.row];
  const tangled = objects.flatMap((object) => rowsOf(object));
  if (tangled.length > MANY) {
    // A few stale reads usually refute the promises about reads. The other two demand nothing of a read.
    const few = objects.slice(0, FEW_KEYS).flatMap((object) => rowsOf(object, false, MANY / FEW_KEYS));
    const rows = new Set([...few, ...objects.flatMap((object) => rowsOf(object, true))]);
    const found = 2 * rows.size < tangled.length ? promisesOf(rows) : undefined;
    if (found?.levels['read-your-writes'].valid === false && found.levels['monotonic-reads'].valid === false)
      return found;
  }
  const near = promisesOf(tangled);
  const isSettled = near.levels.sequential.valid === false || moves.topological().length === moves.nodes;
  return isSettled ? near : promisesOf(table.f.keys());
}

/** A graph of the keys, with the moves of sessions as edges. Undefined if a session has two operations open at once. */
function movesBetweenKeys({ size, keys, key, process, outcome, invoked, completed }: OpTable): Digraph | undefined {
  const graph = new Digraph(keys.length);
  const lastDone = new Map<number, number>();
  for (let row = 0; row < size; row++) {
    if (outcome[row] === OUTCOME.fail) continue;
    const last = lastDone.get(process[row] as number);
    if (last !== undefined && (completed[last] as number) > (invoked[row] as number)) return undefined;
    if (last !== undefined && key[last] !== key[row]) graph.edge(key[last] as number, key[row] as number, row);
    if (outcome[row] === OUTCOME.ok) lastDone.set(process[row] as number, row);
  }
  return graph;
}
