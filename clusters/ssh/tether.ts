import { createInterface } from 'node:readline';
import { PassThrough, Writable } from 'node:stream';
import type { ClientChannel } from 'ssh2';
import { messageOf, NS_PER_MS, type Clock } from '../../src/index.js';
import { parseMessage } from '../shared/helpers/requests.js';

const AGAIN_MS = 300;

export interface TetherOptions {
  /** Opens a channel to the keeper; throws while the host cannot be reached. */
  readonly open: () => Promise<ClientChannel>;
  /** For so long without a connection the keeper stays. */
  readonly patienceMs: number;
  readonly clock: Clock;
  readonly log: (message: string) => void;
}

/**
 * The way to a keeper, over as many connections as that takes: a request whose answer was lost with one is sent again
 * on the next, and the keeper knows it by its number. `output` ends when the keeper is gone for good.
 */
export class Tether {
  readonly output = new PassThrough();
  readonly input: Writable;
  readonly #options: TetherOptions;
  readonly #unanswered = new Map<number, string>();
  #channel: ClientChannel | undefined;
  #eventsHeard = 0;
  /**
   * Since when the keeper has not been heard, if a connection was lost since it was last; it need not answer on the
   * next.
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

  /** Lets go, and does not come again. */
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
    // Each line at once and whole: what a broken connection leaves of the last one is not passed on.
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
      return this.#giveUp(`its keeper has ended${message.said === '' ? '' : `: ${String(message.said)}`}`);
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
    const lostNs = (this.#lostNs ??= clock.now());
    while (!this.#closed && clock.now() - lostNs < patienceMs * NS_PER_MS) {
      try {
        const channel = await open();
        if (this.#closed) return void channel.end();
        return this.#take(channel);
      } catch (error) {
        why = messageOf(error);
        await clock.sleep(AGAIN_MS);
      }
    }
    if (!this.#closed) this.#giveUp(`it could not be reached for ${patienceMs / 1000} s: ${why}`);
  }

  /** In the words of an agent that gives up its lease. */
  #giveUp(why: string): void {
    if (this.#closed) return;
    this.output.write(`${JSON.stringify({ event: 'healed', why })}\n`);
    this.close();
  }
}
