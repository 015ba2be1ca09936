import type { StatementValue } from '../../../../src/internal.js';
import { clipValue, MAX_VALUE_BYTES } from '../clip.js';

const CR = 0x0d;
const LF = 0x0a;
const MINUS = 0x2d;
const ZERO = 0x30;
/** The part of a line that is kept. */
const MAX_LINE_BYTES = 4096;

/** A command or a reply, with nested values in one list. */
export interface RespMessage {
  /** The character that begins it. An inline command has none. */
  readonly type: string;
  /** The first of its values. */
  readonly values: readonly StatementValue[];
  /** The number of all its values. */
  readonly count: number;
}

export interface RespListener {
  /** Whether a line that does not begin an array is a command. */
  readonly allowsInline: boolean;
  /** Called as a message begins, and returns how many of its values to keep. */
  begin(): number;
  message(message: RespMessage): void;
}

const emptyMessage = () => ({ type: '', values: [] as StatementValue[], count: 0 });

/** Finds the messages of RESP2 or RESP3 in one direction of a connection. */
export class RespFrames {
  readonly #listener: RespListener;
  #message = emptyMessage();
  #keeps = 0;
  /** The elements that the message still lacks, at any depth. */
  #missing = 0;
  /** The rest of a string of known length, with the line break after it. */
  #bulkLeft = 0;
  #bulkLength = 0;
  /** The start of a line or a string that spans chunks. */
  #partial: Buffer | undefined;

  constructor(listener: RespListener) {
    this.#listener = listener;
  }

  /** One step of a `Reader`. */
  read(chunk: Buffer, start: number): number {
    if (this.#missing === 0) {
      this.#message = emptyMessage();
      this.#keeps = this.#listener.begin();
      this.#missing = 1;
    }
    let at = start;
    while (at < chunk.length && this.#missing > 0) {
      at = this.#bulkLeft > 0 ? this.#readBulk(chunk, at) : this.#readLine(chunk, at);
    }
    if (this.#missing === 0) this.#listener.message(this.#message);
    return at;
  }

  get #isKept(): boolean {
    return this.#message.count < this.#keeps;
  }

  #readBulk(chunk: Buffer, start: number): number {
    const end = Math.min(chunk.length, start + this.#bulkLeft);
    this.#bulkLeft -= end - start;
    const isWhole = this.#bulkLeft === 0 && this.#partial === undefined;
    if (this.#isKept && !isWhole) this.#collect(chunk.subarray(start, end), MAX_VALUE_BYTES);
    if (this.#bulkLeft > 0) return end;
    if (!this.#isKept) this.#add(null);
    else if (this.#partial === undefined) this.#add(clipValue(chunk, start, start + this.#bulkLength));
    else this.#add(clipValue(this.#partial, 0, this.#bulkLength));
    this.#partial = undefined;
    return end;
  }

  #readLine(chunk: Buffer, start: number): number {
    let end = start;
    while (end < chunk.length && chunk[end] !== LF) end++;
    if (end === chunk.length) {
      this.#collect(chunk.subarray(start), MAX_LINE_BYTES);
      return end;
    }
    if (this.#partial === undefined) {
      this.#line(chunk, start, Math.min(end, start + MAX_LINE_BYTES));
    } else {
      const line = this.#collect(chunk.subarray(start, end), MAX_LINE_BYTES);
      this.#partial = undefined;
      this.#line(line, 0, line.length);
    }
    return end + 1;
  }

  #collect(bytes: Buffer, limit: number): Buffer {
    const before = this.#partial ?? Buffer.alloc(0);
    const length = Math.min(limit, before.length + bytes.length);
    this.#partial = length === before.length ? before : Buffer.concat([before, bytes], length);
    return this.#partial;
  }

  #line(bytes: Buffer, start: number, lineEnd: number): void {
    const end = lineEnd > start && bytes[lineEnd - 1] === CR ? lineEnd - 1 : lineEnd;
    const type = end > start ? String.fromCharCode(bytes[start] ?? 0) : '';
    if (this.#message.type === '') {
      if (this.#listener.allowsInline && type !== '*') return this.#inline(bytes.toString('utf8', start, end));
      this.#message.type = type;
    }
    switch (type) {
      case '$': // a string
      case '=': // a string with its format
      case '!': // an error
        return this.#beginBulk(lengthIn(bytes, start + 1, end));
      case '*': // an array
      case '~': // a set
      case '>': // a push
        return this.#beginAggregate(lengthIn(bytes, start + 1, end));
      case '%': // a map
        return this.#beginAggregate(2 * lengthIn(bytes, start + 1, end));
      case '|': // attributes, which precede an element
        return this.#beginAggregate(2 * lengthIn(bytes, start + 1, end) + 1);
      case '_':
        return this.#add(null);
      default:
        if (type === '' || !'+-:,#('.includes(type)) throw new RangeError('an element has an unknown type');
        return this.#add(this.#isKept ? clipValue(bytes, start + 1, end) : null);
    }
  }

  #beginBulk(length: number): void {
    if (length < 0) return this.#add(null);
    this.#bulkLength = length;
    this.#bulkLeft = length + 2;
  }

  #beginAggregate(length: number): void {
    if (length < 0) this.#add(null);
    else this.#missing += length - 1;
  }

  #inline(line: string): void {
    const words = line.match(/"(?:\\.|[^"\\])*"|'[^']*'|\S+/g) ?? [];
    this.#missing = words.length;
    for (const word of words) this.#add(clipValue(Buffer.from(word.replace(/^(["'])(.*)\1$/, '$2'))));
  }

  #add(value: StatementValue): void {
    if (this.#isKept) this.#message.values.push(value);
    this.#message.count++;
    this.#missing--;
  }
}

/** Returns -1 for any negative length, which stands for nil. */
function lengthIn(bytes: Buffer, start: number, end: number): number {
  if (bytes[start] === MINUS) return -1;
  if (end <= start || end - start > 10) throw new RangeError('a length is missing or too long');
  let length = 0;
  for (let at = start; at < end; at++) {
    const digit = (bytes[at] ?? 0) - ZERO;
    if (digit < 0 || digit > 9) throw new RangeError('a length is not a number');
    length = 10 * length + digit;
  }
  return length;
}
