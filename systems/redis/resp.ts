import { StreamParser, type Read } from '../shared/stream-parser.js';

/** An error reply, such as `READONLY You can't write against a read only replica.` */
export class ReplyError {
  readonly message: string;

  constructor(message: string) {
    this.message = message;
  }

  /** The first word in lowercase, such as `readonly`, `noreplicas` or `err`. */
  get code(): string {
    return (/^[A-Z]+/.exec(this.message)?.[0] ?? 'err').toLowerCase();
  }
}

/** A parsed RESP2 reply. */
export type Reply = string | number | null | ReplyError | readonly Reply[];

/** Returns the elements of an array reply, and none for any other reply. */
export function listIn(reply: Reply | undefined): readonly Reply[] {
  return Array.isArray(reply) ? (reply as readonly Reply[]) : [];
}

/** The words of a command. Text is sent as UTF-8. */
export type Command = readonly (string | Buffer)[];

/** How the strings of replies are decoded. Latin-1 keeps every byte. */
export type Encoding = 'utf8' | 'latin1';

/** Encodes a command as a RESP2 array of strings. */
export function encodeCommand(words: Command): Buffer {
  const parts = words.flatMap((word) => [`$${Buffer.byteLength(word)}\r\n`, word, '\r\n']);
  return Buffer.concat([`*${words.length}\r\n`, ...parts].map((part) => Buffer.from(part)));
}

/** Parses a byte stream into replies, however it is split. Throws a TypeError if the input is not RESP2. */
export function replyParser(encoding: Encoding = 'utf8'): StreamParser<Reply> {
  return new StreamParser((bytes, start) => replyAt(bytes, start, encoding));
}

function replyAt(bytes: Buffer, start: number, encoding: Encoding): Read<Reply> {
  const lineEnd = bytes.indexOf('\r\n', start);
  if (lineEnd < 0) return undefined;
  const kind = String.fromCharCode(bytes[start] ?? 0);
  const line = bytes.toString('utf8', start + 1, lineEnd);
  const end = lineEnd + 2;
  switch (kind) {
    case '+':
      return { item: line, end };
    case '-':
      return { item: new ReplyError(line), end };
    case ':':
      return { item: wholeNumber(line), end };
    case '$':
      return bulkAt(bytes, end, wholeNumber(line), encoding);
    case '*':
      return arrayAt(bytes, end, wholeNumber(line), encoding);
    default:
      throw new TypeError(`unknown reply type ${JSON.stringify(kind)}`);
  }
}

/** A length of -1 means null. */
function bulkAt(bytes: Buffer, start: number, length: number, encoding: Encoding): Read<Reply> {
  if (length < 0) return { item: null, end: start };
  const end = start + length + 2;
  return bytes.length < end ? undefined : { item: bytes.toString(encoding, start, start + length), end };
}

function arrayAt(bytes: Buffer, start: number, length: number, encoding: Encoding): Read<Reply> {
  if (length < 0) return { item: null, end: start };
  const items: Reply[] = [];
  let end = start;
  while (items.length < length) {
    const read = replyAt(bytes, end, encoding);
    if (read === undefined) return undefined;
    items.push(read.item);
    end = read.end;
  }
  return { item: items, end };
}

function wholeNumber(text: string): number {
  if (!/^[+-]?\d+$/.test(text)) throw new TypeError(`${JSON.stringify(text)} is not an integer`);
  return Number(text);
}
