import { FaultlineError } from '../../../src/errors.js';

/** A 1-based position in a text. Columns count UTF-16 code units. */
export interface Place {
  readonly line: number;
  readonly column?: number;
}

/** Creates a FaultlineError `history-format` (usage) with the position of the problem. */
export function formatError(source: string, place: Place, message: string, hint: string): FaultlineError {
  const where = place.column === undefined ? `${source}:${place.line}` : `${source}:${place.line}:${place.column}`;
  return new FaultlineError('history-format', `${where}: ${message}`, { kind: 'usage', hint });
}

/** Maps offsets in a text or chunk to lines and columns. Lookups in ascending order take one pass in total. */
export class Places {
  readonly #text: string;
  readonly #first: Required<Place>;
  #line: number;
  /** Offset at which the line begins; not positive if it began before this piece. */
  #start: number;

  constructor(text: string, first: Required<Place> = { line: 1, column: 1 }) {
    this.#text = text;
    this.#first = first;
    this.#line = first.line;
    this.#start = 1 - first.column;
  }

  of(offset: number): Required<Place> {
    if (offset < this.#start) {
      this.#line = this.#first.line;
      this.#start = 1 - this.#first.column;
    }
    for (;;) {
      const end = this.#text.indexOf('\n', Math.max(0, this.#start));
      if (end < 0 || end >= offset) return { line: this.#line, column: offset - this.#start + 1 };
      this.#line++;
      this.#start = end + 1;
    }
  }
}
