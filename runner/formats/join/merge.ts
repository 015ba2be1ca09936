/** Puts the events of several files in the order of their times. */
import { orderOf } from '../../../src/history/order-of.js';
import type { Tied, Ties } from '../../../src/history/ties.js';
import type { Clients } from './clients.js';
import type { Columns } from './columns.js';
import type { Logs } from './logs.js';
import type { Part } from './part.js';
import type { Span } from './times.js';

/** The files, and what is known about them. */
interface Files {
  readonly parts: readonly Part[];
  /** By event, the number of its file in `parts`. */
  readonly partOf: Int32Array;
  readonly spans: readonly Span[];
  readonly logs: Logs;
  readonly clients: Clients;
}

const NONE = -1;
/** A merge sort is fast enough for this many sorted runs. */
const FEW_LOGS = 4;
const EVENTS_PER_BUCKET = 4;

/** The events in the order of the files and their lines. */
export function inTurn(parts: readonly Part[], { size }: Columns): Int32Array {
  const order = new Int32Array(size);
  let at = 0;
  for (const { from, to } of parts) at = countInto(order, at, from, to);
  return order;
}

function countInto(order: Int32Array, start: number, from: number, to: number): number {
  let at = start;
  for (let event = from; event < to; event++) order[at++] = event;
  return at;
}

/** The events in the order of their times. */
export function byTime(files: Files, ties: Ties): Int32Array {
  const { columns } = files.parts[0] as Part;
  const time = columns.time.subarray(0, columns.size);
  const inLogs = inTurn(files.logs.flat(), columns);
  const order = orderOf(time, files.logs.length > FEW_LOGS ? roughlySorted(inLogs, time, files.spans) : inLogs);
  new Instants(files, columns, ties).settleAll(order);
  if (ties.loosened > 0) separateOverlapping(order, files, columns);
  return order;
}

/** A stable counting sort into equal stretches of time, which leaves each event near its place. */
function roughlySorted(events: Int32Array, time: Float64Array, spans: readonly Span[]): Int32Array {
  const buckets = Math.ceil(events.length / EVENTS_PER_BUCKET);
  const scale = (buckets - 1) / (spans.reduce((latest, { last }) => Math.max(latest, last), 0) || 1);
  const next = new Int32Array(buckets + 1);
  const sorted = new Int32Array(events.length);
  countByBucket(time, scale, next);
  accumulate(next);
  for (let n = 0; n < events.length; n++) {
    const event = events[n] as number;
    const bucket = ((time[event] as number) * scale) | 0;
    const at = next[bucket] as number;
    next[bucket] = at + 1;
    sorted[at] = event;
  }
  return sorted;
}

/** Gives each bucket the number of events in the one before. */
function countByBucket(time: Float64Array, scale: number, counts: Int32Array): void {
  for (let event = 0; event < time.length; event++) {
    const after = (((time[event] as number) * scale) | 0) + 1;
    counts[after] = (counts[after] as number) + 1;
  }
}

function accumulate(counts: Int32Array): void {
  for (let n = 1; n < counts.length; n++) counts[n] = (counts[n] as number) + (counts[n - 1] as number);
}

/**
 * Orders the events that have the same time. Those of one lane keep their order, and all others are concurrent. A lane
 * is a client or, as in a single file, a whole log of events whose times agree with its lines.
 */
class Instants {
  readonly #columns: Columns;
  readonly #files: Files;
  readonly #ties: Ties;
  /** By file, the lane of its log, or NONE. These lanes are numbered after the clients. */
  readonly #laneOfPart: Int32Array;
  /** By lane, the last instant at which it had an event, that event's stage, and whether it was an end. */
  readonly #seenAt: Int32Array;
  readonly #stages: Int32Array;
  readonly #hasEnded: Uint8Array;
  #instant = 0;
  readonly #events: number[] = [];
  readonly #eventStages: number[] = [];

  constructor(files: Files, columns: Columns, ties: Ties) {
    const { parts, spans, logs } = files;
    this.#columns = columns;
    this.#files = files;
    this.#ties = ties;
    const inOrder = new Set(spans.flatMap(({ part, isSorted }) => (isSorted && !part.operations ? [part] : [])));
    const lanes = new Map<Part, number>();
    for (const [n, log] of logs.entries())
      if (log.every((part) => inOrder.has(part))) for (const part of log) lanes.set(part, columns.stints + n);
    this.#laneOfPart = Int32Array.from(parts, (part) => lanes.get(part) ?? NONE);
    this.#seenAt = new Int32Array(columns.stints + logs.length);
    this.#stages = new Int32Array(this.#seenAt.length);
    this.#hasEnded = new Uint8Array(this.#seenAt.length);
  }

  settleAll(order: Int32Array): void {
    const { time } = this.#columns;
    for (let from = 0, to = 1; from < order.length; from = to++) {
      const instant = time[order[from] as number];
      while (to < order.length && time[order[to] as number] === instant) to++;
      if (to - from > 1) this.#settle(order, from, to);
    }
  }

  /** Rearranges order[from, to), whose events are in the order of their logs and lines. */
  #settle(order: Int32Array, from: number, to: number): void {
    const events = this.#events;
    const count = to - from;
    const firstLane = this.#laneOf(order[from] as number);
    let hasOneLane = firstLane !== NONE;
    let hasHandover = false;
    this.#instant++;
    for (let n = 0; n < count; n++) {
      const event = order[from + n] as number;
      const lane = this.#laneOf(event);
      const stage = lane === NONE ? 0 : this.#stageOf(lane, this.#begins(event));
      events[n] = event;
      this.#eventStages[n] = stage;
      hasOneLane &&= lane === firstLane;
      hasHandover ||= stage > 0;
    }
    if (hasOneLane) return;
    let at = from;
    if (hasHandover) {
      for (const { event } of this.#ties.ordered(this.#tied(count))) order[at++] = event;
      return;
    }
    for (let n = 0; n < count; n++) if (this.#begins(events[n] as number)) order[at++] = events[n] as number;
    for (let n = 0; n < count; n++) if (!this.#begins(events[n] as number)) order[at++] = events[n] as number;
  }

  #tied(count: number): (Tied & { readonly event: number })[] {
    const tied = [];
    for (let n = 0; n < count; n++) {
      const event = this.#events[n] as number;
      const stage = this.#eventStages[n] as number;
      tied.push({ event, client: this.#laneOf(event), isInvoke: this.#begins(event), stage });
    }
    return tied;
  }

  /** The events of a nemesis count as ends, so they keep their order. */
  #begins(event: number): boolean {
    return this.#columns.isInvoke(event) && this.#columns.isOfClient(event);
  }

  #laneOf(event: number): number {
    if (!this.#columns.isOfClient(event)) return NONE;
    const ofLog = this.#laneOfPart[this.#files.partOf[event] as number] as number;
    const actor = this.#columns.actor[event] as number;
    return ofLog !== NONE || actor < 0 ? ofLog : (this.#files.clients.firstStints[actor] as number);
  }

  /** See `Tied.stage`. */
  #stageOf(lane: number, begins: boolean): number {
    const isFirst = this.#seenAt[lane] !== this.#instant;
    const stage = isFirst ? 0 : (this.#stages[lane] as number) + (begins ? (this.#hasEnded[lane] as number) : 0);
    this.#seenAt[lane] = this.#instant;
    this.#stages[lane] = stage;
    this.#hasEnded[lane] = begins ? 0 : 1;
    return stage;
  }
}

/** Takes each operation from its client that has been moved before the end of that client's previous one. */
function separateOverlapping(order: Int32Array, { logs, clients }: Files, columns: Columns): void {
  const { actor } = columns;
  const clientOf = (event: number): number => {
    const stint = actor[event] as number;
    return stint >= 0 && columns.isOfClient(event) ? (clients.firstStints[stint] as number) : NONE;
  };
  const completions = new Int32Array(columns.size).fill(NONE);
  const open = new Int32Array(columns.stints).fill(NONE);
  for (const event of inTurn(logs.flat(), columns)) {
    const client = clientOf(event);
    if (client === NONE) continue;
    const isInvoke = columns.isInvoke(event);
    if (!isInvoke && open[client] !== NONE) completions[open[client] as number] = event;
    open[client] = isInvoke ? event : NONE;
  }
  open.fill(NONE);
  for (const event of order) {
    const client = clientOf(event);
    if (client === NONE) continue;
    const previous = open[client] as number;
    if (!columns.isInvoke(event)) open[client] = NONE;
    else if (previous === NONE || completions[previous] === NONE) open[client] = event;
    else {
      const completion = completions[event] as number;
      actor[event] = ~columns.strays++;
      if (completion !== NONE) actor[completion] = actor[event];
      columns.markStray(event);
    }
  }
}
