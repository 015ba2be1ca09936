/** The front end of all history readers: it turns a file, however it was saved, into UTF-8 with line feeds. */
import { isUtf8 } from 'node:buffer';
import { FaultlineError } from '../../src/errors.js';
import { encodingOf } from '../../src/text-file.js';
import { NEWLINE, RETURN } from './ascii.js';
import { encodingError, newlinesIn, wholeCharacters } from './lines.js';
import type { ReadTimer } from './read-timer.js';

type Chunks = AsyncIterable<Uint8Array>;

/** Enough for every signature below. */
const HEAD_BYTES = 512;
const GZIP = '\x1f\x8b';
const FRESSIAN_FILE = /\.fressian(\.gz)?$/;
const UNPACK = 'Unpack it, and pass the history in it, such as history.ndjson or history.edn.';
const JEPSEN = 'Pass history.edn or history.txt from the same folder.';
const piped = (program: string): string => `Unpack it first, or pipe it: ${program} -dc FILE | faultline check - ...`;

/** Files that people mistake for histories: their first bytes in hexadecimal, what they are, and the remedy. */
const OTHER_FILES: readonly (readonly [start: RegExp, description: string, hint: string])[] = [
  [/^504b0(304|506)/, 'a zip archive', UNPACK],
  [/^.{514}7573746172(00|2020)/, 'a tar archive', UNPACK],
  [/^377abcaf271c/, 'a 7z archive', UNPACK],
  [/^526172211a07/, 'a RAR archive', UNPACK],
  [/^(28b52ffd|5.2a4d18)/, 'compressed with zstd', piped('zstd')],
  [/^fd377a585a00/, 'compressed with xz', piped('xz')],
  [/^425a683.(314159|177245)/, 'compressed with bzip2', piped('bzip2')],
  [/^04224d18/, 'compressed with lz4', piped('lz4')],
  [/^1f8b/, 'compressed twice', piped('gzip')],
  [/^4a455053454e00/, "in Jepsen's binary format", JEPSEN],
];
/** The same, by their first characters. */
const OTHER_TEXTS: typeof OTHER_FILES = [
  [/^\s*<(!doctype html|html|head|\?xml|!--)/i, 'a web page', 'Download the raw file, not the page that shows it.'],
  [/^version https:\/\/git-lfs/, 'a Git LFS pointer', 'Fetch the history itself with `git lfs pull`.'],
  [/^\{\\rtf/, 'rich text (RTF)', 'Save it as plain text.'],
];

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
  const other = otherFile(head, name);
  if (other !== undefined) throw other;
  const encoding = encodingOf(head);
  yield* lineFed(encoding === 'utf-8' ? all : decoded(all, encoding, name), name, lines);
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

function otherFile(head: Buffer, name: string): FaultlineError | undefined {
  const start = head.subarray(0, HEAD_BYTES);
  const hex = start.toString('hex');
  const text = start.toString();
  const refusal = (description: string, hint: string): FaultlineError =>
    new FaultlineError('history-format', `${name}: the file is ${description}`, { kind: 'usage', hint });
  const known = OTHER_FILES.find(([bytes]) => bytes.test(hex)) ?? OTHER_TEXTS.find(([words]) => words.test(text));
  if (known !== undefined) {
    const [, description, hint] = known;
    return refusal(description, hint);
  }
  // Fressian has no signature.
  if (FRESSIAN_FILE.test(name) && !isUtf8(wholeCharacters(start)))
    return refusal("in Fressian, Jepsen's binary format", JEPSEN);
  return encodingOf(head) === 'utf-32' ? refusal('UTF-32 text', 'Save it as UTF-8.') : undefined;
}

async function* decoded(chunks: Chunks, encoding: string, name: string): AsyncGenerator<Uint8Array> {
  const decoder = new TextDecoder(encoding, { fatal: true });
  const decode = (chunk?: Uint8Array): Buffer => {
    try {
      return Buffer.from(decoder.decode(chunk, { stream: chunk !== undefined }));
    } catch (cause) {
      const message = `${name}: the file begins as UTF-16 text, but is damaged or cut off`;
      const hint = 'Copy or record it again, if possible as UTF-8.';
      throw new FaultlineError('history-encoding', message, { kind: 'usage', cause, hint });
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
    if (!isUtf8(whole)) throw encodingError(whole, lines.next, name);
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
