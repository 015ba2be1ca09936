import {
  aimAtLeader,
  defineNemesis,
  grudgeFaults,
  grudgeRecord,
  type AppliedFaults,
  type Fault,
  type FaultEnd,
  type FaultValue,
  type LinkFault,
  type LinkName,
  type Run,
} from '../../src/index.js';
import {
  changes,
  onceMet,
  seenPassing,
  snapshot,
  startProbe,
  sumOf,
  type LinkChange,
  type ProbeLater,
  type Snapshot,
} from '../shared/link-evidence.js';
import { ChangingPartition, OWNER } from './changing.js';
import { cutSchema, noticeable, type CutStart } from './courses.js';
import { PARTITION_KINDS, type FixedKind } from './kinds.js';

/** Of ten partitions so many stall their links rather than reset them: a cut that nobody notices is the harder one. */
const STALLS_OF_TEN = 6;

/** Cuts links between nodes, in both directions or one; clients still reach every node. */
export const partitionNemesis = defineNemesis({
  name: 'partition',
  description:
    'Cuts links between nodes: messages wait or are lost until it is over (stall), ' +
    'or connections break and are refused (reset).',
  needs: ['links'],
  kinds: PARTITION_KINDS,
  parameters: {
    schema: cutSchema,
    draw: (name, random, run) => {
      const kind = PARTITION_KINDS[name];
      const nodes = run.cluster.nodes.map((node) => node.name);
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
  /** Before it was put into force, which itself breaks connections; and after, when nothing may pass any more. */
  #before: Snapshot = new Map();
  #applied: Snapshot = new Map();
  #probe: ProbeLater | undefined;
  inForce = false;

  constructor(
    private readonly run: Run,
    private readonly start: CutStart,
    private readonly kind: FixedKind,
  ) {
    this.#value = { kind: start.kind, drop: start.drop };
  }

  async begin(signal: AbortSignal): Promise<FaultValue> {
    const { run, start, kind } = this;
    const { order, ...leader } =
      kind.atLeader === true ? await aimAtLeader(run, start.order, signal) : { order: start.order };
    const { drop } = start;
    const grudge = kind.shape(order);
    const faults = grudgeFaults(grudge, drop);
    this.#value = { kind: start.kind, targets: kind.targets(order), grudge: grudgeRecord(grudge), drop, ...leader };
    this.#links = faults.map(({ from, to }) => ({ from, to }));
    this.inForce = true;
    this.#value = { ...this.#value, ...(await this.#apply(faults)) };
    return this.#value;
  }

  async end(signal: AbortSignal): Promise<FaultEnd> {
    const probes = await this.#probe?.();
    const look = async (): Promise<FaultEnd['effect']> => {
      const now = await snapshot(this.run);
      const leaked = sumOf(changes(this.#links, this.#applied, now), 'deliveredBytes');
      return effectOf(leaked, changes(this.#links, this.#before, now), probes);
    };
    const effect = await onceMet(this.run, look, signal);
    await this.run.cluster.net.clear(OWNER);
    this.inForce = false;
    return { ...this.#value, effect, healed: await seenPassing(this.run, this.#links, signal) };
  }

  async #apply(faults: readonly LinkFault[]): Promise<AppliedFaults> {
    const { net } = this.run.cluster;
    this.#before = this.#applied = await snapshot(this.run);
    const applied = await net.apply(OWNER, faults);
    this.#applied = await snapshot(this.run);
    this.#probe = startProbe(this.run, this.#links);
    return applied;
  }
}

/** A partition bit if something of the nodes ran into it, and nothing passed: neither of theirs nor of ours. */
function effectOf(
  leaked: number,
  during: readonly LinkChange[],
  probes: Awaited<ReturnType<ProbeLater>> = 'the fault had not begun',
): FaultEnd['effect'] {
  if (leaked > 0) return { observed: false, evidence: `${leaked} bytes passed links that were cut` };
  const bitten = during.filter((change) => change.stalledChunks + change.resets > 0).length;
  const passed = typeof probes === 'string' ? [] : probes.filter(({ received }) => received > 0);
  const held = `${sumOf(during, 'stalledChunks')} chunks of the nodes held`;
  const traffic =
    bitten === 0
      ? `no node tried to cross any of ${during.length} cut links`
      : `${held}, ${sumOf(during, 'resets')} refused or broken off on ${bitten} of ${during.length} cut links`;
  const leaks = passed.map(({ from, to, received, sent }) => `${from} -> ${to} (${received} of ${sent})`);
  if (leaks.length > 0) return { observed: false, evidence: `probes passed ${leaks.join(', ')}; ${traffic}` };
  const ours = typeof probes === 'string' ? `probing failed: ${probes}` : 'no probe passed';
  return { observed: bitten > 0, evidence: `${traffic}; ${ours}` };
}
