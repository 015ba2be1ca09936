import { NS_PER_MS, type MessageFault, type MessageHit } from '../../../src/internal.js';

/** A link keeps at most this many hits until `takeHits` is called, and drops the oldest. */
const MAX_KEPT = 1000;

/** Two numbers that are uniform in [0, 1). They decide whether a message is hit, and how long it is held. */
export interface Luck {
  readonly share: number;
  readonly length: number;
}

/** Decides which messages of one directed link are hit, and keeps the hits until they are taken. */
export class MessageHits {
  #fault: MessageFault | undefined;
  #count = 0;
  #restsUntilNs = 0;
  #kept: MessageHit[] = [];

  /** Sets the link's fault, and returns whether it is another one than before. */
  arm(fault: MessageFault | undefined): boolean {
    if (fault === this.#fault) return false;
    this.#fault = fault;
    this.#count = 0;
    this.#restsUntilNs = 0;
    return true;
  }

  /** Returns the hit if the fault takes this message. */
  offer(message: Omit<MessageHit, 'holdMs'>, luck: Luck): MessageHit | undefined {
    const fault = this.#fault;
    if (fault === undefined || luck.share >= fault.share) return undefined;
    if (this.#count >= fault.most || message.timeNs < this.#restsUntilNs) return undefined;
    this.#count++;
    this.#restsUntilNs = message.timeNs + (fault.restMs ?? 0) * NS_PER_MS;
    const hit = fault.action === 'cut' ? message : { ...message, holdMs: lengthOf(fault, luck.length) };
    this.#kept.push(hit);
    if (this.#kept.length > MAX_KEPT) this.#kept.shift();
    return hit;
  }

  take(): readonly MessageHit[] {
    const hits = this.#kept;
    this.#kept = [];
    return hits;
  }
}

/** Takes the hits of several links, oldest first. */
export function takeAllHits(links: readonly MessageHits[]): readonly MessageHit[] {
  return links.flatMap((link) => link.take()).sort((a, b) => a.timeNs - b.timeNs);
}

function lengthOf({ holdMs: [least, most] = [50, 1000] }: MessageFault, luck: number): number {
  return Math.round(least * (most / Math.max(least, 1)) ** luck);
}
