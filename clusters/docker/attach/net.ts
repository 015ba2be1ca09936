import type { Clock } from '../../../src/internal.js';
import { allOf, Turns } from '../../shared/async.js';
import { packetTrialSchema, type LinkSetup, type Peer } from '../../shared/helpers/agent-requests.js';
import type { LinkMeans } from '../../shared/links/means.js';
import { Member, VisitedNet, type VisitingAgent } from '../../shared/links/visited-net.js';
import { withDeadline } from '../deadline.js';
import { inspect, networksOf, upSince, type Inspected } from '../inspect.js';
import type { Target } from './project.js';
import { startAgent, type AgentSite } from './visiting-agent.js';

class ContainerMember extends Member {
  interfaces: NonNullable<Peer['interfaces']> = [];

  constructor(
    name: string,
    readonly found: Inspected,
  ) {
    super(name);
    this.moveTo(found);
  }

  moveTo(info: Inspected): void {
    this.interfaces = networksOf(info);
    this.address = this.interfaces[0]?.address ?? '';
  }
}

/**
 * The links between containers that get a new network namespace, and perhaps new addresses, with every start. From a
 * node's end until its next agent is ready, its peers enforce its cuts in both directions, for every address that it
 * could get. A cut between two nodes that crash together is therefore open for a moment.
 */
export class AttachedNet extends VisitedNet<ContainerMember> {
  readonly #site: AgentSite;
  readonly #setup: Pick<LinkSetup, 'peerPorts' | 'packets'>;
  readonly #announcements = new Turns();
  readonly #loneStarts = new Turns();
  #isClosed = false;

  constructor(site: AgentSite, targets: readonly Target[], clock: Clock, means: LinkMeans) {
    const members = targets.map(({ info }, i) => new ContainerMember(`n${i + 1}`, info));
    super(members, clock, means);
    this.#site = site;
    // Many databases replicate through the port of their clients.
    const peerPorts = [...new Set(targets.flatMap((target) => [target.port, ...target.peerPorts]))];
    this.#setup = { peerPorts, packets: packetTrialSchema.parse(means.packets) };
  }

  /** Starts a node with `start`, such that its cuts hold from its first packet on. */
  async admit(index: number, start: () => Promise<void>): Promise<void> {
    const member = this.members[index] as ContainerMember;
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
        this.members.map(async (member) => {
          const { visit, found } = member;
          // The end of the run retries a removal that fails.
          if (visit !== undefined && visit.since !== upSince(await inspect(this.#site.docker, found.Id)))
            void member.leave().catch(() => undefined);
        }),
      );
      const absent = this.members.filter(({ visit }) => visit === undefined);
      const away = await this.#roomFor(absent);
      const asPeer = (member: ContainerMember): Peer => {
        const { name, address, interfaces } = member;
        return absent.includes(member) ? { name, address, interfaces: [], away } : { name, address, interfaces };
      };
      for (const member of this.members) member.peers = this.members.filter((peer) => peer !== member).map(asPeer);
      await allOf(this.members.map((member) => member.send()));
    });
  }

  /** Removes the agents. Their rules are removed when the project is restored. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await allOf(this.members.map((member) => member.turns.take(() => member.leave())));
  }

  async #join(member: ContainerMember): Promise<void> {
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
    member.moveTo(info);
    member.visit = { ...agent, since };
    // The peers let go only after this agent has the latest faults.
    await member.send();
    await this.announce();
  }

  /** The addresses at which these nodes can appear. Clients connect from a gateway's. */
  async #roomFor(absent: readonly ContainerMember[]): Promise<NonNullable<Peer['away']>> {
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
