import { z } from 'zod';
import {
  completeGrudge,
  deafenFirst,
  defineNemesis,
  grudgeFaults,
  grudgeRecord,
  muteFirst,
  nodesOutOfScope,
  oneWay,
  type Fault,
  type FaultEnd,
  type FaultKind,
  type FaultStart,
  type FaultValue,
  type Grudge,
  type LinkFault,
  type LinkName,
  type Random,
  type Run,
} from '../../src/internal.js';
import { changes, onceMet, seenPassing, snapshot, sumOf, type Snapshot } from '../shared/link-evidence.js';

const OWNER = 'nemesis/jam';
const HOLD = { drop: 'stall', hold: true } as const;
/** The delays in milliseconds. They are long beside a step of a protocol, and short beside most timeouts. */
const DELAYS = [30, 60, 120];
/** How long the links are slow, in delays. It varies, so that operations do not all stop at the same step. */
const SLOW_FOR = { least: 2, most: 7 };
/** How long they are then held before the fault counts as begun, in delays. */
const HELD_FOR = 1.5;
/** Without a group, this many nodes stand in for the target's followers. */
const PEERS = 2;

/** The nodes of the fault's tier or group, targets first, and all other nodes. */
interface Nodes {
  readonly order: readonly string[];
  readonly outside: readonly string[];
}

interface Jammed {
  readonly targets: readonly string[];
  readonly grudge: Grudge;
  /** The links that are held in the end, if these are more. */
  readonly cut?: Grudge;
}

function outgoing({ order, outside }: Nodes): Jammed {
  return { targets: order.slice(0, 1), grudge: muteFirst([...order, ...outside]) };
}

function incoming({ order, outside }: Nodes): Jammed {
  return { targets: order.slice(0, 1), grudge: deafenFirst([...order, ...outside]) };
}

function toPeers({ order, outside }: Nodes): Jammed {
  const hasPeers = outside.length > 0 && order.length > 1;
  const nodes = hasPeers ? order : [...order, ...outside].slice(0, 1 + PEERS);
  return outgoing({ order: nodes, outside: [] });
}

/** If only one direction stayed cut for long, the deaf nodes could depose the leaders on the other side for ever. */
function side({ order, outside }: Nodes): Jammed {
  const targets = outside.length > 0 ? order : order.slice(0, Math.floor(order.length / 2));
  const others = [...order, ...outside].filter((node) => !targets.includes(node));
  return { targets, grudge: oneWay(targets, others), cut: completeGrudge([targets, others]) };
}

function jamKind(shape: (nodes: Nodes) => Jammed, description: string): FaultKind & { readonly shape: typeof shape } {
  return { shape, description, minNodes: 2, needs: ['links'] };
}

const KINDS = {
  outgoing: jamKind(outgoing, 'Jams the messages that one node sends.'),
  incoming: jamKind(incoming, 'Jams the messages to one node.'),
  'to-peers': jamKind(toPeers, 'Jams the messages from one node to the rest of its group, or to two other nodes.'),
  side: jamKind(side, 'Jams the messages to a group or to half of the nodes, and then cuts these nodes off.'),
};

const schema = z.object({
  delayMs: z.number().positive(),
  slowMs: z.number().nonnegative(),
  /** The time for the load to become wide, before the links are slowed. */
  leadMs: z.number().nonnegative().exactOptional(),
  /** Set if a jam that ends in a cut slows both directions, and loses the held messages instead of delivering them. */
  loses: z.boolean().exactOptional(),
});
type Lengths = z.infer<typeof schema>;

function drawLengths(random: Random): Lengths {
  const delayMs = random.pick(DELAYS);
  const delays = SLOW_FOR.least + random.float() * (SLOW_FOR.most - SLOW_FOR.least);
  return { delayMs, slowMs: Math.round(delays * delayMs) };
}

/**
 * Stops operations between two of their steps, so that another fault can strike there. A fault that waited for a
 * particular message would be too late, because the next one follows within a millisecond.
 */
export const jamNemesis = defineNemesis({
  name: 'jam',
  description:
    'Stalls operations midway by slowing some links in one direction and then holding their messages back. A ' +
    'default run follows this with a kill, a pause, a power failure or a partition.',
  needs: ['link-delay'],
  stateLabel: 'jammed',
  insideOperations: true,
  kinds: KINDS,
  parameters: { schema, draw: (_, random) => drawLengths(random) },
  prepare: (start, run) => new Jam(run, start, KINDS[start.kind].shape({ ...start, outside: nodesOutOfScope(run) })),
});

function linksOf(grudge: Grudge): readonly LinkName[] {
  return grudgeFaults(grudge, 'stall').map(({ from, to }) => ({ from, to }));
}

class Jam implements Fault {
  inForce = false;
  /** All links that the fault holds in the end. */
  readonly #links: readonly LinkName[];
  #value: FaultValue;
  #before: Snapshot = new Map();

  constructor(
    private readonly run: Run,
    private readonly start: FaultStart & Lengths,
    private readonly jammed: Jammed,
  ) {
    const { kind, delayMs } = start;
    const { targets, grudge, cut } = jammed;
    this.#links = linksOf(cut ?? grudge);
    // A grudge makes a fault count as a partition, which a short hold in one direction is not.
    const extent = cut ? { grudge: grudgeRecord(cut) } : { links: this.#links.map(({ from, to }) => [from, to]) };
    this.#value = { kind, targets, ...extent, delayMs };
  }

  async begin(signal: AbortSignal): Promise<FaultValue> {
    const { clock } = this.run;
    const { delayMs, slowMs, leadMs = 0, loses = false } = this.start;
    const links = loses ? this.#links : linksOf(this.jammed.grudge);
    await clock.sleep(leadMs, signal);
    this.#before = await snapshot(this.run);
    this.inForce = true;
    await this.#apply(links, { delayMs });
    await clock.sleep(slowMs, signal);
    await this.#apply(links, HOLD);
    await clock.sleep(HELD_FOR * delayMs, signal);
    if (this.jammed.cut !== undefined) await this.#apply(this.#links, loses ? { drop: 'reset' } : HOLD);
    return this.#value;
  }

  async #apply(links: readonly LinkName[], fault: Omit<LinkFault, keyof LinkName>): Promise<void> {
    const faults = links.map((link) => ({ ...link, ...fault }));
    this.#value = { ...this.#value, ...(await this.run.cluster.net.apply(OWNER, faults)) };
  }

  async end(signal: AbortSignal): Promise<FaultEnd> {
    const effect = await onceMet(this.run, () => this.#effect(), signal);
    await this.run.cluster.net.clear(OWNER);
    this.inForce = false;
    return { ...this.#value, effect, healed: await seenPassing(this.run, this.#links, signal) };
  }

  async #effect(): Promise<FaultEnd['effect']> {
    const during = changes(this.#links, this.#before, await snapshot(this.run));
    const holding = during.filter(({ stalledChunks }) => stalledChunks > 0).length;
    const traffic = `${sumOf(during, 'delayedChunks')} chunks of traffic delayed`;
    const held = `${sumOf(during, 'stalledChunks')} held on ${holding} of ${during.length} links`;
    return { observed: holding > 0, evidence: `${traffic}, and ${held}` };
  }
}
