import type { OpError, ProcessId } from '../../../src/history/op.js';
import type { TableBuilder } from '../../../src/history/table/index.js';
import { isDigit } from '../ascii.js';
import { READS } from '../broker-fields.js';
import type { Fields } from '../fields.js';
import type { Moment } from '../import/calls.js';
import type { ForeignEvent } from '../import/foreign-event.js';
import { eventAt, NAMES_OF_F, NEVER, type Operations } from '../import/operations.js';
import { isProcess } from '../parse-op.js';
import type { EventScanner } from './event-scanner.js';
import { ABSENT, isTime, Layout } from './layouts.js';
import { RecordScanner } from './record-scanner.js';
import { FIELD, SECOND_PART, type Sample } from './sample.js';
import { fieldsOf, Tape } from './tape.js';

/** What all operations have in common that differ only in their variable values. */
interface CallLayout {
  readonly id: number;
  readonly invoke: Layout<ForeignEvent>;
  /** Undefined if the calls never returned. */
  readonly completion: Layout<ForeignEvent> | undefined;
  /** The layout of those whose end is 0 or huge, which also means that they never returned. */
  readonly pending: CallLayout | undefined;
  /** The fields that the two events need, apart from the process and the time. */
  readonly kept: readonly number[];
}

/**
 * Scans records that are whole operations. They may come in any order, so it keeps their codes on a tape, and gives
 * them to the scanner of events when `Operations` has sorted them.
 */
export class OperationScanner extends RecordScanner<CallLayout> {
  #operations: Operations;
  readonly #events: EventScanner;
  readonly #builder: TableBuilder;
  readonly #layouts: CallLayout[] = [];
  /** For each operation, the ID of its layout and the codes of its `kept` fields. */
  readonly #tape: Tape;
  /** Set if the file is one of several. */
  onCall: ((content: number, from: number) => void) | undefined;

  /** `expected` is an estimate of the number of operations. Memory that is never touched costs nothing. */
  constructor(operations: Operations, events: EventScanner, builder: TableBuilder, expected: number) {
    const hasSteps = events.steps !== undefined;
    super(events.reader, {
      namesOfF: NAMES_OF_F,
      isKeyed: false,
      hasSteps,
      isNested: operations.isNested && !hasSteps,
    });
    this.#operations = operations;
    this.#events = events;
    this.#builder = builder;
    this.#tape = new Tape(events, builder, 4 * expected);
    this.turnTo(operations, expected);
  }

  /** Goes on with the operations of another file, whose records are likely to have the same shapes. */
  turnTo(operations: Operations, expected: number): void {
    operations.hasAnswers ||= this.#operations.hasAnswers;
    this.#operations = operations;
    operations.calls.expect(expected);
    operations.scanned = (moment) => {
      const event = this.#replay(moment);
      return event && eventAt(moment, event);
    };
  }

  protected interpret(fields: Fields, sample: Sample, error: OpError | undefined): CallLayout | undefined {
    const call = this.#operations.sampleCall(fields);
    if (call === undefined || !sample.assign(call.start, FIELD.start, isTime)) return undefined;
    const invoke = Layout.of(call.invoke, sample);
    if (invoke === undefined) return undefined;
    if (call.completion === undefined) return this.#newLayout(invoke);

    const completion = Layout.of(call.completion, sample, error);
    if (completion === undefined || !sample.assign(call.end, FIELD.end, isTime)) return undefined;
    if (this.#mayBeRefused(invoke, completion) || this.#events.mayHavePartialResult(completion, sample))
      return undefined;
    const isNumber = isDigit(sample.variableOf(call.end)?.head as number);
    const withoutEnd = sample.fieldsWith(new Map([[call.end, null]]), fields);
    return this.#newLayout(invoke, completion, isNumber ? this.interpret(withoutEnd, sample, error) : undefined);
  }

  /** Some operations are refused only at the end of the file. The message needs their line, which is not kept. */
  #mayBeRefused(invoke: Layout, { event, value }: Layout): boolean {
    const mayContradict = event.type === 'info' && value !== ABSENT && value !== invoke.value;
    const mayLackAnswer = READS.includes(event.f) && event.ignored !== undefined && !this.#operations.hasAnswers;
    return mayContradict || mayLackAnswer;
  }

  #newLayout(invoke: Layout<ForeignEvent>, completion?: Layout<ForeignEvent>, pending?: CallLayout): CallLayout {
    const kept = new Set([...fieldsOf(invoke), ...(completion === undefined ? [] : fieldsOf(completion))]);
    const layout = { id: this.#layouts.length, invoke, completion, pending, kept: [...kept] };
    this.#layouts.push(layout);
    return layout;
  }

  protected readSteps(): number {
    return this.#tape.readSteps();
  }

  protected add(written: CallLayout, from: number): boolean {
    const layout = this.#layoutByEnd(written);
    if (layout === undefined) return false;
    const { id, invoke, completion, kept } = layout;
    const start = this.#sinceOrigin(FIELD.start);
    const end = completion === undefined ? Infinity : this.#sinceOrigin(FIELD.end);
    // NaN fails this comparison too.
    if (!(start <= end)) return false;
    const process = invoke.event.process === undefined ? undefined : this.#decoded(FIELD.process);
    if (typeof process === 'string' && (!isProcess(process) || process.startsWith(':'))) return false;

    const tape = this.#tape;
    this.#operations.calls.add(start, end, process as ProcessId | undefined, tape.used);
    this.onCall?.(tape.used, from);
    tape.keep(id);
    tape.keepFields(kept);
    return true;
  }

  #layoutByEnd(layout: CallLayout): CallLayout | undefined {
    const end = this.fields[FIELD.end] as number;
    if (layout.completion === undefined || (end > 0 && end < NEVER)) return layout;
    // An operation that starts at 0 may really end then.
    return this.fields[FIELD.start] === 0 ? undefined : layout.pending;
  }

  #sinceOrigin(field: number): number {
    const { fields } = this;
    if (!this.reader.clock.fits(fields[field] as number)) return NaN;
    return this.#operations.origin?.since(fields[field] as number, fields[field + SECOND_PART] as number) ?? NaN;
  }

  /** Adds an event of a scanned operation to the table. Returns it instead if it needs the full reader. */
  #replay({ content, isInvoke, process, isStray, time }: Moment): ForeignEvent | undefined {
    const tape = this.#tape;
    const { invoke, completion, kept } = this.#layouts[tape.at(content)] as CallLayout;
    const layout = isInvoke ? invoke : (completion as Layout<ForeignEvent>);
    tape.load(content + 1, kept, layout);
    if (!tape.replay(layout, process, time)) return tape.eventOf(layout);
    if (isStray) this.#builder.strays = (this.#builder.strays ?? 0) + 1;
    return undefined;
  }

  #decoded(field: number): unknown {
    return this.reader.codes.decode(this.fields[field] as number);
  }
}
