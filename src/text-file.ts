/** Reads the small files that people write and editors save, such as suites and lists of hosts. */
import { closeSync, constants, fstatSync, openSync, readSync } from 'node:fs';
import { decodeLeniently, decoderFor, NOT_UTF8_HINT } from './decode.js';
import { FaultlineError, messageOf } from './errors.js';

export const MEBIBYTE = 2 ** 20;
/** The default of `maxBytes`. */
export const MAX_TEXT_BYTES = MEBIBYTE;

export interface TextFileOptions {
  /** Begins every message, such as `--suite `. */
  readonly label?: string;
  /** The code of every error. */
  readonly code?: string;
  /** The remedy if the path leads to no text file at all. */
  readonly hint?: string;
  /** One mebibyte by default. */
  readonly maxBytes?: number;
  /** For a file of another program, in which invalid bytes become U+FFFD instead of an error. */
  readonly lenient?: boolean;
}

type Refuse = (what: string, hint?: string) => FaultlineError;

const LINE_END = /\r\r?\n|\r|\n/g;

/**
 * Returns the text of a file in UTF-8 or UTF-16, without byte order marks and with LF for every kind of line end.
 * Throws a usage error that names the file, the line if there is one, and the remedy.
 */
export function readTextFile(path: string, options: TextFileOptions = {}): string {
  const bytes = bytesOf(path, options.maxBytes ?? MAX_TEXT_BYTES, refuserFor(path, options));
  return decodeTextFile(bytes, path, options);
}

function refuserFor(name: string, { label = '', code = 'bad-file', hint: usualHint }: TextFileOptions): Refuse {
  return (what, hint = usualHint) => new FaultlineError(code, `${label}${name}${what}`, { kind: 'usage', hint });
}

/** Like `readTextFile`, for a file that has been downloaded. */
export function decodeTextFile(bytes: Buffer, name: string, options: TextFileOptions = {}): string {
  const { maxBytes = MAX_TEXT_BYTES, lenient = false } = options;
  const refuse = refuserFor(name, options);
  if (bytes.length > maxBytes) throw refuse(`: the file is larger than the limit of ${maxBytes / MEBIBYTE} MiB`);
  const text = lenient ? decodeLeniently(bytes) : strictText(bytes, refuse);
  // Concatenated files can have several byte order marks.
  return text.replace(LINE_END, '\n').replace(/^\uFEFF+/gm, '');
}

function strictText(bytes: Buffer, refuse: Refuse): string {
  const decoder = decoderFor(bytes);
  const refusal = (text: string, wrong: string, encoding: string): FaultlineError => {
    const line = text.slice(0, text.indexOf(wrong)).split(LINE_END).length;
    return refuse(`:${line}: not ${encoding} text`, NOT_UTF8_HINT);
  };
  let text: string;
  try {
    text = decoder.decode(bytes);
  } catch {
    throw refusal(decodeLeniently(bytes), '\uFFFD', decoder.encoding.toUpperCase());
  }
  // Text has no NUL. A tar archive, or UTF-16 without a byte order mark, may have no other invalid byte.
  if (text.includes('\0')) throw refusal(text, '\0', 'UTF-8');
  return text;
}

const PROBLEMS: Readonly<Record<string, string>> = {
  ENOENT: 'there is no such file',
  ENOTDIR: 'there is no such file',
  EISDIR: 'this is a folder, not a file',
  EACCES: 'you do not have permission to read it',
  ENXIO: 'this is a socket, not a file',
  EAGAIN: 'this is a pipe or terminal, and its input did not end within a minute',
};

/** A pipe gives its bytes only once, but a command may ask for them again. */
const piped = new Map<string, Buffer>();
const POLL_MS = 10;
const WRITER_WAIT_MS = 1000;
export const PIPE_WAIT_MS = 60_000;

/** Stops reading soon after `maxBytes`. Never blocks, because Ctrl-C could not interrupt the read. */
function bytesOf(path: string, maxBytes: number, refuse: Refuse): Buffer {
  const known = piped.get(path);
  if (known !== undefined) return known;
  let file: number | undefined;
  let isPipe: boolean;
  let bytes: Buffer;
  try {
    file = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
    isPipe = fstatSync(file).isFIFO();
    bytes = readToEnd(file, isPipe, maxBytes);
  } catch (error) {
    throw refuse(`: ${PROBLEMS[(error as NodeJS.ErrnoException).code ?? ''] ?? messageOf(error)}`);
  } finally {
    if (file !== undefined) closeSync(file);
  }
  if (!isPipe) return bytes;
  if (bytes.length === 0) throw refuse(': this is a pipe, and nothing was written to it');
  piped.set(path, bytes);
  return bytes;
}

function readToEnd(file: number, isPipe: boolean, maxBytes: number): Buffer {
  const chunks: Buffer[] = [];
  let size = 0;
  let waitedMs = 0;
  while (size <= maxBytes) {
    const chunk = nextChunk(file, waitedMs < PIPE_WAIT_MS);
    if (chunk !== undefined && chunk.length > 0) {
      chunks.push(chunk);
      size += chunk.length;
      continue;
    }
    // A pipe that no writer has opened yet also reads as ended.
    const awaitsWriter = isPipe && size === 0 && waitedMs < WRITER_WAIT_MS;
    if (chunk !== undefined && !awaitsWriter) break;
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, POLL_MS);
    waitedMs += POLL_MS;
  }
  return Buffer.concat(chunks);
}

/** Returns an empty buffer at the end of the file, and undefined if a pipe has no data yet. */
function nextChunk(file: number, mayWait: boolean): Buffer | undefined {
  const chunk = Buffer.allocUnsafe(2 ** 16);
  try {
    return Buffer.from(chunk.subarray(0, readSync(file, chunk)));
  } catch (error) {
    if (mayWait && (error as NodeJS.ErrnoException).code === 'EAGAIN') return undefined;
    throw error;
  }
}
