/** Reads the small files that people write and editors save, such as suites and lists of hosts. */
import { isUtf8 } from 'node:buffer';
import { closeSync, constants, fstatSync, openSync, readSync } from 'node:fs';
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
  /** Where bytes of another encoding do no harm: anywhere, or in comments that begin with `#`. */
  readonly lenient?: true | 'comments';
}

type Refuse = (what: string, hint?: string) => FaultlineError;

const SAVE_AS_UTF8 = 'Save the file as UTF-8.';
const LINE_END = /\r\r?\n|\r|\n/;
const BEFORE_COMMENT = /^(?:[^"'#]|"[^"]*"|'[^']*')*(?=(?<!\S)#)/;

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
  const { maxBytes = MAX_TEXT_BYTES, lenient } = options;
  const refuse = refuserFor(name, options);
  const kind = nonTextKind(bytes);
  if (kind !== undefined) throw refuse(`: this is ${kind}, not plain text`);
  if (bytes.length > maxBytes) throw refuse(`: the file is larger than the limit of ${maxBytes / MEBIBYTE} MiB`);
  const encoding = encodingOf(bytes);
  if (encoding === 'utf-32') throw refuse(':1: not UTF-8 text, but UTF-32', SAVE_AS_UTF8);
  const lines = new TextDecoder(encoding).decode(bytes).split(LINE_END);
  const check = (line: number, what: string, hint: string): void => {
    if (line >= 0 && lenient !== true) throw refuse(`:${line + 1}: ${what}`, hint);
  };
  check(
    lines.findIndex((line) => line.includes('\0')),
    'not text: the line contains NUL bytes',
    "The file is binary or damaged, or PowerShell's >> has appended UTF-16 to it. Create it again.",
  );
  if (encoding === 'utf-8') check(foreignLine(bytes, lenient === 'comments'), 'not UTF-8 text', SAVE_AS_UTF8);
  else
    check(
      lines.findIndex((line) => line.includes('\uFFFD')),
      'not UTF-16 text, although the file begins as UTF-16',
      SAVE_AS_UTF8,
    );
  // Concatenated files can have several byte order marks.
  return lines.join('\n').replace(/^\uFEFF+/gm, '');
}

/** How a file of each encoding starts, in hexadecimal. */
const UTF_32 = /^(fffe0000|0000feff|..000000|000000..)/;
const UTF_16LE = /^(fffe|..00..00)/;
const UTF_16BE = /^(feff|00..00..)/;

/** Recognizes an encoding by its byte order mark, or else by the zero bytes of a first character that is ASCII. */
export function encodingOf(start: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' | 'utf-32' {
  const hex = Buffer.from(start.subarray(0, 4)).toString('hex');
  if (hex === '00000000') return 'utf-8';
  if (UTF_32.test(hex)) return 'utf-32';
  if (UTF_16LE.test(hex)) return 'utf-16le';
  if (UTF_16BE.test(hex)) return 'utf-16be';
  return 'utf-8';
}

const SIGNATURES = [
  ['1f8b', 'a gzip file'],
  ['28b52ffd', 'a zstd file'],
  ['504b0304', 'a zip archive or an office document'],
  ['255044462d', 'a PDF file'],
  ['7b5c727466', 'rich text (RTF)'],
  ['89504e47', 'an image'],
  ['ffd8ff', 'an image'],
  ['7f454c46', 'a program'],
] as const;

/** Says what a file is, if its first bytes show that it is not plain text. */
function nonTextKind(start: Uint8Array): string | undefined {
  const hex = Buffer.from(start.subarray(0, 5)).toString('hex');
  return SIGNATURES.find(([signature]) => hex.startsWith(signature))?.[1];
}

/** The index of the first line that is not UTF-8, or -1. */
function foreignLine(bytes: Buffer, skipsComments: boolean): number {
  if (isUtf8(bytes)) return -1;
  const lines = bytes
    .toString('latin1')
    .replace(/^\xEF\xBB\xBF/, '')
    .split(LINE_END);
  const counted = (line: string): string => (skipsComments ? (BEFORE_COMMENT.exec(line)?.[0] ?? line) : line);
  return lines.findIndex((line) => !isUtf8(Buffer.from(counted(line), 'latin1')));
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
