/** The links between nodes whose network namespaces, and with them their agents, can be replaced during a run. */
import type { Clock, LinkName, LinkProbe } from '../../../src/internal.js';
import { Turns } from '../async.js';
import type { AgentClient, AgentHit, Incoming, LinkCounts, Outgoing, Peer } from '../helpers/agent-requests.js';
import { CalibratedNet, type LinkedMember } from './agent-net.js';
import type { LinkMeans } from './means.js';
import { addressBetween } from './peers.js';

export interface VisitingAgent {
  readonly client: AgentClient;
  remove(): Promise<void>;
}

/** A node's end of its links, whose faults and counters outlive its agents. */
export class Member implements LinkedMember {
  /** The agent, and the start of the node that it belongs to. Without one, the node is away. */
  visit: (VisitingAgent & { readonly since: string }) | undefined;
  address = '';
  peers: Peer[] = [];
  /** See `applyLinks`. */
  onlyFrom: string[] | undefined;
  /** Serializes starting the node and replacing its agent. */
  readonly turns = new Turns();
  #links: { incoming: Incoming[]; outgoing: Outgoing[] } = { incoming: [], outgoing: [] };
  #earlier: Promise<readonly LinkCounts[]> = Promise.resolve([]);
  /** The last totals, which remain if an agent is gone before it can be asked again. */
  #latest: readonly LinkCounts[] = [];
  /** The hits that earlier agents left behind, and how far their clock is ahead of `performance.now()`. */
  readonly #leftHits: AgentHit[] = [];
  #aheadMs = 0;

  constructor(readonly name: string) {}

  /** The peers to or from which a link is cut. */
  get cutPeers(): readonly Peer[] {
    const { incoming, outgoing } = this.#links;
    const cut = [...incoming, ...outgoing].flatMap((link) => (link.drop ? ['to' in link ? link.to : link.from] : []));
    return this.peers.filter(({ name }) => cut.includes(name));
  }

  readonly agent: LinkedMember['agent'] = {
    applyLinks: async ({ incoming, outgoing }) => {
      this.#links = { incoming, outgoing };
      // If both ends are starting, the cut holds only once an agent has arrived.
      if (this.visit === undefined && this.cutPeers.some(({ away }) => away !== undefined)) await this.turns.idle();
      await this.send();
    },
    confirmLinks: async () => undefined,
    stats: async () => {
      const earlier = this.#earlier;
      const counts = await this.#ask((client) => client.stats());
      if (counts === undefined) return this.#earlier;
      this.#latest = addCounts(await earlier, counts);
      return this.#latest;
    },
    takeHits: async () => {
      const answer = await this.#ask((client) => client.takeHits());
      await this.#earlier;
      const hits = [...this.#leftHits.splice(0), ...(answer?.hits ?? [])];
      return { nowMs: answer?.nowMs ?? performance.now() + this.#aheadMs, hits };
    },
    probeSend: (question) => this.#ask((client) => client.probeSend(question)),
    probeResult: async (question) => (await this.#ask((client) => client.probeResult(question))) ?? [],
  };

  async send(): Promise<void> {
    await this.#ask((client) => this.brief(client));
  }

  brief(client: AgentClient): Promise<void> {
    return client.applyLinks({ ...this.#links, peers: this.peers, onlyFrom: this.onlyFrom });
  }

  /** Marks the node as away at once. Then saves the counters and hits of its agent and removes it. */
  async leave(): Promise<void> {
    const { visit } = this;
    const earlier = this.#earlier;
    if (visit === undefined) return;
    this.visit = undefined;
    const counted = this.#saveHits(visit.client).then(() => visit.client.stats());
    const totals = counted.then(
      async (counts) => addCounts(await earlier, counts),
      () => this.#latest,
    );
    this.#earlier = totals.then((links) => links.map((link) => ({ ...link, heldBytes: 0 })));
    this.#latest = await this.#earlier;
    await visit.remove();
  }

  async #saveHits(client: AgentClient): Promise<void> {
    const { nowMs, hits } = await client.takeHits();
    this.#aheadMs = nowMs - performance.now();
    this.#leftHits.push(...hits);
  }

  /** Returns undefined if the node is away, or leaves before it answers. */
  async #ask<T>(question: (client: AgentClient) => Promise<T>): Promise<T | undefined> {
    const { visit } = this;
    if (visit === undefined) return undefined;
    return question(visit.client).catch((error: unknown) => {
      if (this.visit === visit) throw error;
      return undefined;
    });
  }
}

export class VisitedNet<M extends Member> extends CalibratedNet {
  constructor(
    protected readonly members: readonly M[],
    clock: Clock,
    means: LinkMeans,
  ) {
    super(members, clock, means);
  }

  /** Omits the links about which nothing can be known: a node is down, or the two share no network. */
  override async probe(links?: readonly LinkName[]): Promise<readonly LinkProbe[]> {
    const visits = this.members.map(({ visit }) => visit);
    const present = (name: string): Member | undefined =>
      this.members.find(
        (member, i) => member.name === name && member.visit !== undefined && member.visit === visits[i],
      );
    const isKnown = (link: LinkName): boolean => {
      const from = present(link.from);
      const to = present(link.to);
      return from !== undefined && to !== undefined && from !== to && addressBetween(from, to) !== undefined;
    };
    const all = this.members.flatMap((from) => this.members.map((to) => ({ from: from.name, to: to.name })));
    return (await super.probe((links ?? all).filter(isKnown))).filter(isKnown);
  }
}

/** Adds the counters of a node's earlier agents to those of a later one. */
function addCounts(earlier: readonly LinkCounts[], later: readonly LinkCounts[]): readonly LinkCounts[] {
  return later.map((counts) => {
    const old = earlier.find(({ from }) => from === counts.from);
    if (old === undefined) return counts;
    const outgoing = addEnds(old.outgoing, counts.outgoing);
    return { ...counts, ...addEnds(old, counts), resets: old.resets + counts.resets, outgoing };
  });
}

function addEnds(a: LinkCounts['outgoing'], b: LinkCounts['outgoing']): LinkCounts['outgoing'] {
  return {
    deliveredPackets: a.deliveredPackets + b.deliveredPackets,
    deliveredBytes: a.deliveredBytes + b.deliveredBytes,
    stalledPackets: a.stalledPackets + b.stalledPackets,
    delayedPackets: a.delayedPackets + b.delayedPackets,
    disturbedPackets: a.disturbedPackets + b.disturbedPackets,
  };
}
