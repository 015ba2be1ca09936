import { contradictionOf, discrepancyOf, type Invoked } from '../../../src/history/completions.js';
import { isOperationRecord, type Fields } from '../fields.js';
import { EventOrder, OutOfOrder, type OrderWatch } from '../event-order.js';
import type { Key, Op, ProcessId } from '../../../src/history/op.js';
import {
  isNamedClient,
  mayBeClient,
  type IsOperation,
  type ReadOp,
  type TableBuilder,
} from '../../../src/history/table/index.js';
import type { LineCount } from '../plain-text.js';
import type { ReadTimer } from '../read-timer.js';
import type { Collector } from './collector.js';
import { eventOf } from './event-of.js';
import type { ForeignEvent } from './foreign-event.js';
import { keyedEvent } from './keyed-event.js';
import { Nameless } from './nameless.js';
import { Operations } from './operations.js';
import { formatError, positionText, type Place } from './text-error.js';

const UNPAIRED_HINT =
  'Every completion must follow an invocation by the same process. An excerpt cannot be checked, because it lacks ' +
  'the earlier writes.';

const LOG_STEPS: readonly unknown[] = ['send', 'poll', 'consume'];

const isNoOperation: IsOperation = () => false;

/** Options for reading another tool's history. */
export interface ImportOptions extends OrderWatch {
  /** The file name, for error messages. */
  readonly source: string;
  /**
   * Whether values are [key, value] pairs, as written by jepsen.independent. This cannot be detected, because such a
   * pair looks like any other list in EDN.
   */
  readonly keyed?: boolean;
  /** Identifies clients among named processes. Without it, no named process is a client. */
  readonly isOperation?: IsOperation;
  /** Set if a file without any invocation must be refused. */
  readonly needsInvocations?: boolean;
  readonly timer?: ReadTimer | undefined;
  /** A reader that counts its lines anyway can spare the front end that work. */
  readonly lines?: LineCount;
  /** Gets the records instead. The events that the reader still yields then mean nothing. */
  readonly collector?: Collector | undefined;
}

/** How far a history has been read. */
interface Progress {
  events: number;
  readonly order: EventOrder;
}

/** A table that also gets events from a scanner. The caller must add each event to it before it assembles the next. */
interface SharedTable {
  readonly progress: Progress;
  readonly builder: TableBuilder | undefined;
}

/**
 * Builds a history from a stream of imported events. Events are numbered consecutively in file order, and `fail` and
 * `info` events get their invocation's argument as their value, unless they say what a log answered before the failure,
 * or that something else was written. If a file has no invocation at all, its completions are marked `isAlone`.
 *
 * Throws FaultlineError `history-format` (usage) if an index or time contradicts the event's position, a client
 * completes an operation that it did not invoke, contradicts its invocation or has two open at once, or a keyed value
 * is not a pair.
 */
export class Assembler {
  /** Set once the first record has turned out to be a whole operation. */
  operations: Operations | undefined;
  readonly #options: ImportOptions;
  readonly #progress: Progress;
  /** A shared table knows the open invocations. Without one, they are kept here. */
  readonly #builder: TableBuilder | undefined;
  readonly #open = new Map<ProcessId, Invoked>();
  readonly #nameless: Nameless;
  #hasInvoked = false;
  /** Whether a named process had an `info` that was taken for a note, but may have been a completion. */
  #hasDoubtfulNote = false;
  /** Set if the clients begin with a completion. If an invocation follows after all, the file is an excerpt. */
  #unpaired: Error | undefined;

  constructor(options: ImportOptions, table?: SharedTable) {
    this.#options = options;
    this.#progress = table?.progress ?? { events: 0, order: new EventOrder(options) };
    this.#builder = table?.builder;
    this.#nameless = new Nameless(options.source);
  }

  /** Whether the clients have had only completions so far. */
  get lacksInvocations(): boolean {
    return this.#unpaired !== undefined;
  }

  get hasEvents(): boolean {
    return this.#progress.events > 0;
  }

  /** Reads the fields of a map. Whole operations may come in any order, so their events follow at the `end`. */
  read(fields: Fields, place: Place): Op | undefined {
    const isFirst = this.#progress.events === 0 && this.operations === undefined;
    if (isFirst && isOperationRecord(fields)) this.beginOperations();
    if (this.operations === undefined) return this.readEvent(fields, place);
    this.operations.add(fields, place);
    return undefined;
  }

  /** Makes this a history of whole operations. */
  beginOperations(): Operations {
    return (this.operations = new Operations({ ...this.#options, clock: this.#progress.order.clock }));
  }

  readEvent(fields: Fields, place: Place): Op {
    const { source } = this.#options;
    const event = eventOf(fields, source, place);
    this.#progress.order.assertSameClock(event, source, place);
    return this.add(event);
  }

  *end(): Generator<Op> {
    const { collector } = this.#options;
    if (this.operations === undefined) return;
    if (collector !== undefined) collector.addOperations(this.operations);
    else for (const event of this.operations.events()) yield this.add(event);
  }

  add(event: ForeignEvent): Op {
    if (this.#options.collector !== undefined) return this.#collect(event, this.#options.collector);
    const process = this.#processOf(event);
    const { source, keyed, isOperation = isNoOperation } = this.#options;
    const disorder = this.#progress.order.add(process, event.type, event.index, event.time);
    if (disorder !== undefined) throw new OutOfOrder('history-format', positionText(source, event.place), disorder);
    const invoked = this.invocationOf(process);
    if (!this.#isOfClient(process, event, invoked !== undefined)) {
      this.#hasDoubtfulNote ||= mayBeClient(process) && isOperation(event.f);
      return this.#op(event, process, event.key, event.value);
    }
    const split = keyed ? keyedEvent(event, source, invoked, this.#hasInvoked) : event;
    if (event.type === 'invoke') return this.#invoke(split, process, invoked);
    return invoked === undefined ? this.#alone(split, process) : this.#complete(split, process, invoked);
  }

  #collect(event: ForeignEvent, collector: Collector): Op {
    collector.add(event);
    return this.#op(event, event.process ?? 0, event.key, event.value);
  }

  #isOfClient(process: ProcessId, event: ForeignEvent, isOpen: boolean): boolean {
    if (typeof process === 'number') return true;
    const { isOperation = isNoOperation } = this.#options;
    if (!this.lacksInvocations) return isNamedClient(process, event, isOpen, isOperation);
    return mayBeClient(process) && (event.type !== 'info' || isOperation(event.f));
  }

  get #mayLackInvocations(): boolean {
    return !this.#hasInvoked && !this.#hasDoubtfulNote && this.#options.needsInvocations !== true;
  }

  #alone(event: ForeignEvent, process: ProcessId): ReadOp {
    const { f, type, key, value, place } = event;
    const isNameless = event.process === undefined;
    const who = isNameless ? 'an event without a process' : `process ${process}`;
    const message = `${who} completes ${f} (${type}) that it did not invoke`;
    this.#unpaired ??= formatError(this.#options.source, place, message, UNPAIRED_HINT);
    if (!this.#mayLackInvocations) throw this.#unpaired;
    return { ...this.#op(event, process, key, value), isAlone: true, ...(isNameless && { isStray: true }) };
  }

  /** Takes the next index for an event that the caller assembles by itself. */
  takeIndex(): number {
    return this.#progress.events++;
  }

  /** What the open operation of a process asked for. */
  invocationOf(process: ProcessId): Invoked | undefined {
    return this.#builder?.invocationOf(process) ?? this.#open.get(process);
  }

  #invoke(event: ForeignEvent, process: ProcessId, stillOpen: Invoked | undefined): Op {
    const { f, key, value, place } = event;
    if (this.#unpaired !== undefined) throw this.#unpaired;
    if (stillOpen !== undefined) {
      const message = `process ${process} invokes ${f} while its ${stillOpen.f} is still open`;
      throw formatError(this.#options.source, place, message, 'A process can have only one open operation at a time.');
    }
    if (this.#builder === undefined) this.#open.set(process, { value, key, f });
    this.#hasInvoked = true;
    return this.#op(event, process, key, value);
  }

  #complete(event: ForeignEvent, process: ProcessId, invoked: Invoked): ReadOp {
    const { source } = this.#options;
    const { type, value, place } = event;
    this.#open.delete(process);
    const contradiction = contradictionOf(invoked, event);
    if (contradiction !== undefined)
      throw formatError(source, place, `process ${process} ${contradiction.message}`, contradiction.hint);
    const discrepancy = discrepancyOf(invoked, event, () => `${positionText(source, place)}: process ${process}`);
    if (discrepancy !== undefined) return { ...this.#op(event, process, invoked.key, value), discrepancy };
    return this.#op(event, process, invoked.key, type === 'ok' || hasStepsOfLog(event) ? value : invoked.value);
  }

  /** Jepsen's older tests of queues record the dequeues of a drain while the drain is open, under the same process. */
  #processOf(event: ForeignEvent): ProcessId {
    const process = event.process ?? this.#madeUpProcess(event);
    return event.f === 'dequeue' && this.invocationOf(process)?.f === 'drain' ? `drain-of-${process}` : process;
  }

  #madeUpProcess(event: ForeignEvent): number {
    const isAlone = event.type !== 'invoke' && this.#mayLackInvocations;
    return isAlone ? this.#nameless.unused() : this.#nameless.processOf(event);
  }

  #op(event: ForeignEvent, process: ProcessId, key: Key | undefined, value: unknown): ReadOp {
    // To assign the optional fields is several times faster than to spread them.
    const op: { -readonly [Name in keyof ReadOp]: ReadOp[Name] } = {
      index: this.#progress.events++,
      time: this.#progress.order.timeFor(event.time),
      process,
      type: event.type,
      f: event.f,
      value,
    };
    if (key !== undefined) op.key = key;
    if (event.node !== undefined) op.node = event.node;
    if (event.final !== undefined) op.final = event.final;
    if (event.error !== undefined) op.error = event.error;
    if (event.ignored !== undefined) op.ignored = event.ignored;
    if (event.standIn !== undefined) op.standIn = event.standIn;
    if (event.isStray !== undefined) op.isStray = event.isStray;
    return op;
  }
}

/** Whether a value has sends or polls, or the records that a poll of one partition returned. */
function hasStepsOfLog({ f, value }: ForeignEvent): boolean {
  const steps = Array.isArray(value) ? value.filter(Array.isArray) : [];
  return steps.some(([name]) => [f, name].some((word) => LOG_STEPS.includes(word)));
}
