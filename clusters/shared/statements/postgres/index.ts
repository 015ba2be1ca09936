import { Frames, type Framing } from '../frames.js';
import { TLS_HANDSHAKE, type Conversation, type Dialect, type Reader } from '../reader.js';
import { Agenda } from './agenda.js';
import { acceptsPlain } from './plain-login.js';
import { Replies } from './replies.js';
import { Requests } from './requests.js';

const CODE = { cancel: 80877102, tls: 80877103, gss: 80877104 };
const MAX_STARTUP_BYTES = 10_000;
/** Nothing but this parameter tells pg_isready from a client that insists on channel binding. */
const PROBE = '\0application_name\0pg_isready\0';

/**
 * With TLS on both sides, SCRAM would fail: libpq binds the login to the proxy's certificate, or says that it could
 * have, and the database refuses both. Without TLS, the database offers no binding and expects none.
 */
export const postgres: Dialect = { reader: (conversation) => new PostgresReader(conversation), acceptsPlain };

/** Reads the opening of a connection, whose messages have no type, and then hands over. */
class PostgresReader implements Reader, Framing {
  readonly headerBytes = 4;
  readonly #conversation: Conversation;
  readonly #opening = new Frames(this);
  readonly #requests: Frames;
  readonly #replies: Frames;
  #phase: 'silent' | 'opening' | 'asked-to-encrypt' | 'started' = 'silent';

  constructor(conversation: Conversation) {
    const agenda = new Agenda();
    // The login ends with ReadyForQuery, and a client need not wait for that.
    agenda.add({ kind: 'query', batch: undefined });
    this.#conversation = conversation;
    this.#requests = new Frames(new Requests(conversation, agenda));
    this.#replies = new Frames(new Replies(conversation, agenda));
  }

  fromClient(chunk: Buffer, start: number): number {
    if (this.#phase === 'started') return this.#requests.read(chunk, start);
    if (this.#phase === 'silent' && chunk[start] === TLS_HANDSHAKE) {
      this.#conversation.relay('uses TLS');
      return chunk.length;
    }
    if (this.#phase === 'asked-to-encrypt') throw new RangeError('the client did not wait for the answer');
    this.#phase = 'opening';
    return this.#opening.read(chunk, start);
  }

  fromServer(chunk: Buffer, start: number): number {
    if (this.#phase !== 'asked-to-encrypt') return this.#replies.read(chunk, start);
    this.#phase = 'opening';
    const answer = chunk.toString('latin1', start, start + 1);
    if (answer === 'N') this.#conversation.pass();
    else if (answer === 'S') this.#conversation.tlsBegins();
    else if (answer === 'G') this.#conversation.relay('uses GSSAPI encryption');
    // It is an error, after which the database hangs up.
    else this.#conversation.relay();
    return start + 1;
  }

  bodyBytes(header: Buffer): number {
    const length = header.readInt32BE();
    if (length < 8 || length > MAX_STARTUP_BYTES) throw new RangeError('this is not the protocol of PostgreSQL');
    return length - 4;
  }

  keptBytes(): number {
    return MAX_STARTUP_BYTES;
  }

  message(_header: Buffer, head: Buffer): void {
    const code = head.readInt32BE();
    if (code === CODE.cancel) return this.#conversation.relay();
    if (code === CODE.tls || code === CODE.gss) this.#phase = 'asked-to-encrypt';
    else if (code >> 16 === 3) this.#phase = 'started';
    else throw new RangeError('the version of the protocol is not 3');
    if (head.includes(PROBE)) this.#conversation.login('probes');
    this.#conversation.pass();
  }
}
