/** What the readers of JSON arrays and EDN share: their events may span lines and chunks. */
import type { Op } from '../../../src/history/op.js';
import {
  BACKSLASH,
  COMMA,
  LIST,
  LIST_END,
  MAP,
  MAP_END,
  QUOTE,
  RETURN,
  ROUND,
  ROUND_END,
  SEMICOLON,
  SPACE,
} from '../ascii.js';
import { MAX_EVENT_BYTES, MAX_EVENT_TEXT } from '../lines.js';
import { step, type ReadTimer } from '../read-timer.js';
import { formatError, type Place } from './text-error.js';

const TAB = 0x09;
const BYTE_ORDER_MARK = 0xfeff;

/** A reader that takes a text in pieces. */
export interface PieceEvents<Event = Op> {
  /** The text that is not yet a whole event. The next `feed` reads it again. */
  held: string;
  /** The position of that text. */
  begins: Required<Place>;
  /** Whether the list of events has ended. */
  readonly isClosed: boolean;
  /** Yields the events that this piece completes. */
  feed(piece: string, last: boolean): Iterable<Event>;
}

/** Feeds plain text to a reader. Its methods throw FaultlineError `history-format` (usage) if an event is too long. */
export class Pieces<Event = Op> {
  readonly #events: PieceEvents<Event>;
  readonly #name: string;
  readonly #timer: ReadTimer | undefined;
  readonly #onEvent: (op: Event) => void;
  /** The text that the reader has not yet got. */
  #piece = '';
  #pieceBytes = 0;
  #heldBytes = 0;

  constructor(events: PieceEvents<Event>, name: string, timer: ReadTimer | undefined, onEvent: (op: Event) => void) {
    this.#events = events;
    this.#name = name;
    this.#timer = timer;
    this.#onEvent = onEvent;
  }

  /** The text since the last whole event. */
  get unread(): string {
    return this.#events.held + this.#piece;
  }

  add(chunk: Uint8Array): void {
    this.#append(chunk);
    const bytes = this.#heldBytes + this.#pieceBytes;
    // An unfinished event is tried again only when it has doubled, which keeps the time linear.
    if (this.#pieceBytes < this.#heldBytes && bytes <= MAX_EVENT_BYTES) return;
    step(this.#timer, bytes, 'bytes', () => this.#feed(false));
    if (this.#heldBytes <= MAX_EVENT_BYTES) return;
    const hint = 'Shorten its value, or look for a bracket or quote that is not closed.';
    throw formatError(this.#name, this.#events.begins, `an event is longer than ${MAX_EVENT_TEXT}`, hint);
  }

  /** Forgets the unread text if it has at most this many bytes. Returns how many the caller must add again. */
  takeBack(maxBytes: number): number {
    const bytes = this.#heldBytes + this.#pieceBytes;
    if (bytes > maxBytes) return 0;
    this.#events.held = '';
    this.#piece = '';
    this.#heldBytes = 0;
    this.#pieceBytes = 0;
    return bytes;
  }

  finish(rest: Uint8Array = Buffer.alloc(0)): void {
    this.#append(rest);
    // The end of a file of whole operations releases all its events.
    step(this.#timer, Infinity, 'bytes', () => this.#feed(true));
  }

  #append(chunk: Uint8Array): void {
    this.#piece += Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length).toString();
    this.#pieceBytes += chunk.length;
  }

  #feed(last: boolean): void {
    for (const op of this.#events.feed(this.#piece, last)) this.#onEvent(op);
    this.#piece = '';
    this.#pieceBytes = 0;
    this.#heldBytes = Buffer.byteLength(this.#events.held);
  }
}

/** Feeds chunks of plain text to a reader, and yields the events of each. */
export async function* piecewise<Event>(
  chunks: AsyncIterable<Uint8Array>,
  events: PieceEvents<Event>,
  name: string,
  timer?: ReadTimer,
): AsyncGenerator<readonly Event[]> {
  const batch: Event[] = [];
  const pieces = new Pieces(events, name, timer, (op) => batch.push(op));
  for await (const chunk of chunks) {
    pieces.add(chunk);
    yield batch.splice(0);
  }
  pieces.finish();
  yield batch;
}

/** Returns the offset after the first bracket that closes all those opened since `start`, or -1. It builds nothing. */
export function endOfBrackets(text: string, start: number, isEdn = false): number {
  let depth = 0;
  for (let at = start; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (code === QUOTE) at = closingQuote(text, at);
    else if (opens(code, isEdn)) depth++;
    else if (closes(code, isEdn)) {
      depth--;
      if (depth <= 0) return at + 1;
    } else if (isEdn) at = endOfEdnLiteral(text, at);
  }
  return -1;
}

const opens = (code: number, isEdn: boolean): boolean => code === MAP || code === LIST || (isEdn && code === ROUND);
const closes = (code: number, isEdn: boolean): boolean =>
  code === MAP_END || code === LIST_END || (isEdn && code === ROUND_END);

/** The offset of the quote that closes a string, or one beyond the text if there is none. */
export function closingQuote(text: string, opening: number): number {
  let at = opening + 1;
  while (at < text.length) {
    const code = text.charCodeAt(at);
    if (code === QUOTE) break;
    at += code === BACKSLASH ? 2 : 1;
  }
  return at;
}

/** The last offset of a character such as `\[`, or of a comment, whose brackets do not count. Otherwise `from`. */
function endOfEdnLiteral(text: string, from: number): number {
  const code = text.charCodeAt(from);
  if (code === BACKSLASH) return from + 1;
  if (code !== SEMICOLON) return from;
  const lineEnd = text.indexOf('\n', from);
  return lineEnd < 0 ? text.length : lineEnd;
}

/** Returns the offset after the blanks, commas and whole EDN comments at `from`. */
export function afterBlanks(text: string, from: number): number {
  for (let at = from; ; at++) {
    const code = text.charCodeAt(at);
    const end = code === SEMICOLON ? text.indexOf('\n', at) : -1;
    if (end >= 0) at = end;
    else if (!isBlank(code)) return at;
  }
}

/** Includes the comma, and the byte order mark that `cat` leaves between two files. */
export function isBlank(code: number): boolean {
  return code === SPACE || (code >= TAB && code <= RETURN) || code === COMMA || code === BYTE_ORDER_MARK;
}
