import { isUtf8 } from 'node:buffer';
import { NOT_UTF8_HINT } from '../../src/decode.js';
import { FaultlineError, messageOf } from '../../src/errors.js';
import { NEWLINE, RETURN } from './ascii.js';
import { step, type ReadTimer } from './read-timer.js';

/** Longer events and lines are rejected, because they could exhaust memory. */
export const MAX_EVENT_BYTES = 64 * 1024 * 1024;
export const MAX_EVENT_TEXT = `${MAX_EVENT_BYTES / 1024 / 1024} MiB`;
const BYTE_ORDER_MARK = 0xfeff;

export interface Line {
  readonly text: string;
  /** Starts at 1 and includes blank lines. */
  readonly number: number;
  /** Whether a newline ended it. Only the last line may have none. */
  readonly terminated: boolean;
}

/**
 * Splits the chunks of `plainText` into batches of lines, without line ends and empty lines. It buffers at most one
 * chunk and one line. Throws FaultlineError `history-line-length` (usage) with the file and line.
 */
export async function* readLines(chunks: AsyncIterable<Uint8Array>, file: string): AsyncGenerator<readonly Line[]> {
  /** The line that the last chunk left unfinished. */
  let tail = '';
  let tailBytes = 0;
  let number = 1;
  for await (const chunk of chunks) {
    const bytes = Buffer.from(chunk.buffer, chunk.byteOffset, chunk.byteLength);
    const firstEnd = bytes.indexOf(NEWLINE);
    const firstLineBytes = tailBytes + (firstEnd < 0 ? bytes.length : firstEnd);
    if (firstLineBytes >= MAX_EVENT_BYTES) throw longLineError(file, number);
    tailBytes = firstEnd < 0 ? firstLineBytes : bytes.length - bytes.lastIndexOf(NEWLINE) - 1;
    const text = bytes.toString();
    const lines: Line[] = [];
    let from = 0;
    for (let end = text.indexOf('\n'); end >= 0; end = text.indexOf('\n', from)) {
      const line = bareLine(tail + text.slice(from, end));
      if (line !== '') lines.push({ text: line, number, terminated: true });
      for (from = end; text.charCodeAt(from) === NEWLINE; from++) number++;
      tail = '';
    }
    tail += text.slice(from);
    yield lines;
  }
  if (tail !== '') yield [{ text: bareLine(tail), number, terminated: false }];
}

/** The events in a batch of `readLines`. Only its first line can be longer than a chunk. */
export function eachLine<T>(
  lines: readonly Line[],
  timer: ReadTimer | undefined,
  read: (line: Line) => T | undefined,
): T[] {
  return step(timer, lines[0]?.text.length ?? 0, 'bytes', () => lines.flatMap((line) => read(line) ?? []));
}

export function newlinesIn(bytes: Buffer): number {
  let count = 0;
  for (let at = bytes.indexOf(NEWLINE); at >= 0; at = bytes.indexOf(NEWLINE, at))
    for (; bytes[at] === NEWLINE; at++) count++;
  return count;
}

/** Drops a carriage return at the end of a line, and the byte order mark of a file that began there. */
export function bareLine(text: string): string {
  const unmarked = text.charCodeAt(0) === BYTE_ORDER_MARK ? text.slice(1) : text;
  return text.charCodeAt(text.length - 1) === RETURN ? unmarked.slice(0, -1) : unmarked;
}

/** Drops a character at the end that lacks some of its bytes. */
export function wholeCharacters(bytes: Buffer): Buffer {
  for (let back = 1; back <= 3; back++) {
    const byte = bytes.at(-back) ?? 0;
    if (byte < 0x80) break;
    const beginsCharacter = byte >= 0xc0;
    if (beginsCharacter) return back < characterBytes(byte) ? bytes.subarray(0, -back) : bytes;
  }
  return bytes;
}

/** The length of a character in UTF-8, by the first of its several bytes. */
function characterBytes(firstByte: number): number {
  if (firstByte < 0xe0) return 2;
  return firstByte < 0xf0 ? 3 : 4;
}

/** The index of the first line of a block that is not UTF-8. */
export function firstInvalidLine(block: Buffer): number {
  const lines = block.toString('latin1').split('\n');
  return lines.findIndex((line) => !isUtf8(Buffer.from(line, 'latin1')));
}

/** `place` is the file, with the line if that is known. */
export function encodingError(place: string, encoding = 'UTF-8'): FaultlineError {
  const message = `${place}: not ${encoding} text`;
  return new FaultlineError('history-encoding', message, { kind: 'usage', hint: NOT_UTF8_HINT });
}

export function longLineError(file: string, number: number): FaultlineError {
  const message = `${file}:${number}: the line is longer than ${MAX_EVENT_TEXT}`;
  const hint = 'Shorten its value. If it holds many JSON objects, add --format json.';
  return new FaultlineError('history-line-length', message, { kind: 'usage', hint });
}

export function unreadableError(path: string, cause: unknown): FaultlineError {
  const hint = 'Pass a history file, the folder of a stored run, or - for standard input.';
  return new FaultlineError('history-file', `${path} cannot be read: ${messageOf(cause)}`, {
    kind: 'usage',
    cause,
    hint,
  });
}
