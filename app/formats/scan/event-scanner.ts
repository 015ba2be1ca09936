import type { Circumstances } from '../../../src/history/table/circumstances.js';
import type { TableBuilder } from '../../../src/history/table/index.js';
import { OUTCOME } from '../../../src/history/table/op-table.js';
import type { Codes } from '../../../src/history/transactions/codes.js';
import { errorIn, errorOf } from '../broker-fields.js';
import type { EventOrder } from '../event-order.js';
import { MARKS, mayMatter } from '../fields.js';
import { Phrases, slotAt } from './phrases.js';
import { fourDigits, Tokens, type Syntax } from './tokens.js';

const [NEWLINE, SPACE, ZERO, COLON] = [0x0a, 0x20, 0x30, 0x3a];
const [LIST, LIST_END, MAP, MAP_END] = [0x5b, 0x5d, 0x7b, 0x7d];
const NONE = -1;
/** In place of a field, if the event needs the full parser. */
const UNUSUAL = -2;
const MAX_PROCESS = 2 ** 31;

/** The texts that have a meaning. Their numbers are their places here, and the names of steps follow them. */
const WORDS = [
  ...['index', 'time', 'process', 'type', 'f', 'key', 'node', 'error', 'value', 'code', 'message'],
  ...['invoke', 'ok', 'fail', 'info'],
];
const [INDEX, TIME, PROCESS, TYPE, F, KEY, NODE, ERROR, VALUE, CODE, MESSAGE] = [0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10];
const [INVOKE, OK, FAIL, INFO] = [11, 12, 13, 14];
/** What `wordOf` returns for the first name of a step. */
export const FIRST_STEP = WORDS.length;

/**
 * A fast path that reads common events from JSON or EDN bytes into a table. It never reports errors; any other event is
 * left to the full parser.
 */
export abstract class EventScanner {
  protected readonly tokens: Tokens;
  /** What the columns of the table get for the last value. */
  protected first = NONE;
  protected second = NONE;
  readonly #builder: TableBuilder;
  readonly #codes: Codes;
  readonly #order: EventOrder;
  readonly #isLines: boolean;
  readonly #null: number;
  /** For each negated code, its place among the words plus one. */
  readonly #words: Uint8Array;
  /** The codes of the last event's fields, or NaN. */
  readonly #fields = new Float64Array(MESSAGE + 1);
  /** Whether it has a key, a node, an error or unknown fields, and then the codes of their names. */
  #hasOthers = false;
  readonly #unknown: number[] = [];
  /** The bytes that led to each value of the last event. The next nearly always has the same. */
  readonly #leads = new Phrases();
  /** By negated code, the ID of an operation's name. */
  readonly #nameIds: (number | undefined)[] = [];
  /** By negated code, the IDs of keys and nodes that are texts. */
  readonly #keyIds: (number | undefined)[] = [];
  readonly #nodeIds: (number | undefined)[] = [];

  /** `steps` are the names of the steps that a value may have. */
  constructor(builder: TableBuilder, codes: Codes, order: EventOrder, syntax: Syntax, steps: readonly string[] = []) {
    this.#builder = builder;
    this.#codes = codes;
    this.#order = order;
    this.#isLines = syntax === 'ndjson';
    this.#null = builder.values.id(null);
    this.tokens = new Tokens(syntax, codes);
    const ids = [...WORDS, ...steps].map((word) => -codes.codeOf(word));
    this.#words = Uint8Array.from({ length: Math.max(...ids) + 1 }, (_, id) => ids.indexOf(id) + 1);
  }

  /** Reads the value of an event. Returns its code or its number of steps, or NaN if it needs the full parser. */
  protected abstract value(): number;
  /** Adds the last value as the argument of the next row, if it can be one. `value` is NaN if the event has none. */
  protected abstract ask(value: number, key: number, f: number): boolean;
  /** Whether the last value certainly writes nothing but what a row's invocation does. */
  protected abstract repeats(value: number, row: number): boolean;
  /** Adds the last value as the result of a row. Returns false if their steps do not match. */
  protected abstract answer(value: number, row: number): boolean;

  /**
   * Reads event number `index` at bytes[from], and the end of its line if the syntax has lines. Returns the offset
   * after that, or -1 if it needs the full parser. The bytes must end with PADDING.
   */
  next(bytes: Buffer, from: number, index: number): number {
    const { tokens } = this;
    if (tokens.bytes !== bytes) tokens.look(bytes);
    if (!this.#event(bytes, from) || (this.#isLines && !tokens.take(NEWLINE))) return NONE;
    return this.#add(index) ? tokens.at : NONE;
  }

  protected wordOf(code: number): number {
    return code < 0 && -code < this.#words.length ? (this.#words[-code | 0] as number) - 1 : NONE;
  }

  /** This is the hot loop for large files, so it reads the numbers of the usual fields by itself. */
  #event(bytes: Buffer, from: number): boolean {
    const { tokens } = this;
    const { view } = tokens;
    const fields = this.#fields;
    fields[INDEX] = fields[TIME] = fields[PROCESS] = fields[TYPE] = fields[F] = NaN;
    fields[KEY] = fields[NODE] = fields[ERROR] = fields[VALUE] = fields[MESSAGE] = NaN;
    this.first = this.#null;
    this.second = NONE;
    this.#hasOthers = false;
    const leads = this.#leads;
    const { known } = leads;
    for (let at = from, place = 0, seen = 0; ; place++) {
      const slot = slotAt(place);
      let field = known[slot + 1] as number;
      if (leads.has(slot, view, at)) at += known[slot] as number;
      else {
        tokens.at = at;
        if (place > 0 && tokens.take(MAP_END)) return true;
        field = this.#lead(at, place);
        if (field === UNUSUAL) return false;
        at = tokens.at;
      }
      if (field >= 0 && seen === (seen |= 1 << field)) return false;
      if (field >= INDEX && field <= PROCESS) {
        const digits = at;
        // Beginning with a double spares compiling this function again when the times outgrow 31 bits.
        let value = -0;
        for (let four = fourDigits(view, at); four >= 0; four = fourDigits(view, (at += 4)))
          value = value * 10_000 + four;
        for (let byte = bytes[at] as number; byte >= ZERO && byte < COLON; byte = bytes[++at] as number)
          value = value * 10 + (byte - ZERO);
        if (at === digits || bytes[at] === COLON || (bytes[digits] === ZERO && at - digits > 1)) return false;
        if (value > Number.MAX_SAFE_INTEGER && field !== TIME) return false;
        fields[field] = value > Number.MAX_SAFE_INTEGER ? Number(bytes.toString('latin1', digits, at)) : value;
        continue;
      }
      tokens.at = at;
      const code = field === VALUE ? this.value() : field === ERROR ? this.#error() : tokens.scalar();
      if (Number.isNaN(code)) return false;
      if (field >= 0) fields[field] = code;
      if (field < NONE || (field >= KEY && field <= ERROR)) this.#noteOther(field, code);
      at = tokens.at;
    }
  }

  #noteOther(field: number, code: number): void {
    if (!this.#hasOthers) this.#unknown.length = 0;
    this.#hasOthers = true;
    if (field < NONE && this.#codes.decode(code) !== null) this.#unknown.push(field);
  }

  /** Reads the bytes up to the value of the next field, and returns that field. */
  #lead(from: number, place: number): number {
    const { tokens } = this;
    const name = (place === 0 ? tokens.take(MAP) : tokens.hasMore()) ? tokens.name() : NaN;
    const field = Number.isNaN(name) ? UNUSUAL : this.#fieldOf(name);
    if (field === UNUSUAL) return UNUSUAL;
    tokens.peek();
    const last = tokens.bytes[tokens.at - 1];
    // Without such an end, the lead could be the beginning of a longer name.
    if (last === SPACE || last === COLON) this.#leads.learn(slotAt(place), tokens.view, from, tokens.at, field);
    return field;
  }

  /** Returns NONE for a field that a table does without, and the code of its name for one that is not known. */
  #fieldOf(name: number): number {
    const field = this.wordOf(name);
    if (field >= INDEX && field <= VALUE) return field;
    const text = String(this.#codes.decode(name));
    if (MARKS.includes(text)) return text === 'routed' && this.#builder.circumstances !== undefined ? UNUSUAL : NONE;
    return mayMatter(text) || text.startsWith(':') ? UNUSUAL : name;
  }

  /** Reads a code, alone or with a message, and returns it or NaN. Under contention, most transactions have one. */
  #error(): number {
    const tokens = this.tokens;
    const isPair = tokens.isEdn && tokens.take(LIST);
    this.#fields[MESSAGE] = NaN;
    if (!isPair && !tokens.take(MAP)) return tokens.scalar();
    const code = isPair || this.wordOf(tokens.name()) === CODE ? tokens.scalar() : NaN;
    if (Number.isNaN(code) || !tokens.hasMore()) return !isPair && tokens.take(MAP_END) ? code : NaN;
    const message = isPair || this.wordOf(tokens.name()) === MESSAGE ? tokens.scalar() : NaN;
    this.#fields[MESSAGE] = message;
    return !Number.isNaN(message) && tokens.take(isPair ? LIST_END : MAP_END) ? code : NaN;
  }

  /** Adds the last event, if all its fields are as usual. It is short, so that the compiler inlines what it calls. */
  #add(index: number): boolean {
    const builder = this.#builder;
    const fields = this.#fields;
    const type = this.wordOf(fields[TYPE] as number);
    const value = fields[VALUE] as number;
    const process = fields[PROCESS] as number;
    if (type < INVOKE || type > INFO || !(process < MAX_PROCESS) || !this.#order.isNext(fields)) return false;
    const row = builder.openRow(process | 0);
    const f = this.#nameId(fields[F] as number);
    if (f === NONE || (type === INVOKE ? row >= 0 : row < 0 || !builder.hasName(row, f))) return false;
    if (this.#hasOthers && !this.#areOthersUsual(type, row)) return false;
    if (type === INVOKE) {
      const key = this.#keyId();
      if (!this.ask(value, key, f)) return false;
      builder.invoke(index, process | 0, f, key, this.first, this.second);
    } else if (type === OK) {
      if (Number.isNaN(value) || !this.answer(value, row)) return false;
      builder.complete(index, process | 0, OUTCOME.ok, this.first, this.second);
    } else if (!this.#addError(index, type, f, row)) return false;
    this.#place(index, type);
    return true;
  }

  #areOthersUsual(type: number, row: number): boolean {
    const fields = this.#fields;
    if (!this.#isText(NODE) || !((fields[KEY] as number) >= 0 || this.#isText(KEY))) return false;
    if (row >= 0 && !Number.isNaN(fields[KEY]) && !this.#builder.hasKey(row, this.#keyId())) return false;
    const error = fields[ERROR] as number;
    if (!Number.isNaN(error) && (type <= OK || !this.#isText(MESSAGE))) return false;
    if (!this.#isText(ERROR) || (error < 0 && this.#codes.decode(error) === '')) return false;
    for (const name of this.#unknown) this.#builder.ignore(this.#codes.decode(name) as string);
    return true;
  }

  #addError(index: number, type: number, f: number, row: number): boolean {
    const builder = this.#builder;
    const fields = this.#fields;
    const value = fields[VALUE] as number;
    if (type === INFO && !Number.isNaN(value) && !this.repeats(value, row)) return false;
    if (Number.isNaN(fields[ERROR]) && value < 0) {
      const event = { type: WORDS[type], f: builder.names[f], value: this.#codes.decode(value) };
      if (errorOf(errorIn(event)) !== undefined) fields[ERROR] = value;
    }
    const outcome = type === FAIL ? OUTCOME.fail : OUTCOME.info;
    builder.complete(index, (fields[PROCESS] as number) | 0, outcome, this.#textId(ERROR), this.#textId(MESSAGE));
    return true;
  }

  /** Notes when and where the last event happened. */
  #place(index: number, type: number): void {
    const fields = this.#fields;
    const time = this.#order.addNext(fields, type === INVOKE, type === OK);
    const { circumstances } = this.#builder;
    circumstances?.record(index, time, this.#nodeId(circumstances));
  }

  #textId(field: number): number {
    const code = this.#fields[field] as number;
    return Number.isNaN(code) ? NONE : this.#builder.values.id(this.#codes.decode(code));
  }

  /** Whether a field is a string, if it is there. */
  #isText(field: number): boolean {
    const code = this.#fields[field] as number;
    return Number.isNaN(code) || typeof this.#codes.decode(code) === 'string';
  }

  /** Returns the ID of the name of an operation, once the full parser has seen it. */
  #nameId(code: number): number {
    if (!(code < 0)) return NONE;
    const known = this.#nameIds[-code | 0];
    if (known !== undefined) return known;
    const id = this.#builder.names.indexOf(this.#codes.decode(code) as string);
    if (id !== NONE) this.#nameIds[-code] = id;
    return id;
  }

  #keyId(): number {
    const code = this.#fields[KEY] as number;
    if (code >= 0) return this.#builder.keyId(code);
    // No text has the code 0, which NaN becomes.
    return (this.#keyIds[-code | 0] ??= this.#builder.keyId(
      code < 0 ? (this.#codes.decode(code) as string) : undefined,
    ));
  }

  #nodeId(circumstances: Circumstances): number {
    const code = this.#fields[NODE] as number;
    return code < 0 ? (this.#nodeIds[-code | 0] ??= circumstances.nodeId(this.#codes.decode(code) as string)) : 0;
  }
}
