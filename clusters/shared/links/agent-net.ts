import {
  FaultlineError,
  groupBy,
  stretched,
  type AppliedFaults,
  type Clock,
  type LinkFault,
  type LinkName,
  type LinkProbe,
  type LinkStats,
  type MessageHit,
  type Net,
} from '../../../src/internal.js';
import { allOf, Turns } from '../async.js';
import type { Incoming, LINK_REQUESTS, LinkCounts, Peer } from '../helpers/agent-requests.js';
import type { Calls } from '../helpers/requests.js';
import { combineFaults, WHOLE, type LinkState } from './link-state.js';
import { cutsByRoutes, meansOf, messageSupport, type LinkMeans } from './means.js';
import { addressBetween } from './peers.js';
import { takeHitsAt } from './take-hits.js';

/** The number of probe datagrams per link, and the interval between them. */
const PROBE = { count: 20, gapMs: 4 } as const;
/** How long to wait for the last datagram beyond the link's delay, and the maximum wait. */
const PATIENCE_MS = 120;
const MAX_WAIT_MS = 900;

/** The state of each faulty link, by `n1>n2`. */
type States = ReadonlyMap<string, LinkState>;

/** A node's agent and where its peers reach it. */
export interface NetMember extends Peer {
  readonly agent: Calls<typeof LINK_REQUESTS>;
}

/** A member whose agent is set up. */
export interface LinkedMember extends Peer {
  readonly agent: Omit<NetMember['agent'], 'setup' | 'heal'>;
}

/** The links between nodes with their own addresses. Each node's agent has rules for the packets that it receives. */
export class AgentNet implements Net {
  readonly #members: ReadonlyMap<string, LinkedMember>;
  readonly #clock: Clock;
  readonly #means: LinkMeans;
  readonly #faults = new Map<string, readonly LinkFault[]>();
  /** Serializes changes, so that the last one requested wins. */
  readonly #turns = new Turns();
  #sent: States = new Map();
  #probes = 0;

  constructor(members: readonly LinkedMember[], clock: Clock, means: LinkMeans) {
    this.#members = new Map(members.map((member) => [member.name, member]));
    this.#clock = clock;
    this.#means = means;
  }

  async apply(owner: string, faults: readonly LinkFault[]): Promise<AppliedFaults> {
    for (const { from, to } of faults) {
      if (!this.#members.has(from) || !this.#members.has(to) || from === to)
        throw new FaultlineError('no-such-link', `there is no link from "${from}" to "${to}"`);
    }
    const hitsMessages = messageSupport(this.#means);
    if (hitsMessages !== true && faults.some(({ messages }) => messages !== undefined))
      throw new FaultlineError('no-packet-faults', `single messages cannot be cut or held: ${hitsMessages.why}`);
    return this.#turns.take(async () => {
      if (faults.length === 0) this.#faults.delete(owner);
      else this.#faults.set(owner, faults);
      return this.#send(faults);
    });
  }

  async clear(owner: string): Promise<void> {
    await this.apply(owner, []);
  }

  async heal(): Promise<void> {
    await this.#turns.take(async () => {
      this.#faults.clear();
      await this.#send([]);
    });
  }

  async stats(): Promise<readonly LinkStats[]> {
    const states = this.#states();
    const all = (
      await Promise.all(
        [...this.#members.values()].map(async ({ name, agent }) =>
          (await agent.stats()).map((counts) => ({ to: name, ...counts })),
        ),
      )
    ).flat();
    const sent = new Map(all.map(({ from: peer, to: sender, outgoing }) => [`${sender}>${peer}`, outgoing]));
    return all.map(({ from, to, ...received }) => {
      const total = (counter: keyof LinkCounts['outgoing']): number =>
        Math.max(0, received[counter] + (sent.get(`${from}>${to}`)?.[counter] ?? 0));
      return {
        from,
        to,
        cut: states.get(`${from}>${to}`)?.drop !== undefined,
        deliveredBytes: total('deliveredBytes'),
        deliveredChunks: total('deliveredPackets'),
        heldBytes: received.heldBytes,
        stalledChunks: total('stalledPackets'),
        resets: received.resets,
        delayedChunks: total('delayedPackets'),
        disturbedChunks: total('disturbedPackets'),
      };
    });
  }

  async probe(links: readonly LinkName[] = this.#allLinks()): Promise<readonly LinkProbe[]> {
    const nonce = `${++this.#probes}`;
    const states = this.#states();
    const patience = Math.max(0, ...links.map(({ from, to }) => patienceMs(states.get(`${from}>${to}`) ?? WHOLE)));
    const senders = [...this.#members.values()].flatMap((member) => {
      const to = links.filter(({ from }) => from === member.name).flatMap((link) => this.#members.get(link.to) ?? []);
      const targets = to.map((peer) => ({ name: peer.name, address: addressBetween(member, peer) ?? peer.address }));
      return to.length === 0 ? [] : [{ member, to: targets }];
    });
    await Promise.all(senders.map(({ member, to }) => member.agent.probeSend({ to, nonce, ...PROBE })));
    // A faulty link may still deliver a duplicate after the last datagram.
    if (links.every(({ from, to }) => !states.has(`${from}>${to}`))) {
      const early = await this.#arrivals(links, nonce);
      if (early.every(({ sent, received }) => received === sent)) return early;
    }
    await this.#clock.sleep(patience);
    return this.#arrivals(links, nonce);
  }

  /** What has arrived of a probe so far. */
  async #arrivals(links: readonly LinkName[], nonce: string): Promise<readonly LinkProbe[]> {
    const receivers = [...new Set(links.map(({ to }) => to))].flatMap((name) => this.#members.get(name) ?? []);
    const results = new Map(
      (
        await Promise.all(
          receivers.map(async ({ name, agent }) =>
            (await agent.probeResult({ nonce })).map((result) => [`${result.from}>${name}`, result] as const),
          ),
        )
      ).flat(),
    );
    return links.map(({ from, to }) => {
      const {
        received = 0,
        duplicates = 0,
        reordered = 0,
        meanMs = null,
        maxMs = null,
      } = results.get(`${from}>${to}`) ?? {};
      return { from, to, sent: PROBE.count, received, duplicates, reordered, meanMs, maxMs };
    });
  }

  faulty(): boolean {
    return this.#faults.size > 0;
  }

  async takeHits(): Promise<readonly MessageHit[]> {
    const all = await allOf([...this.#members.values()].map(({ name, agent }) => takeHitsAt(name, agent, this.#clock)));
    return all.flat().sort((a, b) => a.timeNs - b.timeNs);
  }

  /**
   * Sends every agent the complete state of its links. If held links change places, those that close go first.
   * Otherwise the answer to a released packet could slip through a link that is about to close.
   */
  async #send(faults: readonly LinkFault[]): Promise<AppliedFaults> {
    const states = this.#states();
    const fromNs = this.#clock.now();
    const members = [...this.#members.values()];
    const opening = cutOnlyIn(this.#sent, states);
    const closing = cutOnlyIn(states, this.#sent);
    this.#sent = states;
    const hasPhases = opening.size > 0 && [...opening.values(), ...closing.values()].some(({ hold }) => hold);
    const receives = (links: States, to: string): boolean => members.some(({ name }) => links.has(`${name}>${to}`));
    const first = hasPhases ? members.filter(({ name }) => receives(closing, name)) : [];
    const stillClosed = new Map([...states, ...opening]);
    await allOf(first.map((member) => this.#brief(member, stillClosed, states)));
    const second = members.filter((member) => !first.includes(member) || receives(opening, member.name));
    await allOf(second.map((member) => this.#brief(member, states, states)));
    if (cutsByRoutes(this.#means)) await allOf(members.map(({ agent }) => agent.confirmLinks()));
    const added = faults.map((fault) => combineFaults([fault]));
    return { by: meansOf(this.#means, added), interval: [fromNs, this.#clock.now()] };
  }

  #brief({ name, agent }: LinkedMember, incoming: States, outgoing: States): Promise<void> {
    const peers = [...this.#members.keys()].filter((other) => other !== name);
    return agent.applyLinks({
      incoming: peers.map((from) => ({ from, ...wire(incoming.get(`${from}>${name}`) ?? WHOLE) })),
      outgoing: peers.map((to) => ({ to, ...wire(outgoing.get(`${name}>${to}`) ?? WHOLE) })),
    });
  }

  /** The combined state of each faulty link. */
  #states(): States {
    const byLink = groupBy([...this.#faults.values()].flat(), ({ from, to }) => `${from}>${to}`);
    return new Map([...byLink].map(([key, faults]) => [key, combineFaults(faults)]));
  }

  #allLinks(): readonly LinkName[] {
    const names = [...this.#members.keys()];
    return names.flatMap((from) => names.flatMap((to) => (from === to ? [] : [{ from, to }])));
  }
}

function cutOnlyIn(one: States, other: States): States {
  return new Map([...one].filter(([link, { drop }]) => drop !== undefined && other.get(link)?.drop === undefined));
}

function patienceMs({ delayMs, jitterMs, reorderRate, bytesPerSecond }: LinkState): number {
  // Reordered packets are held a little longer, and a throttled link has a queue.
  return Math.min(
    stretched(MAX_WAIT_MS),
    delayMs +
      jitterMs +
      (reorderRate > 0 ? 100 : 0) +
      (bytesPerSecond === Infinity ? 0 : MAX_WAIT_MS) +
      stretched(PATIENCE_MS),
  );
}

/** JSON cannot represent Infinity or undefined. */
function wire({ drop, bytesPerSecond, messages, ...rest }: LinkState): Omit<Incoming, 'from'> {
  return {
    ...rest,
    ...(drop === undefined ? {} : { drop }),
    ...(bytesPerSecond === Infinity ? {} : { bytesPerSecond }),
    ...(messages && { messages: { ...messages, most: Math.min(messages.most, Number.MAX_SAFE_INTEGER) } }),
  };
}

/**
 * The links between hosts with separate clocks. Transit times are only meaningful relative to a baseline measured
 * before any fault. NTP normally slews these clocks, so they drift by less than a millisecond during a run.
 */
export class CalibratedNet extends AgentNet {
  readonly #usualMs = new Map<string, number>();

  /** Measures each healthy link's baseline as the fastest of a few probes. */
  async calibrate(rounds = 2): Promise<void> {
    for (let i = 0; i < rounds; i++) {
      for (const { from, to, meanMs } of await super.probe()) {
        if (meanMs !== null)
          this.#usualMs.set(`${from}>${to}`, Math.min(meanMs, this.#usualMs.get(`${from}>${to}`) ?? Infinity));
      }
    }
  }

  /** Forgets the baselines of a node that has moved to another host. */
  forget(node: string): void {
    for (const link of this.#usualMs.keys()) if (link.split('>').includes(node)) this.#usualMs.delete(link);
  }

  override async probe(links?: readonly LinkName[]): Promise<readonly LinkProbe[]> {
    return (await super.probe(links)).map((probe) => {
      const usual = this.#usualMs.get(`${probe.from}>${probe.to}`) ?? 0;
      const beyond = (ms: number | null): number | null =>
        ms === null ? null : Math.max(0, Math.round((ms - usual) * 100) / 100);
      return { ...probe, meanMs: beyond(probe.meanMs), maxMs: beyond(probe.maxMs) };
    });
  }
}
