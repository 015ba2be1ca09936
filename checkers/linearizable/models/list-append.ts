import { canonical } from '../../../src/internal.js';
import type { Model, ModelOp } from '../model.js';
import { beginsWith, child, elements, emptyList, holds, type ListNode } from './append-list.js';
import { shortcutsOf } from '../quick/transactions.js';
import { answersWhatWasAsked, isRead, microOpsOf, type MicroOp } from '../micro-ops.js';

const CHANGES = ['append'];

/** The non-empty lists, indexed by the canonical text of their key. */
export interface Lists {
  readonly lists: Readonly<Record<string, ListNode>>;
  /** The empty list of every key. */
  readonly roots: Map<string, ListNode>;
}

/** Lists that atomic transactions read and append to (strict serializability). This is Elle's list-append workload. */
export const listAppend: Model<Lists> = {
  name: 'list-append',
  description: 'Lists that transactions read and append to atomically.',
  operations: {
    txn:
      `a list of ["r", key, null] and ["append", key, element] -> the same steps, with each read's list filled in; ` +
      'null counts as the empty list',
  },
  init: () => ({ lists: {}, roots: new Map() }),
  complaint: ({ argument, result }) => {
    if (microOpsOf(argument, CHANGES) === undefined)
      return 'the value of a txn must be a list of ["r", key, null] and ["append", key, element]';
    if (result === undefined) return undefined;
    if (!answersWhatWasAsked(argument, result, CHANGES))
      return 'a txn must return the steps that it was given, with the reads filled in';
    return readsOf(result as readonly MicroOp[]).every(([, , list]) => Array.isArray(list ?? []))
      ? undefined
      : 'a read of a list must return an array';
  },
  step: (state, op) => {
    const known = op.result !== undefined;
    let { lists } = state;
    for (const [f, name, value] of microsOf(op)) {
      const key = canonical(name);
      const list = listOf(lists, state.roots, key);
      if (!isRead(f)) lists = { ...lists, [key]: child(list, canonical(value)) };
      else if (known && !holds(list, (value ?? []) as readonly unknown[])) return undefined;
    }
    return lists === state.lists ? state : { ...state, lists };
  },
  key: ({ lists }) =>
    Object.keys(lists)
      .sort()
      .map((key) => `${key}:${(lists[key] as ListNode).id}`)
      .join(' '),
  show: ({ lists }) =>
    `{${Object.keys(lists)
      .sort()
      .map((key) => `${key}: [${elements(lists[key] as ListNode).join(',')}]`)
      .join(', ')}}`,
  leadsTo: ({ lists, roots }, op) =>
    op.result === undefined ||
    readsOf(microsOf(op)).every(([, name, list]) =>
      beginsWith((list ?? []) as readonly unknown[], listOf(lists, roots, canonical(name))),
    ),
  blind: (op) => !(microOpsOf(op.argument, CHANGES) ?? []).some(([f]) => isRead(f)),
  observes: (op) => (microOpsOf(op.argument, CHANGES) ?? []).every(([f]) => isRead(f)),
  ...shortcutsOf(true),
};

function microsOf(op: ModelOp): readonly MicroOp[] {
  return (op.result ?? op.argument) as readonly MicroOp[];
}

function readsOf(micros: readonly MicroOp[]): readonly MicroOp[] {
  return micros.filter(([f]) => isRead(f));
}

function listOf(lists: Lists['lists'], roots: Lists['roots'], key: string): ListNode {
  const list = lists[key] ?? roots.get(key);
  if (list !== undefined) return list;
  const empty = emptyList();
  roots.set(key, empty);
  return empty;
}
