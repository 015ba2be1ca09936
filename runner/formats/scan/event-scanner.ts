import type { OpError, ProcessId } from '../../../src/history/op.js';
import type { Circumstances } from '../../../src/history/table/circumstances.js';
import type { TableBuilder } from '../../../src/history/table/index.js';
import { OUTCOME } from '../../../src/history/table/op-table.js';
import type { Codes } from '../../../src/history/transactions/codes.js';
import { isTimeout } from '../broker-fields.js';
import type { EventOrder } from '../event-order.js';
import { isResultName, nanosecondsOf, NAMES, type Fields } from '../fields.js';
import { Errors } from './errors.js';
import { ABSENT, Layout, TYPE, type SampleEvent } from './layouts.js';
import { NOT_A_PAIR, RecordScanner } from './record-scanner.js';
import { FIELD, SECOND_PART, type Sample } from './sample.js';
import { Times } from './times.js';
import { Tokens, type ParseValue, type Syntax } from './tokens.js';

const NONE = -1;
/** The IDs of smaller keys are kept in an array. */
const DENSE_KEYS = 1 << 16;

/** How a scanner reads its file. */
export interface Scan {
  readonly order: EventOrder;
  readonly syntax: Syntax;
  /** Whether each value begins with its key. */
  readonly isKeyed: boolean;
  readonly parseValue: ParseValue;
  /** What the full reader makes of the fields of a record. It may throw a usage error or return undefined. */
  readonly eventOf: (fields: Fields) => SampleEvent | undefined;
}

/**
 * Scans events into a table. The table stores IDs, which are looked up only when the whole event has been read. Values
 * are stored whole, unless a subclass reads `steps`.
 */
export class EventScanner extends RecordScanner<Layout> {
  /** The number of events so far. The caller counts those that it parses. */
  events = 0;
  readonly order: EventOrder;
  /** The ID that the table gets for the last value, or for the first half of a pair. */
  protected first = NONE;
  /** The ID of the second half of a pair. */
  #second = NONE;
  readonly #builder: TableBuilder;
  readonly #codes: Codes;
  readonly #eventOf: Scan['eventOf'];
  readonly #isKeyed: boolean;
  readonly #null: number;
  /** The IDs plus one of the keys that are numbers. */
  readonly #numberedKeys = new Int32Array(DENSE_KEYS);
  /** By negated code, the IDs of keys and nodes that are texts. */
  readonly #keyIds: (number | undefined)[] = [];
  readonly #nodeIds: (number | undefined)[] = [];

  constructor(builder: TableBuilder, codes: Codes, scan: Scan, hasSteps = false) {
    const { syntax, isKeyed } = scan;
    const tokens = new Tokens(syntax, codes, scan.parseValue);
    const errors = new Errors(tokens, builder.values);
    const fields = new Float64Array(2 * SECOND_PART);
    const { clock } = scan.order;
    const reader = { syntax, tokens, codes, errors, fields, clock, times: new Times(tokens, clock) };
    super(reader, { namesOfF: NAMES.f, isKeyed, hasSteps, isNested: false });
    this.order = scan.order;
    this.#builder = builder;
    this.#codes = codes;
    this.#eventOf = scan.eventOf;
    this.#isKeyed = isKeyed;
    this.#null = builder.values.id(null);
  }

  /** Reads the value of an event. Returns its code or its number of steps, or NaN if it needs the full parser. */
  steps?(): number;
  /** Does what `steps` does, for a value that has this code and is not a list. */
  protected asSteps?(code: number): number;
  /** Adds the last steps as the argument of the next row, if they can be one. */
  protected ask?(value: number, key: number, f: number): boolean;
  /** Adds the last steps as the result of a row. Returns false if they do not match its own. */
  protected answer?(value: number, row: number): boolean;
  /** Whether the last steps certainly write nothing but what a row's invocation does. */
  protected repeats?(value: number, row: number): boolean;
  /** Keeps what the last steps say about a row that did not succeed. Returns false if that needs the full parser. */
  protected answerPartly?(row: number): boolean;

  override scan(bytes: Buffer, from: number, end: number): number {
    this.timeOffset = 0;
    const at = super.scan(bytes, from, end);
    this.order.restate((offset) => this.#exactTimeAt(offset));
    return at;
  }

  /**
   * Adds an event of this layout, whose variable values are in `fields`, without regard to its order. Returns false if
   * it needs the full reader.
   */
  addToTable(layout: Layout, processId: ProcessId): boolean {
    const builder = this.#builder;
    // A client with a name has a number once the full reader has seen it.
    const process = typeof processId === 'number' ? processId : builder.numberOf(processId);
    if (process === undefined) return false;
    if (layout.f < 0) this.#lookUpOperation(layout);
    if (layout.f < 0) return false;

    const isInvoke = layout.type === TYPE.invoke;
    const row = builder.openRow(process);
    const fitsProcess = isInvoke ? row < 0 : this.#completesRow(layout, row);
    if (!fitsProcess) return false;
    const isAdded = isInvoke ? this.#addInvocation(layout, process) : this.#addCompletion(layout, process, row);
    if (isAdded) this.events++;
    return isAdded;
  }

  /** Records the time and the node of the event that was just added. */
  addCircumstances(circumstances: Circumstances, layout: Layout, time: number): void {
    circumstances.record(this.events - 1, time, layout.hasNode ? this.#nodeId(circumstances) : 0, layout.marks);
  }

  /** Whether a completion that did not succeed has a list as its result, which counts if it has the steps of a log. */
  mayHavePartialResult({ type, value }: Layout, { fields }: Sample): boolean {
    const isUnsuccessful = type === TYPE.fail || type === TYPE.info;
    if (this.answerPartly === undefined || !isUnsuccessful || value === FIELD.resultSteps) return false;
    return Object.entries(fields).some(([name, marker]) => isResultName(name) && Array.isArray(marker));
  }

  interpret(fields: Fields, sample: Sample, error: OpError | undefined): Layout | undefined {
    const event = this.#eventOf(fields);
    const layout = event?.process === undefined ? undefined : Layout.of(event, sample, error);
    if (layout === undefined || this.mayHavePartialResult(layout, sample)) return undefined;
    // Each value that is taken apart replaces the steps of the one before.
    const lastSteps = sample.variables.findLast(({ field }) => field === FIELD.steps || field === FIELD.resultSteps);
    return layout.hasSteps && layout.value !== lastSteps?.field ? undefined : layout;
  }

  readSteps(): number {
    this.first = this.#null;
    return this.steps?.() ?? NaN;
  }

  protected add(layout: Layout): boolean {
    const { fields, order } = this;
    if (!layout.hasIndex) fields[FIELD.index] = NaN;
    if (!layout.hasTime) fields[FIELD.time] = NaN;
    const code = fields[FIELD.process] as number;
    const process = code >= 0 ? code : (this.#codes.decode(code) as ProcessId);
    if (!order.isNext(fields) || !this.addToTable(layout, process)) return false;

    const time = order.addNext(fields, process, layout.type === TYPE.invoke, layout.type === TYPE.ok, this.timeOffset);
    this.timeOffset = 0;
    const { circumstances } = this.#builder;
    if (circumstances !== undefined) this.addCircumstances(circumstances, layout, time);
    return true;
  }

  #exactTimeAt(offset: number): number {
    this.tokens.at = offset;
    const written = this.tokens.data();
    return (typeof written === 'string' ? nanosecondsOf(written) : written) as number;
  }

  /** Sets `layout.f` if the full reader has seen the name of the operation. Such events are scanned from then on. */
  #lookUpOperation(layout: Layout): void {
    const { f, value, ignored = [] } = layout.event;
    layout.f = this.#builder.names.indexOf(f);
    if (layout.f < 0) return;
    if (layout.value === ABSENT) layout.constant = this.#codes.codeOf(value);
    for (const name of ignored) this.#builder.ignore(name);
  }

  /** Whether the process has an open row, with the same operation and key as this completion. */
  #completesRow({ f, hasKey }: Layout, row: number): boolean {
    const builder = this.#builder;
    if (row < 0 || !builder.hasName(row, f)) return false;
    if (!hasKey) return !builder.isExact || builder.keyAt(row) === undefined;
    return builder.keyAt(row) === this.#codes.decode(this.fields[FIELD.key] as number);
  }

  /** Sets `first` and `#second`. Returns what `steps` returned, or 0 if values are stored whole. */
  #lookUpValue({ value, second, constant, hasSteps }: Layout): number {
    const { fields } = this;
    const code = value === ABSENT ? constant : (fields[value] as number);
    this.#second = NONE;
    if (hasSteps) return code;
    if (this.steps !== undefined) {
      this.first = this.#null;
      return this.asSteps?.(code) ?? NaN;
    }
    this.first = this.#codes.idOf(code);
    if (second !== ABSENT && fields[second] !== NOT_A_PAIR) this.#second = this.#codes.idOf(fields[second] as number);
    return 0;
  }

  #addInvocation(layout: Layout, process: number): boolean {
    const value = this.#lookUpValue(layout);
    const key = this.#keyId(layout);
    if (Number.isNaN(value) || this.ask?.(value, key, layout.f) === false) return false;
    if (layout.isStray) this.#builder.strays = (this.#builder.strays ?? 0) + 1;
    this.#builder.invoke(this.events, process, layout.f, key, this.first, this.#second);
    return true;
  }

  #addCompletion(layout: Layout, process: number, row: number): boolean {
    if (layout.type !== TYPE.ok) return this.#addFailure(layout, process, row);
    const value = this.#lookUpValue(layout);
    if (Number.isNaN(value) || this.answer?.(value, row) === false) return false;
    if (layout.standIn !== undefined) this.#builder.noteMissingResult(this.events, layout.standIn);
    this.#builder.complete(this.events, process, OUTCOME.ok, this.first, this.#second);
    return true;
  }

  /** Adds a completion of the type `fail` or `info`. */
  #addFailure(layout: Layout, process: number, row: number): boolean {
    const builder = this.#builder;
    const isUnknown = layout.type === TYPE.info;
    if (builder.isExact || (isUnknown && layout.value !== ABSENT)) {
      const value = this.#lookUpValue(layout);
      const repeatsArgument = this.repeats?.(value, row) ?? builder.hasArgument(row, this.first, this.#second);
      if (!repeatsArgument) return false;
    }
    if (layout.mayHaveReason && isTimeout(this.#codes.decode(this.fields[layout.value] as number))) return false;
    const { errors } = this.reader;
    const error = layout.hasError ? (this.fields[FIELD.error] as number) : 0;
    // With --keyed, the full reader takes the reason from the value if the error is empty.
    if (this.#isKeyed && layout.hasError && error === 0) return false;
    if (layout.hasSteps && this.answerPartly?.(row) === false) return false;
    const code = layout.hasReason ? this.#reasonIn(layout) : errors.codeId(error);
    builder.complete(this.events, process, isUnknown ? OUTCOME.info : OUTCOME.fail, code, errors.messageId(error));
    return true;
  }

  /** The table's ID of a value that says why the operation failed, or NONE. */
  #reasonIn({ value }: Layout): number {
    const reason = this.#codes.decode(this.fields[value] as number);
    return typeof reason === 'string' && reason !== '' ? this.#builder.values.id(reason) : NONE;
  }

  /** The ID of the key of an invocation. */
  #keyId({ hasKey }: Layout): number {
    const code = this.fields[FIELD.key] as number;
    const builder = this.#builder;
    // No text has the code 0.
    if (!hasKey) return (this.#keyIds[0] ??= builder.keyId(undefined));
    if (code < 0) return (this.#keyIds[-code | 0] ??= builder.keyId(this.#codes.decode(code) as string));
    if (code >= DENSE_KEYS) return builder.keyId(code);
    const idPlusOne = (this.#numberedKeys[code | 0] ||= builder.keyId(code) + 1);
    return idPlusOne - 1;
  }

  #nodeId(circumstances: Circumstances): number {
    const code = this.fields[FIELD.node] as number;
    return (this.#nodeIds[-code | 0] ??= circumstances.nodeId(this.#codes.decode(code) as string));
  }
}
