/** What the readers of JSON arrays and EDN share: their events may span lines and chunks. */
import type { Op } from '../../../src/history/op.js';
import { MAX_EVENT_BYTES, MAX_EVENT_TEXT } from '../lines.js';
import { step, type ReadTimer } from '../read-timer.js';
import { formatError, type Place } from './text-error.js';

const [NEWLINE, QUOTE, SEMICOLON, BACKSLASH] = [0x0a, 0x22, 0x3b, 0x5c];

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
  let [piece, bytes, held] = ['', 0, 0];
  for await (const chunk of chunks) {
    piece += Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length).toString();
    bytes += chunk.length;
    // An unfinished event is tried again only when it has doubled, which keeps the time linear.
    if (bytes < held && held + bytes <= MAX_EVENT_BYTES) continue;
    yield step(timer, held + bytes, 'bytes', () => [...events.feed(piece, false)]);
    [piece, bytes, held] = ['', 0, Buffer.byteLength(events.held)];
    if (held <= MAX_EVENT_BYTES) continue;
    const hint = 'Shorten its value, or look for a bracket or quote that is not closed.';
    throw formatError(name, events.begins, `an event is longer than ${MAX_EVENT_TEXT}`, hint);
  }
  // The end of a file of whole operations releases all its events.
  yield step(timer, Infinity, 'bytes', () => [...events.feed(piece, true)]);
}

/** Returns the offset after the first bracket that closes all those opened since `start`, or -1. It builds nothing. */
export function endOfBrackets(text: string, start: number, isEdn = false): number {
  let depth = 0;
  for (let at = start; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (code === QUOTE) {
      for (at++; at < text.length && text.charCodeAt(at) !== QUOTE; at++) if (text.charCodeAt(at) === BACKSLASH) at++;
    } else if (code === 0x7b || code === 0x5b || (isEdn && code === 0x28)) depth++;
    else if (code === 0x7d || code === 0x5d || (isEdn && code === 0x29)) {
      if (--depth <= 0) return at + 1;
    } else if (isEdn && code === BACKSLASH) at++;
    else if (isEdn && code === SEMICOLON) while (at < text.length && text.charCodeAt(at) !== NEWLINE) at++;
  }
  return -1;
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
  return code === 0x20 || (code >= 0x09 && code <= 0x0d) || code === 0x2c || code === 0xfeff;
}
