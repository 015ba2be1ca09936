import { connect, type Socket } from 'node:net';
import type { Endpoint } from '../../../src/internal.js';
import type { Log } from '../log.js';
import { encodeFrame, PROTOCOL_VERSION } from './frames.js';

/** The minimum and maximum reconnection backoff, in milliseconds. */
const RETRY_MS = [20, 200] as const;
/**
 * After `lostMs` without a stable connection, a peer is dialed only every `retryMs`. It may have left the cluster for
 * good, but the link is kept: a member that is down looks the same, only the core knows the membership, and a removed
 * node needs a reply to learn of its removal.
 */
const PATIENCE = { lostMs: 60_000, retryMs: 5000 } as const;
/** A connection counts as stable after this long. */
const STEADY_MS = 1000;
/** Maximum bytes queued per peer. Beyond this, the oldest messages are dropped, which Paxos tolerates. */
const QUEUE_BYTES = 16 * 1024 * 1024;
/** A connection is closed if pending data makes no progress for this long. */
const STALLED_MS = 2000;

/** The outgoing connection to one peer. Messages stay in order for as long as a connection lasts. */
export class PeerLink {
  readonly #hello: Buffer;
  readonly #address: Endpoint;
  readonly #log: Log;
  readonly #name: string;
  #socket: Socket | undefined;
  #ready = false;
  #queue: Buffer[] = [];
  #queued = 0;
  #retryMs: number = RETRY_MS[0];
  #timer: NodeJS.Timeout | undefined;
  #lastProgress = 0;
  #connectedMs = 0;
  /** When the link last had a stable connection, or when it was created. */
  #goodMs = performance.now();
  readonly #patience: Readonly<Record<keyof typeof PATIENCE, number>>;
  #closed = false;
  dropped = 0;

  constructor(
    self: { readonly cluster: string; readonly genesis: string; readonly self: number },
    peer: number,
    address: Endpoint,
    log: Log,
    patience: Readonly<Record<keyof typeof PATIENCE, number>> = PATIENCE,
  ) {
    this.#hello = encodeFrame(
      JSON.stringify({
        type: 'hello',
        version: PROTOCOL_VERSION,
        cluster: self.cluster,
        genesis: self.genesis,
        from: self.self,
        to: peer,
      }),
    );
    this.#address = address;
    this.#name = String(peer);
    this.#log = log;
    this.#patience = patience;
    this.#connect();
  }

  send(message: unknown): void {
    const frame = encodeFrame(JSON.stringify(message));
    this.#queue.push(frame);
    this.#queued += frame.length;
    while (this.#queued > QUEUE_BYTES && this.#queue.length > 1) {
      this.#queued -= this.#queue.shift()?.length ?? 0;
      this.dropped++;
    }
  }

  /** Writes all queued messages at once. `now` is the monotonic clock, in milliseconds. */
  flush(now: number): void {
    const socket = this.#socket;
    if (socket === undefined || !this.#ready || this.#queue.length === 0) return;
    if (socket.writableLength === 0) this.#lastProgress = now;
    else if (socket.writableNeedDrain) {
      // The peer or the link is stalled. Keep messages in the queue, where old ones can still be dropped.
      if (now - this.#lastProgress > STALLED_MS) socket.destroy();
      return;
    }
    const bytes = this.#queue.length === 1 ? (this.#queue[0] as Buffer) : Buffer.concat(this.#queue);
    this.#queue = [];
    this.#queued = 0;
    socket.write(bytes);
  }

  /** Reconnects immediately, because an incoming connection shows that the peer is up. */
  wake(): void {
    if (this.#timer === undefined || this.#closed) return;
    clearTimeout(this.#timer);
    this.#retryMs = RETRY_MS[0];
    this.#goodMs = performance.now();
    this.#connect();
  }

  close(): void {
    this.#closed = true;
    clearTimeout(this.#timer);
    this.#socket?.destroy();
  }

  #connect(): void {
    this.#timer = undefined;
    const socket = connect({
      host: this.#address.host,
      port: this.#address.port,
      noDelay: true,
      keepAlive: true,
      keepAliveInitialDelay: 1000,
    });
    this.#socket = socket;
    this.#ready = false;
    socket.on('connect', () => {
      this.#ready = true;
      this.#connectedMs = performance.now();
      socket.write(this.#hello);
    });
    // The peer sends nothing on this connection, but reading detects when it closes.
    socket.resume();
    socket.on('error', (error) =>
      this.#log.debug('peer connection failed', { peer: this.#name, error: error.message }),
    );
    socket.on('close', () => this.#reconnect());
  }

  #reconnect(): void {
    // Reset the backoff only after a stable connection.
    const now = performance.now();
    if (this.#ready && now - this.#connectedMs > STEADY_MS) {
      this.#retryMs = RETRY_MS[0];
      this.#goodMs = now;
    }
    this.#ready = false;
    if (this.#closed) return;
    // Messages queued for the broken connection would be stale on the next one.
    this.#queue = [];
    this.#queued = 0;
    this.#timer = setTimeout(() => this.#connect(), this.#retryMs);
    const lost = now - this.#goodMs > this.#patience.lostMs;
    this.#retryMs = lost ? this.#patience.retryMs : Math.min(RETRY_MS[1], this.#retryMs * 2);
  }
}
