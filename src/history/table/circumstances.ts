import { isLongReader, type Op, type Operation, type OpError } from '../op.js';
import { OUTCOME, type OpTable, type TimedTable } from './op-table.js';

/** What a table leaves out unless a checker asks for it: the time and node of each event, and what else happened. */
export class Circumstances {
  readonly #notes: Op[] = [];
  readonly #nodeIds = new Map<string, number>();
  /** The indices of the events of long readers. */
  readonly #ofLongReaders = new Set<number>();
  #times = new Float64Array(32);
  /** By event: twice the ID of the node, or 0 for none, plus 1 if the client picks its nodes. */
  #places = new Int32Array(32);

  /** Returns a number above 0. */
  nodeId(name: string): number {
    if (!this.#nodeIds.has(name)) this.#nodeIds.set(name, this.#nodeIds.size + 1);
    return this.#nodeIds.get(name) as number;
  }

  /** Makes room for this many events. Memory that is never touched costs nothing. */
  expect(events: number): void {
    const times = new Float64Array(events);
    const places = new Int32Array(events);
    times.set(this.#times);
    places.set(this.#places);
    this.#times = times;
    this.#places = places;
  }

  /** Records a client's event. `node` is 0 if it names none. */
  record(index: number, time: number, node: number, routed = false): void {
    if (index >= this.#times.length) this.expect(2 * index);
    this.#times[index] = time;
    if (node > 0 || routed) this.#places[index] = 2 * node + (routed ? 1 : 0);
  }

  add(op: Op, isClient: boolean): void {
    if (isClient) this.record(op.index, op.time, op.node === undefined ? 0 : this.nodeId(op.node), op.routed);
    else this.#notes.push(op);
    if (isLongReader(op)) this.#ofLongReaders.add(op.index);
  }

  /** The same table, with all that was recorded. */
  around(table: OpTable): TimedTable {
    const nodes = [...this.#nodeIds.keys()];
    // The table makes new events for each call. To copy them would take longer than to make them.
    const place = (op: { index: number; time: number; node?: string; routed?: true }): void => {
      const where = this.#places[op.index] as number;
      op.time = this.#times[op.index] as number;
      if (where > 1) op.node = nodes[(where >> 1) - 1] as string;
      if (where % 2 === 1) op.routed = true;
    };
    const operation = (row: number): Operation => {
      const made = table.operation(row);
      place(made.invoke);
      if (made.completion !== undefined) place(made.completion);
      return made;
    };
    const answeredBy = (row: number): string | undefined => {
      const end = this.#places[table.completed[row] as number] as number;
      const where = end > 0 ? end : (this.#places[table.invoked[row] as number] as number);
      return where > 1 ? nodes[(where >> 1) - 1] : undefined;
    };
    const sentTo = (row: number): string | undefined => {
      const where = this.#places[table.invoked[row] as number] as number;
      return where > 1 ? nodes[(where >> 1) - 1] : undefined;
    };
    return {
      ...table,
      operation,
      answeredBy,
      sentTo,
      isRouted: (row) => (this.#places[table.invoked[row] as number] as number) % 2 === 1,
      isLongReader: (row) => this.#ofLongReaders.has(table.invoked[row] as number),
      errorOf: (row) => errorIn(table, row),
      times: this.#times,
      notes: this.#notes,
    };
  }
}

function errorIn({ outcome, values, result, result2 }: OpTable, row: number): OpError | undefined {
  const codeId = result[row] as number;
  if (outcome[row] === OUTCOME.ok || codeId < 0) return undefined;
  const code = values.value(codeId) as string;
  const messageId = result2[row] as number;
  return messageId < 0 ? { code } : { code, message: values.value(messageId) as string };
}
