import type { ChannelModel, ConfirmChannel, connect as amqpConnect, Options } from 'amqplib';
import { failed, heeding, messageOf } from '../../src/internal.js';

/** A server's address, with credentials and a virtual host unless they are the defaults. */
export type Broker = Options.Connect;

/** Called for each new connection, because the address may change. */
type Locate = () => Broker | Promise<Broker>;

export interface AmqpSession {
  readonly model: ChannelModel;
  readonly channel: ConfirmChannel;
}

/**
 * An AMQP connection that opens on demand. Any error or timeout closes it, which makes the server requeue the messages
 * that were delivered but not acknowledged.
 */
export class Connection {
  readonly #broker: Locate;
  #socket = new AbortController();
  #session: AmqpSession | undefined;

  constructor(broker: Locate) {
    this.#broker = broker;
  }

  /** Runs an action once. If the connection cannot be opened, the error is a definite failure. */
  async use<T>(signal: AbortSignal, action: (session: AmqpSession) => Promise<T>): Promise<T> {
    try {
      const session = await this.open(signal).catch((error: unknown) => {
        throw failed('open-failed', messageOf(error));
      });
      return await heeding(signal, action(session));
    } catch (error) {
      this.close();
      throw error;
    }
  }

  /** The session, while its socket is open. */
  get current(): AmqpSession | undefined {
    return this.#socket.signal.aborted ? undefined : this.#session;
  }

  async open(signal: AbortSignal): Promise<AmqpSession> {
    if (this.current !== undefined) return this.current;
    this.#socket = new AbortController();
    try {
      return (this.#session = await heeding(signal, openSession(this.#broker, this.#socket)));
    } catch (error) {
      this.close();
      throw error;
    }
  }

  /** Destroys the socket, because the closing handshake would wait for a server that may be paused. */
  close(): void {
    this.#socket.abort();
  }
}

let library: Promise<{ readonly connect: typeof amqpConnect }> | undefined;

async function openSession(broker: Locate, socket: AbortController): Promise<AmqpSession> {
  library ??= import('amqplib');
  const { connect } = await library;
  const options = await broker();
  socket.signal.throwIfAborted();
  const close = (): void => socket.abort();
  const socketOptions = { noDelay: true, signal: socket.signal };
  const model = await connect(options, socketOptions);
  model.on('error', close).on('close', close);
  const channel = await model.createConfirmChannel();
  channel.on('error', close);
  return { model, channel };
}
