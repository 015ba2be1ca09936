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

/** Encodes a command as a RESP2 array of strings. */
export function encodeCommand(words: readonly string[]): string {
  return `*${words.length}\r\n${words.map((word) => `$${Buffer.byteLength(word)}\r\n${word}\r\n`).join('')}`;
}

/** A parsed reply and the offset of the next one, or undefined if the reply is incomplete. */
type Read = { readonly reply: Reply; readonly end: number } | undefined;

/** Parses a byte stream into replies, however it is split. Throws a TypeError if the input is not RESP2. */
export class ReplyParser {
  #bytes = Buffer.alloc(0);

  /** Consumes more bytes and returns the replies that are now complete. */
  feed(bytes: Uint8Array): readonly Reply[] {
    this.#bytes = this.#bytes.length === 0 ? Buffer.from(bytes) : Buffer.concat([this.#bytes, bytes]);
    const replies: Reply[] = [];
    let at = 0;
    for (let read = replyAt(this.#bytes, at); read !== undefined; read = replyAt(this.#bytes, at)) {
      replies.push(read.reply);
      at = read.end;
    }
    this.#bytes = this.#bytes.subarray(at);
    return replies;
  }
}

function replyAt(bytes: Buffer, start: number): Read {
  const lineEnd = bytes.indexOf('\r\n', start);
  if (lineEnd < 0) return undefined;
  const [kind, line, end] = [
    String.fromCharCode(bytes[start] ?? 0),
    bytes.toString('utf8', start + 1, lineEnd),
    lineEnd + 2,
  ];
  switch (kind) {
    case '+':
      return { reply: line, end };
    case '-':
      return { reply: new ReplyError(line), end };
    case ':':
      return { reply: wholeNumber(line), end };
    case '$':
      return bulkAt(bytes, end, wholeNumber(line));
    case '*':
      return arrayAt(bytes, end, wholeNumber(line));
    default:
      throw new TypeError(`unknown reply type ${JSON.stringify(kind)}`);
  }
}

/** A length of -1 means null. */
function bulkAt(bytes: Buffer, start: number, length: number): Read {
  if (length < 0) return { reply: null, end: start };
  const end = start + length + 2;
  return bytes.length < end ? undefined : { reply: bytes.toString('utf8', start, start + length), end };
}

function arrayAt(bytes: Buffer, start: number, length: number): Read {
  if (length < 0) return { reply: null, end: start };
  const items: Reply[] = [];
  let end = start;
  while (items.length < length) {
    const item = replyAt(bytes, end);
    if (item === undefined) return undefined;
    items.push(item.reply);
    end = item.end;
  }
  return { reply: items, end };
}

function wholeNumber(text: string): number {
  if (!/^[+-]?\d+$/.test(text)) throw new TypeError(`${JSON.stringify(text)} is not an integer`);
  return Number(text);
}
