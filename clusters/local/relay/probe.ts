import { connect, createServer, type Server, type Socket } from 'node:net';
import { NS_PER_MS, waitUntil, type Clock, type LinkName, type LinkProbe } from '../../../src/internal.js';
import type { Link } from './link.js';
import { endpointOf, listen, stopListening } from './listener.js';
import { Relay } from './relay.js';

/** The number of messages per link, and the interval between them. */
const MESSAGES = 6;
const GAP_MS = 5;
/** How long to wait for the last message beyond the link's delay, and the maximum wait. */
const PATIENCE_MS = 150;
const MAX_WAIT_MS = 900;

const LOOPBACK = '127.0.0.1';

/** The messages that one probe received, with their transit times in nanoseconds. */
type Arrivals = { readonly sequence: number; readonly onWayNs: number }[];

/**
 * The way of the probes across one link. Each link has its own listener, because Node.js accepts only one connection
 * per listener in a turn of the event loop. In a busy process, the probes would time out in a shared listener's queue.
 */
interface Way {
  readonly relay: Relay;
  readonly listener: Server;
}

/**
 * Probes links by sending messages through real sockets and relays to its own listeners. TCP neither duplicates nor
 * reorders, so either would indicate a bug in the relay.
 */
export class LinkProber implements AsyncDisposable {
  readonly #links: ReadonlyMap<string, Link>;
  readonly #clock: Clock;
  readonly #ways = new Map<string, Promise<Way>>();
  readonly #arrivals = new Map<string, Arrivals>();
  readonly #sockets = new Set<Socket>();
  #number = 0;

  constructor(links: ReadonlyMap<string, Link>, clock: Clock) {
    this.#links = links;
    this.#clock = clock;
  }

  async probe(links: readonly LinkName[]): Promise<readonly LinkProbe[]> {
    return Promise.all(links.map((link) => this.#probeOne(link)));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const socket of this.#sockets) socket.destroy();
    await Promise.all([...this.#ways.values()].map(async (way) => close(await way)));
  }

  async #probeOne({ from, to }: LinkName): Promise<LinkProbe> {
    const { relay } = await this.#way(from, to);
    const id = `${++this.#number}`;
    const arrivals: Arrivals = [];
    this.#arrivals.set(id, arrivals);
    const socket = this.#keep(connect({ ...relay.endpoint, noDelay: true }));
    for (let sequence = 0; sequence < MESSAGES; sequence++) {
      if (sequence > 0) await this.#clock.sleep(GAP_MS);
      if (socket.writable) socket.write(`${id} ${sequence} ${this.#clock.now()}\n`);
    }
    const { delayMs = 0, jitterMs = 0 } = this.#links.get(`${from}>${to}`)?.state ?? {};
    await waitUntil('the probe', () => arrivals.length >= MESSAGES || socket.destroyed, {
      clock: this.#clock,
      timeoutMs: Math.min(MAX_WAIT_MS, delayMs + jitterMs + PATIENCE_MS),
      intervalMs: 2,
    }).catch(() => undefined);
    this.#arrivals.delete(id);
    socket.destroy();
    return { from, to, sent: MESSAGES, ...tallied(arrivals) };
  }

  #way(from: string, to: string): Promise<Way> {
    const key = `${from}>${to}`;
    const forth = this.#links.get(key);
    const back = this.#links.get(`${to}>${from}`);
    if (forth === undefined || back === undefined) throw new RangeError(`no link ${key}`);
    const way = this.#ways.get(key) ?? this.#open(forth, back);
    this.#ways.set(key, way);
    return way;
  }

  async #open(forth: Link, back: Link): Promise<Way> {
    const listener = createServer((socket) => this.#receive(this.#keep(socket)));
    await listen(listener, LOOPBACK, `the probes from ${forth.from} to ${forth.to}`);
    try {
      return { relay: await Relay.open({ forth, back }, endpointOf(listener, 'relay'), LOOPBACK), listener };
    } catch (error) {
      await stopListening(listener);
      throw error;
    }
  }

  #receive(socket: Socket): void {
    let text = '';
    socket.setEncoding('utf8').on('data', (chunk: string) => {
      const lines = (text + chunk).split('\n');
      text = lines.pop() ?? '';
      for (const line of lines) {
        const [id = '', sequence, sentNs] = line.split(' ');
        this.#arrivals.get(id)?.push({ sequence: Number(sequence), onWayNs: this.#clock.now() - Number(sentNs) });
      }
    });
  }

  #keep(socket: Socket): Socket {
    this.#sockets.add(socket);
    return socket.on('error', () => undefined).on('close', () => this.#sockets.delete(socket));
  }
}

async function close({ relay, listener }: Way): Promise<void> {
  await relay.close();
  await stopListening(listener);
}

/** The counts of a probe. */
function tallied(arrivals: Arrivals): Pick<LinkProbe, 'received' | 'duplicates' | 'reordered' | 'meanMs' | 'maxMs'> {
  const received = new Set(arrivals.map(({ sequence }) => sequence)).size;
  const reordered = arrivals.filter(({ sequence }, i) =>
    arrivals.slice(0, i).some((earlier) => earlier.sequence > sequence),
  ).length;
  const times = arrivals.map(({ onWayNs }) => onWayNs / NS_PER_MS);
  const round = (ms: number): number => Math.round(ms * 100) / 100;
  return {
    received,
    duplicates: arrivals.length - received,
    reordered,
    meanMs: times.length === 0 ? null : round(times.reduce((sum, ms) => sum + ms, 0) / times.length),
    maxMs: times.length === 0 ? null : round(Math.max(...times)),
  };
}
