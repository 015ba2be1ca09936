import { closingQuote, endOfBrackets, isBlank, type PieceEvents } from '../import/pieces.js';
import { formatError, Places, type Place } from '../import/text-error.js';
import { parseRecord } from './parse-record.js';
import type { SourceRecord } from './source-record.js';

const HINT = 'The records must follow each other, or stand in an array, or in the arrays of one object.';
const UNFINISHED = -1;
/** The first character within a bracket. */
const FIRST_INSIDE = /\s*(\S)/y;

/** Finds the records of a JSON text, however they are laid out. It buffers only the incomplete record of a chunk. */
export class JsonRecords implements PieceEvents<SourceRecord> {
  held = '';
  begins: Required<Place> = { line: 1, column: 1 };
  isClosed = false;
  readonly #source: string;
  readonly #isWrapped: boolean;
  /** The closing brackets of the arrays and objects around the records. */
  readonly #open: string[] = [];
  #list: string | undefined;

  /** `isWrapped` if the text is one object, whose arrays hold the records. */
  constructor(source: string, isWrapped: boolean) {
    this.#source = source;
    this.#isWrapped = isWrapped;
  }

  *feed(piece: string, last: boolean): Generator<SourceRecord> {
    const text = this.held + piece;
    const places = new Places(text, this.begins);
    let at = 0;
    for (;;) {
      while (isBlank(text.charCodeAt(at))) at++;
      this.begins = places.of(at);
      if (at === text.length) break;
      const isRecord = this.#beginsRecord(text, at);
      const end = isRecord ? endOfBrackets(text, at) : this.#passOver(text, at);
      if (end === UNFINISHED) break;
      const { line, column } = this.begins;
      if (isRecord) yield { data: this.#parse(text.slice(at, end)), line, column, list: this.#list };
      at = end;
    }
    this.held = text.slice(at);
    const isCutOff = this.held !== '' || this.#open.length > 0;
    if (last && isCutOff) throw this.#error('the file ends before its brackets are closed');
  }

  /** An array within an array is a record too, unless it lists objects. */
  #beginsRecord(text: string, at: number): boolean {
    const isInArray = this.#open.at(-1) === ']';
    if (text[at] === '{') return isInArray || !this.#isWrapped;
    if (text[at] !== '[' || !isInArray) return false;
    FIRST_INSIDE.lastIndex = at + 1;
    const first = FIRST_INSIDE.exec(text)?.[1];
    return first !== '{' && first !== ']';
  }

  /** Returns the offset after a bracket, or after another part of the object around the records. */
  #passOver(text: string, at: number): number {
    const character = text.charAt(at);
    if (this.isClosed) throw this.#error('text follows the object that holds the records');
    if (character === '[') this.#open.push(']');
    else if (character === '{') this.#open.push('}');
    else if (character === this.#open.at(-1)) this.#open.pop();
    else if (!this.#isWrapped) throw this.#error(`expected a record, found ${JSON.stringify(character)}`);
    else if (character === '"') return this.#passString(text, at);
    this.isClosed = this.#isWrapped && this.#open.length === 0;
    return at + 1;
  }

  /** The last string before an array is its name. */
  #passString(text: string, at: number): number {
    const end = closingQuote(text, at) + 1;
    if (end > text.length) return UNFINISHED;
    if (this.#open.at(-1) === '}') this.#list = this.#parse(text.slice(at, end)) as string;
    return end;
  }

  #parse(text: string): unknown {
    return parseRecord(text, this.#source, this.begins.line, this.begins.column);
  }

  #error(message: string): Error {
    return formatError(this.#source, this.begins, message, HINT);
  }
}
