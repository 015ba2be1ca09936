import { createInterface } from 'node:readline';
import type { Socket } from 'node:net';
import { FaultlineError, messageOf } from '../../../src/internal.js';
import {
  jsonOnOneLine,
  parseMessage,
  replyTo,
  type Dispatcher,
  type Failure,
  type Message,
} from '../../shared/helpers/requests.js';

/** The number of replies and events kept for replay after a broken connection. */
const KEPT = 500;

/**
 * The keeper's session with the controller, which can span several connections. A repeated request gets the stored
 * reply and is not executed again. Events are numbered and replayed.
 */
export class Conversation {
  readonly #perform: Dispatcher;
  readonly #underWay = new Map<number, Promise<string>>();
  /** The most recent replies, oldest first. */
  readonly #answers = new Map<number, Promise<string>>();
  readonly #events: string[] = [];
  #eventCount = 0;
  #socket: Socket | undefined;

  constructor(perform: Dispatcher) {
    this.#perform = perform;
  }

  /** Replaces the current connection. Calls `heard` for every line, and `closed` when no connection remains. */
  attach(socket: Socket, heard: () => void, closed: () => void): void {
    this.#socket?.destroy();
    this.#socket = socket;
    socket.on('error', () => undefined);
    socket.once('close', () => {
      if (this.#socket !== socket) return;
      this.#socket = undefined;
      closed();
    });
    for (const event of this.#events) socket.write(`${event}\n`);
    createInterface({ input: socket })
      .on('error', () => undefined)
      .on('line', (line) => {
        heard();
        if (line.trim() !== '') void this.#answerTo(line).then((answer) => this.#write(answer));
      });
  }

  /** Sends an event now, or when the controller reconnects. */
  tell(event: Message): void {
    const text = jsonOnOneLine({ ...event, number: ++this.#eventCount });
    this.#events.push(text);
    if (this.#events.length > KEPT) this.#events.shift();
    this.#write(text);
  }

  /** Closes the connection and waits briefly for the output to be flushed. */
  async end(): Promise<void> {
    const socket = this.#socket;
    if (socket === undefined) return;
    await new Promise<void>((resolve) => {
      socket.end(() => resolve());
      setTimeout(resolve, 500).unref();
    });
  }

  #write(text: string): void {
    this.#socket?.write(`${text}\n`);
  }

  #answerTo(line: string): Promise<string> {
    const id = parseMessage(line)?.id;
    if (typeof id !== 'number')
      return Promise.resolve(JSON.stringify({ event: 'unreadable', line: line.slice(0, 200) }));
    const known = this.#underWay.get(id) ?? this.#answers.get(id);
    if (known !== undefined) return known;
    const answer = replyTo(line, this.#perform, describeFailure);
    this.#underWay.set(id, answer);
    void answer.then(() => this.#keep(id, answer));
    return answer;
  }

  #keep(id: number, answer: Promise<string>): void {
    this.#underWay.delete(id);
    this.#answers.set(id, answer);
    const [oldest] = this.#answers.keys();
    if (this.#answers.size > KEPT && oldest !== undefined) this.#answers.delete(oldest);
  }
}

function describeFailure(error: unknown): Failure {
  const { code, hint } = error instanceof FaultlineError ? error : { code: 'keeper', hint: undefined };
  return { code, hint, message: messageOf(error), ours: true };
}
