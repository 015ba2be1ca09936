import { countBelow } from '../../../src/history/order-of.js';
import type { ProcessId } from '../../../src/history/op.js';
import type { ReadOp } from '../../../src/history/table/index.js';
import { defined } from '../../shared/defined.js';
import { EventOrder } from '../event-order.js';
import { Assembler, type ImportOptions } from '../import/assemble.js';
import { Invocations } from '../import/invocations.js';
import type { Place } from '../import/text-error.js';
import type { Arrangement } from './arrange.js';
import type { MarkedEvent } from './parsed-events.js';
import type { Part } from './part.js';
import type { Scanning } from './scanning.js';

/**
 * Turns the merged events into a history. Scanned events go straight into the table, and the others are assembled as
 * those of a single file are.
 */
export class Replay {
  readonly #arrangement: Arrangement;
  readonly #scanning: Scanning | undefined;
  readonly #options: Omit<ImportOptions, 'source'> & { source: string };
  readonly #assembler: Assembler;
  readonly #progress: { events: number; readonly order: EventOrder };
  readonly #hasInvocations: boolean;
  readonly #invocations = new Invocations();
  /** The number of events that have been replayed. */
  #done = 0;
  /** The indices of the invocations that were made up for a file that has only completions. */
  readonly #assumed: number[] = [];

  constructor(arrangement: Arrangement, options: Pick<ImportOptions, 'keyed' | 'isOperation'>, scanning?: Scanning) {
    this.#arrangement = arrangement;
    this.#scanning = scanning;
    this.#hasInvocations = arrangement.parts.some((part) => part.hasInvocations);
    this.#options = { ...options, source: '', onStamp: () => undefined };
    this.#progress = { events: 0, order: new EventOrder(this.#options) };
    this.#assembler = new Assembler(this.#options, { progress: this.#progress, builder: scanning?.builder });
  }

  get isDone(): boolean {
    return this.#done === this.#arrangement.order.length;
  }

  /** Replays at most `count` events. With scanners, `take` must add each event that it gets to their table. */
  next(count: number, take: (op: ReadOp) => void): void {
    const { order, parts, partOf, columns, clients, isTimed } = this.#arrangement;
    const end = Math.min(order.length, this.#done + count);
    const from = this.#done;
    this.#done = end;
    for (let n = from; n < end; n++) {
      const event = order[n] as number;
      const part = parts[partOf[event] as number] as Part;
      const actor = columns.actor[event] as number;
      const process = actor < 0 ? clients.firstStray + ~actor : (clients.processes[actor] as ProcessId);
      const time = isTimed ? (columns.time[event] as number) : n;
      this.#scanning?.setIndex(n);
      const unscanned = this.#replayScanned(part, event, process, time);
      if (unscanned !== undefined) this.#assemble(unscanned, part, n, process, time, take);
    }
  }

  /** The file and line of an event of the history. Call it only after the last `next`. */
  placeOf(index: number): (Partial<Place> & { readonly file: string }) | undefined {
    const source = this.sourceOf(index);
    if (source === undefined) return undefined;
    const line = source.part.lineOf(source.event);
    return { file: source.part.name, ...(line > 0 && { line }) };
  }

  /** The file of an event of the history, and its number in the columns. */
  sourceOf(index: number): { readonly part: Part; readonly event: number } | undefined {
    const { order, parts, partOf } = this.#arrangement;
    const event = order[index - countBelow(this.#assumed, index)];
    return event === undefined ? undefined : { part: parts[partOf[event] as number] as Part, event };
  }

  /** Returns the event instead, as a new object, if it needs the full reader. */
  #replayScanned(part: Part, event: number, process: ProcessId, time: number): MarkedEvent | undefined {
    const { columns } = part;
    const content = columns.content[event] as number;
    const isStray = columns.isStray(event);
    if (part.operations !== undefined) {
      const isInvoke = columns.isInvoke(event);
      return part.operations.eventFor({ content, isInvoke, process, client: undefined, isStray, time });
    }
    if (content < 0 || part.scanned?.replay(content, process, time) !== true) return part.eventAt(event);
    const { builder } = this.#scanning as Scanning;
    if (isStray) builder.strays = (builder.strays ?? 0) + 1;
    return undefined;
  }

  #assemble(read: MarkedEvent, part: Part, n: number, process: ProcessId, time: number, take: (op: ReadOp) => void) {
    const { order, columns } = this.#arrangement;
    const event = order[n] as number;
    const isStray = columns.isStray(event) || ((columns.actor[event] as number) < 0 && !this.#hasInvocations);
    const isOwnPlace = part.operations !== undefined && part.lineOfCall === undefined;
    const place = isOwnPlace ? read.place : { line: part.lineOf(event) };
    this.#options.source = part.name;
    this.#progress.events = n;
    const op = this.#assembler.add(Object.assign(read, { process, time, place, isStray: isStray || read.isStray }));
    const { routed, readOnly, pauseMs } = read;
    const isMarked = routed !== undefined || readOnly !== undefined || pauseMs !== undefined;
    const ops = this.#invocations.of(isMarked ? { ...op, ...defined({ routed, readOnly, pauseMs }) } : op);
    if (ops.length > 1) this.#assumed.push(n + this.#assumed.length);
    for (const each of ops) take(each);
  }
}
