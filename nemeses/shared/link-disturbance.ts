import {
  aimAtLeader,
  messageOf,
  nodesOutOfScope,
  type Fault,
  type FaultEnd,
  type FaultKind,
  type FaultStart,
  type FaultValue,
  type LinkFault,
  type LinkName,
  type Run,
} from '../../src/internal.js';
import {
  changes,
  onceMet,
  seenPassing,
  snapshot,
  type Healthy,
  type LinkChange,
  type Probes,
  type Snapshot,
} from './link-evidence.js';

/** Selects the links and the target nodes of a fault from an ordering of the nodes. */
export interface LinkSet extends Pick<FaultKind, 'atLeader' | 'minNodes'> {
  readonly links: (order: readonly string[]) => readonly LinkName[];
  readonly targets: (order: readonly string[]) => readonly string[];
}

/** All directed links. */
export const ALL: LinkSet = { minNodes: 2, links: allLinks, targets: (order) => order };

/** The links from and to the first node. */
export const OF_ONE: LinkSet = { minNodes: 2, links: linksOfFirst, targets: (order) => order.slice(0, 1) };

/** The links from and to the leader. */
export const OF_LEADER: LinkSet = { ...OF_ONE, atLeader: true };

/** The links to the leader. */
export const TO_LEADER: LinkSet = {
  ...OF_LEADER,
  links: (order) => linksOfFirst(order).filter(({ to }) => to === order[0]),
};

/** For each pair of nodes, the link from the earlier to the later one. */
export const ONE_WAY: LinkSet = {
  ...ALL,
  links: (order) => allLinks(order).filter((link) => order.indexOf(link.from) < order.indexOf(link.to)),
};

function allLinks(order: readonly string[]): readonly LinkName[] {
  return order.flatMap((from) => order.filter((to) => to !== from).map((to) => ({ from, to })));
}

function linksOfFirst(order: readonly string[]): readonly LinkName[] {
  return allLinks(order).filter((link) => link.from === order[0] || link.to === order[0]);
}

/** A fault in a tier or group also affects its links to the other nodes. */
export function linksInScope(run: Run, on: LinkSet, order: readonly string[]): readonly LinkName[] {
  const links = on.links([...order, ...nodesOutOfScope(run)]);
  return links.filter(({ from, to }) => order.includes(from) || order.includes(to));
}

export interface LinkDisturbanceOptions {
  /** The fault's owner, such as `nemesis/slow`. */
  readonly owner: string;
  readonly aim: FaultStart;
  readonly on: LinkSet;
  /** The fault to apply to each link. */
  readonly fault: Omit<LinkFault, 'from' | 'to'>;
  /** Decides from the probes and the nodes' traffic whether it took effect. */
  readonly effect: (probes: Probes, during: readonly LinkChange[]) => FaultEnd['effect'];
  /** The test that a healed link must pass. */
  readonly healthy: Healthy;
}

/** A fault that degrades links without cutting them. */
export class LinkDisturbance implements Fault {
  readonly #run: Run;
  readonly #options: LinkDisturbanceOptions;
  #value: FaultValue;
  #links: readonly LinkName[] = [];
  #before: Snapshot = new Map();
  #probes: Promise<Probes> | undefined;
  inForce = false;

  constructor(run: Run, options: LinkDisturbanceOptions) {
    this.#run = run;
    this.#options = options;
    this.#value = { kind: options.aim.kind };
  }

  async begin(signal: AbortSignal): Promise<FaultValue> {
    const { owner, aim, on, fault } = this.#options;
    const { order, ...leader } =
      on.atLeader === true ? await aimAtLeader(this.#run, aim.order, signal) : { order: aim.order };
    this.#links = linksInScope(this.#run, on, order);
    const links = this.#links.map(({ from, to }) => [from, to]);
    this.#value = { kind: aim.kind, targets: on.targets(order), links, ...fault, ...leader };
    this.#before = await snapshot(this.#run);
    this.inForce = true;
    const faults = this.#links.map((link) => ({ ...link, ...fault }));
    this.#value = { ...this.#value, ...(await this.#run.cluster.net.apply(owner, faults)) };
    this.#probes = this.#run.cluster.net.probe(this.#links).catch(messageOf);
    return this.#value;
  }

  async end(signal: AbortSignal): Promise<FaultEnd> {
    const { owner, effect, healthy } = this.#options;
    const probes = (await this.#probes) ?? 'the fault had not begun';
    const look = async (): Promise<FaultEnd['effect']> =>
      effect(probes, changes(this.#links, this.#before, await snapshot(this.#run)));
    const seen = await onceMet(this.#run, look, signal);
    await this.#run.cluster.net.clear(owner);
    this.inForce = false;
    return { ...this.#value, effect: seen, healed: await seenPassing(this.#run, this.#links, signal, healthy) };
  }
}
