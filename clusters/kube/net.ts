import {
  FaultlineError,
  type AppliedFaults,
  type ClusterContext,
  type LinkFault,
  type ProvisionRequest,
} from '../../src/internal.js';
import { allOf, Turns } from '../shared/async.js';
import { AGENT_REQUESTS, type PacketTrial, type Peer } from '../shared/helpers/agent-requests.js';
import { connectHelper } from '../shared/helpers/helper-client.js';
import { PACKET_CAPABILITIES, type LinkMeans } from '../shared/links/means.js';
import { removalCommand } from '../shared/links/removal.js';
import { Member, VisitedNet } from '../shared/links/visited-net.js';
import { LINK_ACCESS } from './examine.js';
import type { Helpers } from './helper/containers.js';
import { SILENCE_MS } from './helper/requests.js';
import { isStaying, type Pod } from './objects.js';
import { NEWS_MS, type Seat } from './seat.js';
import { tcpPortsOf } from './selection.js';
import { cutOffNodes } from './sides.js';

/** The agent tries out the kernel's queues first. */
const SETUP_MS = 60_000;

class PodMember extends Member {
  /** The pod that has or will get an agent. */
  visited: Pod | undefined;

  constructor(
    name: string,
    readonly seat: Seat,
  ) {
    super(name);
    this.address = seat.target.pod.status.podIP ?? '';
  }
}

interface Site extends Pick<ProvisionRequest, 'clock' | 'needs' | 'log'>, Pick<ClusterContext, 'onLost'> {
  readonly helpers: Helpers;
  /** The address of the tunnel. */
  readonly clients: string;
  readonly warn: (sentence: string) => void;
}

/**
 * The links between pods. A pod keeps its address, its rules and its agent when a container restarts. Its successor
 * has none of them, and runs for a few seconds before it gets an agent. Meanwhile only its peers enforce its cuts.
 */
export class PodNet extends VisitedNet<PodMember> {
  readonly #site: Site;
  readonly #cuts = new Map<string, readonly LinkFault[]>();
  readonly #announcements = new Turns();
  #partitions = 0;
  #isClosed = false;

  constructor(site: Site, seats: readonly Seat[], means: LinkMeans) {
    const members = seats.map((seat, i) => new PodMember(`n${i + 1}`, seat));
    super(members, site.clock, means);
    this.#site = site;
  }

  /** Gives every pod an agent, and does the same for each successor. */
  async open(): Promise<void> {
    await this.#follow();
    await this.calibrate();
    this.#site.helpers.watch.onChange(() => void this.#follow().catch(this.#site.onLost));
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await allOf(this.members.map((member) => member.turns.take(() => member.leave())));
  }

  /** Whether a link of this node is cut. */
  isCut(index: number): boolean {
    return this.members[index]?.cutPeers.length !== 0;
  }

  /** Resolves once the node's present pod has its agent. */
  async joined(index: number): Promise<void> {
    await this.members[index]?.turns.idle();
  }

  override async apply(owner: string, faults: readonly LinkFault[]): Promise<AppliedFaults> {
    // A hold only delays messages for a moment.
    const cuts = faults.filter(({ drop, hold }) => drop !== undefined && hold !== true);
    if (cuts.length > 0) this.#partitions++;
    this.#cuts.set(owner, cuts);
    const cutOff = this.#isolate();
    const applied = await super.apply(owner, faults);
    const ruled = this.members.filter(({ name, visit }) => cutOff.includes(name) && visit !== undefined);
    if (cuts.length === 0 || ruled.length === 0) return applied;
    const names = ruled.map(({ name }) => name).join(', ');
    return { ...applied, by: `${applied.by}, with rules that keep the rest of the cluster from ${names}` };
  }

  override async heal(): Promise<void> {
    this.#cuts.clear();
    this.#isolate();
    await super.heal();
  }

  /** A node that is cut off still hears the clients and its own kubelet, as on a machine that has lost its uplink. */
  #isolate(): readonly string[] {
    const names = this.members.map(({ name }) => name);
    const cutOff = cutOffNodes(names, [...this.#cuts.values()].flat(), this.#partitions);
    for (const member of this.members) {
      const kubelet = member.seat.pod?.status.hostIP ?? [];
      member.onlyFrom = cutOff.includes(member.name) ? [this.#site.clients, kubelet].flat() : undefined;
    }
    return cutOff;
  }

  async #follow(): Promise<void> {
    if (this.#isClosed) return;
    const announced = this.#announcements.take(() => this.#announce());
    const arrivals = this.members.flatMap((member) => {
      const { pod } = member.seat;
      const earlier = member.visited;
      const isNew = pod?.spec.nodeName !== undefined && pod.metadata.uid !== earlier?.metadata.uid;
      if (!isNew) return [];
      member.visited = pod;
      return member.turns.take(() => this.#join(member, pod, earlier));
    });
    await allOf([announced, ...arrivals]);
  }

  /** Tells the agents where their peers are. The address of a pod that is gone may soon belong to another. */
  async #announce(): Promise<void> {
    const peers = this.members.map((member): Peer => {
      const address = member.seat.pod?.status.podIP;
      member.address = address ?? member.address;
      return { name: member.name, address: member.address, ...(address === undefined && { interfaces: [] }) };
    });
    await allOf(
      this.members.map(async (member) => {
        const others = peers.filter(({ name }) => name !== member.name);
        if (JSON.stringify(others) === JSON.stringify(member.peers)) return;
        member.peers = others;
        await member.send();
      }),
    );
  }

  async #join(member: PodMember, pod: Pod, earlier: Pod | undefined): Promise<void> {
    await member.leave();
    if (this.#isClosed) return;
    const isCut = (): boolean => member.cutPeers.length > 0;
    const wasCut = isCut();
    try {
      await this.#startAgent(member, pod);
    } catch (error) {
      if (!this.#isClosed && !(await this.#hasLeft(member, pod))) throw error;
      return;
    }
    if (earlier === undefined) return;
    if (wasCut || isCut())
      this.#site.warn(
        `${member.seat.target.label} was replaced during a partition. For a few seconds, the new pod could hear its ` +
          'peers and reach the API server.',
      );
    if (earlier.spec.nodeName === pod.spec.nodeName) return;
    this.forget(member.name);
    if (!this.faulty()) await this.calibrate();
  }

  async #startAgent(member: PodMember, pod: Pod): Promise<void> {
    const { helpers, log, onLost } = this.#site;
    const { runId } = helpers;
    const { name } = member;
    const config = JSON.stringify({ runId, self: name, lingerMs: 0, kernelLeaseMs: SILENCE_MS });
    const spec = { purpose: 'links', undo: removalCommand(runId), securityContext: LINK_ACCESS };
    const { child, complaint } = await helpers.visit(pod, spec, ['node', '/opt/faultline/link-agent.js', config]);
    const client = connectHelper(AGENT_REQUESTS, {
      name,
      input: child.stdin,
      output: child.stdout,
      home: { name: 'pod', hint: 'Its faults end by themselves, so the run is void.' },
      onEvent: (event) => log(`agent of ${name}: ${JSON.stringify(event)}`),
      onGone: (error) => {
        log(`agent of ${name} is gone: ${complaint()}`);
        if (member.visit?.client === client) void member.leave();
        void this.#hasLeft(member, pod).then((hasLeft) => hasLeft || this.#isClosed || onLost(error));
      },
    });
    const remove = async (): Promise<void> => client[Symbol.asyncDispose]();
    try {
      // Without `interfaces`, the agent leaves the pod's devices alone.
      const peers = member.peers.map((peer) => ({ name: peer.name, address: peer.address }));
      this.#requireQueues(name, await client.setup({ peers, peerPorts: this.#peerPorts() }, SETUP_MS));
    } catch (error) {
      await remove();
      throw error;
    }
    member.visit = { client, remove, since: pod.metadata.uid };
    this.#isolate();
    await member.send();
  }

  #hasLeft({ seat }: PodMember, { metadata }: Pod): Promise<boolean> {
    return seat.watch.until(() => !isStaying(seat.pod, metadata.uid), NEWS_MS);
  }

  /** Many databases replicate through the port of their clients. */
  #peerPorts(): number[] {
    const targets = this.members.map(({ seat }) => seat.target);
    return [...new Set(targets.flatMap(({ port, pod }) => [port, ...pod.spec.containers.flatMap(tcpPortsOf)]))];
  }

  /** netem is no substitute here, because its delays would outlive a helper that is killed. */
  #requireQueues(node: string, trial: PacketTrial): void {
    const isNeeded = PACKET_CAPABILITIES.some((capability) => this.#site.needs.includes(capability));
    if (!isNeeded || ('by' in trial && trial.by === 'nfqueue')) return;
    throw new FaultlineError('no-packet-faults', `${node}: its machine cannot delay or lose packets`, {
      hint: 'Load nfnetlink_queue and xt_NFQUEUE there, or use --nemesis partition,kill,pause,clock,terminate.',
    });
  }
}
