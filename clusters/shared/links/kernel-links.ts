import { isDeepStrictEqual } from 'node:util';
import { allOf, Turns } from '../async.js';
import type { Handlers, Message } from '../helpers/requests.js';
import { AgentError, run } from '../helpers/run-tool.js';
import { Netem, netemEverywhere, sumCounts, tryNetem } from './netem.js';
import { Nft } from './nft.js';
import { Prober } from './prober.js';
import type {
  AgentConfig,
  Incoming,
  LINK_REQUESTS,
  LinkCounts,
  LinkSetup,
  Outgoing,
  PacketTrial,
  Peer,
} from '../helpers/agent-requests.js';
import { needsQueue, Queues, tryQueueProgram, tryQueueRule } from './queues.js';
import { RouteCuts } from './route-cuts.js';
import { linkRules, peerRules, readCounters, removeRules, setupRules, tableNames } from './rules.js';

/** The state without faults. */
const OPEN = { incoming: new Map<string, Incoming>(), outgoing: new Map<string, Outgoing>() };

/** Injects faults on a node's links with kernel rules and queues, one change at a time. */
export class KernelLinks {
  readonly #names;
  readonly #prober: Prober;
  readonly #queues: Queues;
  #netems: readonly Netem[];
  readonly #nft: Nft;
  readonly #device: string;
  /** Set if it makes the cuts. Then nft is never used. */
  #routes: RouteCuts | undefined;
  /** The active state by peer. It is undefined, meaning unknown, after a change failed midway. */
  #inForce:
    | { readonly incoming: ReadonlyMap<string, Incoming>; readonly outgoing: ReadonlyMap<string, Outgoing> }
    | undefined = OPEN;
  #packets: 'netem' | 'nfqueue' | undefined;
  /** Whether rules may exist. If not, no privileged command runs, since runs without link faults lack privileges. */
  #linked = false;
  #peers: readonly Peer[] = [];
  #peerPorts: readonly number[] = [];
  #spared: readonly number[] = [];
  readonly #turns = new Turns();

  constructor({ runId, self, device }: AgentConfig, onEvent: (event: Message) => void) {
    this.#names = tableNames(runId);
    this.#nft = new Nft(this.#names.mark);
    this.#device = device;
    this.#prober = new Prober(self);
    this.#netems = [new Netem(device)];
    this.#queues = new Queues('FAULTLINE', (why) => onEvent({ event: 'queue-died', why }));
  }

  readonly handlers: Handlers<typeof LINK_REQUESTS> = {
    setup: (setup) => this.#turns.take(() => this.#setup(setup)),
    applyLinks: ({ incoming, outgoing, peers }) => this.#turns.take(() => this.#apply(incoming, outgoing, peers)),
    confirmLinks: () => this.#turns.take(async () => this.#routes?.confirm()),
    stats: () => this.#stats(),
    heal: () => this.heal(),
    probeSend: ({ to, nonce, count, gapMs }) => this.#prober.send(to, nonce, count, gapMs),
    probeResult: ({ nonce }) => this.#prober.result(nonce),
  };

  /** Heals every link. If a step fails, the others still run and the first error is thrown. Idempotent. */
  async heal(): Promise<void> {
    await this.#turns.take(async () => {
      this.#inForce = undefined;
      const failures: unknown[] = [];
      const note = (error: unknown): void => void failures.push(error);
      if (this.#routes !== undefined) await this.#routes.apply([], []).catch(note);
      else if (this.#linked) await run(['nft', '-f', '-'], removeRules(this.#names)).catch(note);
      await this.#queues.remove().catch(note);
      for (const netem of this.#netems) await netem.remove().catch(note);
      if (failures.length > 0) throw failures[0];
      this.#inForce = OPEN;
    });
  }

  async #setup({ peers, peerPorts, spared, cuts, packets }: LinkSetup): Promise<PacketTrial> {
    this.#peers = peers;
    this.#peerPorts = peerPorts;
    this.#spared = spared;
    if (peers.some(({ interfaces }) => interfaces !== undefined)) this.#netems = netemEverywhere();
    await this.#prober.open();
    if (cuts === 'ip rule') {
      this.#routes = await RouteCuts.setUp(this.#device, peers, peerPorts);
      this.#linked = true;
      // A peer's packets now have the MAC address of its meter, so queues must match the IP address.
      this.#peers = peers.map(({ name, address }) => ({ name, address }));
    } else {
      this.#linked = true;
      await run(['nft', '-f', '-'], removeRules(this.#names) + setupRules(this.#names, peers, spared));
      // Start nft now, so that the first cut does not wait for it.
      await this.#counters(`inet ${this.#names.links}`);
    }
    const trial = packets ?? (await tryPackets());
    this.#packets = 'by' in trial ? trial.by : undefined;
    if (this.#packets === 'nfqueue') await this.#queues.prepare(spared);
    return trial;
  }

  /** Applies only the differences. Cuts go first, because they are a single fast transaction. */
  async #apply(incoming: readonly Incoming[], outgoing: readonly Outgoing[], peers?: readonly Peer[]): Promise<void> {
    const known = peers === undefined || isDeepStrictEqual(peers, this.#peers) ? this.#inForce : undefined;
    if (!this.#linked && incoming.every(isOpen) && outgoing.every(isOpen)) return;
    this.#refuseIfNotLinked();
    this.#inForce = undefined;
    this.#peers = peers ?? this.#peers;
    const cuts = incoming.filter((link) => known === undefined || link.drop !== known.incoming.get(link.from)?.drop);
    const doubled =
      known === undefined ||
      outgoing.some((link) => link.duplicateRate !== (known.outgoing.get(link.to)?.duplicateRate ?? 0));
    const rules = linkRules(this.#names, {
      incoming: cuts,
      outgoing: doubled ? outgoing : undefined,
      peers: this.#peers,
      peerPorts: this.#peerPorts,
    }).concat(peers === undefined ? [] : peerRules(this.#names, peers, outgoing, this.#spared));
    if (this.#routes !== undefined) await this.#routes.apply(incoming, outgoing);
    else if (rules.length > 0) await this.#nft.change(rules);
    // Packets that wait for an ARP reply have passed the rules already, and would reach a peer that returns soon.
    if (peers?.some(({ name, away }) => away !== undefined && outgoing.some(({ to, drop }) => to === name && drop)))
      await run(['ip', 'neigh', 'flush', 'nud', 'incomplete']);
    const held = known === undefined || disturbed(incoming) !== disturbed([...known.incoming.values()]);
    const delayed = known === undefined || disturbed(outgoing) !== disturbed([...known.outgoing.values()]);
    if (this.#packets === 'nfqueue' && held) await this.#queues.apply(incoming, this.#peers);
    if (this.#packets === 'netem' && delayed)
      await allOf(this.#netems.map((netem) => netem.apply(outgoing, this.#peers)));
    this.#inForce = {
      incoming: new Map(incoming.map((link) => [link.from, link])),
      outgoing: new Map(outgoing.map((link) => [link.to, link])),
    };
  }

  async #stats(): Promise<readonly LinkCounts[]> {
    this.#refuseIfNotLinked();
    const [links, duplicates, queues, netem] = await Promise.all([
      this.#counters(`inet ${this.#names.links}`),
      this.#counters(`ip ${this.#names.duplicates}`),
      this.#queues.counts(),
      allOf(this.#netems.map((one) => one.counts())).then((all) => sumCounts(all.flatMap((counts) => [...counts]))),
    ]);
    const metered = this.#routes?.sent();
    return this.#peers.map(({ name }) => {
      const [queue, sent] = [queues.get(name), netem.get(name)];
      return {
        from: name,
        deliveredPackets: links.get(`delivered_${name}`)?.packets ?? 0,
        deliveredBytes: links.get(`delivered_${name}`)?.bytes ?? 0,
        stalledPackets: links.get(`stalled_${name}`)?.packets ?? 0,
        resets: this.#routes?.resetsFrom(name) ?? links.get(`reset_${name}`)?.packets ?? 0,
        delayedPackets: queue?.delayed ?? 0,
        disturbedPackets: queue?.disturbed ?? 0,
        outgoing: {
          ...(metered?.get(name) ?? { deliveredPackets: 0, deliveredBytes: 0, stalledPackets: 0 }),
          delayedPackets: sent?.delayed ?? 0,
          disturbedPackets: (sent?.disturbed ?? 0) + (duplicates.get(`duplicated_${name}`)?.packets ?? 0),
        },
      };
    });
  }

  async #counters(table: string): Promise<ReturnType<typeof readCounters>> {
    return this.#routes === undefined ? readCounters(await this.#nft.list(`counters table ${table}`)) : new Map();
  }

  #refuseIfNotLinked(): void {
    if (!this.#linked)
      throw new AgentError('no-links', 'this run did not request link faults, so its links are not set up for them');
  }
}

function isOpen(link: Incoming | Outgoing): boolean {
  return link.drop === undefined && link.duplicateRate === 0 && !needsQueue(link);
}

/** A comparison key for the faults that need a queue. */
function disturbed(links: readonly (Incoming | Outgoing)[]): string {
  return links
    .filter(needsQueue)
    .map(
      (link) =>
        `${'from' in link ? link.from : link.to} ${link.delayMs} ${link.jitterMs} ${link.lossRate} ` +
        `${link.reorderRate} ${link.bytesPerSecond ?? ''}`,
    )
    .sort()
    .join('\n');
}

/**
 * Finds a mechanism for delaying, dropping and reordering packets. Both `doctor` (in a container of the node image) and
 * the agent use this probe, so that they agree.
 */
export async function tryPackets(): Promise<PacketTrial> {
  // Prefer queues: they act at the receiver, preserve order under jitter and count packets. See queues.ts.
  const nfqueue = await whyNot(tryQueues);
  if (nfqueue === undefined) return { by: 'nfqueue' };
  const netem = await whyNot(tryNetem);
  return netem === undefined ? { by: 'netem' } : { why: `nfqueue: ${nfqueue}; netem: ${netem}` };
}

/** Netfilter queues need the NFQUEUE target and Python with netlink support. */
async function tryQueues(): Promise<void> {
  await tryQueueRule('iptables');
  await tryQueueProgram();
}

async function whyNot(attempt: () => Promise<void>): Promise<string | undefined> {
  try {
    await attempt();
    return undefined;
  } catch (error) {
    return String(error instanceof Error ? error.message : error)
      .replace(/\s+/g, ' ')
      .trim();
  }
}
