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
export interface PieceEvents {
  /** The text that is not yet a whole event. The next `feed` reads it again. */
  readonly held: string;
  /** The position of that text. */
  readonly begins: Place;
  /** Yields the events that this piece completes. */
  feed(piece: string, last: boolean): Iterable<Op>;
}

/** Feeds chunks of plain text to a reader. Throws FaultlineError `history-format` (usage) if an event is too long. */
export async function* piecewise(
  chunks: AsyncIterable<Uint8Array>,
  events: PieceEvents,
  name: string,
  timer?: ReadTimer,
): AsyncGenerator<readonly Op[]> {
  let piece = '';
  let pieceBytes = 0;
  let heldBytes = 0;
  for await (const chunk of chunks) {
    piece += Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length).toString();
    pieceBytes += chunk.length;
    // An unfinished event is tried again only when it has doubled, which keeps the time linear.
    if (pieceBytes < heldBytes && heldBytes + pieceBytes <= MAX_EVENT_BYTES) continue;
    yield step(timer, heldBytes + pieceBytes, 'bytes', () => [...events.feed(piece, false)]);
    piece = '';
    pieceBytes = 0;
    heldBytes = Buffer.byteLength(events.held);
    if (heldBytes > MAX_EVENT_BYTES) {
      const hint = 'Shorten its value, or look for a bracket or quote that is not closed.';
      throw formatError(name, events.begins, `an event is longer than ${MAX_EVENT_TEXT}`, hint);
    }
  }
  // The end of a file of whole operations releases all its events.
  yield step(timer, Infinity, 'bytes', () => [...events.feed(piece, true)]);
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
function closingQuote(text: string, opening: number): number {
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
