import {
  aimAtLeader,
  defineNemesis,
  grudgeFaults,
  grudgeRecord,
  joinKind,
  messageOf,
  nodesInScope,
  type AppliedFaults,
  type Fault,
  type FaultEnd,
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
  sumOf,
  type LinkChange,
  type Probes,
  type Snapshot,
} from '../shared/link-evidence.js';
import { ChangingPartition, OWNER } from './changing.js';
import { cutSchema, noticeable, type CutStart } from './courses.js';
import { hangUp, withHangUp } from './hang-up.js';
import { cutOf, PARTITION_KINDS, type FixedKind } from './kinds.js';

/** How many partitions out of ten stall their links instead of resetting them. A silent cut is the harder test. */
const STALLS_OF_TEN = 6;

/** Cuts links between nodes in one or both directions. Clients can still reach every node. */
export const partitionNemesis = defineNemesis({
  name: 'partition',
  description:
    'Cuts links between nodes. Either messages are held back or lost until the link heals (stall), ' +
    'or connections break and are refused (reset).',
  needs: ['links'],
  kinds: PARTITION_KINDS,
  parameters: {
    schema: cutSchema,
    draw: (name, random, run) => {
      const kind = PARTITION_KINDS[name];
      const nodes = nodesInScope(run).map((node) => node.name);
      const drop = random.int(10) < STALLS_OF_TEN ? 'stall' : 'reset';
      return { drop, ...('course' in kind ? noticeable(kind.draw(nodes, random), run) : {}) };
    },
  },
  prepare: (start, run) => {
    const kind = PARTITION_KINDS[start.kind];
    return 'course' in kind ? new ChangingPartition(run, start, kind) : new Partition(run, start, kind);
  },
});

class Partition implements Fault {
  #value: FaultValue;
  #links: readonly LinkName[] = [];
  /** The counters before injection, which itself breaks connections, and after it, when nothing may pass. */
  #before: Snapshot = new Map();
  #applied: Snapshot = new Map();
  #probes: Promise<Probes> | undefined;
  /** Set if the cut began with a hang-up. */
  #closedConnections: number | undefined;
  inForce = false;

  constructor(
    private readonly run: Run,
    private readonly start: CutStart,
    private readonly kind: FixedKind,
  ) {
    this.#value = { kind: joinKind(start.kind, start.groups), drop: start.drop };
  }

  async begin(signal: AbortSignal): Promise<FaultValue> {
    const { run, start, kind } = this;
    const { order, ...leader } =
      kind.atLeader === true ? await aimAtLeader(run, start.order, signal) : { order: start.order };
    const { drop, hangUpMs, inside = kind.inside } = start;
    const { targets, grudge } = cutOf(kind, { ...start, order }, run);
    const faults = grudgeFaults(grudge, drop);
    this.#value = {
      kind: this.#value.kind,
      targets,
      grudge: grudgeRecord(grudge),
      drop,
      ...(inside && { inside }),
      ...(hangUpMs !== undefined && { hangUpMs }),
      ...leader,
    };
    this.#links = faults.map(({ from, to }) => ({ from, to }));
    this.inForce = true;
    this.#before = this.#applied = await snapshot(run);
    const first = hangUpMs === undefined ? undefined : await hangUp(run, this.#links, hangUpMs, signal);
    this.#closedConnections = first?.closedConnections;
    this.#value = { ...this.#value, ...(await this.#apply(faults)), ...first };
    return this.#value;
  }

  async end(signal: AbortSignal): Promise<FaultEnd> {
    const probes = (await this.#probes) ?? 'the fault had not begun';
    const look = async (): Promise<FaultEnd['effect']> => {
      const now = await snapshot(this.run);
      const leaked = sumOf(changes(this.#links, this.#applied, now), 'deliveredBytes');
      return effectOf(leaked, changes(this.#links, this.#before, now), probes);
    };
    const effect = await onceMet(this.run, look, signal);
    await this.run.cluster.net.clear(OWNER);
    this.inForce = false;
    const outcome = this.#closedConnections === undefined ? { effect } : withHangUp(effect, this.#closedConnections);
    return { ...this.#value, ...outcome, healed: await seenPassing(this.run, this.#links, signal) };
  }

  async #apply(faults: readonly LinkFault[]): Promise<AppliedFaults> {
    const { net } = this.run.cluster;
    const applied = await net.apply(OWNER, faults);
    this.#applied = await snapshot(this.run);
    this.#probes = net.probe(this.#links).catch(messageOf);
    return applied;
  }
}

/**
 * A partition took effect if it blocked some of the nodes' traffic, and neither their traffic nor a probe got through.
 */
function effectOf(leaked: number, during: readonly LinkChange[], probes: Probes): FaultEnd['effect'] {
  if (leaked > 0) return { observed: false, evidence: `${leaked} bytes passed links that were cut` };
  const blocking = during.filter((change) => change.stalledChunks + change.resets > 0).length;
  const passed = typeof probes === 'string' ? [] : probes.filter(({ received }) => received > 0);
  const held = `${sumOf(during, 'stalledChunks')} chunks of traffic held`;
  const traffic =
    blocking === 0
      ? `no node tried to cross any of ${during.length} cut links`
      : `${held}, ${sumOf(during, 'resets')} connections refused or reset on ${blocking} of ${during.length} cut links`;
  const leaks = passed.map(({ from, to, received, sent }) => `${from} -> ${to} (${received} of ${sent})`);
  if (leaks.length > 0) return { observed: false, evidence: `probes passed ${leaks.join(', ')}; ${traffic}` };
  const ours = typeof probes === 'string' ? `probing failed: ${probes}` : 'no probe passed';
  return { observed: blocking > 0, evidence: `${traffic}; ${ours}` };
}
