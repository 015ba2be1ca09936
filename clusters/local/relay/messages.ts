import { NS_PER_MS, type MessageHit } from '../../../src/internal.js';
import type { Link } from './link.js';

const HEAD_BYTES = 200;
/** After this pause, data begins a message even if the other end has said nothing. */
const PAUSE_NS = NS_PER_MS;

/** Finds the beginnings of the messages on one connection, and offers them to the faults of its links. */
export class Messages {
  readonly #forth: Link;
  readonly #port: number;
  #lastLink: Link | undefined;
  #lastNs = 0;
  /** The first data of the request that the other end has yet to answer. */
  #unanswered: Buffer | undefined;

  /** `forth` leads from the node that opened the connection to `port`. */
  constructor(forth: Link, port: number) {
    this.#forth = forth;
    this.#port = port;
  }

  /** Notes data that is about to cross `link`. Returns the hit if it begins a message that must be cut or held. */
  see(link: Link, bytes: Buffer, mayBeHit: boolean): MessageHit | undefined {
    const now = link.now();
    const isReply = link !== this.#forth;
    const isTurn = link !== this.#lastLink;
    const begins = isTurn || now - this.#lastNs >= PAUSE_NS;
    const request = isReply ? this.#unanswered : undefined;
    this.#lastLink = link;
    this.#lastNs = now;
    if (isTurn) this.#unanswered = isReply ? undefined : bytes;

    if (!begins || !mayBeHit || link.state.messages === undefined) return undefined;
    return link.offer({
      isReply,
      port: this.#port,
      head: headOf(bytes),
      ...(request && { requestHead: headOf(request) }),
    });
  }
}

function headOf(bytes: Buffer): string {
  return bytes.toString('latin1', 0, HEAD_BYTES);
}
