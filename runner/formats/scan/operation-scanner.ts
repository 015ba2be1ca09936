import type { Key, OpError, ProcessId } from '../../../src/history/op.js';
import type { TableBuilder } from '../../../src/history/table/index.js';
import { doubled } from '../../../src/history/transactions/pairs.js';
import { COMMA, isDigit } from '../ascii.js';
import { errorIn, errorOf, READS } from '../broker-fields.js';
import type { Fields } from '../fields.js';
import type { Moment } from '../import/calls.js';
import type { ForeignEvent } from '../import/foreign-event.js';
import { eventAt, NAMES_OF_F, NEVER, type Operations } from '../import/operations.js';
import { isProcess } from '../parse-op.js';
import type { EventScanner } from './event-scanner.js';
import { ABSENT, isTime, Layout } from './layouts.js';
import { NOT_A_PAIR, RecordScanner } from './record-scanner.js';
import { FIELD, SECOND_PART, type Sample } from './sample.js';
import { PADDING } from './tokens.js';

/** Further steps are left to the full parser. */
const MAX_STEP_BYTES = 2 ** 30;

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
  readonly #operations: Operations;
  readonly #events: EventScanner;
  readonly #builder: TableBuilder;
  readonly #layouts: CallLayout[] = [];
  /** For each operation, the ID of its layout and the codes of its `kept` fields. It widens if a code needs that. */
  #tape: Int32Array | Float64Array;
  #used = 0;
  /** The text of the values that the model takes apart. Their code is their offset in it. */
  #steps = Buffer.alloc(PADDING);
  #stepsUsed = 0;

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
    this.#tape = new Int32Array(4 * expected);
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

  /** Steps can be added only in the order of their events, so they are read again then. */
  protected readSteps(): number {
    const { tokens } = this;
    const { bytes, at: from } = tokens;
    const offset = this.#stepsUsed;
    if (Number.isNaN(this.#events.readSteps()) || offset > MAX_STEP_BYTES) return NaN;
    const end = offset + tokens.at - from;
    if (end + PADDING >= this.#steps.length) this.#steps = widened(this.#steps, offset, 4 * end + PADDING);
    const steps = this.#steps;
    for (let at = offset; at < end; at++) steps[at] = bytes[from + at - offset] as number;
    steps[end] = COMMA;
    this.#stepsUsed = end + 1;
    return offset;
  }

  protected add(written: CallLayout): boolean {
    const { fields } = this;
    const layout = this.#layoutByEnd(written);
    if (layout === undefined) return false;
    const { id, invoke, completion, kept } = layout;
    const start = this.#sinceOrigin(FIELD.start);
    const end = completion === undefined ? Infinity : this.#sinceOrigin(FIELD.end);
    // NaN fails this comparison too.
    if (!(start <= end)) return false;
    const process = invoke.event.process === undefined ? undefined : this.#decoded(FIELD.process);
    if (typeof process === 'string' && (!isProcess(process) || process.startsWith(':'))) return false;

    this.#operations.calls.add(start, end, process as ProcessId | undefined, this.#used);
    this.#keep(id);
    for (let n = 0; n < kept.length; n++) this.#keep(fields[kept[n] as number] as number);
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

  #keep(code: number): void {
    if (this.#used === this.#tape.length) this.#tape = doubled(this.#tape);
    if ((code | 0) !== code && this.#tape instanceof Int32Array) {
      const wide = new Float64Array(this.#tape.length);
      wide.set(this.#tape.subarray(0, this.#used));
      this.#tape = wide;
    }
    this.#tape[this.#used++] = code;
  }

  /** Adds an event of a scanned operation to the table. Returns it instead if it needs the full reader. */
  #replay({ content, isInvoke, process, isStray, time }: Moment): ForeignEvent | undefined {
    const { fields, tokens } = this;
    const tape = this.#tape;
    const { invoke, completion, kept } = this.#layouts[tape[content] as number] as CallLayout;
    const layout = isInvoke ? invoke : (completion as Layout<ForeignEvent>);
    for (let n = 0; n < kept.length; n++) fields[kept[n] as number] = tape[content + 1 + n] as number;

    const offset = layout.hasSteps ? (fields[layout.value] as number) : ABSENT;
    if (layout.hasSteps) {
      if (tokens.bytes !== this.#steps) tokens.look(this.#steps);
      tokens.at = offset;
      fields[layout.value] = this.#events.readSteps();
      if (Number.isNaN(fields[layout.value])) return this.#eventOf(layout, offset);
    }
    if (!this.#events.addToTable(layout, process)) return this.#eventOf(layout, offset);

    const builder = this.#builder;
    if (isStray) builder.strays = (builder.strays ?? 0) + 1;
    if (builder.circumstances !== undefined) this.#events.addCircumstances(builder.circumstances, layout, time);
    return undefined;
  }

  #eventOf(layout: Layout<ForeignEvent>, stepsOffset: number): ForeignEvent {
    const { error: _ofSample, ...event } = layout.event;
    const value = this.#valueOf(layout, stepsOffset);
    const error = layout.hasError
      ? this.reader.errors.decode(this.fields[FIELD.error] as number)
      : errorOf(errorIn({ ...event, value }));
    return {
      ...event,
      value,
      ...(layout.hasKey && { key: this.#decoded(FIELD.key) as Key }),
      ...(layout.hasNode && { node: this.#decoded(FIELD.node) as string }),
      ...(error && { error }),
    };
  }

  #valueOf({ event, value, second, hasSteps }: Layout, stepsOffset: number): unknown {
    if (value === ABSENT) return event.value;
    if (hasSteps) {
      this.tokens.at = stepsOffset;
      return this.tokens.data();
    }
    const isPair = second !== ABSENT && this.fields[second] !== NOT_A_PAIR;
    return isPair ? [this.#decoded(value), this.#decoded(second)] : this.#decoded(value);
  }

  #decoded(field: number): unknown {
    return this.reader.codes.decode(this.fields[field] as number);
  }
}

function fieldsOf({ value, second, hasKey, hasNode, hasError }: Layout): readonly number[] {
  const fields = [value, second];
  if (hasKey) fields.push(FIELD.key);
  if (hasNode) fields.push(FIELD.node);
  if (hasError) fields.push(FIELD.error);
  return fields.filter((field) => field !== ABSENT);
}

/** Unlike `Buffer.concat`, it leaves the new memory untouched. */
function widened(bytes: Buffer, used: number, length: number): Buffer<ArrayBuffer> {
  const wider = Buffer.alloc(Math.min(length, used + MAX_STEP_BYTES));
  bytes.copy(wider, 0, 0, used);
  return wider;
}
