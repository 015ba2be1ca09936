import type { Socket } from 'node:net';
import {
  FaultlineError,
  Random,
  type Alias,
  type AppliedFaults,
  type Clock,
  type Endpoint,
  type LinkFault,
  type LinkName,
  type LinkProbe,
  type LinkStats,
  type MessageHit,
  type Net,
} from '../../../src/internal.js';
import { takeAllHits } from '../../shared/links/message-hits.js';
import { addressIn, RESERVED, unusedRange } from '../../shared/links/subnet.js';
import { LinkProber } from './probe.js';
import { Gate } from './gate.js';
import { Link } from './link.js';
import { Relay } from './relay.js';
import { Socks } from './socks.js';

/** The loopback address that everything listens on. */
export const LOOPBACK = '127.0.0.1';

/**
 * The links between local nodes: a relay for every directed pair and peer port, and the state of every directed link.
 */
export class LocalNet implements Net, AsyncDisposable {
  readonly #links = new Map<string, Link>();
  /** Probe traffic uses twin links with the same state, so that it is not counted in the statistics. */
  readonly #twins = new Map<string, Link>();
  readonly #prober: LinkProber;
  readonly #relays = new Map<string, Relay>();
  /** Relays by source node and target address. */
  readonly #places = new Map<string, Relay>();
  readonly #proxies = new Map<string, Socks>();
  readonly #gates = new Map<string, Gate>();
  readonly #clock: Clock;
  /** The alias address of each node. Empty if this machine has a route to every reserved range. */
  readonly aliasHosts: ReadonlyMap<string, string>;

  constructor(nodes: readonly string[], clock: Clock, random: Random) {
    const range = unusedRange();
    this.aliasHosts = new Map(range === undefined ? [] : nodes.map((node, i) => [node, addressIn(range, i + 1)]));
    this.#clock = clock;
    for (const from of nodes) {
      for (const to of nodes) {
        if (from === to) continue;
        this.#links.set(linkKey(from, to), new Link(from, to, clock, random.fork(linkKey(from, to))));
        this.#twins.set(linkKey(from, to), new Link(from, to, clock, random.fork(`probe of ${linkKey(from, to)}`)));
      }
    }
    this.#prober = new LinkProber(this.#twins, clock);
  }

  /** Opens the relay from a node to a peer's port at `target`. It listens on `ownPort`, or on a free one. */
  async open(from: string, to: string, port: string, target: Endpoint, ownPort?: number): Promise<void> {
    const links = { forth: this.#link(from, to), back: this.#link(to, from) };
    const relay = await Relay.open(links, target, LOOPBACK, ownPort);
    this.#relays.set(relayKey(from, to, port), relay);
    this.#places.set(relayKey(from, this.aliasHosts.get(to) ?? to, target.port), relay);
  }

  /** Opens a node's SOCKS proxy, which leads to all relays from that node. */
  async openAlias(from: string): Promise<void> {
    this.#proxies.set(from, await Socks.open((to, port) => this.#places.get(relayKey(from, to, port)), LOOPBACK));
  }

  /**
   * Returns the node's alias address and its proxy to the other aliases. Throws FaultlineError `no-such-way`, or
   * `no-alias` if no unused address is available.
   */
  alias(node: string): Alias {
    const proxy = this.#proxies.get(node);
    if (proxy === undefined) throw new FaultlineError('no-such-way', `there is no proxy for ${node}`);
    const host = this.aliasHosts.get(node);
    if (host !== undefined) return { host, proxy: proxy.endpoint };
    const why = `this machine has a network or route in every reserved range (${RESERVED.join(', ')})`;
    const hint = 'List them with ip route and remove one that you do not need, or use --cluster docker.';
    const message = `${node} needs an unused alias address, but ${why}`;
    throw new FaultlineError('no-alias', message, { kind: 'usage', hint });
  }

  /** The endpoint that `from` connects to in order to reach `to`. Throws FaultlineError `no-such-way`. */
  way(from: string, to: string, port: string): Endpoint {
    const relay = this.#relays.get(relayKey(from, to, port));
    if (relay === undefined)
      throw new FaultlineError('no-such-way', `there is no route from ${from} to port "${port}" of ${to}`, {
        hint: "Declare the ports that nodes use among themselves in the system's peerPorts.",
      });
    return relay.endpoint;
  }

  /**
   * Opens a single address through which all nodes reach the port at `target`. `dialler` identifies the node behind a
   * connection. The relays to that port must be open already.
   */
  async openToAll(
    to: string,
    port: string,
    target: Endpoint,
    dialler: (socket: Socket) => Promise<string | undefined>,
  ): Promise<void> {
    // No fault affects a node's connections to itself.
    const within = new Link(to, to, this.#clock, Random.fromSeed(to));
    this.#relays.set(relayKey(to, to, port), Relay.inner({ forth: within, back: within }, target));
    this.#gates.set(
      relayKey('', to, port),
      await Gate.open(LOOPBACK, async (socket) => this.#relays.get(relayKey((await dialler(socket)) ?? '', to, port))),
    );
  }

  /** The shared endpoint through which all nodes reach `to`. Throws FaultlineError `no-such-way`. */
  wayForAll(to: string, port: string): Endpoint {
    const gate = this.#gates.get(relayKey('', to, port));
    if (gate !== undefined) return gate.endpoint;
    throw new FaultlineError('no-such-way', `there is no address at which all nodes reach port "${port}" of ${to}`, {
      hint:
        "Declare the ports that nodes use among themselves in the system's peerPorts. " +
        'Shared addresses require Linux. On other platforms, use --cluster docker.',
    });
  }

  /** Throws FaultlineError `no-such-link` before changing anything. */
  async apply(owner: string, faults: readonly LinkFault[]): Promise<AppliedFaults> {
    const byLink = new Map<string, LinkFault[]>();
    for (const fault of faults) {
      if (fault.lossRate !== undefined || fault.duplicateRate !== undefined || fault.reorderRate !== undefined)
        throw new FaultlineError(
          'unsupported',
          'links of the local cluster carry byte streams, so they cannot lose, duplicate or reorder packets',
        );
      const key = linkKey(this.#link(fault.from, fault.to));
      byLink.set(key, [...(byLink.get(key) ?? []), fault]);
    }
    const from = this.#clock.now();
    this.#change((link) => {
      const ofLink = byLink.get(linkKey(link)) ?? [];
      const isTwin = this.#twins.get(linkKey(link)) === link;
      return link.setFaults(owner, isTwin ? ofLink.map(sparingMessages) : ofLink);
    });
    return { by: 'relay', interval: [from, this.#clock.now()] };
  }

  async clear(owner: string): Promise<void> {
    await this.apply(owner, []);
  }

  async heal(): Promise<void> {
    this.#change((link) => link.clearFaults());
  }

  async stats(): Promise<readonly LinkStats[]> {
    return this.counters();
  }

  /** The synchronous form of `stats`. */
  counters(): readonly LinkStats[] {
    return [...this.#links.values()].map((link) => link.stats());
  }

  async probe(links?: readonly LinkName[]): Promise<readonly LinkProbe[]> {
    return this.#prober.probe(links ?? [...this.#links.values()]);
  }

  faulty(): boolean {
    return [...this.#links.values()].some((link) => link.faulty);
  }

  async takeHits(): Promise<readonly MessageHit[]> {
    return takeAllHits([...this.#links.values()].map(({ hits }) => hits));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([
      ...[...this.#gates.values(), ...this.#relays.values(), ...this.#proxies.values()].map((way) => way.close()),
      this.#prober[Symbol.asyncDispose](),
    ]);
    this.#gates.clear();
    this.#relays.clear();
    this.#places.clear();
    this.#proxies.clear();
  }

  /** Updates all links before moving any bytes, so that nothing slips through a half-applied partition. */
  #change(set: (link: Link) => boolean): void {
    const changed = [...this.#links.values(), ...this.#twins.values()].filter(set);
    for (const link of changed) link.settle();
  }

  #link(from: string, to: string): Link {
    const link = this.#links.get(linkKey(from, to));
    if (link === undefined) throw new FaultlineError('no-such-link', `there is no link from "${from}" to "${to}"`);
    return link;
  }
}

/** A probe that is hit by chance would make another fault seem to be still in force. */
function sparingMessages({ messages: _messages, ...fault }: LinkFault): LinkFault {
  return fault;
}

function linkKey(from: string | LinkName, to?: string): string {
  return typeof from === 'string' ? `${from}>${to}` : `${from.from}>${from.to}`;
}

function relayKey(from: string, to: string, port: string | number): string {
  return `${from}>${to}:${port}`;
}
