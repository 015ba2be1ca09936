/** The front end of all history readers: it turns a file into valid UTF-8 with line feeds. */
import { isUtf8 } from 'node:buffer';
import { decodeLeniently, decoderFor, type Decoder } from '../../src/decode.js';
import { NEWLINE, RETURN } from './ascii.js';
import { encodingError, firstInvalidLine, newlinesIn, wholeCharacters } from './lines.js';
import type { ReadTimer } from './read-timer.js';

type Chunks = AsyncIterable<Uint8Array>;

const HEAD_BYTES = 512;
const GZIP = '\x1f\x8b';
/**
 * Text has no NUL, but a tar archive or UTF-16 without a byte order mark may have no other invalid byte. Only the first
 * line counts, because Clojure prints a NUL in a string as it is, and a power failure may leave zeros at the end.
 */
const NUL_IN_FIRST_LINE = /^\n*[^\n\0]*\0+[^\0]/;

/** Knows the line in which the next chunk of a text begins, for the message about bytes that are not UTF-8. */
export class LineCount {
  #counted = 1;
  #ofReader: (() => number) | undefined;

  get next(): number {
    return this.#ofReader?.() ?? this.#counted;
  }

  add(chunk: Buffer): void {
    if (this.#ofReader === undefined) this.#counted += newlinesIn(chunk);
  }

  /** Leaves the counting to a reader that does it anyway. It would add a tenth to the time of a check. */
  follow(lineOfReader: () => number): void {
    this.#ofReader = lineOfReader;
  }
}

/**
 * Unpacks gzip, decodes UTF-16, drops a byte order mark and turns a lone CR into LF. Each chunk of the result is valid
 * UTF-8 by itself, and may be overwritten by the next. Throws FaultlineError `history-format` or `history-encoding`
 * (usage) for anything but text.
 */
export async function* plainText(
  source: Chunks,
  name: string,
  timer?: ReadTimer,
  lines = new LineCount(),
): AsyncGenerator<Buffer> {
  const file = await peeked(source, HEAD_BYTES);
  const isPacked = file.head.toString('latin1', 0, 2) === GZIP;
  const { head, all } = isPacked ? await peeked(await gunzipped(file.all, name, timer), HEAD_BYTES) : file;
  if (NUL_IN_FIRST_LINE.test(decodeLeniently(head.subarray(0, HEAD_BYTES)))) throw encodingError(`${name}:1`);
  const decoder = decoderFor(head);
  // The scanners read UTF-8 as bytes, so it is only validated.
  yield* lineFed(decoder.encoding === 'utf-8' ? all : transcoded(all, decoder, name), name, lines);
}

/** Loads zlib only for a file that needs it. */
async function gunzipped(source: Chunks, name: string, timer: ReadTimer | undefined): Promise<Chunks> {
  const { unpacked } = await import('./gzip.js');
  return unpacked(source, name, timer);
}

/** Returns at least `bytes` first bytes unless the stream is shorter, and a stream that still includes them. */
export async function peeked(source: Chunks, bytes: number): Promise<{ head: Buffer; all: Chunks }> {
  const chunks = source[Symbol.asyncIterator]();
  const first: Buffer[] = [];
  for (let length = 0; length < bytes;) {
    const next = await chunks.next();
    if (next.done === true) break;
    // Copy the bytes, because the stream may reuse its buffer.
    first.push(Buffer.from(next.value));
    length += next.value.length;
  }
  async function* all(): AsyncGenerator<Uint8Array> {
    try {
      yield* first;
      yield* { [Symbol.asyncIterator]: () => chunks };
    } finally {
      await chunks.return?.();
    }
  }
  return { head: Buffer.concat(first), all: all() };
}

async function* transcoded(chunks: Chunks, decoder: Decoder, name: string): AsyncGenerator<Uint8Array> {
  const decode = (chunk?: Uint8Array): Buffer => {
    try {
      return Buffer.from(decoder.decode(chunk, { stream: chunk !== undefined }));
    } catch {
      throw encodingError(name, decoder.encoding.toUpperCase());
    }
  };
  for await (const chunk of chunks) yield decode(chunk);
  yield decode();
}

/** Turns lone CRs into LFs, drops a byte order mark, and cuts the chunks between characters. */
async function* lineFed(chunks: Chunks, name: string, lines: LineCount): AsyncGenerator<Buffer> {
  let rest: Buffer = Buffer.alloc(0);
  let isFirst = true;
  for await (const chunk of chunks) {
    const added = Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length);
    const bytes = rest.length === 0 ? added : Buffer.concat([rest, added]);
    // A line feed may follow in the next chunk.
    const cut = bytes.at(-1) === RETURN ? bytes.subarray(0, -1) : wholeCharacters(bytes);
    rest = Buffer.from(bytes.subarray(cut.length));
    const whole = withoutLoneReturns(cut);
    if (!isUtf8(whole)) throw encodingError(`${name}:${lines.next + firstInvalidLine(whole)}`);
    lines.add(whole);
    const hasByteOrderMark = isFirst && whole.toString('hex', 0, 3) === 'efbbbf';
    isFirst &&= whole.length === 0;
    yield hasByteOrderMark ? whole.subarray(3) : whole;
  }
  // A torn last line may end inside a character.
  if (rest.length > 0) yield Buffer.from(rest[0] === RETURN ? '\n' : rest.toString());
}

/** Replaces each lone CR by LF, in a copy. */
function withoutLoneReturns(bytes: Buffer): Buffer {
  let result = bytes;
  for (let at = bytes.indexOf(RETURN); at >= 0; at = bytes.indexOf(RETURN, at + 1)) {
    if (bytes[at + 1] === NEWLINE) continue;
    if (result === bytes) result = Buffer.from(bytes);
    result[at] = NEWLINE;
  }
  return result;
}
