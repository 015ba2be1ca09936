import type { OpType, ProcessId } from '../../../src/history/op.js';
import { mayBeClient, type IsOperation } from '../../../src/history/table/index.js';
import { Origin } from '../import/calls.js';
import type { Collector } from '../import/collector.js';
import type { ForeignEvent } from '../import/foreign-event.js';
import { Nameless } from '../import/nameless.js';
import type { Operations } from '../import/operations.js';
import { Period } from '../period.js';
import { KIND, type Columns } from './columns.js';
import { ParsedEvents, type MarkedEvent } from './parsed-events.js';

/** What puts the events of several files in order. */
export type Clock = 'time' | 'index' | 'lines';

/** The events of one process in one file. */
export interface Stint {
  readonly id: number;
  readonly part: Part;
  /** As the file names it. After a call that never returned, a client has another stint. */
  readonly client: ProcessId;
  /** False for a nemesis, and for any other named process without operations. */
  isClient: boolean;
  /** Its first and last event. */
  readonly first: number;
  last: number;
}

/** The events of a file that the fast scanner has taken. */
export interface ScannedEvents {
  /** Adds an event to the table. Returns false if it needs the full reader. */
  replay(content: number, process: ProcessId, time: number): boolean;
  eventAt(content: number): MarkedEvent;
}

/** One of several files that make up a history. It puts its events into the columns that all of them share. */
export class Part implements Collector {
  readonly name: string;
  readonly columns: Columns;
  /** Its events in the columns are those from `from` up to, but not including, `to`. */
  readonly from: number;
  to: number;
  readonly stints: Stint[] = [];
  readonly period = new Period();
  /** The times of its events count from this one. Undefined if they have none. */
  origin: Origin | undefined;
  hasInvocations = false;
  /** Set if it has whole operations, whose content is that of their `Moment`. */
  operations: Operations | undefined;
  /** Has the events whose content is not negative. The content of the nth parsed event is `~n`. */
  scanned: ScannedEvents | undefined;
  /** The line of a whole operation that the fast scanner has taken, by its content. */
  lineOfCall: ((content: number) => number) | undefined;
  readonly clock: Clock;
  readonly #previous: Part | undefined;
  readonly #isOperation: IsOperation;
  readonly #parsed = new ParsedEvents();
  readonly #stints = new Map<ProcessId, Stint>();
  readonly #nameless: Nameless;
  /** The actors of the open operations that have no client, by the process that was made up for them. */
  readonly #openStrays: Map<ProcessId, number>;

  /** `previous` is the file that is named like the one before this in a log. Events without a process need it. */
  constructor(name: string, columns: Columns, clock: Clock, isOperation: IsOperation, previous?: Part) {
    this.name = name;
    this.columns = columns;
    this.from = columns.size;
    this.to = columns.size;
    this.clock = clock;
    this.#isOperation = isOperation;
    this.#previous = previous;
    this.#nameless = previous === undefined ? new Nameless(name) : previous.#nameless.goingOnIn(name);
    this.#openStrays = new Map(previous === undefined || previous.operations ? [] : previous.#openStrays);
  }

  add(event: MarkedEvent): void {
    const { type, f, process, place } = event;
    const stamp = this.clock === 'lines' ? undefined : event[this.clock];
    const time = stamp === undefined ? NaN : (this.origin ??= new Origin(stamp)).sinceExact(stamp);
    const content = ~this.#parsed.add(event);
    if (process === undefined) this.#add(time, type, true, this.#namelessActor(event), content, place.line);
    else this.addOfProcess(time, type, f, process, content, place.line);
  }

  addOfProcess(time: number, type: OpType, f: string, process: ProcessId, content: number, line: number): void {
    const stint = this.#stintOf(process, process);
    stint.isClient ||= type !== 'info' && mayBeClient(process) && this.#isOperation(f);
    this.#add(time, type, stint.isClient, stint.id, content, line);
  }

  addOperations(operations: Operations): void {
    this.operations = operations;
    const moments = operations.moments();
    const { origin, first = 0, isLogical = false } = this.period.operations ?? {};
    const hasTime = origin !== undefined && !isLogical && this.clock === 'time';
    if (hasTime) this.origin = new Origin(origin);
    for (const { content, isInvoke, process, client, isStray, time } of moments) {
      const hasClient = isInvoke ? !isStray : !this.#openStrays.has(process);
      const stint = hasClient ? this.#stintOf(process, client ?? process) : undefined;
      if (stint !== undefined) stint.isClient = mayBeClient(stint.client);
      const actor = stint?.id ?? this.#strayActor(process, isInvoke);
      this.#add(hasTime ? first + time : NaN, isInvoke ? 'invoke' : 'ok', true, actor, content, 0);
      if (isStray) this.columns.markStray(this.to - 1);
    }
  }

  openCallOf(process: ProcessId): string | undefined {
    const last = this.#stints.get(process)?.last;
    if (last === undefined) return this.#previous?.openCallOf(process);
    return this.operations === undefined && this.columns.isInvoke(last) ? this.eventAt(last).f : undefined;
  }

  /** An event of a file that has no whole operations. Only its type, name, key, value and marks are its own. */
  eventAt(event: number): MarkedEvent {
    const content = this.columns.content[event] as number;
    return content < 0 ? this.#parsed.at(~content) : (this.scanned as ScannedEvents).eventAt(content);
  }

  /** 0 if it is unknown. */
  lineOf(event: number): number {
    const { operations, columns } = this;
    if (operations === undefined) return columns.line[event] as number;
    const content = columns.content[event] as number;
    if (content >= 0 && this.lineOfCall !== undefined) return this.lineOfCall(content);
    const start = { content, isInvoke: true, process: 0, client: undefined, isStray: false, time: 0 };
    return operations.eventFor(start)?.place.line ?? 0;
  }

  /** `app.log:12` */
  positionOf(event: number): string {
    const line = this.lineOf(event);
    return line === 0 ? this.name : `${this.name}:${line}`;
  }

  #add(time: number, type: OpType, isClient: boolean, actor: number, content: number, line: number): void {
    const isInvoke = type === 'invoke';
    const isDecisive = isClient && (isInvoke || type === 'ok');
    if (isClient && isInvoke) this.hasInvocations = true;
    const kind = (isInvoke ? KIND.invoke : 0) | (isDecisive ? KIND.decisive : 0) | (isClient ? KIND.client : 0);
    this.columns.add(time, kind, actor, content, line);
    this.to++;
  }

  /** The stint to which the next event belongs. */
  #stintOf(process: ProcessId, client: ProcessId): Stint {
    const stint = this.#stints.get(process) ?? this.#newStint(process, client);
    stint.last = this.to;
    return stint;
  }

  #newStint(process: ProcessId, client: ProcessId): Stint {
    const isClient = typeof client === 'number';
    const stint = { id: this.columns.stints++, part: this, client, isClient, first: this.to, last: this.to };
    this.#stints.set(process, stint);
    this.stints.push(stint);
    return stint;
  }

  #namelessActor(event: ForeignEvent): number {
    const isInvoke = event.type === 'invoke';
    if (!isInvoke && !this.hasInvocations && this.#openStrays.size === 0) return ~this.columns.strays++;
    return this.#strayActor(this.#nameless.processOf(event), isInvoke);
  }

  #strayActor(process: ProcessId, isInvoke: boolean): number {
    const actor = isInvoke ? ~this.columns.strays++ : (this.#openStrays.get(process) as number);
    if (isInvoke) this.#openStrays.set(process, actor);
    else this.#openStrays.delete(process);
    return actor;
  }
}
