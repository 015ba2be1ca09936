import { stripVTControlCharacters } from 'node:util';
import type { NodeLog } from '../../store/log-growth.js';
import type { StoredLogPatterns } from '../../store/schema.js';

/** Longer lines are searched in overlapping pieces, so that time and memory stay proportional to the log. */
const PIECE_BYTES = 16_384;
const OVERLAP_BYTES = 512;
const NEWLINE = 0x0a;
/** How many earlier lines come with a match. One of them may have a timestamp. */
const CONTEXT_LINES = 30;

/** A line of a log that matches a pattern, and none of those to ignore. */
export interface LogMatch {
  /** Starts at 1. */
  readonly line: number;
  /** The offset in the file at which it begins. */
  readonly byte: number;
  readonly text: string;
  readonly pattern: RegExp;
  readonly before: readonly string[];
}

/** Yields the matches in a log, in order. */
export async function* matchesIn(log: NodeLog, patterns: StoredLogPatterns): AsyncGenerator<LogMatch> {
  const [found, ignored] = [patterns.found.map(compiled), patterns.ignored.map(compiled)];
  const before: string[] = [];
  let rest: Buffer = Buffer.alloc(0);
  let [line, byte, offset, settled] = [1, 0, 0, 0];
  for await (const chunk of withLastNewline(log.content())) {
    rest = Buffer.concat([rest, chunk]);
    let from = 0;
    for (;;) {
      const length = rest.subarray(from, from + PIECE_BYTES).indexOf(NEWLINE);
      if (length < 0 && rest.length - from < PIECE_BYTES) break;
      const raw = rest.toString('utf8', from, from + (length < 0 ? PIECE_BYTES : length));
      // The mark keeps ^ from matching in the middle of a line.
      const text = (offset + from > byte ? '…' : '') + plain(raw);
      const pattern = settled === line ? undefined : found.find((each) => each.test(text));
      const isIgnored = (pattern !== undefined || length < 0) && ignored.some((each) => each.test(text));
      if (pattern !== undefined && !isIgnored)
        yield { line, byte, text, pattern, before: before.slice(-CONTEXT_LINES) };
      if (pattern !== undefined || isIgnored) settled = line;
      if (before.push(text) > 2 * CONTEXT_LINES) before.splice(0, CONTEXT_LINES);
      from += length < 0 ? PIECE_BYTES - OVERLAP_BYTES : length + 1;
      if (length >= 0) [line, byte] = [line + 1, offset + from];
    }
    offset += from;
    rest = rest.subarray(from);
  }
}

/** A leading `.*` changes nothing, except that the search takes quadratic time. */
function compiled({ source, flags }: StoredLogPatterns['found'][number]): RegExp {
  return new RegExp(source.replace(/^\.\*\??/, ''), flags);
}

function plain(line: string): string {
  return (line.includes('\x1b') ? stripVTControlCharacters(line) : line).trimEnd();
}

/** A program that dies may not finish its last line. */
async function* withLastNewline(chunks: ReturnType<NodeLog['content']>): AsyncGenerator<Buffer> {
  yield* chunks;
  yield Buffer.of(NEWLINE);
}
