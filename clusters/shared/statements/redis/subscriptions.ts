import type { RespMessage } from './resp.js';

type Kind = 'channels' | 'patterns' | 'shards';

/** Redis confirms these commands once for each channel, with a message that begins with their name. */
const KINDS = new Map<string, Kind>([
  ['SUBSCRIBE', 'channels'],
  ['UNSUBSCRIBE', 'channels'],
  ['PSUBSCRIBE', 'patterns'],
  ['PUNSUBSCRIBE', 'patterns'],
  ['SSUBSCRIBE', 'shards'],
  ['SUNSUBSCRIBE', 'shards'],
]);
const PUBLICATIONS = new Set(['MESSAGE', 'PMESSAGE', 'SMESSAGE']);

export const isSubscription = (command: string): boolean => KINDS.has(command);
export const nameOf = ({ values }: RespMessage): string => values[0]?.toUpperCase() ?? '';

/** Counts the subscriptions of a connection, because in RESP2 nothing else tells a push from a reply. */
export class Subscriptions {
  readonly #counts: Record<Kind, number> = { channels: 0, patterns: 0, shards: 0 };
  /** In RESP3, pushes have their own type, and an array is always a reply. */
  #pushesAreArrays = true;

  get isActive(): boolean {
    return this.#counts.channels + this.#counts.patterns + this.#counts.shards > 0;
  }

  /** Whether the message is a push, given the command whose reply is due. Confirmations are pushes too. */
  isPush(message: RespMessage, command: string): boolean {
    if (message.type === '>') return true;
    if (message.type !== '*') return false;
    const mayBePush = isSubscription(command) || (this.isActive && this.#pushesAreArrays);
    return mayBePush && (PUBLICATIONS.has(nameOf(message)) || isSubscription(nameOf(message)));
  }

  /** If the push is a confirmation, returns how many subscriptions of its kind are left. */
  follow(push: RespMessage): number | undefined {
    const kind = KINDS.get(nameOf(push));
    if (kind === undefined) return undefined;
    this.#pushesAreArrays = push.type === '*';
    // Channels and patterns are counted together.
    const others = { channels: this.#counts.patterns, patterns: this.#counts.channels, shards: 0 }[kind];
    this.#counts[kind] = Number(push.values[2]) - others;
    return this.#counts[kind];
  }
}
