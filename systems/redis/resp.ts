/** An error that the server answered, such as `READONLY You can't write against a read only replica.` */
export class ReplyError {
  readonly message: string;

  constructor(message: string) {
    this.message = message;
  }

  /** Its first word, in small letters: `readonly`, `noreplicas`, `err`. */
  get code(): string {
    return (/^[A-Z]+/.exec(this.message)?.[0] ?? 'err').toLowerCase();
  }
}

/** What a command is answered: text, a whole number, nothing, an error, or several of these. */
export type Reply = string | number | null | ReplyError | readonly Reply[];

/** A command as the server reads it (RESP2): an array of strings. */
export function encodeCommand(words: readonly string[]): string {
  return `*${words.length}\r\n${words.map((word) => `$${Buffer.byteLength(word)}\r\n${word}\r\n`).join('')}`;
}

/** What was read, and where the next reply begins; undefined: its end has not come yet. */
type Read = { readonly reply: Reply; readonly end: number } | undefined;

/** Makes replies of the bytes of a connection, wherever these are cut. Throws TypeError for what is not RESP2. */
export class ReplyParser {
  #bytes = Buffer.alloc(0);

  /** Takes more bytes, and gives the replies that are whole now. */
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
      throw new TypeError(`no reply begins with ${JSON.stringify(kind)}`);
  }
}

/** A length of -1 says that there is nothing. */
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
  if (!/^[+-]?\d+$/.test(text)) throw new TypeError(`${JSON.stringify(text)} is no whole number`);
  return Number(text);
}
