import type { Socket } from 'node:net';
import { NS_PER_MS, type MessageFault } from '../../../src/internal.js';
import type { Carrier, Link } from './link.js';
import type { Messages } from './messages.js';

/** A pipe stops reading at this many queued bytes, which applies backpressure. It allows 2.5 MB/s at a 200 ms delay. */
const LIMIT_BYTES = 512 * 1024;

/** Data, a FIN or an RST. All three are queued, so a cut holds all of them. */
type Item =
  | {
      readonly kind: 'bytes';
      bytes: Buffer;
      readonly arrivedNs: number;
      readonly luck: number;
      stalled: boolean;
      delayed: boolean;
    }
  | { readonly kind: 'end' | 'reset'; readonly arrivedNs: number; readonly luck: number };

/** The first chunk of a message that a fault holds back. */
interface Hold {
  readonly item: Item;
  readonly untilNs: number;
  readonly fault: MessageFault | undefined;
}

/**
 * One direction of a connection. Copies from `source` to `sink` in order, as the link allows, and never skips a byte.
 * Held data waits in the queue and, once that is full, in the kernel's buffers and the sender.
 */
export class Pipe implements Carrier {
  readonly #link: Link;
  readonly #source: Socket;
  readonly #messages: Messages;
  readonly #onReset: () => void;
  readonly #queue: Item[] = [];
  #sink: Socket | undefined;
  #hold: Hold | undefined;
  #waitingBytes = 0;
  #blocked = false;
  #closed = false;
  #timer: NodeJS.Timeout | undefined;

  /** `onReset` is called when a reset from the source reaches the sink, or when a message is cut. */
  constructor(link: Link, source: Socket, messages: Messages, onReset: () => void) {
    this.#link = link;
    this.#source = source;
    this.#messages = messages;
    this.#onReset = onReset;
    link.join(this);
    source.on('data', (bytes: Buffer) => this.#arrive(bytes));
    source.on('end', () => this.#arriveEnd('end'));
  }

  get waitingBytes(): number {
    return this.#waitingBytes;
  }

  /** Sets the destination. Until then, bytes are queued. */
  connect(sink: Socket): void {
    this.#sink = sink;
    sink.on('drain', () => {
      this.#blocked = false;
      this.#pump();
    });
    this.#pump();
  }

  /** Queues a reset behind the pending data, after the source was reset or refused. */
  breakOff(): void {
    this.#arriveEnd('reset');
  }

  linkChanged(): void {
    if (this.#hold?.fault !== this.#link.state.messages) this.#hold = undefined;
    if (this.#link.cut) for (const item of this.#queue) this.#noteStall(item);
    this.#pump();
  }

  close(): void {
    this.#closed = true;
    this.#queue.length = 0;
    this.#waitingBytes = 0;
    clearTimeout(this.#timer);
    this.#link.leave(this);
  }

  #arrive(bytes: Buffer): void {
    if (this.#closed) return;
    const hit = this.#messages.see(this.#link, bytes, this.#hold === undefined);
    if (hit !== undefined && hit.holdMs === undefined) return this.#onReset();
    const item: Item = {
      kind: 'bytes',
      bytes,
      arrivedNs: this.#link.now(),
      luck: this.#link.drawLuck(),
      stalled: false,
      delayed: false,
    };
    if (hit?.holdMs !== undefined)
      this.#hold = { item, untilNs: hit.timeNs + hit.holdMs * NS_PER_MS, fault: this.#link.state.messages };
    this.#queue.push(item);
    this.#waitingBytes += bytes.length;
    if (this.#link.cut) this.#noteStall(item);
    this.#pump();
    if (this.#waitingBytes >= LIMIT_BYTES) this.#source.pause();
  }

  #arriveEnd(kind: 'end' | 'reset'): void {
    if (this.#closed) return;
    this.#queue.push({ kind, arrivedNs: this.#link.now(), luck: this.#link.drawLuck() });
    this.#pump();
  }

  #noteStall(item: Item): void {
    if (item.kind !== 'bytes' || item.stalled) return;
    item.stalled = true;
    this.#link.countStall();
  }

  /** Forwards items in order until one has to wait for the link, its due time or the sink. */
  #pump(): void {
    clearTimeout(this.#timer);
    while (!this.#closed && this.#sink !== undefined && !this.#blocked && !this.#link.cut) {
      const item = this.#queue[0];
      if (item === undefined || this.#isHeld(item)) break;
      const waitNs = this.#link.dueNs(item.arrivedNs, item.luck) - this.#link.now();
      if (waitNs > 0) {
        this.#waitFor(item, waitNs);
        break;
      }
      if (item.kind !== 'bytes') this.#handOnEnd(item.kind, this.#sink);
      else if (!this.#handOn(item, this.#sink)) break;
    }
    if (this.#waitingBytes < LIMIT_BYTES && this.#source.isPaused()) this.#source.resume();
  }

  /** Returns whether an item must wait for the end of its hold, and if so sets the timer. */
  #isHeld(item: Item): boolean {
    if (this.#hold?.item !== item) return false;
    const leftNs = this.#hold.untilNs - this.#link.now();
    if (leftNs > 0) this.#pumpIn(leftNs);
    else this.#hold = undefined;
    return leftNs > 0;
  }

  /** Writes as much of a chunk as the bandwidth allows. Returns whether to continue immediately. */
  #handOn(item: Extract<Item, { kind: 'bytes' }>, sink: Socket): boolean {
    const { bytes: allowed, retryAtNs } = this.#link.reserve(item.bytes.length);
    if (allowed === 0) {
      this.#waitFor(item, retryAtNs - this.#link.now());
      return false;
    }
    const whole = allowed === item.bytes.length;
    const piece = whole ? item.bytes : item.bytes.subarray(0, allowed);
    if (whole) this.#queue.shift();
    else item.bytes = item.bytes.subarray(allowed);
    this.#waitingBytes -= allowed;
    if (sink.writable) {
      this.#link.countDelivery(allowed, whole);
      this.#blocked = !sink.write(piece);
    }
    return true;
  }

  #handOnEnd(kind: 'end' | 'reset', sink: Socket): void {
    this.#queue.shift();
    if (kind === 'end') sink.end();
    else this.#onReset();
  }

  #waitFor(item: Item, waitNs: number): void {
    if (item.kind === 'bytes' && !item.delayed) {
      item.delayed = true;
      this.#link.countDelay();
    }
    this.#pumpIn(waitNs);
  }

  #pumpIn(waitNs: number): void {
    this.#timer = setTimeout(() => this.#pump(), Math.max(1, Math.ceil(waitNs / NS_PER_MS)));
  }
}
