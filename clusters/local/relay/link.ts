import {
  NS_PER_MS,
  NS_PER_S,
  type Clock,
  type LinkFault,
  type LinkStats,
  type MessageHit,
  type Random,
} from '../../../src/internal.js';
import { combineFaults, WHOLE, type LinkState } from '../../shared/links/link-state.js';
import { MessageHits } from '../../shared/links/message-hits.js';

/** The burst that a bandwidth limit allows, about one timer interval's worth of bytes. */
const BURST_MS = 20;
const MIN_PIECE_BYTES = 256;

/** Carries bytes over a link and is notified when the link's state changes. */
export interface Carrier {
  /** The number of queued bytes. */
  readonly waitingBytes: number;
  linkChanged(): void;
}

/** A directed link with its faults by owner, its counters, and one carrier per connection and direction. */
export class Link {
  readonly from: string;
  readonly to: string;
  readonly hits = new MessageHits();
  readonly #clock: Clock;
  readonly #random: Random;
  readonly #faults = new Map<string, readonly LinkFault[]>();
  readonly #carriers = new Set<Carrier>();
  #state = WHOLE;
  /** When the bandwidth limit lets the next byte through. */
  #freeAtNs = 0;
  #deliveredBytes = 0;
  #deliveredChunks = 0;
  #stalledChunks = 0;
  #delayedChunks = 0;
  #resets = 0;

  constructor(from: string, to: string, clock: Clock, random: Random) {
    this.from = from;
    this.to = to;
    this.#clock = clock;
    this.#random = random;
  }

  get state(): LinkState {
    return this.#state;
  }

  get cut(): boolean {
    return this.#state.drop !== undefined;
  }

  get faulty(): boolean {
    return this.#faults.size > 0;
  }

  /** Replaces an owner's faults and returns whether anything changed. Carriers are not notified until `settle`. */
  setFaults(owner: string, faults: readonly LinkFault[]): boolean {
    if (faults.length === 0 && !this.#faults.has(owner)) return false;
    if (faults.length === 0) this.#faults.delete(owner);
    else this.#faults.set(owner, faults);
    this.#state = combineFaults([...this.#faults.values()].flat());
    this.#freeAtNs = 0;
    this.hits.arm(this.#state.messages);
    return true;
  }

  clearFaults(): boolean {
    return [...this.#faults.keys()].map((owner) => this.setFaults(owner, [])).includes(true);
  }

  /** Notifies the carriers of a state change. */
  settle(): void {
    for (const carrier of [...this.#carriers]) carrier.linkChanged();
  }

  join(carrier: Carrier): void {
    this.#carriers.add(carrier);
  }

  leave(carrier: Carrier): void {
    this.#carriers.delete(carrier);
  }

  /** Nanoseconds of the run's clock. */
  now(): number {
    return this.#clock.now();
  }

  /** Picks a chunk's position in the jitter range, uniform in [0, 1). */
  drawLuck(): number {
    return this.#random.float();
  }

  /** Returns the hit if the link's fault takes a message that begins now. A link that is cut hits nothing. */
  offer(message: Pick<MessageHit, 'head' | 'requestHead' | 'isReply' | 'port'>): MessageHit | undefined {
    if (this.cut) return undefined;
    const luck = { share: this.drawLuck(), length: this.drawLuck() };
    return this.hits.offer({ from: this.from, to: this.to, timeNs: this.now(), ...message }, luck);
  }

  /** When a chunk that arrived at `arrivedNs` is due, given the current delay and jitter. */
  dueNs(arrivedNs: number, luck: number): number {
    return arrivedNs + (this.#state.delayMs + luck * this.#state.jitterMs) * NS_PER_MS;
  }

  /**
   * Reserves up to `bytes` from the bandwidth that the link's connections share. Returns how many may be sent now, or 0
   * and the time to retry.
   */
  reserve(bytes: number): { readonly bytes: number; readonly retryAtNs: number } {
    const rate = this.#state.bytesPerSecond;
    if (rate === Infinity) return { bytes, retryAtNs: 0 };
    const now = this.now();
    if (this.#freeAtNs > now) return { bytes: 0, retryAtNs: this.#freeAtNs };
    const piece = Math.min(bytes, Math.max(MIN_PIECE_BYTES, Math.floor((rate * BURST_MS) / 1000)));
    this.#freeAtNs = Math.max(this.#freeAtNs, now - BURST_MS * NS_PER_MS) + (piece / rate) * NS_PER_S;
    return { bytes: piece, retryAtNs: 0 };
  }

  countDelivery(bytes: number, endOfChunk: boolean): void {
    this.#deliveredBytes += bytes;
    if (endOfChunk) this.#deliveredChunks += 1;
  }

  countStall(): void {
    this.#stalledChunks += 1;
  }

  countDelay(): void {
    this.#delayedChunks += 1;
  }

  countReset(): void {
    this.#resets += 1;
  }

  stats(): LinkStats {
    const held = this.cut ? [...this.#carriers].reduce((sum, carrier) => sum + carrier.waitingBytes, 0) : 0;
    return {
      from: this.from,
      to: this.to,
      cut: this.cut,
      deliveredBytes: this.#deliveredBytes,
      deliveredChunks: this.#deliveredChunks,
      heldBytes: held,
      stalledChunks: this.#stalledChunks,
      resets: this.#resets,
      delayedChunks: this.#delayedChunks,
      disturbedChunks: 0,
    };
  }
}
