import type { LogBuilder } from '../../../src/history/log/builder.js';
import { SEND, STEPPED, type LogSteps, type Tape } from '../../../src/history/log/steps.js';
import { COLON, COMMA, LIST, LIST_END, MAP, MAP_END, QUOTE, SPACE, ZERO } from '../ascii.js';
import { EventScanner, type Scan } from './event-scanner.js';
import { TextCache } from './text-cache.js';
import { fourDigits, NARROW_DIGITS } from './tokens.js';

/** The four letters of each step's name, as one number. */
const SEND_NAME = Buffer.from('send').readInt32LE();
const POLL_NAME = Buffer.from('poll').readInt32LE();
/** In place of an offset in the bytes, if the value needs the full parser. */
const UNUSUAL = -1;
/** A list or poll with more partitions is left to the full parser. */
const MAX_NAMES = 256;

// What a scalar in a step stands for.
const PARTITION = 0;
const OFFSET = 1;
const RECORD = 2;

// The forms of a value.
/** `[["send", 0, 7], ["poll"]]` */
const STEPS = 0;
/** Steps in which a send has its offset: `[["send", 0, [41, 7]]]` */
const RESULTS = 1;
/** The offsets and records of the partition that is the event's key: `[[41, 7], [42, 8]]` */
const RECORDS = 2;
const SCALAR = 3;
/** The names of partitions: `[0, 1, 2]` */
const NAMES = 4;

/** Reads the common sends and polls of a log directly onto the tape of its steps. */
export class LogScanner extends EventScanner {
  readonly #builder: LogBuilder;
  readonly #steps: LogSteps;
  /** The form of the last value, and where it ends on the tape. */
  #form = STEPS;
  #end = 0;
  /** Whether it has a poll without a result. */
  #isBare = false;
  /** By the ID of an operation's name, whether it has steps. */
  readonly #isStepped: boolean[] = [];
  /** The last list of partitions, and the ID of each list by its bytes. */
  readonly #codes = new Float64Array(MAX_NAMES);
  #count = 0;
  readonly #lists = new TextCache(() =>
    this.#builder.values.id(Array.from(this.#codes.subarray(0, this.#count), (code) => this.#steps.decode(code))),
  );

  constructor(builder: LogBuilder, scan: Scan) {
    super(builder, builder.steps, scan, true);
    this.#builder = builder;
    this.#steps = builder.steps;
  }

  override steps(): number {
    const { tokens } = this;
    const { bytes, at } = tokens;
    if (bytes[at] !== LIST) return this.asSteps(tokens.scalar());
    this.#isBare = false;
    const firstItem = at + 1;
    if (bytes[firstItem] === LIST_END) return this.#readOwnRecords(firstItem);
    if (bytes[firstItem] !== LIST) return this.#readNames(firstItem);
    const beginsWithName = bytes[firstItem + 1] === QUOTE || bytes[firstItem + 1] === COLON;
    return beginsWithName ? this.#readSteps(firstItem) : this.#readOwnRecords(firstItem);
  }

  protected override asSteps(code: number): number {
    this.#isBare = false;
    this.#form = SCALAR;
    return code;
  }

  protected override ask(value: number, key: number, f: number): boolean {
    const builder = this.#builder;
    const steps = this.#steps;
    const name = builder.names[f] as string;
    if (this.#form === STEPS) return this.#hasSteps(f) && steps.keep(2 * builder.size, this.#end);
    if (this.#form === NAMES) return name === 'assign' || name === 'subscribe';
    if (this.#form !== SCALAR) return false;
    this.first = value >= 0 ? builder.values.ofNumber(value) : builder.values.id(steps.decode(value));
    const needsPartition = this.#hasSteps(f) || name === 'consume';
    if (!needsPartition) return true;
    if (builder.keys[key] === undefined) return false;
    const problem = steps.askKeyed(builder.size, name, value);
    return problem === undefined;
  }

  protected override repeats(_value: number, row: number): boolean {
    const isSteps = this.#form === STEPS || this.#form === RESULTS;
    return !isSteps || this.#steps.answers(row);
  }

  protected override answer(value: number, row: number): boolean {
    const steps = this.#steps;
    if (this.#isBare) return false;
    if (this.#form === NAMES) return steps.startOf(2 * row) === 0;
    if (this.#form !== SCALAR) {
      const fitsInvocation = (this.#form === RECORDS) === steps.isKeyed(row);
      return fitsInvocation && steps.keep(2 * row + 1, this.#end);
    }
    const wasAskedAsStep = steps.startOf(2 * row) > 0;
    if (wasAskedAsStep) return steps.confirmKeyed(row, value);
    this.first = this.#builder.values.id(steps.decode(value));
    return true;
  }

  protected override answerPartly(row: number): boolean {
    if (this.#form === SCALAR || this.#form === NAMES) return true;
    const fitsInvocation = (this.#form === RECORDS) === this.#steps.isKeyed(row);
    return fitsInvocation && this.#steps.keepPartial(row, this.#end);
  }

  #hasSteps(f: number): boolean {
    return (this.#isStepped[f] ??= STEPPED.includes(this.#builder.names[f] as string));
  }

  /** Reads a list of partitions. Consumers name the same ones again and again, so each list is looked up only once. */
  #readNames(from: number): number {
    const { tokens } = this;
    const codes = this.#codes;
    this.#form = NAMES;
    tokens.at = from;
    const count = tokens.items(codes, 0);
    // The table keeps a pair as two values.
    if (count < 0 || count === 2 || count > codes.length) return NaN;
    this.#count = count;
    this.first = this.#lists.of(tokens, from, tokens.at);
    return 0;
  }

  /** Reads the result of a poll that has its partition as its key. */
  #readOwnRecords(from: number): number {
    const { tokens } = this;
    const steps = this.#steps;
    const { tape, used } = steps;
    this.#form = RECORDS;
    // One step, which polls one partition.
    tape[used] = 1;
    tape[used + 1] = 1;
    tape[used + 2] = steps.own;
    tokens.at = this.#readRecords(from, used + 3);
    return tokens.at !== UNUSUAL && steps.fits(this.#end, tokens.hasWide) ? 1 : NaN;
  }

  /**
   * Reads steps and the bracket after them, and returns their number or NaN. Most bytes of a log pass through here, so
   * the offset is kept in a variable, and only the usual blanks are accepted.
   */
  #readSteps(from: number): number {
    const { tokens } = this;
    const { bytes, isEdn } = tokens;
    const steps = this.#steps;
    const { tape, used } = steps;
    this.#form = STEPS;
    this.#end = used + 1;
    let count = 0;
    let at = from;
    for (;;) {
      at = this.#readStep(at, this.#end);
      if (at === UNUSUAL) return NaN;
      count++;
      if (bytes[at] === LIST_END) break;
      at = nextItem(bytes, at, isEdn);
      if (at === UNUSUAL) return NaN;
    }
    tape[used] = count;
    tokens.at = at + 1;
    return steps.fits(this.#end, tokens.hasWide) ? count : NaN;
  }

  // The methods that take a `place` write the tape from there on, and return the offset after what they read, or
  // UNUSUAL. All but #readScalar and #readAnyScalar leave `#end` after what they wrote.

  /** Reads `["send", ...]`, `["poll", ...]` or `["poll"]`. In EDN, the name may be a keyword. */
  #readStep(from: number, place: number): number {
    const { bytes, view, isEdn } = this.tokens;
    if (bytes[from] !== LIST) return UNUSUAL;
    const isKeyword = isEdn && bytes[from + 1] === COLON;
    const hasName = isKeyword || (bytes[from + 1] === QUOTE && bytes[from + 6] === QUOTE);
    if (!hasName) return UNUSUAL;
    const name = view.getInt32(from + 2, true);
    let at = from + (isKeyword ? 6 : 7);
    if (name === POLL_NAME && bytes[at] === LIST_END) {
      this.#isBare = true;
      this.#steps.tape[place] = 0;
      this.#end = place + 1;
      return at + 1;
    }
    at = nextItem(bytes, at, isEdn);
    if (at === UNUSUAL) return UNUSUAL;
    if (name === SEND_NAME) at = this.#readSend(at, place);
    else if (name === POLL_NAME) at = this.#readPoll(at, place);
    else return UNUSUAL;
    return afterListEnd(bytes, at);
  }

  /** Reads `partition, record` or `partition, [offset, record]`. */
  #readSend(from: number, place: number): number {
    const { bytes, isEdn } = this.tokens;
    const { tape, none } = this.#steps;
    tape[place] = SEND;
    this.#end = place + 4;
    let at = this.#readScalar(from, place + 1, PARTITION);
    at = nextItem(bytes, at, isEdn);
    if (at === UNUSUAL) return UNUSUAL;
    if (bytes[at] !== LIST) {
      tape[place + 2] = none;
      return this.#readScalar(at, place + 3, RECORD);
    }
    this.#form = RESULTS;
    at = this.#readScalar(at + 1, place + 2, OFFSET);
    at = nextItem(bytes, at, isEdn);
    if (at === UNUSUAL) return UNUSUAL;
    at = this.#readScalar(at, place + 3, RECORD);
    return afterListEnd(bytes, at);
  }

  /** Reads a map from partitions to their records. */
  #readPoll(from: number, place: number): number {
    const { bytes, isEdn } = this.tokens;
    if (bytes[from] !== MAP) return UNUSUAL;
    this.#end = place + 1;
    let partitions = 0;
    let at = from + 1;
    while (bytes[at] !== MAP_END) {
      if (partitions > 0) at = nextItem(bytes, at, isEdn);
      if (at === UNUSUAL) return UNUSUAL;
      at = this.#readPartitionName(at);
      if (at === UNUSUAL || partitions === MAX_NAMES) return UNUSUAL;
      if (partitions > 0 && this.#isRepeated(place + 1)) return UNUSUAL;
      if (bytes[at] !== LIST) return UNUSUAL;
      at = this.#readRecords(at + 1, this.#end + 1);
      if (at === UNUSUAL) return UNUSUAL;
      partitions++;
    }
    this.#steps.tape[place] = partitions;
    return at + 1;
  }

  /** Reads a key of a poll's map to tape[#end]. Returns the offset of its value, or UNUSUAL. */
  #readPartitionName(from: number): number {
    const { bytes, isEdn } = this.tokens;
    if (!isEdn && bytes[from] !== QUOTE) return UNUSUAL;
    const at = this.#readAnyScalar(from, this.#end, PARTITION);
    const separator = isEdn ? SPACE : COLON;
    if (at === UNUSUAL || bytes[at] !== separator) return UNUSUAL;
    return bytes[at + 1] === SPACE ? at + 2 : at + 1;
  }

  /** Whether the partition that was just named is among those from tape[first] on. */
  #isRepeated(first: number): boolean {
    const { tape } = this.#steps;
    let at = first;
    while (tape[at] !== tape[this.#end]) at += 2 + 2 * (tape[at + 1] as number);
    return at < this.#end;
  }

  /** Reads the `[offset, record]` pairs of a partition, and the bracket after them. */
  #readRecords(from: number, place: number): number {
    const { bytes, isEdn } = this.tokens;
    let at = from;
    let next = place + 1;
    while (bytes[at] !== LIST_END) {
      if (at > from) at = nextItem(bytes, at, isEdn);
      if (at === UNUSUAL || bytes[at] !== LIST) return UNUSUAL;
      at = this.#readScalar(at + 1, next, OFFSET);
      at = nextItem(bytes, at, isEdn);
      if (at === UNUSUAL) return UNUSUAL;
      at = this.#readScalar(at, next + 1, RECORD);
      at = afterListEnd(bytes, at);
      if (at === UNUSUAL) return UNUSUAL;
      next += 2;
    }
    this.#steps.tape[place] = (next - place - 1) >> 1;
    this.#end = next;
    return at + 1;
  }

  /** Most scalars are small numbers, which are valid in any role. */
  #readScalar(from: number, place: number, role: number): number {
    const { bytes, view } = this.tokens;
    const end = smallNumber(bytes, view, from, this.#steps.tape, place);
    return end === UNUSUAL ? this.#readAnyScalar(from, place, role) : end;
  }

  #readAnyScalar(from: number, place: number, role: number): number {
    const { tokens } = this;
    const steps = this.#steps;
    tokens.at = from;
    const code = tokens.scalar();
    steps.tape[place] = code;
    if (Number.isNaN(code)) return UNUSUAL;
    if (role === OFFSET && !steps.isOffset(code)) return UNUSUAL;
    if (role === PARTITION && code < 0 && typeof steps.decode(code) !== 'string') return UNUSUAL;
    return tokens.at;
  }
}

/** Passes over the `]` at this offset. Returns UNUSUAL if there is none, or if `at` is UNUSUAL already. */
function afterListEnd(bytes: Buffer, at: number): number {
  return at !== UNUSUAL && bytes[at] === LIST_END ? at + 1 : UNUSUAL;
}

/** After an item of a list or map, returns where the next one begins. UNUSUAL is passed on. */
function nextItem(bytes: Buffer, at: number, isEdn: boolean): number {
  if (at === UNUSUAL) return UNUSUAL;
  const byte = bytes[at];
  if (byte === COMMA) return bytes[at + 1] === SPACE ? at + 2 : at + 1;
  return byte === SPACE && isEdn ? at + 1 : UNUSUAL;
}

/** Reads a natural number of at most nine digits onto the tape. The caller must check the byte after it. */
function smallNumber(bytes: Buffer, view: DataView, from: number, tape: Tape, place: number): number {
  let value = fourDigits(view, from);
  let at = value < 0 ? from : from + 4;
  if (value < 0) value = 0;
  for (let digit = (bytes[at] as number) - ZERO; digit >>> 0 <= 9; digit = (bytes[++at] as number) - ZERO)
    value = (Math.imul(value, 10) + digit) | 0;
  const digits = at - from;
  if (digits === 0 || digits > NARROW_DIGITS) return UNUSUAL;
  if (digits > 1 && bytes[from] === ZERO) return UNUSUAL;
  tape[place] = value;
  return at;
}
