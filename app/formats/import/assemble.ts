import { contradictionOf, type Invoked } from '../../../src/history/completions.js';
import { isOperationRecord, type Fields } from '../fields.js';
import { EventOrder, ORDER_HINT, type OrderWatch } from '../event-order.js';
import type { Key, Op, ProcessId } from '../../../src/history/op.js';
import { isNamedClient, type IsOperation, type ReadOp } from '../../../src/history/table/index.js';
import type { ReadTimer } from '../read-timer.js';
import { eventOf } from './event-of.js';
import type { ForeignEvent } from './foreign-event.js';
import { keyedEvent } from './keyed-event.js';
import { Nameless } from './nameless.js';
import { Operations } from './operations.js';
import { formatError, type Place } from './text-error.js';

const UNPAIRED_HINT =
  'Every completion must follow an invocation by the same process. An excerpt cannot be checked, because it lacks ' +
  'the earlier writes.';
const NO_INVOCATIONS_HINT =
  'If the file has only completions, put an invocation before each, and choose a --promise that needs no real time, ' +
  'such as serializable or sequential.';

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
}

/**
 * Builds a history from a stream of imported events. Events are numbered consecutively in file order, and `fail` and
 * `info` events get their invocation's argument as their value.
 *
 * Throws FaultlineError `history-format` (usage) if an index or time contradicts the event's position, a client
 * completes an operation that it did not invoke, contradicts its invocation or has two open at once, or a keyed value
 * is not a pair.
 */
export class Assembler {
  readonly #options: ImportOptions;
  readonly #open = new Map<ProcessId, Invoked>();
  readonly #nameless: Nameless;
  #operations: Operations | undefined;
  #count = 0;
  #hasInvoked = false;
  readonly #order: EventOrder;

  constructor(options: ImportOptions) {
    this.#options = options;
    this.#order = new EventOrder(options);
    this.#nameless = new Nameless(options.source);
  }

  /** Reads the fields of a map. Whole operations may come in any order, so their events follow at the `end`. */
  read(fields: Fields, place: Place): Op | undefined {
    const { source, isOperation } = this.#options;
    if (this.#count === 0 && this.#operations === undefined && isOperationRecord(fields))
      this.#operations = new Operations(source, isOperation);
    if (this.#operations === undefined) return this.add(eventOf(fields, source, place));
    this.#operations.add(fields, place);
    return undefined;
  }

  *end(): Generator<Op> {
    for (const event of this.#operations?.events() ?? []) yield this.add(event);
  }

  add(event: ForeignEvent): Op {
    const process = this.#processOf(event);
    const found = this.#order.add(process, event.type, event.index, event.time);
    if (found !== undefined)
      throw formatError(this.#options.source, event.place, `${found.field}: ${found.message}`, ORDER_HINT);
    const invoked = this.#open.get(process);
    const { isOperation = () => false } = this.#options;
    if (typeof process === 'string' && !isNamedClient(process, event, invoked !== undefined, isOperation))
      return this.#op(event, process, event.key, event.value);
    const split = this.#options.keyed ? keyedEvent(event, this.#options.source, invoked, this.#hasInvoked) : event;
    const { key, value } = split;
    if (event.type === 'invoke') {
      if (invoked !== undefined)
        throw formatError(
          this.#options.source,
          event.place,
          `process ${process} invokes ${event.f} while its ${invoked.f} is still open`,
          'A process can have only one open operation at a time.',
        );
      this.#open.set(process, { value, key, f: event.f });
      this.#hasInvoked = true;
      return this.#op(event, process, key, value);
    }
    if (invoked === undefined)
      throw formatError(
        this.#options.source,
        event.place,
        `process ${process} completes ${event.f} (${event.type}) that it did not invoke`,
        this.#hasInvoked ? UNPAIRED_HINT : `${UNPAIRED_HINT} ${NO_INVOCATIONS_HINT}`,
      );
    this.#open.delete(process);
    const wrong = contradictionOf(invoked, split);
    if (wrong !== undefined)
      throw formatError(this.#options.source, event.place, `process ${process} ${wrong.message}`, wrong.hint);
    return this.#op(split, process, invoked.key, event.type === 'ok' ? value : invoked.value);
  }

  /** Jepsen's older tests of queues record the dequeues of a drain while the drain is open, under the same process. */
  #processOf(event: ForeignEvent): ProcessId {
    const process = event.process ?? this.#nameless.processOf(event);
    return event.f === 'dequeue' && this.#open.get(process)?.f === 'drain' ? `drain-of-${process}` : process;
  }

  #op(event: ForeignEvent, process: ProcessId, key: Key | undefined, value: unknown): ReadOp {
    return {
      index: this.#count++,
      time: this.#order.timeFor(event.time),
      process,
      type: event.type,
      f: event.f,
      value,
      ...(key === undefined ? undefined : { key }),
      ...(event.node === undefined ? undefined : { node: event.node }),
      ...(event.final === undefined ? undefined : { final: event.final }),
      ...(event.error === undefined ? undefined : { error: event.error }),
      ...(event.ignored === undefined ? undefined : { ignored: event.ignored }),
      ...(event.isStray === undefined ? undefined : { isStray: event.isStray }),
    };
  }
}
