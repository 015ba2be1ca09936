import { Digraph } from '../../shared/digraph.js';
import { type ObjectHistory, modelOp } from '../object-history.js';
import { NONE } from './shared.js';
import { ValueTable } from '../../../src/index.js';
import { isRead, type MicroOp } from '../models/micro-ops.js';

/** Label of an edge that real time demands. */
export const TIME = 0;

/**
 * A graph whose first nodes are the operations, by number, in which paths lead from each that ended to each that began
 * afterwards. They lead over a node for every moment at which something began after something else had ended, so that
 * there are fewer than four edges for an operation. `counts`: by operation, 0 for those to leave out.
 */
export function timeGraph({ size, events }: ObjectHistory, counts: Uint8Array): Digraph {
  const graph = new Digraph(size);
  let ended: number[] = [];
  let moment = NONE;
  for (const event of events) {
    const op = event >> 1;
    if (counts[op] === 0) continue;
    if ((event & 1) === 1) {
      ended.push(op);
      continue;
    }
    if (ended.length > 0) {
      const next = graph.node();
      for (const before of moment === NONE ? ended : [moment, ...ended]) graph.edge(before, next, TIME);
      ended = [];
      moment = next;
    }
    if (moment !== NONE) graph.edge(moment, op, TIME);
  }
  return graph;
}

/**
 * Tells of a transaction which ones wrote what it read. `values`: the values that a read shows. What is in doubt and
 * wrote nothing that was read can be taken out of every order: after it, until the next write of each key that it
 * wrote, nothing known was read there, as that would show it.
 */
export function sourcesOf(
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
