import { stripVTControlCharacters } from 'node:util';
import type { NodeLog } from '../../store/log-growth.js';
import type { StoredLogPatterns } from '../../store/schema.js';

/** Longer lines are searched in overlapping pieces, so that time and memory stay proportional to the log. */
const PIECE_BYTES = 16_384;
const OVERLAP_BYTES = 512;
const NEWLINE = 0x0a;
/** How many lines come with a match: enough for a stack trace before it, and for the top of one after it. */
const CONTEXT_LINES = 200;
const LATER_LINES = 20;
const LEADING_WILDCARD = /^\.\*\??/;

/** A line of a log that matches a pattern, and none of those to ignore. */
export interface LogMatch {
  /** Starts at 1. */
  readonly line: number;
  /** The offset in the file at which it begins. */
  readonly byte: number;
  readonly text: string;
  readonly pattern: RegExp;
  /** Whether the pattern is one of faultline's own, and not of the system. */
  readonly isDeath: boolean;
  readonly before: readonly string[];
  readonly after: string[];
}

/** A line, or a part of a long one. */
interface Piece extends Pick<LogMatch, 'line' | 'byte' | 'text'> {
  readonly endsLine: boolean;
}

/** Yields the matches in a log, in order. */
export async function* matchesIn(log: NodeLog, patterns: StoredLogPatterns): AsyncGenerator<LogMatch> {
  const splitter = new LineSplitter();
  const matcher = new LineMatcher(patterns);
  const waiting: LogMatch[] = [];
  for await (const chunk of withLastNewline(log.content())) {
    splitter.add(chunk);
    for (let piece = splitter.next(); piece !== undefined; piece = splitter.next()) {
      for (const { after } of waiting) after.push(piece.text);
      if (waiting[0]?.after.length === LATER_LINES) yield* waiting.splice(0, 1);
      const match = matcher.match(piece);
      if (match !== undefined) waiting.push(match);
    }
  }
  yield* waiting;
}

/** Cuts the chunks of a file into lines, and long lines into overlapping pieces. */
class LineSplitter {
  #buffer: Buffer = Buffer.alloc(0);
  /** The offset of the buffer in the file, and that of the next piece in the buffer. */
  #bufferStart = 0;
  #position = 0;
  /** The number of the current line, and its offset in the file. */
  #line = 1;
  #lineStart = 0;

  add(chunk: Buffer): void {
    this.#buffer = Buffer.concat([this.#buffer.subarray(this.#position), chunk]);
    this.#bufferStart += this.#position;
    this.#position = 0;
  }

  /** Undefined if the next piece needs another chunk. */
  next(): Piece | undefined {
    const start = this.#position;
    const ahead = this.#buffer.subarray(start, start + PIECE_BYTES);
    const newline = ahead.indexOf(NEWLINE);
    const endsLine = newline >= 0;
    if (!endsLine && ahead.length < PIECE_BYTES) return undefined;
    const raw = ahead.toString('utf8', 0, endsLine ? newline : PIECE_BYTES);
    // The mark keeps ^ from matching in the middle of a line.
    const mark = this.#bufferStart + start > this.#lineStart ? '…' : '';
    const piece = { line: this.#line, byte: this.#lineStart, text: mark + plain(raw), endsLine };
    if (endsLine) {
      this.#position += newline + 1;
      this.#line++;
      this.#lineStart = this.#bufferStart + this.#position;
    } else {
      this.#position += PIECE_BYTES - OVERLAP_BYTES;
    }
    return piece;
  }
}

/** Tests the pieces of a log, in order, against the patterns. */
class LineMatcher {
  readonly #alarming: readonly RegExp[];
  readonly #deaths: readonly RegExp[];
  readonly #ignored: readonly RegExp[];
  /** At least the last CONTEXT_LINES pieces, if there were that many. */
  readonly #recent: string[] = [];
  /** The last line of which a piece has matched or was ignored. Its other pieces do not count. */
  #settledLine = 0;

  constructor({ found, ignored, deaths = [] }: StoredLogPatterns) {
    this.#deaths = deaths.map(compiled);
    this.#alarming = [...found.map(compiled), ...this.#deaths];
    this.#ignored = ignored.map(compiled);
  }

  match(piece: Piece): LogMatch | undefined {
    const { line, byte, text } = piece;
    const pattern = this.#patternFor(piece);
    const isDeath = pattern !== undefined && this.#deaths.includes(pattern);
    const match = pattern && {
      line,
      byte,
      text,
      pattern,
      isDeath,
      before: this.#recent.slice(-CONTEXT_LINES),
      after: [],
    };
    this.#recent.push(text);
    if (this.#recent.length > 2 * CONTEXT_LINES) this.#recent.splice(0, CONTEXT_LINES);
    return match;
  }

  #patternFor({ line, text, endsLine }: Piece): RegExp | undefined {
    if (line === this.#settledLine) return undefined;
    const pattern = this.#alarming.find((alarming) => alarming.test(text));
    // An ignored piece of a long line also rules out matches in the rest of that line.
    if (pattern === undefined && endsLine) return undefined;
    const isIgnored = this.#ignored.some((ignored) => ignored.test(text));
    if (pattern !== undefined || isIgnored) this.#settledLine = line;
    return isIgnored ? undefined : pattern;
  }
}

/** A leading `.*` changes nothing, except that the search takes quadratic time. */
export function compiled({ source, flags }: StoredLogPatterns['found'][number]): RegExp {
  return new RegExp(source.replace(LEADING_WILDCARD, ''), flags);
}

function plain(line: string): string {
  return (line.includes('\x1b') ? stripVTControlCharacters(line) : line).trimEnd();
}

/** A program that dies may not finish its last line. */
async function* withLastNewline(chunks: ReturnType<NodeLog['content']>): AsyncGenerator<Buffer> {
  yield* chunks;
  yield Buffer.of(NEWLINE);
}
