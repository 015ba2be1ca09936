/** The protocol of MySQL and MariaDB. */
import type { Conversation, Dialect, Reader } from '../reader.js';
import { Exchanges } from './exchanges.js';
import { agree, readGreeting, type Greeting } from './handshake.js';
import { packets, type Packet } from './packets.js';
import { HEADER } from './status.js';

export const mysql: Dialect = { reader: (conversation) => new MysqlReader(conversation) };

/** Reads the first packet of each side, and leaves the others to `Exchanges`. */
class MysqlReader implements Reader {
  readonly #client = packets((packet) => this.#clientSent(packet));
  readonly #server = packets((packet) => this.#serverSent(packet));
  #greeting: Greeting | undefined;
  #exchanges: Exchanges | undefined;

  constructor(private readonly conversation: Conversation) {}

  fromClient(chunk: Buffer, start: number): number {
    return this.#client.read(chunk, start);
  }

  fromServer(chunk: Buffer, start: number): number {
    return this.#server.read(chunk, start);
  }

  #serverSent(packet: Packet): void {
    if (this.#exchanges !== undefined) return this.#exchanges.fromServer(packet);
    // The server refuses the connection, as when it has too many.
    if (packet.head[0] === HEADER.error) return this.conversation.relay();
    this.#greeting = readGreeting(packet.head);
    this.conversation.pass();
  }

  #clientSent(packet: Packet): void {
    if (this.#exchanges !== undefined) return this.#exchanges.fromClient(packet);
    if (this.#greeting === undefined) throw new RangeError('the client has not waited for a greeting');
    const agreement = agree(this.#greeting, packet.head, this.conversation.isLoopback);
    if (agreement.obstacle !== undefined) return this.conversation.relay(agreement.obstacle);
    this.#exchanges = new Exchanges(this.conversation, agreement);
    this.conversation.pass();
    if (agreement.usesTls) this.conversation.tlsBegins();
  }
}
