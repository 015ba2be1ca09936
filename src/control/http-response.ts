/** Reads HTTP/1.1 responses; see RFC 9112. All text here has one character for each byte. */

export interface HttpResponse {
  readonly status: number;
  readonly body: string;
  /** Whether the connection can carry another request. */
  readonly keepsAlive: boolean;
}

/** A step of the parser, which yields whenever it needs more input. */
type Reading<T> = Generator<undefined, T>;

const MAX_HEAD_BYTES = 64 * 1024;
const STATUS_LINE = /^HTTP\/1\.([01]) (\d{3})(?: |\r|$)/;
const LENGTH = /\r\ncontent-length:([^\r]*)/i;
const CHUNKED = /\r\ntransfer-encoding:[^\r]*chunked/i;
const CLOSE = /\r\nconnection:[^\r]*close/i;
const WITHOUT_BODY: readonly number[] = [204, 304];

/** Parses one response from the pieces in which it arrives. */
export class ResponseReader {
  readonly #reading = this.#response();
  #unread = '';
  #hasEnded = false;

  /** Returns the response once it is complete. Throws if the input is not HTTP. */
  push(bytes: string): HttpResponse | undefined {
    this.#unread += bytes;
    return this.#reading.next().value;
  }

  /** Returns the response if the end of the connection completes it. */
  end(): HttpResponse | undefined {
    this.#hasEnded = true;
    return this.#reading.next().value;
  }

  *#response(): Reading<HttpResponse> {
    for (;;) {
      const head = yield* this.#head();
      const [, minor, code] = STATUS_LINE.exec(head) ?? [];
      if (code === undefined) throw notHttp();
      const status = Number(code);
      if (status < 200) continue;
      const body = WITHOUT_BODY.includes(status) ? '' : yield* this.#body(head);
      const isClosing = minor === '0' || this.#hasEnded || CLOSE.test(head);
      return { status, body, keepsAlive: !isClosing && this.#unread === '' };
    }
  }

  /** Another protocol is noticed at once, because its server may never send an empty line. */
  *#head(): Reading<string> {
    while (this.#unread === '') yield;
    if (!this.#unread.startsWith('H')) throw notHttp();
    return yield* this.#upTo('\r\n\r\n');
  }

  *#body(head: string): Reading<string> {
    if (CHUNKED.test(head)) return yield* this.#chunks();
    const length = LENGTH.exec(head)?.[1];
    if (length !== undefined) return yield* this.#take(lengthIn(length, /^\s*(\d+)\s*$/, 10));
    while (!this.#hasEnded) yield;
    return this.#unread;
  }

  *#chunks(): Reading<string> {
    let body = '';
    for (;;) {
      const length = lengthIn(yield* this.#upTo('\r\n'), /^([\da-f]+)\s*(?:;|$)/i, 16);
      if (length === 0) break;
      body += yield* this.#take(length);
      if ((yield* this.#take(2)) !== '\r\n') throw notHttp();
    }
    // Trailers end with an empty line.
    while ((yield* this.#upTo('\r\n')) !== '');
    return body;
  }

  *#upTo(mark: string): Reading<string> {
    for (;;) {
      const at = this.#unread.indexOf(mark);
      if (at >= 0) return this.#cut(at, mark.length);
      if (this.#unread.length > MAX_HEAD_BYTES) throw notHttp();
      yield;
    }
  }

  *#take(length: number): Reading<string> {
    while (this.#unread.length < length) yield;
    return this.#cut(length, 0);
  }

  #cut(length: number, skipped: number): string {
    const text = this.#unread.slice(0, length);
    this.#unread = this.#unread.slice(length + skipped);
    return text;
  }
}

function lengthIn(text: string, form: RegExp, radix: number): number {
  const digits = form.exec(text)?.[1];
  if (digits === undefined) throw notHttp();
  return Number.parseInt(digits, radix);
}

function notHttp(): Error {
  return new Error('the response is not valid HTTP');
}
