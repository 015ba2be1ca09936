import type { ProcessId } from '../../../src/history/op.js';
import type { Circumstances } from '../../../src/history/table/circumstances.js';
import type { TableBuilder } from '../../../src/history/table/index.js';
import { OUTCOME } from '../../../src/history/table/op-table.js';
import type { Codes } from '../../../src/history/transactions/codes.js';
import { LIST, LIST_END, MAP, MAP_END, ZERO } from '../ascii.js';
import { errorIn, errorOf } from '../broker-fields.js';
import type { EventOrder } from '../event-order.js';
import { ABSENT, FIELD, GAPS, Layouts, TYPE, VARIES, type Layout } from './layouts.js';
import { HEAD_OF_NUMBER } from './segments.js';
import { EXACT_DIGITS, fourDigits, Tokens, type Syntax } from './tokens.js';

const NONE = -1;
/** With longer calls of the hot loop, V8 would compile it twice: once for the running call, and once for the next. */
const STRETCH_BYTES = 2048;
/** The IDs of smaller keys are kept in an array. */
const DENSE_KEYS = 1 << 16;

/** How a scanner reads its file. With `isKeyed`, each value begins with its key. */
export interface Scan {
  readonly order: EventOrder;
  readonly syntax: Syntax;
  readonly isKeyed?: boolean;
}

/**
 * A fast path that reads common events from JSON or EDN bytes into a table. It compares the text between the values
 * with the layouts that it has learned. It never reports errors; any other event is left to the full parser. A value
 * is a scalar or a pair of them, unless a subclass reads `steps`.
 *
 * Scalars are read as their `Codes`: a natural number is its own code, texts have negative codes, and NaN means that
 * the full parser is needed. The table stores IDs, which are looked up only when the whole event has been read.
 */
export class EventScanner {
  /** The number of events so far. The caller counts those that it parses. */
  events = 0;
  protected readonly tokens: Tokens;
  /** The ID that the table gets for the last value, or for the first half of a pair. */
  protected first = NONE;
  /** The ID of the second half of a pair, or ABSENT. */
  #second = ABSENT;
  readonly #builder: TableBuilder;
  readonly #codes: Codes;
  readonly #order: EventOrder;
  readonly #layouts: Layouts;
  readonly #null: number;
  /** The codes of the values that vary in the last event. Its index and time may be NaN. */
  readonly #fields = new Float64Array(FIELD.error + 1);
  /** The code of the last error's message, or NaN if it has none. */
  #message = NaN;
  /** Whether the scanner stopped at an event that needs the full parser although its layout is known. */
  #isUnusual = false;
  /** The IDs plus one of the keys that are numbers. */
  readonly #numberedKeys = new Int32Array(DENSE_KEYS);
  /** By negated code, the IDs of keys and nodes that are texts. */
  readonly #keyIds: (number | undefined)[] = [];
  readonly #nodeIds: (number | undefined)[] = [];

  constructor(builder: TableBuilder, codes: Codes, { order, syntax, isKeyed = false }: Scan) {
    this.#builder = builder;
    this.#codes = codes;
    this.#order = order;
    this.#null = builder.values.id(null);
    this.tokens = new Tokens(syntax, codes);
    this.#layouts = new Layouts(this.tokens, codes, {
      gap: GAPS[syntax],
      isKeyed,
      isRouted: builder.circumstances !== undefined,
      steps: this.steps?.bind(this),
      error: () => this.#readError(),
    });
  }

  /** Reads the value of an event. Returns its code or its number of steps, or NaN if it needs the full parser. */
  protected steps?(): number;
  /** Adds the last steps as the argument of the next row, if they can be one. `value` is NaN if the event has none. */
  protected ask?(value: number, key: number, f: number): boolean;
  /** Adds the last steps as the result of a row. Returns false if they do not match its own. */
  protected answer?(value: number, row: number): boolean;
  /** Whether the last steps certainly write nothing but what a row's invocation does. */
  protected repeats?(value: number, row: number): boolean;
  /** Keeps what the last steps say about a row that did not succeed. Returns false if that needs the full parser. */
  protected answerPartly?(row: number): boolean;

  /**
   * Reads the events in bytes[from, end), with the line end after each or the gap before it. Returns the offset at
   * which it stops, because an event needs the full parser or is cut off. The bytes must end with PADDING.
   */
  scan(bytes: Buffer, from: number, end: number): number {
    if (this.tokens.bytes !== bytes) this.tokens.look(bytes);
    let at = from;
    for (;;) {
      const stop = Math.min(end, at + STRETCH_BYTES);
      this.#isUnusual = false;
      at = this.#readKnownEvents(bytes, at, stop);
      if (at >= end) return at;
      if (at >= stop) continue;
      if (this.#isUnusual) return at;
      const isNewLayout = this.#layouts.learn(at);
      if (!isNewLayout) return at;
    }
  }

  /**
   * Reads events as long as their layouts are known, and returns the offset after the last whole one. Each turn matches
   * one segment, and then reads the value after it or adds the event that ends with it. This is the hot loop, so it
   * reads plain numbers by itself.
   */
  #readKnownEvents(bytes: Buffer, from: number, end: number): number {
    const { view } = this.tokens;
    const fields = this.#fields;
    const { first } = this.#layouts;
    let done = from;
    let at = from;
    let segment = first;
    while (done < end) {
      // Follow the forks to the only segment that can be here.
      while (segment !== undefined && segment.offset >= 0)
        segment = segment.branches[(bytes[at + segment.offset] as number) & 0x7f];
      if (segment === undefined || !segment.isAt(view, at)) break;
      at += segment.length;

      const { field, head, end: layout } = segment;
      if (layout !== undefined) {
        this.#isUnusual = !this.#add(layout);
        if (this.#isUnusual) break;
        done = at;
        segment = first;
        continue;
      }

      const start = at;
      segment = segment.after;
      if (head === HEAD_OF_NUMBER && field < FIELD.steps) {
        // V8 would compile this function again on meeting the first double, or the first number of four digits. So
        // the value begins as a double, and the first loop runs once even for a short number.
        let value = -0;
        at -= 4;
        for (let four = 0; four >= 0; four = fourDigits(view, at)) {
          value = value * 10_000 + four;
          at += 4;
        }
        for (let digit = (bytes[at] as number) - ZERO; digit >>> 0 <= 9; digit = (bytes[++at] as number) - ZERO)
          value = value * 10 + digit;
        fields[field] = value;
        const digits = at - start;
        const isPlain = digits > 0 && digits <= EXACT_DIGITS && (bytes[start] !== ZERO || digits === 1);
        if (isPlain) continue;
      }
      at = this.#readOtherValue(field, head, start);
      if (at === NONE) break;
    }
    return done;
  }

  /** Reads a value that is not a plain number, and returns the offset after it, or NONE. */
  #readOtherValue(field: number, head: number, from: number): number {
    const { tokens } = this;
    const byte = tokens.bytes[from] as number;
    const fitsLayout = head === HEAD_OF_NUMBER ? (byte - ZERO) >>> 0 <= 9 : byte === head;
    if (!fitsLayout) return NONE;
    tokens.at = from;
    let code: number;
    if (field === FIELD.steps) {
      this.first = this.#null;
      code = this.steps?.() as number;
    } else if (field === FIELD.error) code = this.#readError();
    else if (head === HEAD_OF_NUMBER && field <= FIELD.key) code = tokens.longNumber(field === FIELD.time);
    else code = tokens.scalar();
    this.#fields[field] = code;
    this.#isUnusual = Number.isNaN(code);
    return this.#isUnusual ? NONE : tokens.at;
  }

  /** Reads an error, and returns the code of its name or NaN. Under contention, most transactions have one. */
  #readError(): number {
    const { tokens } = this;
    this.#message = NaN;
    if (tokens.isEdn && tokens.take(LIST)) return this.#readErrorPair();
    if (tokens.take(MAP)) return this.#readErrorMap();
    return this.#readText();
  }

  /** Reads the rest of `[:busy "try again"]`. */
  #readErrorPair(): number {
    const { tokens } = this;
    const code = this.#readText();
    if (Number.isNaN(code) || !tokens.hasMore()) return NaN;
    this.#message = this.#readText();
    if (Number.isNaN(this.#message)) return NaN;
    return tokens.take(LIST_END) ? code : NaN;
  }

  /** Reads the rest of `{"code":"busy","message":"try again"}`. The message may be missing. */
  #readErrorMap(): number {
    const { tokens } = this;
    const code = this.#readTextField('code');
    if (Number.isNaN(code)) return NaN;
    if (tokens.hasMore()) {
      this.#message = this.#readTextField('message');
      if (Number.isNaN(this.#message)) return NaN;
    }
    return tokens.take(MAP_END) ? code : NaN;
  }

  #readTextField(expectedName: string): number {
    const name = this.#codes.decode(this.tokens.name() | 0);
    return name === expectedName ? this.#readText() : NaN;
  }

  /** Returns the code of a text that is not empty, or NaN. */
  #readText(): number {
    const code = this.tokens.scalar();
    const text = code < 0 ? this.#codes.decode(code) : undefined;
    return typeof text === 'string' && text !== '' ? code : NaN;
  }

  /** Adds the event that was just read. Returns false if it does not fit the events before it. */
  #add(layout: Layout): boolean {
    const builder = this.#builder;
    const fields = this.#fields;
    if (!layout.hasIndex) fields[FIELD.index] = NaN;
    if (!layout.hasTime) fields[FIELD.time] = NaN;

    const processCode = fields[FIELD.process] as number;
    const process = processCode >= 0 ? processCode : this.#numberOfClient(processCode);
    if (process === undefined) return false;
    if (!this.#order.isNext(fields)) return false;
    if (layout.f < 0) this.#lookUpOperation(layout);
    if (layout.f < 0) return false;

    const isInvoke = layout.type === TYPE.invoke;
    const row = builder.openRow(process);
    const fitsProcess = isInvoke ? row < 0 : this.#completesRow(layout, row);
    if (!fitsProcess) return false;
    const value = this.#lookUpValue(layout);
    const isAdded = isInvoke
      ? this.#addInvocation(layout, process, value)
      : this.#addCompletion(layout, process, row, value);
    if (!isAdded) return false;

    const processId = processCode >= 0 ? processCode : (this.#codes.decode(processCode) as ProcessId);
    const time = this.#order.addNext(fields, processId, isInvoke, layout.type === TYPE.ok);
    builder.circumstances?.record(this.events, time, layout.hasNode ? this.#nodeId(builder.circumstances) : 0);
    this.events++;
    return true;
  }

  /** The number of a client with a name, once the full parser has seen it. */
  #numberOfClient(code: number): number | undefined {
    return this.#builder.numberOf(this.#codes.decode(code) as string);
  }

  /** Sets `layout.f` if the full parser has seen the name of the operation. Such events are scanned from then on. */
  #lookUpOperation(layout: Layout): void {
    layout.f = this.#builder.names.indexOf(layout.name as string);
    if (layout.f < 0) return;
    for (const name of layout.ignored) this.#builder.ignore(name);
  }

  /** Whether the process has an open row, with the same operation and key as this completion. */
  #completesRow({ f, hasKey }: Layout, row: number): boolean {
    const builder = this.#builder;
    if (row < 0 || !builder.hasName(row, f)) return false;
    return !hasKey || builder.keyAt(row) === this.#codes.decode(this.#fields[FIELD.key] as number);
  }

  /** Sets `first` and `#second`. Returns what `steps` returned, 0 for a flat value, or NaN if there is no value. */
  #lookUpValue({ first, second, hasSteps }: Layout): number {
    const fields = this.#fields;
    if (hasSteps) {
      this.#second = ABSENT;
      return fields[FIELD.steps] as number;
    }
    if (first === ABSENT) {
      this.first = this.#null;
      this.#second = ABSENT;
      return NaN;
    }
    this.first = first === VARIES ? this.#codes.idOf(fields[FIELD.value] as number) : first;
    this.#second = second === VARIES ? this.#codes.idOf(fields[FIELD.second] as number) : second;
    return 0;
  }

  #addInvocation(layout: Layout, process: number, value: number): boolean {
    const key = this.#keyId(layout);
    if (this.ask?.(value, key, layout.f) === false) return false;
    this.#builder.invoke(this.events, process, layout.f, key, this.first, this.#second);
    return true;
  }

  #addCompletion(layout: Layout, process: number, row: number, value: number): boolean {
    const builder = this.#builder;
    const hasValue = !Number.isNaN(value);
    if (layout.type === TYPE.ok) {
      if (!hasValue || this.answer?.(value, row) === false) return false;
      builder.complete(this.events, process, OUTCOME.ok, this.first, this.#second);
      return true;
    }
    if (layout.type === TYPE.info && hasValue) {
      const repeatsArgument = this.repeats?.(value, row) ?? builder.hasArgument(row, this.first, this.#second);
      if (!repeatsArgument) return false;
    }
    if (hasValue && this.answerPartly?.(row) === false) return false;
    this.#completeWithError(layout, process);
    return true;
  }

  #completeWithError(layout: Layout, process: number): void {
    const outcome = layout.type === TYPE.fail ? OUTCOME.fail : OUTCOME.info;
    const error = layout.hasError ? this.#textId(this.#fields[FIELD.error] as number) : this.#reasonInValue(layout);
    const message = layout.hasError ? this.#textId(this.#message) : NONE;
    this.#builder.complete(this.events, process, outcome, error, message);
  }

  /** The ID of a value that says why the operation failed, such as `:exhausted`, or NONE. */
  #reasonInValue({ type, name, first, second, hasSteps }: Layout): number {
    const isScalar = first === VARIES && second === ABSENT;
    if (type !== TYPE.fail || !(hasSteps || isScalar)) return NONE;
    const code = this.#fields[hasSteps ? FIELD.steps : FIELD.value] as number;
    if (code >= 0) return NONE;
    const reason = errorIn({ type: 'fail', f: name, value: this.#codes.decode(code) });
    return errorOf(reason) === undefined ? NONE : this.#textId(code);
  }

  /** The table's ID of a text, or NONE for NaN. */
  #textId(code: number): number {
    return code < 0 ? this.#builder.values.id(this.#codes.decode(code)) : NONE;
  }

  /** The ID of the key of an invocation. */
  #keyId({ hasKey }: Layout): number {
    const code = this.#fields[FIELD.key] as number;
    const builder = this.#builder;
    // No text has the code 0.
    if (!hasKey) return (this.#keyIds[0] ??= builder.keyId(undefined));
    if (code < 0) return (this.#keyIds[-code | 0] ??= builder.keyId(this.#codes.decode(code) as string));
    if (code >= DENSE_KEYS) return builder.keyId(code);
    const idPlusOne = (this.#numberedKeys[code | 0] ||= builder.keyId(code) + 1);
    return idPlusOne - 1;
  }

  #nodeId(circumstances: Circumstances): number {
    const code = this.#fields[FIELD.node] as number;
    return (this.#nodeIds[-code | 0] ??= circumstances.nodeId(this.#codes.decode(code) as string));
  }
}
