import { FaultlineError } from '../../../src/errors.js';

/** A 1-based position in a text. Columns count UTF-16 code units. */
export interface Place {
  readonly line: number;
  readonly column?: number;
}

/** Creates a FaultlineError `history-format` (usage) with the position of the problem. */
export function formatError(source: string, place: Place, message: string, hint: string): FaultlineError {
  const position = positionText(source, place);
  return new FaultlineError('history-format', `${position}: ${shortened(message)}`, { kind: 'usage', hint });
}

/** `history.edn:3:14`, or `history.edn:3` without a column. */
export function positionText(source: string, { line, column }: Place): string {
  return column === undefined ? `${source}:${line}` : `${source}:${line}:${column}`;
}

/** A message may quote a value of many megabytes. Its end often says what was expected. */
export function shortened(message: string): string {
  return message.length > 500 ? `${message.slice(0, 300)} ... ${message.slice(-100)}` : message;
}

/** Maps offsets in a text or chunk to lines and columns. Lookups in ascending order take one pass in total. */
export class Places {
  readonly #text: string;
  readonly #first: Required<Place>;
  #line: number;
  /** Offset at which the line begins; not positive if it began before this piece. */
  #start: number;
  /** Offset of the newline that ends the line, or -1. It is kept because a whole file may be one line. */
  #end: number;

  constructor(text: string, first: Required<Place> = { line: 1, column: 1 }) {
    this.#text = text;
    this.#first = first;
    this.#line = first.line;
    this.#start = 1 - first.column;
    this.#end = text.indexOf('\n');
  }

  of(offset: number): Required<Place> {
    if (offset < this.#start) {
      this.#line = this.#first.line;
      this.#start = 1 - this.#first.column;
      this.#end = this.#text.indexOf('\n');
    }
    while (this.#end >= 0 && this.#end < offset) {
      this.#line++;
      this.#start = this.#end + 1;
      this.#end = this.#text.indexOf('\n', this.#start);
    }
    return { line: this.#line, column: offset - this.#start + 1 };
  }
}
