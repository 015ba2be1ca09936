import type { OpError } from '../../../src/history/op.js';
import { DOT, isDigit, LIST, LIST_END, ZERO } from '../ascii.js';
import type { Fields } from '../fields.js';
import type { Reader } from './reader.js';
import { FIELD, SECOND_PART, type Sample, type Sampling } from './sample.js';
import { HEAD_OF_NUMBER } from './segments.js';
import { Shapes } from './shapes.js';
import type { Times } from './times.js';
import { EXACT_DIGITS, fourDigits, type Tokens } from './tokens.js';

const NONE = -1;
/** Stored as the second item of a list that is not a pair. No table is large enough to use this code. */
export const NOT_A_PAIR = 1 - 2 ** 31;
/** The bytes per call of the hot loop. V8 would compile a longer call twice: while it runs, and for the next call. */
const STRETCH_BYTES = 2048;
/** Learning takes longer than parsing. After this many failures, it is tried only for one unknown record in fifty. */
const FREE_FAILURES = 200;
const RECORDS_PER_FAILURE = 50;

/**
 * A fast path that reads records from JSON or EDN bytes. It compares the text between the values with the shapes that
 * it has learned, and hands each record to a subclass. It never reports errors; any other record is left to the full
 * parser.
 *
 * Values are read as their `Codes`: a natural number is its own code, texts have negative codes, and NaN means that the
 * full parser is needed.
 */
export abstract class RecordScanner<Meaning> {
  readonly reader: Reader;
  readonly sampling: Sampling;
  protected readonly tokens: Tokens;
  protected readonly fields: Float64Array;
  /** The offset of the record's time if that may have been rounded, so that a message can quote it exactly. */
  protected timeOffset = 0;
  readonly #times: Times;
  readonly #shapes: Shapes<Meaning>;
  /** Whether the scanner stopped at a record that needs the full parser although its shape is known. */
  #isUnusual = false;
  /** While it is positive, the scanner tries to learn the shapes of unknown records. */
  #patience = FREE_FAILURES * RECORDS_PER_FAILURE;

  constructor(reader: Reader, sampling: Sampling) {
    this.reader = reader;
    this.sampling = sampling;
    this.tokens = reader.tokens;
    this.fields = reader.fields;
    this.#times = reader.times;
    this.#shapes = new Shapes(reader.tokens, reader.syntax, sampling, this.interpret.bind(this));
  }

  /** See `Interpret`. */
  protected abstract interpret(fields: Fields, sample: Sample, error: OpError | undefined): Meaning | undefined;
  /** Takes the record that was just read from an offset. Returns false if it needs the full parser. */
  protected abstract add(meaning: Meaning, from: number): boolean;
  /** Reads a value that the model takes apart. Returns a number that stands for it, or NaN. */
  protected abstract readSteps(): number;

  /**
   * Reads the records in bytes[from, end), with the line end after each or the gap before it. Returns the offset at
   * which it stops, because a record needs the full parser or is cut off. The bytes must end with PADDING.
   */
  scan(bytes: Buffer, from: number, end: number): number {
    if (this.tokens.bytes !== bytes) this.tokens.look(bytes);
    let at = from;
    for (;;) {
      const stop = Math.min(end, at + STRETCH_BYTES);
      this.#isUnusual = false;
      at = this.#readKnownRecords(bytes, at, stop);
      if (at >= end) return at;
      if (at >= stop) continue;
      if (this.#isUnusual || !this.#learn(at)) return at;
    }
  }

  #learn(at: number): boolean {
    this.#patience++;
    if (this.#patience <= 0) return false;
    const isLearned = this.#shapes.learn(at);
    if (!isLearned) this.#patience -= RECORDS_PER_FAILURE;
    return isLearned;
  }

  /**
   * Reads records as long as their shapes are known, and returns the offset after the last whole one. Each turn matches
   * one segment, and then reads the value after it or adds the record that ends with it. This is the hot loop, so it
   * reads plain numbers by itself.
   */
  #readKnownRecords(bytes: Buffer, from: number, end: number): number {
    const { view } = this.tokens;
    const { fields } = this;
    const { first } = this.#shapes;
    let done = from;
    let at = from;
    let segment = first;
    while (done < end) {
      // Follow the forks to the only segment that can be here.
      while (segment !== undefined && segment.offset >= 0)
        segment = segment.branches[(bytes[at + segment.offset] as number) & 0x7f];
      if (segment === undefined || !segment.isAt(view, at)) break;
      at += segment.length;

      const { field, head, end: shape } = segment;
      if (shape !== undefined) {
        const meaning = shape.meaning ?? shape.variantIn(this.reader);
        this.#isUnusual = meaning === undefined || !this.add(meaning, done);
        if (this.#isUnusual) break;
        done = at;
        segment = first;
        continue;
      }

      const start = at;
      segment = segment.after;
      if (head === HEAD_OF_NUMBER && field <= FIELD.other) {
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
        if (isPlain && bytes[at] !== DOT) continue;
      }
      at = this.#readOtherValue(field, head, start);
      if (at === NONE) break;
    }
    return done;
  }

  /** Reads a value that is not a plain number, and returns the offset after it, or NONE. */
  #readOtherValue(field: number, head: number, from: number): number {
    const { tokens, fields } = this;
    const byte = tokens.bytes[from] as number;
    const fitsShape = head === HEAD_OF_NUMBER ? isDigit(byte) : byte === head;
    if (!fitsShape) return NONE;
    tokens.at = from;
    fields[field] = this.#read(field, head);
    this.#isUnusual = Number.isNaN(fields[field]);
    return this.#isUnusual ? NONE : tokens.at;
  }

  #read(field: number, head: number): number {
    const { tokens, fields } = this;
    switch (field) {
      case FIELD.value:
      case FIELD.result:
        return head === LIST ? this.#readList(field) : tokens.scalar();
      case FIELD.steps:
      case FIELD.resultSteps:
        return this.readSteps();
      case FIELD.time: {
        this.timeOffset = tokens.at;
        const time = this.#times.read(false);
        fields[field + SECOND_PART] = this.#times.roundingError;
        return time < Infinity ? time : NaN;
      }
      case FIELD.start:
      case FIELD.end: {
        const time = this.#times.read(true);
        fields[field + SECOND_PART] = this.#times.roundingError;
        return time;
      }
      case FIELD.error:
        return this.reader.errors.read();
      case FIELD.other:
        return this.#ignore(head);
      default:
        return head === HEAD_OF_NUMBER ? tokens.longNumber() : tokens.scalar();
    }
  }

  /** Skips the value of an ignored field. A number is often a time or a duration. */
  #ignore(head: number): number {
    const { tokens } = this;
    const { at } = tokens;
    if (head === HEAD_OF_NUMBER && this.#times.read(false) >= 0) return 0;
    tokens.at = at;
    return tokens.ignore();
  }

  /** A table keeps a pair as two values, and any other list as one. */
  #readList(field: number): number {
    const { tokens, fields } = this;
    const from = tokens.at++;
    const first = tokens.item();
    const second = !Number.isNaN(first) && tokens.hasMore() ? tokens.item() : NaN;
    fields[field + SECOND_PART] = second;
    if (!Number.isNaN(second) && tokens.take(LIST_END)) return first;

    tokens.at = from;
    fields[field + SECOND_PART] = NOT_A_PAIR;
    const code = tokens.item();
    const isPair = !Number.isNaN(code) && (this.reader.codes.decode(code) as readonly unknown[]).length === 2;
    return isPair ? NaN : code;
  }
}
