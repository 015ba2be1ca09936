import type { ProcessId } from '../../../src/history/op.js';
import type { Circumstances } from '../../../src/history/table/circumstances.js';
import type { TableBuilder } from '../../../src/history/table/index.js';
import { OUTCOME } from '../../../src/history/table/op-table.js';
import type { Codes } from '../../../src/history/transactions/codes.js';
import { errorIn, errorOf } from '../broker-fields.js';
import type { EventOrder } from '../event-order.js';
import { ABSENT, FIELD, GAPS, Layouts, TYPE, VARIES, type Layout } from './layouts.js';
import { EXACT_DIGITS, fourDigits, Tokens, type Syntax } from './tokens.js';

const [ZERO, LIST, LIST_END, MAP, MAP_END] = [0x30, 0x5b, 0x5d, 0x7b, 0x7d];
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
 */
export class EventScanner {
  /** The number of events so far. The caller counts those that it parses. */
  events = 0;
  protected readonly tokens: Tokens;
  /** What the table gets for the last value. */
  protected first = NONE;
  readonly #builder: TableBuilder;
  readonly #codes: Codes;
  readonly #order: EventOrder;
  readonly #layouts: Layouts;
  readonly #null: number;
  /** The codes of the values that vary in the last event. Its index and time may be NaN. */
  readonly #fields = new Float64Array(FIELD.error + 1);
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
      error: () => this.#error(),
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

  /**
   * Reads the events in bytes[from, end), with the line end after each or the gap before it. Returns the offset at
   * which it stops, because an event needs the full parser or is cut off. The bytes must end with PADDING.
   */
  scan(bytes: Buffer, from: number, end: number): number {
    if (this.tokens.bytes !== bytes) this.tokens.look(bytes);
    for (let at = from; ;) {
      const stop = Math.min(end, at + STRETCH_BYTES);
      this.#isUnusual = false;
      at = this.#known(bytes, at, stop);
      if (at >= end || (at < stop && (this.#isUnusual || !this.#layouts.learn(at)))) return at;
    }
  }

  /** Reads events as long as their layouts are known. This is the hot loop, so it reads plain numbers by itself. */
  #known(bytes: Buffer, from: number, end: number): number {
    const { view } = this.tokens;
    const fields = this.#fields;
    const { first } = this.#layouts;
    let done = from;
    for (let at = from, segment = first; done < end;) {
      while (segment !== undefined && segment.offset >= 0)
        segment = segment.branches[(bytes[at + segment.offset] as number) & 0x7f];
      if (segment === undefined || !segment.isAt(view, at)) break;
      const start = (at += segment.length);
      const { field, head, end: layout } = segment;
      if (layout !== undefined) {
        if ((this.#isUnusual = !this.#add(layout))) break;
        done = at;
        segment = first;
        continue;
      }
      segment = segment.after;
      if (head === 0 && field < FIELD.steps) {
        // V8 would compile this function again on meeting the first double, or the first number of four digits.
        let value = -0;
        at -= 4;
        for (let four = 0; four >= 0; four = fourDigits(view, (at += 4))) value = value * 10_000 + four;
        for (let digit = (bytes[at] as number) - ZERO; digit >>> 0 <= 9; digit = (bytes[++at] as number) - ZERO)
          value = value * 10 + digit;
        fields[field] = value;
        const digits = at - start;
        if (digits > 0 && digits <= EXACT_DIGITS && (bytes[start] !== ZERO || digits === 1)) continue;
      }
      if ((at = this.#other(field, head, start)) === NONE) break;
    }
    return done;
  }

  /** Reads any other value, and returns the offset after it, or NONE. */
  #other(field: number, head: number, from: number): number {
    const { tokens } = this;
    const byte = tokens.bytes[from] as number;
    if (head === 0 ? (byte - ZERO) >>> 0 > 9 : byte !== head) return NONE;
    tokens.at = from;
    if (field === FIELD.steps) this.first = this.#null;
    const code =
      field === FIELD.steps
        ? (this.steps?.() as number)
        : field === FIELD.error
          ? this.#error()
          : head === 0 && field <= FIELD.key
            ? tokens.longNumber(field === FIELD.time)
            : tokens.scalar();
    this.#fields[field] = code;
    this.#isUnusual = Number.isNaN(code);
    return this.#isUnusual ? NONE : tokens.at;
  }

  /** Reads a code, alone or with a message, and returns it or NaN. Under contention, most transactions have one. */
  #error(): number {
    const { tokens } = this;
    const text = (): number => {
      const code = tokens.scalar();
      return code < 0 && typeof this.#codes.decode(code) === 'string' && this.#codes.decode(code) !== '' ? code : NaN;
    };
    const isPair = tokens.isEdn && tokens.take(LIST);
    const named = (name: string): number => (isPair || this.#codes.decode(tokens.name() | 0) === name ? text() : NaN);
    this.#message = NaN;
    if (!isPair && !tokens.take(MAP)) return text();
    const code = named('code');
    if (Number.isNaN(code) || !tokens.hasMore()) return !isPair && tokens.take(MAP_END) ? code : NaN;
    this.#message = named('message');
    return !Number.isNaN(this.#message) && tokens.take(isPair ? LIST_END : MAP_END) ? code : NaN;
  }

  /** Adds the last event, if it fits the events before it. */
  #add(layout: Layout): boolean {
    const index = this.events;
    const builder = this.#builder;
    const fields = this.#fields;
    const { type, first, second, hasSteps } = layout;
    if (!layout.hasIndex) fields[FIELD.index] = NaN;
    if (!layout.hasTime) fields[FIELD.time] = NaN;
    const who = fields[FIELD.process] as number;
    const process = who >= 0 ? who : this.#numberOf(who);
    if (process === undefined || !this.#order.isNext(fields) || (layout.f < 0 && !this.#admit(layout))) return false;
    const row = builder.openRow(process);
    if (type === TYPE.invoke ? row >= 0 : row < 0 || !builder.hasName(row, layout.f)) return false;
    const key = layout.hasKey || type === TYPE.invoke ? this.#keyId(layout, row) : 0;
    if (key === NONE) return false;
    const value = hasSteps ? (fields[FIELD.steps] as number) : first === ABSENT ? NaN : 0;
    if (first === VARIES) this.first = this.#codes.idOf(fields[FIELD.value] as number);
    else if (!hasSteps) this.first = first === ABSENT ? this.#null : first;
    const other = second === VARIES ? this.#codes.idOf(fields[FIELD.second] as number) : second;
    if (type === TYPE.invoke) {
      if (this.ask?.(value, key, layout.f) === false) return false;
      builder.invoke(index, process, layout.f, key, this.first, other);
    } else if (type === TYPE.ok) {
      if (Number.isNaN(value) || this.answer?.(value, row) === false) return false;
      builder.complete(index, process, OUTCOME.ok, this.first, other);
    } else {
      const mayDiffer = type === TYPE.info && !Number.isNaN(value);
      if (mayDiffer && !(this.repeats?.(value, row) ?? builder.hasArgument(row, this.first, other))) return false;
      this.#addError(layout, index, process);
    }
    const name = who >= 0 ? who : (this.#codes.decode(who) as ProcessId);
    const time = this.#order.addNext(fields, name, type === TYPE.invoke, type === TYPE.ok);
    builder.circumstances?.record(index, time, layout.hasNode ? this.#nodeId(builder.circumstances) : 0);
    this.events++;
    return true;
  }

  /** The number of a client with a name, once the full parser has seen it. */
  #numberOf(code: number): number | undefined {
    return this.#builder.numberOf(this.#codes.decode(code) as string);
  }

  /** Takes events of this layout from now on, if the full parser has seen the name of their operation. */
  #admit(layout: Layout): boolean {
    layout.f = this.#builder.names.indexOf(layout.name as string);
    if (layout.f >= 0) for (const name of layout.ignored) this.#builder.ignore(name);
    return layout.f >= 0;
  }

  #addError({ type, name, first, second, hasSteps, hasError }: Layout, index: number, process: number): void {
    const fields = this.#fields;
    const idOf = (code: number): number => (code < 0 ? this.#builder.values.id(this.#codes.decode(code)) : NONE);
    const isScalar = first === VARIES && second === ABSENT;
    const value = hasSteps ? (fields[FIELD.steps] as number) : isScalar ? (fields[FIELD.value] as number) : 0;
    const event = value < 0 && type === TYPE.fail && { type: 'fail', f: name, value: this.#codes.decode(value) };
    const code = hasError ? (fields[FIELD.error] as number) : event && errorOf(errorIn(event)) ? value : 0;
    const outcome = type === TYPE.fail ? OUTCOME.fail : OUTCOME.info;
    this.#builder.complete(index, process, outcome, idOf(code), hasError ? idOf(this.#message) : NONE);
  }

  /** The ID of the key of an invocation. For the completion of a row, NONE if it names another key. */
  #keyId({ hasKey }: Layout, row: number): number {
    const code = this.#fields[FIELD.key] as number;
    const builder = this.#builder;
    if (row >= 0) return builder.keyAt(row) === this.#codes.decode(code) ? 0 : NONE;
    // No text has the code 0.
    if (!hasKey) return (this.#keyIds[0] ??= builder.keyId(undefined));
    if (code < 0) return (this.#keyIds[-code | 0] ??= builder.keyId(this.#codes.decode(code) as string));
    return code < DENSE_KEYS ? (this.#numberedKeys[code | 0] ||= builder.keyId(code) + 1) - 1 : builder.keyId(code);
  }

  #nodeId(circumstances: Circumstances): number {
    const code = this.#fields[FIELD.node] as number;
    return (this.#nodeIds[-code | 0] ??= circumstances.nodeId(this.#codes.decode(code) as string));
  }
}
