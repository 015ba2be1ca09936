/** Lists what must be served again after the faults. */
import type { CheckContext, History, Key, OperationList, TimedTable } from '../../src/internal.js';
import { groupByName } from '../shared/figures.js';
import { keyAt, nameAt } from '../shared/rows.js';

/** Something that must be served again: an operation at a node, a key or a client. */
export interface Need {
  readonly name: string;
  readonly key?: Key;
  readonly operations: OperationList;
}

/** Groups operations into needs, and names them. */
export class Needs {
  readonly #table: TimedTable;
  readonly #concurrency: number | undefined;
  /** Whether the clients pick their nodes. The node that they were given may then be innocent. */
  readonly #isRouted: boolean;

  constructor({ table }: History, operations: OperationList, { concurrency }: CheckContext) {
    this.#table = table;
    this.#concurrency = concurrency;
    this.#isRouted = operations.rows.some((row) => table.isRouted(row));
  }

  /**
   * Every kind of operation at every node where it was tried after healing, every node where nothing new was tried
   * because an earlier operation is still pending, and every key.
   */
  ofPlaces(fresh: OperationList, tried: OperationList): readonly Need[] {
    const table = this.#table;
    const at = this.#isRouted ? 'from clients given' : 'at';
    const nodes = this.#nodesOf([fresh]);
    const held = tried.where((row) => table.sentTo(row) !== undefined && !nodes.has(table.sentTo(row)));
    const keyName = (row: number): string | undefined => {
      const key = keyAt(table, row);
      return key === undefined ? undefined : `key ${key}`;
    };
    const withKey = (need: Need): Need => ({ ...need, key: keyAt(table, need.operations.rows[0] as number) as Key });
    return [
      ...needsBy(fresh, (row) => placeName(nameAt(table, row), table.sentTo(row), at)),
      ...needsBy(held, (row) => placeName('anything', table.sentTo(row), at)),
      ...needsBy(fresh, keyName).map(withKey),
    ];
  }

  /** The clients of nodes that otherwise look healthy, because one client's success can hide a stuck client. */
  ofClients(fresh: OperationList, unmet: readonly Need[]): readonly Need[] {
    if (this.#concurrency === undefined) return [];
    const known = this.#nodesOf(unmet.map(({ operations }) => operations));
    return needsBy(fresh, (row) => (known.has(this.#table.sentTo(row)) ? undefined : this.#clientName(row)));
  }

  /** The clients that made these operations while only a quorum was healthy. */
  ofQuorum(operations: OperationList): readonly Need[] {
    return needsBy(operations, (row) => `${this.#clientName(row)} in the healthy quorum`);
  }

  #clientName(row: number): string {
    const client = (this.#table.process[row] as number) % (this.#concurrency ?? Infinity);
    return placeName(`client ${client}`, this.#table.sentTo(row), this.#isRouted ? 'that was given' : 'at');
  }

  #nodesOf(lists: readonly OperationList[]): ReadonlySet<string | undefined> {
    const nodes = new Set<string | undefined>();
    for (const { rows } of lists) {
      for (const row of rows) nodes.add(this.#table.sentTo(row));
    }
    return nodes;
  }
}

export function placeName(f: string, node: string | undefined, at = 'at'): string {
  return node === undefined ? f : `${f} ${at} ${node}`;
}

function needsBy(operations: OperationList, nameOf: (row: number) => string | undefined): readonly Need[] {
  return [...groupByName(operations, nameOf)].map(([name, group]) => ({ name, operations: group }));
}
