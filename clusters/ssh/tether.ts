import { createInterface } from 'node:readline';
import { PassThrough, Writable } from 'node:stream';
import type { ClientChannel } from 'ssh2';
import { messageOf, NS_PER_MS, type Clock } from '../../src/internal.js';
import { parseMessage } from '../shared/helpers/requests.js';

const AGAIN_MS = 300;

export interface TetherOptions {
  /** Opens a channel to the keeper; throws while the host cannot be reached. */
  readonly open: () => Promise<ClientChannel>;
  /** How long the keeper stays alive without a connection. */
  readonly patienceMs: number;
  readonly clock: Clock;
  readonly log: (message: string) => void;
}

/**
 * A reconnecting channel to a keeper. Unanswered requests are resent on the next connection, and the keeper
 * deduplicates them by ID. `output` ends when the keeper is gone permanently.
 */
export class Tether {
  readonly output = new PassThrough();
  readonly input: Writable;
  readonly #options: TetherOptions;
  readonly #unanswered = new Map<number, string>();
  #channel: ClientChannel | undefined;
  #eventsHeard = 0;
  /**
   * When the connection was lost. Only a message from the keeper clears this, since a new connection may stay silent.
   */
  #lostNs: number | undefined;
  #closed = false;

  constructor(options: TetherOptions) {
    this.#options = options;
    this.input = new Writable({
      decodeStrings: false,
      write: (chunk: string | Buffer, _encoding, done) => {
        this.#send(chunk.toString());
        done();
      },
    });
  }

  /** Makes the first connection. */
  async start(): Promise<void> {
    this.#take(await this.#options.open());
  }

  /** Disconnects and stops reconnecting. */
  close(): void {
    this.#closed = true;
    this.#channel?.end();
    this.output.end();
  }

  #send(line: string): void {
    const id = /^\{"id":(\d+),/.exec(line)?.[1];
    if (id === undefined) return;
    this.#unanswered.set(Number(id), line);
    this.#channel?.write(line);
  }

  #take(channel: ClientChannel): void {
    this.#channel = channel;
    // Forward only complete messages, and drop one that a broken connection truncated.
    createInterface({ input: channel })
      .on('error', () => undefined)
      .on('line', (line) => this.#hear(line));
    channel.stderr.on('data', (chunk: Buffer) => this.#options.log(chunk.toString('utf8').trim()));
    channel.on('error', () => undefined);
    channel.on('close', () => {
      if (this.#channel !== channel) return;
      this.#channel = undefined;
      if (!this.#closed) void this.#reconnect();
    });
    for (const line of this.#unanswered.values()) channel.write(line);
  }

  #hear(line: string): void {
    const message = parseMessage(line);
    if (message === undefined || this.#closed) return;
    if (typeof message.id === 'number') this.#unanswered.delete(message.id);
    if (message.event === 'keeper-gone')
      return this.#giveUp(`its keeper has exited${message.said === '' ? '' : `: ${String(message.said)}`}`);
    if (this.#lostNs !== undefined)
      this.#options.log(
        `connected again after ${Math.round((this.#options.clock.now() - this.#lostNs) / NS_PER_MS)} ms`,
      );
    this.#lostNs = undefined;
    if (typeof message.number === 'number') {
      if (message.number <= this.#eventsHeard) return;
      this.#eventsHeard = message.number;
    }
    this.output.write(`${line}\n`);
  }

  async #reconnect(): Promise<void> {
    const { open, patienceMs, clock, log } = this.#options;
    let why = 'the connection was lost';
    if (this.#lostNs === undefined) log('the ssh connection was lost; connecting again');
    else await clock.sleep(AGAIN_MS);
    this.#lostNs ??= clock.now();
    const lostNs = this.#lostNs;
    while (!this.#closed && clock.now() - lostNs < patienceMs * NS_PER_MS) {
      try {
        const channel = await open();
        if (this.#closed) {
          channel.end();
          return;
        }
        return this.#take(channel);
      } catch (error) {
        why = messageOf(error);
        await clock.sleep(AGAIN_MS);
      }
    }
    if (!this.#closed) this.#giveUp(`it could not be reached for ${patienceMs / 1000} s: ${why}`);
  }

  /** Reports the loss with the event that an agent sends when its lease ends. */
  #giveUp(why: string): void {
    if (this.#closed) return;
    this.output.write(`${JSON.stringify({ event: 'healed', why })}\n`);
    this.close();
  }
}
