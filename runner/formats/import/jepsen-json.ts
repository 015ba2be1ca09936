import { locateJsonError } from '../json-error.js';
import { parseJson } from '../../../src/history/json.js';
import type { Op } from '../../../src/history/op.js';
import { withoutColons, type Fields } from '../fields.js';
import { assertNoRepeatedName } from '../repeated-fields.js';
import { Assembler, type ImportOptions } from './assemble.js';
import { endOfBrackets, isBlank, type PieceEvents } from './pieces.js';
import { formatError, Places, type Place } from './text-error.js';

const HINT = 'An event is an object such as {"type":"invoke","f":"write","value":3,"process":0}.';
const NESTED_HINT = `Pass one list of events, in the order in which they happened. ${HINT}`;
const EXPECTED = { start: '"[" or an event', list: 'an event or "]"', closed: 'nothing more', 'no list': 'an event' };

/** Reads JSON objects, in an array or one after the other. It buffers only the incomplete object of a chunk. */
export class JsonEvents implements PieceEvents {
  held = '';
  begins: Required<Place> = { line: 1, column: 1 };
  readonly #source: string;
  readonly #assembler: Assembler;
  #state: 'start' | 'list' | 'closed' | 'no list' = 'start';

  constructor(options: ImportOptions, assembler = new Assembler(options)) {
    this.#source = options.source;
    this.#assembler = assembler;
  }

  get isClosed(): boolean {
    return this.#state === 'closed';
  }

  *feed(piece: string, last: boolean): Generator<Op> {
    const text = this.held + piece;
    const places = new Places(text, this.begins);
    let at = 0;
    for (;;) {
      while (isBlank(text.charCodeAt(at))) at++;
      this.begins = places.of(at);
      const character = text[at];
      if (character === undefined) break;
      if (character !== '{' || this.#state === 'closed') {
        this.#passBracket(character);
        at++;
        continue;
      }
      if (this.#state === 'start') this.#state = 'no list';
      const end = endOfBrackets(text, at);
      if (end < 0) break;
      const op = this.#event(text.slice(at, end));
      if (op !== undefined) yield op;
      at = end;
    }
    this.held = text.slice(at);
    if (!last) return;
    if (this.held !== '') throw this.#syntaxError(this.held);
    if (this.#state === 'list') throw this.#error('the list of events is not closed by "]"');
    yield* this.#assembler.end();
  }

  /** Consumes a bracket of the list. */
  #passBracket(character: string): void {
    if (character === '[' && this.#state === 'start') this.#state = 'list';
    else if (character === ']' && this.#state === 'list') this.#state = 'closed';
    else if (character === '[' && this.#state === 'list')
      throw formatError(this.#source, this.begins, 'this JSON has a nested list in place of an event', NESTED_HINT);
    else throw this.#error(`expected ${EXPECTED[this.#state]}, found ${JSON.stringify(character)}`);
  }

  #event(text: string): Op | undefined {
    const fields = jsonFields(text);
    if (fields === undefined) throw this.#syntaxError(text);
    assertNoRepeatedName(text, fields, this.#source, this.begins);
    return this.#assembler.read(withoutColons(fields), this.begins);
  }

  #syntaxError(text: string): Error {
    const { offset = 0, expected = 'a value' } = locateJsonError(text) ?? {};
    if (offset === text.length) return this.#error('unterminated event');
    this.begins = new Places(text, this.begins).of(offset);
    return this.#error(`not JSON: expected ${expected}`);
  }

  #error(message: string): Error {
    return formatError(this.#source, this.begins, message, HINT);
  }
}

/** Parses an object, or returns undefined. */
function jsonFields(text: string): Fields | undefined {
  try {
    return parseJson(text) as Fields;
  } catch {
    return undefined;
  }
}
