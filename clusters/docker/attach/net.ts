import type { Clock, LinkName, LinkProbe } from '../../../src/index.js';
import { allOf, Turns } from '../../shared/async.js';
import {
  packetTrialSchema,
  type AgentClient,
  type AgentHit,
  type Incoming,
  type LinkCounts,
  type LinkSetup,
  type Outgoing,
  type Peer,
} from '../../shared/helpers/agent-requests.js';
import { AgentNet, type LinkedMember } from '../../shared/links/agent-net.js';
import type { LinkMeans } from '../../shared/links/means.js';
import { addressBetween } from '../../shared/links/peers.js';
import { withDeadline } from '../deadline.js';
import { inspect, networksOf, upSince, type Inspected } from '../inspect.js';
import type { Target } from './project.js';
import { addCounts, startAgent, type AgentSite, type VisitingAgent } from './visiting-agent.js';

/** A node's end of its links, whose faults and counters outlive its agents. */
class Member implements LinkedMember {
  /** The agent, and the start of the container that it belongs to. Without one, the node is away. */
  visit: (VisitingAgent & { readonly since: string }) | undefined;
  interfaces: NonNullable<Peer['interfaces']>;
  peers: Peer[] = [];
  /** Serializes starting the container and replacing its agent. */
  readonly turns = new Turns();
  #links: { incoming: Incoming[]; outgoing: Outgoing[] } = { incoming: [], outgoing: [] };
  #earlier: Promise<readonly LinkCounts[]> = Promise.resolve([]);
  /** The hits that earlier agents left behind, and how far the engine's clock is ahead of `performance.now()`. */
  readonly #leftHits: AgentHit[] = [];
  #aheadMs = 0;

  constructor(
    readonly name: string,
    readonly found: Inspected,
  ) {
    this.interfaces = networksOf(found);
  }

  get address(): string {
    return this.interfaces[0]?.address ?? '';
  }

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
      return counts === undefined ? this.#earlier : addCounts(await earlier, counts);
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
    return client.applyLinks({ ...this.#links, peers: this.peers });
  }

  /** Marks the node as away at once. Then saves the counters and hits of its agent and removes it. */
  async leave(): Promise<void> {
    const { visit } = this;
    const earlier = this.#earlier;
    if (visit === undefined) return;
    this.visit = undefined;
    const counted = this.#saveHits(visit.client).then(() => visit.client.stats());
    this.#earlier = counted.then(
      async (counts) => addCounts(await earlier, counts).map((link) => ({ ...link, heldBytes: 0 })),
      () => earlier,
    );
    await this.#earlier;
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

/**
 * The links between containers that get a new network namespace, and perhaps new addresses, with every start. From a
 * node's end until its next agent is ready, its peers enforce its cuts in both directions, for every address that it
 * could get. A cut between two nodes that crash together is therefore open for a moment.
 */
export class AttachedNet extends AgentNet {
  readonly #site: AgentSite;
  readonly #members: readonly Member[];
  readonly #setup: Pick<LinkSetup, 'peerPorts' | 'packets'>;
  readonly #announcements = new Turns();
  readonly #loneStarts = new Turns();
  #isClosed = false;

  constructor(site: AgentSite, targets: readonly Target[], clock: Clock, means: LinkMeans) {
    const members = targets.map(({ info }, i) => new Member(`n${i + 1}`, info));
    super(members, clock, means);
    this.#site = site;
    this.#members = members;
    // Many databases replicate through the port of their clients.
    const peerPorts = [...new Set(targets.flatMap((target) => [target.port, ...target.peerPorts]))];
    this.#setup = { peerPorts, packets: packetTrialSchema.parse(means.packets) };
  }

  /** Omits the links about which nothing can be known: a node is down, or the two share no network. */
  override async probe(links?: readonly LinkName[]): Promise<readonly LinkProbe[]> {
    const visits = this.#members.map(({ visit }) => visit);
    const present = (name: string): Member | undefined =>
      this.#members.find(
        (member, i) => member.name === name && member.visit !== undefined && member.visit === visits[i],
      );
    const isKnown = (link: LinkName): boolean => {
      const from = present(link.from);
      const to = present(link.to);
      return from !== undefined && to !== undefined && from !== to && addressBetween(from, to) !== undefined;
    };
    const all = this.#members.flatMap((from) => this.#members.map((to) => ({ from: from.name, to: to.name })));
    return (await super.probe((links ?? all).filter(isKnown))).filter(isKnown);
  }

  /** Starts a node with `start`, such that its cuts hold from its first packet on. */
  async admit(index: number, start: () => Promise<void>): Promise<void> {
    const member = this.#members[index] as Member;
    await member.turns.take(async () => {
      await this.announce();
      const enter = (): Promise<void> => start().then(() => this.#join(member));
      // Between two nodes that start together, nobody would enforce a cut.
      await (member.cutPeers.length > 0 ? this.#loneStarts.take(enter) : enter());
    });
  }

  /** Gives a node an agent if it is up and has none. */
  async follow(index: number): Promise<void> {
    await this.admit(index, async () => undefined);
  }

  /** Notices which nodes have ended, and tells every agent where its peers are. */
  announce(): Promise<void> {
    return this.#announcements.take(async () => {
      await allOf(
        this.#members.map(async (member) => {
          const { visit, found } = member;
          // The end of the run retries a removal that fails.
          if (visit !== undefined && visit.since !== upSince(await inspect(this.#site.docker, found.Id)))
            void member.leave().catch(() => undefined);
        }),
      );
      const absent = this.#members.filter(({ visit }) => visit === undefined);
      const away = await this.#roomFor(absent);
      const asPeer = (member: Member): Peer => {
        const { name, address, interfaces } = member;
        return absent.includes(member) ? { name, address, interfaces: [], away } : { name, address, interfaces };
      };
      for (const member of this.#members) member.peers = this.#members.filter((peer) => peer !== member).map(asPeer);
      await allOf(this.#members.map((member) => member.send()));
    });
  }

  /** Removes the agents. Their rules are removed when the project is restored. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await allOf(this.#members.map((member) => member.turns.take(() => member.leave())));
  }

  async #join(member: Member): Promise<void> {
    const look = (): Promise<Inspected | undefined> => inspect(this.#site.docker, member.found.Id);
    if (this.#isClosed || member.visit !== undefined) return;
    const info = await look();
    const since = upSince(info);
    if (info === undefined || since === undefined) return;
    let agent: VisitingAgent | undefined;
    try {
      agent = await startAgent(this.#site, member.name, info.Id);
      await agent.client.setup({ ...this.#setup, peers: member.peers });
      await member.brief(agent.client);
    } catch (error) {
      await agent?.remove();
      if (upSince(await look()) === since) throw error;
      return;
    }
    // After another restart, it is unknown which namespace the agent is in. That start gets its own.
    if (upSince(await look()) !== since) return agent.remove();
    member.interfaces = networksOf(info);
    member.visit = { ...agent, since };
    // The peers let go only after this agent has the latest faults.
    await member.send();
    await this.announce();
  }

  /** The addresses at which these nodes can appear. Clients connect from a gateway's. */
  async #roomFor(absent: readonly Member[]): Promise<NonNullable<Peer['away']>> {
    const ids = new Set(absent.flatMap(({ interfaces }) => interfaces.map(({ network }) => network)));
    const networks = await withDeadline(
      'inspecting networks',
      allOf([...ids].map((id) => this.#site.docker.getNetwork(id).inspect())),
    );
    const others = networks
      .flatMap(({ Containers }) => Object.entries(Containers ?? {}))
      // An endpoint is listed as `ep-...` while its container starts.
      .filter(([id]) => !id.startsWith('ep-') && !absent.some(({ found }) => found.Id === id))
      .flatMap(([, { IPv4Address, IPv6Address }]) => [IPv4Address, IPv6Address]);
    const ranges = networks.flatMap(({ IPAM }) => IPAM?.Config ?? []);
    const gateways = ranges.map(({ Gateway, Subnet = '' }) => Gateway || firstAddress(Subnet));
    return {
      subnets: ranges.flatMap(({ Subnet }) => Subnet ?? []),
      taken: [...gateways, ...others].flatMap((address) => address.split('/')[0] || []),
    };
  }
}

/** The `0/16` of `172.18.0.0/16`, or the `/64` of `fd00::/64`. */
const LAST_NUMBER_AND_PREFIX = /(\d*)\/\d+$/;

/** The gateway of a subnet for which none is configured. */
function firstAddress(subnet: string): string {
  return subnet.replace(LAST_NUMBER_AND_PREFIX, (_, last: string) => String(Number(last) + 1));
}
