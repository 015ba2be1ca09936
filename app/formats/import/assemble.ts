import { contradictionOf, type Invoked } from '../../../src/history/completions.js';
import { isOperationRecord, type Fields } from '../fields.js';
import { EventOrder, OutOfOrder, type OrderWatch } from '../event-order.js';
import type { Key, Op, ProcessId } from '../../../src/history/op.js';
import { isNamedClient, type IsOperation, type ReadOp, type TableBuilder } from '../../../src/history/table/index.js';
import type { LineCount } from '../plain-text.js';
import type { ReadTimer } from '../read-timer.js';
import { eventOf } from './event-of.js';
import type { ForeignEvent } from './foreign-event.js';
import { keyedEvent } from './keyed-event.js';
import { Nameless } from './nameless.js';
import { Operations } from './operations.js';
import { formatError, positionText, type Place } from './text-error.js';

const UNPAIRED_HINT =
  'Every completion must follow an invocation by the same process. An excerpt cannot be checked, because it lacks ' +
  'the earlier writes.';
const NO_INVOCATIONS_HINT =
  'If the file has only completions, put an invocation before each, and choose a --promise that needs no real time, ' +
  'such as serializable or sequential.';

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
  readonly timer?: ReadTimer | undefined;
  /** A reader that counts its lines anyway can spare the front end that work. */
  readonly lines?: LineCount;
}

/** How far a history has been read. */
interface Progress {
  events: number;
  readonly order: EventOrder;
}

/** A table that also gets events from a scanner. The caller must add each event to it before it assembles the next. */
interface SharedTable {
  readonly progress: Progress;
  readonly builder: TableBuilder;
}

/**
 * Builds a history from a stream of imported events. Events are numbered consecutively in file order, and `fail` and
 * `info` events get their invocation's argument as their value, unless they say what a log answered before the failure.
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

  constructor(options: ImportOptions, table?: SharedTable) {
    this.#options = options;
    this.#progress = table?.progress ?? { events: 0, order: new EventOrder(options) };
    this.#builder = table?.builder;
    this.#nameless = new Nameless(options.source);
  }

  /** Reads the fields of a map. Whole operations may come in any order, so their events follow at the `end`. */
  read(fields: Fields, place: Place): Op | undefined {
    const { source, isOperation } = this.#options;
    const isFirst = this.#progress.events === 0 && this.operations === undefined;
    if (isFirst && isOperationRecord(fields)) this.operations = new Operations(source, isOperation);
    if (this.operations === undefined) return this.add(eventOf(fields, source, place));
    this.operations.add(fields, place);
    return undefined;
  }

  *end(): Generator<Op> {
    for (const event of this.operations?.events() ?? []) yield this.add(event);
  }

  add(event: ForeignEvent): Op {
    const process = this.#processOf(event);
    const { source, keyed, isOperation = isNoOperation } = this.#options;
    const disorder = this.#progress.order.add(process, event.type, event.index, event.time);
    if (disorder !== undefined) throw new OutOfOrder('history-format', positionText(source, event.place), disorder);
    const invoked = this.invocationOf(process);
    const isClient = typeof process === 'number' || isNamedClient(process, event, invoked !== undefined, isOperation);
    if (!isClient) return this.#op(event, process, event.key, event.value);
    const split = keyed ? keyedEvent(event, source, invoked, this.#hasInvoked) : event;
    return event.type === 'invoke' ? this.#invoke(split, process, invoked) : this.#complete(split, process, invoked);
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
    if (stillOpen !== undefined) {
      const message = `process ${process} invokes ${f} while its ${stillOpen.f} is still open`;
      throw formatError(this.#options.source, place, message, 'A process can have only one open operation at a time.');
    }
    if (this.#builder === undefined) this.#open.set(process, { value, key, f });
    this.#hasInvoked = true;
    return this.#op(event, process, key, value);
  }

  #complete(event: ForeignEvent, process: ProcessId, invoked: Invoked | undefined): Op {
    const { source } = this.#options;
    const { f, type, value, place } = event;
    if (invoked === undefined) {
      const hint = this.#hasInvoked ? UNPAIRED_HINT : `${UNPAIRED_HINT} ${NO_INVOCATIONS_HINT}`;
      throw formatError(source, place, `process ${process} completes ${f} (${type}) that it did not invoke`, hint);
    }
    this.#open.delete(process);
    const contradiction = contradictionOf(invoked, event);
    if (contradiction !== undefined)
      throw formatError(source, place, `process ${process} ${contradiction.message}`, contradiction.hint);
    return this.#op(event, process, invoked.key, type === 'ok' || hasStepsOfLog(event) ? value : invoked.value);
  }

  /** Jepsen's older tests of queues record the dequeues of a drain while the drain is open, under the same process. */
  #processOf(event: ForeignEvent): ProcessId {
    const process = event.process ?? this.#nameless.processOf(event);
    return event.f === 'dequeue' && this.invocationOf(process)?.f === 'drain' ? `drain-of-${process}` : process;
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
    if (event.isStray !== undefined) op.isStray = event.isStray;
    return op;
  }
}

/** Whether a value has sends or polls, or the records that a poll of one partition returned. */
function hasStepsOfLog({ f, value }: ForeignEvent): boolean {
  const steps = Array.isArray(value) ? value.filter(Array.isArray) : [];
  return steps.some(([name]) => [f, name].some((word) => LOG_STEPS.includes(word)));
}
