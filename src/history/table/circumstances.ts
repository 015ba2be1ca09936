import type { Op } from '../op.js';
import type { OpTable, TimedTable } from './op-table.js';
import { errorIn, operationIn, type Draft } from './rows.js';

const MARK = { routed: 1, final: 2, readOnly: 4, changing: 8 } as const;
const MARK_BITS = 4;

/** The fields of an event that are only set or not. */
export interface Marks {
  readonly routed?: true | undefined;
  readonly final?: true | undefined;
  readonly readOnly?: boolean | undefined;
}

/** The marks of an event as a number. */
export function marksOf({ routed, final, readOnly }: Marks): number {
  let marks = 0;
  if (routed === true) marks |= MARK.routed;
  if (final === true) marks |= MARK.final;
  if (readOnly === true) marks |= MARK.readOnly;
  if (readOnly === false) marks |= MARK.changing;
  return marks;
}

/** What a table leaves out unless it is asked for: the time, node and marks of each event, and what else happened. */
export class Circumstances {
  readonly #notes: Op[] = [];
  readonly #nodeIds = new Map<string, number>();
  /** By ID. No node has the ID 0. */
  readonly #nodes: (string | undefined)[] = [undefined];
  /** By event, the pauses of long readers. */
  readonly #pausesMs = new Map<number, number>();
  #times = new Float64Array(32);
  /** By event: the ID of the node, followed by the bits of the marks. */
  #places = new Int32Array(32);

  /** Returns a number above 0. */
  nodeId(name: string): number {
    if (!this.#nodeIds.has(name)) this.#nodeIds.set(name, this.#nodes.push(name) - 1);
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

  /** Records a client's event. `node` is 0 if it names none, and `marks` is from `marksOf`, or true if routed. */
  record(index: number, time: number, node: number, marks: number | boolean = 0): void {
    if (index >= this.#times.length) this.expect(2 * index);
    this.#times[index] = time;
    const place = (node << MARK_BITS) | Number(marks);
    if (place > 0) this.#places[index] = place;
  }

  add(op: Op, isClient: boolean): void {
    if (isClient) this.record(op.index, op.time, op.node === undefined ? 0 : this.nodeId(op.node), marksOf(op));
    else this.#notes.push(op);
    if (op.pauseMs !== undefined) this.#pausesMs.set(op.index, op.pauseMs);
  }

  /** Completes an event that was built from the columns of a table. */
  addTo(op: Draft): void {
    const place = this.#places[op.index] as number;
    const node = this.#nodes[place >> MARK_BITS];
    op.time = this.#times[op.index] as number;
    if (node !== undefined) op.node = node;
    if (place & MARK.routed) op.routed = true;
    if (place & MARK.readOnly) op.readOnly = true;
    if (place & MARK.changing) op.readOnly = false;
    if (place & MARK.final) op.final = true;
    const pauseMs = this.#pausesMs.size === 0 ? undefined : this.#pausesMs.get(op.index);
    if (pauseMs !== undefined) op.pauseMs = pauseMs;
  }

  /** The table of these columns, with all that was recorded. */
  around(columns: Omit<OpTable, 'operation'>): TimedTable {
    const { invoked, completed } = columns;
    const places = this.#places;
    const sentTo = (row: number) => this.#nodes[(places[invoked[row] as number] as number) >> MARK_BITS];
    const answeredBy = (row: number): string | undefined => {
      const end = completed[row] as number;
      const last = places[end < 0 ? (invoked[row] as number) : end] as number;
      const responder = end < 0 ? undefined : this.#nodes[last >> MARK_BITS];
      return responder ?? (last & MARK.routed ? undefined : sentTo(row));
    };
    return {
      ...columns,
      operation: (row) => operationIn(columns, row, this),
      answeredBy,
      sentTo,
      isRouted: (row) => ((places[invoked[row] as number] as number) & MARK.routed) !== 0,
      isLongReader: (row) => this.#pausesMs.has(invoked[row] as number),
      errorOf: (row) => errorIn(columns, row),
      times: this.#times,
      notes: this.#notes,
    };
  }
}
