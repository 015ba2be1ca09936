import type { Reply } from '../../../../src/internal.js';
import { MAX_UNANSWERED, MAX_VALUES } from '../clip.js';
import { Queue } from '../queue.js';
import { TLS_HANDSHAKE, type Awaited, type Conversation, type Dialect, type Reader } from '../reader.js';
import { RespFrames, type RespMessage } from './resp.js';
import { isSubscription, nameOf, Subscriptions } from './subscriptions.js';

/** They concern the connection or the server, and some of them carry passwords. */
const CHORES = new Set(
  'ACL AUTH CLIENT COMMAND CONFIG HELLO INFO MIGRATE PING QUIT READONLY READWRITE RESET SELECT SENTINEL'.split(' '),
);
/** After these, Redis sends a stream instead of replies. */
const STREAMS = new Set(['MONITOR', 'SYNC', 'PSYNC']);
const TRANSACTION_ENDS = new Set(['EXEC', 'DISCARD', 'RESET']);
/** A confirmation consists of a name, a channel and a count. */
const CONFIRMATION_VALUES = 3;

export const redis: Dialect = { reader: (conversation) => new RedisReader(conversation) };

/** A command whose reply is due. */
interface Command {
  readonly name: string;
  readonly awaited: Awaited | undefined;
  /** For a subscription, how many confirmations are due. Zero stands for all channels. */
  channels: number;
}

const isError = ({ type }: RespMessage): boolean => type === '-' || type === '!';

class RedisReader implements Reader {
  readonly #conversation: Conversation;
  readonly #commands: RespFrames;
  readonly #replies: RespFrames;
  readonly #due = new Queue<Command>();
  #subscriptions = new Subscriptions();
  #hasBegun = false;
  #isCommandWatched = false;
  #inTransaction = false;

  constructor(conversation: Conversation) {
    this.#conversation = conversation;
    this.#commands = new RespFrames({
      allowsInline: true,
      begin: () => this.#beginCommand(),
      message: (message) => this.#command(message),
    });
    this.#replies = new RespFrames({
      allowsInline: false,
      begin: () => this.#beginReply(),
      message: (message) => this.#reply(message),
    });
  }

  fromClient(chunk: Buffer, start: number): number {
    if (!this.#hasBegun && chunk[start] === TLS_HANDSHAKE) {
      this.#conversation.relay('uses TLS');
      return chunk.length;
    }
    this.#hasBegun = true;
    return this.#commands.read(chunk, start);
  }

  fromServer(chunk: Buffer, start: number): number {
    return this.#replies.read(chunk, start);
  }

  #beginCommand(): number {
    this.#isCommandWatched = this.#conversation.isWatched;
    // Two words are enough to recognize CLIENT REPLY.
    return this.#isCommandWatched ? 1 + MAX_VALUES : 2;
  }

  #command(message: RespMessage): void {
    const name = nameOf(message);
    // Redis ignores an empty command.
    if (message.count === 0 || message.values[0] === null) return this.#conversation.pass();
    if (STREAMS.has(name)) return this.#conversation.relay();
    if (name === 'CLIENT' && message.values[1]?.toUpperCase() === 'REPLY') {
      return this.#conversation.relay('turns off replies');
    }
    if (this.#due.length >= MAX_UNANSWERED) throw new RangeError('too many commands have no reply');
    const isReported = this.#isCommandWatched && !CHORES.has(name) && !isSubscription(name);
    const awaited = isReported ? this.#conversation.sent(name, message.values.slice(1)) : undefined;
    if (!isReported) this.#conversation.pass();
    this.#due.push({ name, awaited, channels: message.count - 1 });
  }

  #beginReply(): number {
    const command = this.#due.first;
    if (command?.awaited !== undefined) return MAX_VALUES;
    const mayConfirm = command === undefined || this.#subscriptions.isActive || isSubscription(command.name);
    return mayConfirm ? CONFIRMATION_VALUES : 0;
  }

  #reply(message: RespMessage): void {
    const command = this.#due.first;
    if (this.#subscriptions.isPush(message, command?.name ?? '')) return this.#push(message, command);
    // Redis explains why it hangs up.
    if (command === undefined) return this.#conversation.pass();
    if (isSubscription(command.name) && !isError(message))
      return this.#conversation.relay('subscribes in a transaction');
    this.#due.shift();
    this.#followState(command.name, message);
    if (command.awaited === undefined) this.#conversation.pass();
    else command.awaited.answered(replyOf(message, this.#inTransaction));
  }

  #push(push: RespMessage, command: Command | undefined): void {
    this.#conversation.pass();
    const left = this.#subscriptions.follow(push);
    if (left === undefined || command?.name !== nameOf(push)) return;
    const isLast = command.channels === 0 ? left === 0 : --command.channels === 0;
    if (isLast) this.#due.shift();
  }

  #followState(command: string, reply: RespMessage): void {
    if (command === 'MULTI' && !isError(reply)) this.#inTransaction = true;
    if (TRANSACTION_ENDS.has(command)) this.#inTransaction = false;
    if (command === 'RESET' && !isError(reply)) this.#subscriptions = new Subscriptions();
  }
}

function replyOf(reply: RespMessage, inTransaction: boolean): Reply {
  if (!isError(reply)) return { values: reply.values, inTransaction };
  const message = reply.values[0] ?? '';
  return { error: { code: message.split(' ', 1)[0] ?? '', message }, inTransaction };
}
