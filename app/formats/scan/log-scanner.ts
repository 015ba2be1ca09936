import type { LogBuilder } from '../../../src/history/log/builder.js';
import { SEND, STEPPED, type LogSteps, type Tape } from '../../../src/history/log/steps.js';
import { EventScanner, type Scan } from './event-scanner.js';
import { TextIds } from './text-ids.js';
import { fourDigits, NARROW_DIGITS } from './tokens.js';

const [QUOTE, COLON, LIST, LIST_END, MAP, MAP_END] = [0x22, 0x3a, 0x5b, 0x5d, 0x7b, 0x7d];
const [SPACE, COMMA, ZERO] = [0x20, 0x2c, 0x30];
const [SEND_NAME, POLL_NAME] = ['send', 'poll'].map((name) => Buffer.from(name).readInt32LE());
/** What a scalar in a step stands for. */
const [PARTITION, OFFSET, RECORD] = [0, 1, 2];
/** In place of an offset in the bytes, if the value needs the full parser. */
const UNUSUAL = -1;
/** A list or poll with more partitions is left to the full parser. */
const MAX_NAMES = 256;
/** The forms of a value: steps, steps with the offset of a send, one partition's records, a scalar, partitions. */
const [STEPS, RESULTS, RECORDS, SCALAR, NAMES] = [0, 1, 2, 3, 4];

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
  readonly #lists = new TextIds(() =>
    this.#builder.values.id(Array.from(this.#codes.subarray(0, this.#count), (code) => this.#steps.decode(code))),
  );

  constructor(builder: LogBuilder, scan: Scan) {
    super(builder, builder.steps, scan);
    this.#builder = builder;
    this.#steps = builder.steps;
  }

  /** Most bytes of a log pass through here, so it keeps its place in a variable and takes only the usual blanks. */
  protected override steps(): number {
    const { tokens } = this;
    const { bytes, view, isEdn } = tokens;
    const steps = this.#steps;
    const { tape, used } = steps;
    let { at } = tokens;
    this.#isBare = false;
    this.#form = bytes[at] === LIST ? STEPS : SCALAR;
    if (bytes[at++] !== LIST) return tokens.scalar();
    const head = bytes[at] === LIST ? bytes[at + 1] : 0;
    if (head !== QUOTE && head !== COLON)
      return head === 0 && bytes[at] !== LIST_END ? this.#names(at) : this.#ownRecords(at);
    let count = 0;
    let end = used + 1;
    for (; at !== UNUSUAL; at = nextItem(bytes, at, isEdn)) {
      const isKeyword = isEdn && bytes[at + 1] === COLON;
      if (bytes[at] !== LIST || !(isKeyword || (bytes[at + 1] === QUOTE && bytes[at + 6] === QUOTE))) return NaN;
      const name = view.getInt32(at + 2, true);
      at += isKeyword ? 6 : 7;
      if (name === POLL_NAME && bytes[at] === LIST_END) {
        this.#isBare = true;
        tape[end++] = 0;
      } else {
        at = nextItem(bytes, at, isEdn);
        if (at === UNUSUAL || (name !== SEND_NAME && name !== POLL_NAME)) return NaN;
        at = name === SEND_NAME ? this.#send(at, end) : this.#poll(at, end);
        if (at === UNUSUAL || bytes[at] !== LIST_END) return NaN;
        end = this.#end;
      }
      count++;
      if (bytes[++at] !== LIST_END) continue;
      tape[used] = count;
      this.#end = end;
      tokens.at = at + 1;
      return steps.fits(end, tokens.hasWide) ? count : NaN;
    }
    return NaN;
  }

  protected override ask(value: number, key: number, f: number): boolean {
    const builder = this.#builder;
    const steps = this.#steps;
    const name = builder.names[f] as string;
    if (Number.isNaN(value)) return false;
    if (this.#form === STEPS)
      return (this.#isStepped[f] ??= STEPPED.includes(name)) && steps.keep(2 * builder.size, this.#end);
    if (this.#form === NAMES) return name === 'assign' || name === 'subscribe';
    if (this.#form !== SCALAR) return false;
    this.first = value >= 0 ? builder.values.ofNumber(value) : builder.values.id(steps.decode(value));
    if (!(this.#isStepped[f] ??= STEPPED.includes(name)) && name !== 'consume') return true;
    return builder.keys[key] !== undefined && steps.askKeyed(builder.size, name, value) === undefined;
  }

  protected override repeats(_value: number, row: number): boolean {
    return this.#form > RESULTS || this.#steps.answers(row);
  }

  protected override answer(value: number, row: number): boolean {
    const builder = this.#builder;
    const steps = this.#steps;
    if (this.#isBare) return false;
    if (this.#form === NAMES) return steps.startOf(2 * row) === 0;
    if (this.#form !== SCALAR)
      return (this.#form === RECORDS) === steps.isKeyed(row) && steps.keep(2 * row + 1, this.#end);
    if (steps.startOf(2 * row) > 0) return steps.isOffset(value) && steps.confirmKeyed(row, value);
    this.first = builder.values.id(steps.decode(value));
    return true;
  }

  /** Reads a list of partitions. Consumers name the same ones again and again, so each list is looked up only once. */
  #names(from: number): number {
    const { tokens } = this;
    const codes = this.#codes;
    this.#form = NAMES;
    tokens.at = from;
    const count = tokens.items(codes, 0);
    // The table keeps a pair as two values.
    if (count < 0 || count === 2 || count > codes.length) return NaN;
    this.#count = count;
    this.first = this.#lists.of(tokens.bytes, from, tokens.at);
    return 0;
  }

  /** Reads the result of a poll that has its partition as its key. */
  #ownRecords(from: number): number {
    const { tokens } = this;
    const steps = this.#steps;
    const { tape, used } = steps;
    this.#form = RECORDS;
    tape[used] = tape[used + 1] = 1;
    tape[used + 2] = steps.own;
    tokens.at = this.#records(from, used + 3);
    return tokens.at !== UNUSUAL && steps.fits(this.#end, tokens.hasWide) ? 1 : NaN;
  }

  // The next four write at tape[place], and return the offset after what they read, or UNUSUAL.

  #send(from: number, place: number): number {
    const { bytes, view, isEdn } = this.tokens;
    const { tape, none } = this.#steps;
    tape[place] = SEND;
    let at = smallNumber(bytes, view, from, tape, place + 1);
    if (at === UNUSUAL) at = this.#scalar(from, place + 1, PARTITION);
    if (at === UNUSUAL || (at = nextItem(bytes, at, isEdn)) === UNUSUAL) return UNUSUAL;
    const hasOffset = bytes[at] === LIST;
    if (hasOffset) {
      this.#form = RESULTS;
      const end = smallNumber(bytes, view, ++at, tape, place + 2);
      at = end === UNUSUAL ? this.#scalar(at, place + 2, OFFSET) : end;
      if (at === UNUSUAL || (at = nextItem(bytes, at, isEdn)) === UNUSUAL) return UNUSUAL;
    } else tape[place + 2] = none;
    const end = smallNumber(bytes, view, at, tape, place + 3);
    at = end === UNUSUAL ? this.#scalar(at, place + 3, RECORD) : end;
    this.#end = place + 4;
    return at === UNUSUAL || !hasOffset ? at : bytes[at] === LIST_END ? at + 1 : UNUSUAL;
  }

  #poll(from: number, place: number): number {
    const { bytes, isEdn } = this.tokens;
    const { tape } = this.#steps;
    let partitions = 0;
    let at = from + 1;
    this.#end = place + 1;
    if (bytes[from] !== MAP) return UNUSUAL;
    for (; bytes[at] !== MAP_END; partitions++) {
      if (partitions > 0 && (at = nextItem(bytes, at, isEdn)) === UNUSUAL) return UNUSUAL;
      if (!isEdn && bytes[at] !== QUOTE) return UNUSUAL;
      at = this.#scalar(at, this.#end, PARTITION);
      if (at === UNUSUAL || bytes[at++] !== (isEdn ? SPACE : COLON)) return UNUSUAL;
      if (partitions === MAX_NAMES || (partitions > 0 && this.#isRepeated(place + 1))) return UNUSUAL;
      if (bytes[at] === SPACE) at++;
      if (bytes[at] !== LIST || (at = this.#records(at + 1, this.#end + 1)) === UNUSUAL) return UNUSUAL;
    }
    tape[place] = partitions;
    return at + 1;
  }

  /** Reads the records of a partition and the bracket after them. */
  #records(from: number, place: number): number {
    const { bytes, view, isEdn } = this.tokens;
    const { tape } = this.#steps;
    let at = from;
    let next = place + 1;
    for (; bytes[at] !== LIST_END; next += 2) {
      if (at > from && (at = nextItem(bytes, at, isEdn)) === UNUSUAL) return UNUSUAL;
      if (bytes[at++] !== LIST) return UNUSUAL;
      let end = smallNumber(bytes, view, at, tape, next);
      at = end === UNUSUAL ? this.#scalar(at, next, OFFSET) : end;
      if (at === UNUSUAL || (at = nextItem(bytes, at, isEdn)) === UNUSUAL) return UNUSUAL;
      end = smallNumber(bytes, view, at, tape, next + 1);
      at = end === UNUSUAL ? this.#scalar(at, next + 1, RECORD) : end;
      if (at === UNUSUAL || bytes[at++] !== LIST_END) return UNUSUAL;
    }
    tape[place] = (next - place - 1) >> 1;
    this.#end = next;
    return at + 1;
  }

  /** Whether the partition that was just named is among those from tape[first] on. */
  #isRepeated(first: number): boolean {
    const { tape } = this.#steps;
    let at = first;
    while (tape[at] !== tape[this.#end]) at += 2 + 2 * (tape[at + 1] as number);
    return at < this.#end;
  }

  #scalar(at: number, place: number, role: number): number {
    const { tokens } = this;
    const steps = this.#steps;
    tokens.at = at;
    const code = tokens.scalar();
    steps.tape[place] = code;
    if (Number.isNaN(code) || (role === OFFSET && !steps.isOffset(code))) return UNUSUAL;
    return role !== PARTITION || code >= 0 || typeof steps.decode(code) === 'string' ? tokens.at : UNUSUAL;
  }
}

/** After an item of a list or map, returns where the next one begins. */
function nextItem(bytes: Buffer, at: number, isEdn: boolean): number {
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
  if (at === from || at - from > NARROW_DIGITS || (at - from > 1 && bytes[from] === ZERO)) return UNUSUAL;
  tape[place] = value;
  return at;
}
