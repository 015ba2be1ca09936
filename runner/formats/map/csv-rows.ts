import { QUOTE, RETURN, SPACE } from '../ascii.js';
import type { Dialect } from './csv-header.js';

const INCOMPLETE = -1;

/**
 * Splits a text into rows of cells. Quotes that do not enclose a whole cell are part of it, because programs that only
 * join their fields write cells such as: key "x" not found.
 *
 * With the package csv-parse, reading 400,000 rows of seven quoted cells took 3.5 times as long.
 */
export class CsvRows {
  /** The number of lines in the last row. */
  linesOfRow = 0;
  readonly #text: string;
  readonly #dialect: Dialect;
  #rowStart = 0;
  /** The next line end and separator. Each is looked for only once, which keeps the time linear. */
  #lineEnd = -1;
  #separator = -1;

  constructor(text: string, dialect: Dialect) {
    this.#text = text;
    this.#dialect = dialect;
  }

  /** The text after the last whole row. */
  get rest(): string {
    return this.#text.slice(this.#rowStart);
  }

  /** Returns undefined if no whole row is left. */
  next(): string[] | undefined {
    const text = this.#text;
    const cells: string[] = [];
    this.linesOfRow = 1;
    this.#lineEnd = this.#find('\n', this.#rowStart);
    for (let at = this.#rowStart; ;) {
      const end = this.#addCell(at, cells);
      if (end === INCOMPLETE) return undefined;
      at = end + 1;
      if (end === this.#lineEnd) {
        this.#rowStart = at;
        return cells;
      }
      if (this.#dialect.hasSpaceAfter && text.charCodeAt(at) === SPACE) at++;
    }
  }

  /** Returns the offset of the separator or line end after the cell, or INCOMPLETE. */
  #addCell(from: number, cells: string[]): number {
    const text = this.#text;
    if (this.#lineEnd === text.length) return INCOMPLETE;
    const isQuoted = text.charCodeAt(from) === QUOTE;
    const bare = isQuoted ? this.#afterQuotes(from) : from;
    if (this.#lineEnd === text.length) return INCOMPLETE;
    if (this.#separator < bare) this.#separator = this.#find(this.#dialect.separator, bare);
    const end = Math.min(this.#separator, this.#lineEnd);
    const to = end > bare && this.#belongsToEnd(end) ? end - 1 : end;
    if (isQuoted) {
      const inner = text.slice(from + 1, bare - 1);
      const quoted = inner.includes('"') ? inner.replaceAll('""', '"') : inner;
      cells.push(to === bare ? quoted : `"${quoted}"${text.slice(bare, to)}`);
    } else {
      cells.push(text.slice(from, to));
    }
    return end;
  }

  /** Returns the offset after the closing quote, and moves to its line. Without one, it moves to the end. */
  #afterQuotes(opening: number): number {
    const text = this.#text;
    let closing = this.#find('"', opening + 1);
    while (closing + 1 < text.length && text.charCodeAt(closing + 1) === QUOTE) closing = this.#find('"', closing + 2);
    for (; this.#lineEnd < closing; this.linesOfRow++) this.#lineEnd = this.#find('\n', this.#lineEnd + 1);
    return closing + 1;
  }

  /** Whether the character before a separator or a line end is part of that. */
  #belongsToEnd(end: number): boolean {
    const before = this.#text.charCodeAt(end - 1);
    return end === this.#lineEnd ? before === RETURN : before === SPACE && this.#dialect.hasSpaceBefore;
  }

  /** Returns the length of the text if the character does not occur. */
  #find(character: string, from: number): number {
    const at = this.#text.indexOf(character, from);
    return at < 0 ? this.#text.length : at;
  }
}
