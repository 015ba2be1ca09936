import { z } from 'zod';
import {
  deafenFirst,
  defineNemesis,
  grudgeFaults,
  grudgeRecord,
  muteFirst,
  type Fault,
  type FaultEnd,
  type FaultKind,
  type FaultStart,
  type FaultValue,
  type Grudge,
  type LinkName,
  type Run,
} from '../../src/index.js';
import { nodesOutOfScope } from '../../src/internal.js';
import { changes, onceMet, seenPassing, snapshot, sumOf, type Snapshot } from '../shared/link-evidence.js';

const OWNER = 'nemesis/jam';
/** The delays in milliseconds. They are long beside a step of a protocol, and short beside most timeouts. */
const DELAYS = [30, 60, 120];
/** How long the links are slow, and then how long they are held before the fault counts as begun, in delays. */
const SLOW_FOR = 4;
const HELD_FOR = 1.5;
/** Without a group, this many nodes stand in for the target's followers. */
const PEERS = 2;

interface JamKind extends FaultKind {
  /** `order` begins with the target. `outside` has the nodes beyond the fault's tier or group. */
  readonly shape: (order: readonly string[], outside: readonly string[]) => Grudge;
}

const KINDS = {
  outgoing: {
    description: 'Jams the messages that one node sends.',
    minNodes: 2,
    shape: (order, outside) => muteFirst([...order, ...outside]),
  },
  incoming: {
    description: 'Jams the messages to one node.',
    minNodes: 2,
    shape: (order, outside) => deafenFirst([...order, ...outside]),
  },
  'to-peers': {
    description: 'Jams the messages from one node to the rest of its group, or to two other nodes.',
    minNodes: 2,
    shape: (order, outside) =>
      muteFirst(outside.length > 0 && order.length > 1 ? order : [...order, ...outside].slice(0, 1 + PEERS)),
  },
} satisfies Record<string, JamKind>;

/**
 * Stops operations between two of their steps, so that another fault can strike there. A fault that waited for a
 * particular message would be too late, because the next one follows within a millisecond.
 */
export const jamNemesis = defineNemesis({
  name: 'jam',
  description:
    'Slows one direction of some links until operations have piled up at each of their steps, and then holds it. ' +
    'Rounds follow this with a kill, a pause, a power failure or a cut.',
  needs: ['links', 'link-delay'],
  stateLabel: 'jammed',
  insideOperations: true,
  kinds: KINDS,
  parameters: {
    schema: z.object({ delayMs: z.number().positive() }),
    draw: (_, random) => ({ delayMs: random.pick(DELAYS) }),
  },
  prepare: (start, run) => new Jam(run, start, KINDS[start.kind].shape(start.order, nodesOutOfScope(run))),
});

class Jam implements Fault {
  inForce = false;
  readonly #links: readonly LinkName[];
  #value: FaultValue;
  #before: Snapshot = new Map();

  constructor(
    private readonly run: Run,
    private readonly start: FaultStart & { readonly delayMs: number },
    grudge: Grudge,
  ) {
    const { kind, order, delayMs } = start;
    this.#links = grudgeFaults(grudge, 'stall').map(({ from, to }) => ({ from, to }));
    this.#value = { kind, targets: order.slice(0, 1), grudge: grudgeRecord(grudge), drop: 'stall', delayMs };
  }

  async begin(signal: AbortSignal): Promise<FaultValue> {
    const { cluster, clock } = this.run;
    const { delayMs } = this.start;
    const slow = this.#links.map((link) => ({ ...link, delayMs }));
    const held = this.#links.map((link) => ({ ...link, drop: 'stall', hold: true }) as const);
    this.#before = await snapshot(this.run);
    this.inForce = true;
    await cluster.net.apply(OWNER, slow);
    await clock.sleep(SLOW_FOR * delayMs, signal);
    this.#value = { ...this.#value, ...(await cluster.net.apply(OWNER, held)) };
    await clock.sleep(HELD_FOR * delayMs, signal);
    return this.#value;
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
    const traffic = `${sumOf(during, 'delayedChunks')} chunks of traffic delayed, and ${sumOf(during, 'stalledChunks')} held`;
    return { observed: holding > 0, evidence: `${traffic} on ${holding} of ${during.length} links` };
  }
}
