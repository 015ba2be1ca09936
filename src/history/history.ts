import { changesData } from './changes.js';
import { copyOf } from './data.js';
import { groupBy } from './group-by.js';
import { isClientOp, type Key, type Op, type Operation } from './op.js';
import { firstPosition, OperationList } from './operation-list.js';
import { paired } from './pairing.js';
import { tableOfEvents } from './table/of-events.js';
import type { TimedTable } from './table/op-table.js';

/**
 * A recorded history with its invocations paired to their completions. The clients' operations are rows of a table, and
 * the other events are notes.
 *
 * `ops`, `operations`, `clientOperations` and `byKey` give ordinary arrays. They build an object for each event and
 * keep it, which takes gigabytes after a night's run. Built-in code therefore uses only the other members.
 */
export class History {
  #table: TimedTable | undefined;
  #ops: readonly Op[] | undefined;
  #operations: readonly Operation[] | undefined;
  #clientOperations: readonly Operation[] | undefined;
  #notes: readonly Op[] | undefined;
  #noteOperations: readonly Operation[] | undefined;
  #clients: OperationList | undefined;
  #clientsByKey: ReadonlyMap<Key | undefined, OperationList> | undefined;
  /** By row: 0 until it is known, and then 1 for a read and 2 for a write. */
  #changes: Uint8Array | undefined;

  private constructor() {
    Object.defineProperties(this, OWN_ARRAYS);
  }

  /**
   * Pairs invocations with completions. Throws FaultlineError `history-pairing` (usage) if a completion has no
   * invocation, or if a process has two open operations.
   */
  static from(ops: readonly Op[]): History {
    const history = new History();
    history.#ops = ops;
    history.#operations = paired(ops);
    return history;
  }

  /** Throws FaultlineError `history-pairing` (usage) if the notes cannot be paired. */
  static ofTable(table: TimedTable): History {
    const history = new History();
    history.#table = table;
    history.#notes = table.notes;
    history.#noteOperations = paired(table.notes);
    return history;
  }

  /** The operations of the clients in columns. */
  get table(): TimedTable {
    return (this.#table ??= tableOfEvents(this.ops, this.clientOperations()));
  }

  /** The events of the nemeses, the monitor and the runner. */
  get notes(): readonly Op[] {
    return (this.#notes ??= this.ops.filter((op) => !isClientOp(op)));
  }

  /** The same as operations, in order of invocation. A single event is its own completion. */
  get noteOperations(): readonly Operation[] {
    return (this.#noteOperations ??= paired(this.notes));
  }

  /** The operations of the clients. */
  get clients(): OperationList {
    return (this.#clients ??= new OperationList(this.table, allRows(this.table.size)));
  }

  /** The operations of the clients by key, which is undefined for those without one. */
  get clientsByKey(): ReadonlyMap<Key | undefined, OperationList> {
    const { key, keys } = this.table;
    return (this.#clientsByKey ??= this.clients.groupBy((row) => keys[key[row] as number]));
  }

  /** The number of events. */
  get length(): number {
    return this.#ops?.length ?? this.table.events.length + this.notes.length;
  }

  /** Undefined if the history is empty. */
  get lastEvent(): Op | undefined {
    const lastOfClients = this.table.events.length === 0 ? -1 : this.#indexAt(this.table.events.length - 1);
    return this.event(Math.max(lastOfClients, this.notes.at(-1)?.index ?? -1));
  }

  /** The event with this index. */
  event(index: number): Op | undefined {
    const position = this.#positionOf(index);
    if (position !== undefined) return this.#eventAt(position);
    const { notes } = this;
    const note = notes[firstPosition(notes.length, (at) => (notes[at] as Op).index >= index)];
    return note?.index === index ? note : undefined;
  }

  /** The row of the client's operation that has an event with this index. */
  rowOf(index: number): number | undefined {
    const position = this.#positionOf(index);
    return position === undefined ? undefined : (this.table.events[position] as number) >> 1;
  }

  /** All events in order, from the one with the index `first` on. Each is built when it is reached. */
  *events(first = 0): Generator<Op> {
    const { notes } = this;
    const count = this.table.events.length;
    let next = firstPosition(notes.length, (at) => (notes[at] as Op).index >= first);
    for (let position = this.#firstFrom(first); position < count; position++) {
      const index = this.#indexAt(position);
      while (next < notes.length && (notes[next] as Op).index < index) yield notes[next++] as Op;
      yield this.#eventAt(position);
    }
    while (next < notes.length) yield notes[next++] as Op;
  }

  /** When a row was invoked, in nanoseconds. */
  invokedAt(row: number): number {
    const { times, invoked } = this.table;
    return times[invoked[row] as number] as number;
  }

  /** When a row completed, in nanoseconds. Infinity if it never did. */
  completedAt(row: number): number {
    const { times, completed } = this.table;
    return times[completed[row] as number] ?? Infinity;
  }

  /** Whether a row is a write. See `changesData`. */
  changesData(row: number): boolean {
    const changes = (this.#changes ??= new Uint8Array(this.table.size));
    changes[row] ||= changesData(this.table.operation(row).invoke) ? 2 : 1;
    return changes[row] === 2;
  }

  /** All events. A table stores equal values once, so these are copies. */
  get ops(): readonly Op[] {
    return (this.#ops ??= Array.from(this.events(), (op) => ({ ...op, value: copyOf(op.value) })));
  }

  /** All operations of the clients, the nemeses and the runner, in order of invocation. */
  get operations(): readonly Operation[] {
    return (this.#operations ??= paired(this.ops));
  }

  /** Client operations in order of invocation. */
  clientOperations(): readonly Operation[] {
    return (this.#clientOperations ??= this.operations.filter(({ invoke }) => isClientOp(invoke)));
  }

  /** Client operations by key (undefined for operations without one), in order of invocation. */
  byKey(): ReadonlyMap<Key | undefined, readonly Operation[]> {
    return groupBy(this.clientOperations(), ({ invoke }) => invoke.key);
  }

  // A position counts only the clients' events, as `OpTable.events` does.

  #indexAt(position: number): number {
    const { events, invoked, completed } = this.table;
    const event = events[position] as number;
    return (event % 2 === 0 ? invoked : completed)[event >> 1] as number;
  }

  #eventAt(position: number): Op {
    const event = this.table.events[position] as number;
    const { invoke, completion } = this.table.operation(event >> 1);
    return event % 2 === 0 ? invoke : (completion as Op);
  }

  #firstFrom(index: number): number {
    return firstPosition(this.table.events.length, (position) => this.#indexAt(position) >= index);
  }

  #positionOf(index: number): number | undefined {
    const position = this.#firstFrom(index);
    const isFound = position < this.table.events.length && this.#indexAt(position) === index;
    return isFound ? position : undefined;
  }
}

/** A plug-in may copy a history with `{ ...history }` or send it to a thread, and finds these two in the copy. */
const OWN_ARRAYS: PropertyDescriptorMap = { ops: ownGetter('ops'), operations: ownGetter('operations') };

function ownGetter(name: 'ops' | 'operations'): PropertyDescriptor {
  return {
    enumerable: true,
    configurable: true,
    get(this: History) {
      return Reflect.get(History.prototype, name, this);
    },
  };
}

function allRows(size: number): Int32Array {
  const rows = new Int32Array(size);
  for (let row = 0; row < size; row++) rows[row] = row;
  return rows;
}
