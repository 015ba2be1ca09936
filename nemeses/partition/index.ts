import { z } from 'zod';
import {
  grudgeFaults,
  grudgeRecord,
  type FaultEnd,
  type FaultValue,
  type LinkFault,
  type LinkName,
  type Nemesis,
  type Run,
} from '../../src/index.js';
import { aimAtLeader, aimFields, drawAim, nodeNames, parseStart } from '../shared/aim.js';
import { FaultLifecycle, type Fault } from '../shared/lifecycle.js';
import { seenPassing, startProbe, sumOf, type ProbeLater } from '../shared/probes.js';
import { faultSchedule, paceFor } from '../shared/schedule.js';
import { changes, onceMet, snapshot, type LinkChange, type Snapshot } from '../shared/traffic.js';
import { ChangingPartition } from './changing.js';
import { courseFields } from './courses.js';
import { PARTITION_KINDS } from './kinds.js';

const OWNER = 'nemesis/partition';
/** Of ten partitions so many stall their links rather than reset them: a cut that nobody notices is the harder one. */
const STALLS_OF_TEN = 6;

/** One that changes by itself lasts longer: it is many. */
const CHANGING = 2.5;

const startSchema = z.object({ ...aimFields, drop: z.enum(['stall', 'reset']), ...courseFields });
type Start = z.infer<typeof startSchema>;
type StillStart = Pick<Start, 'kind' | 'order' | 'drop'>;

/** Cuts links between nodes, in both directions or one; clients still reach every node. */
export const partitionNemesis: Nemesis = {
  name: 'partition',
  description:
    'Cuts links between nodes: messages wait or are lost until it is over (stall), ' +
    'or connections break and are refused (reset).',
  needs: ['links'],
  kinds: Object.fromEntries(Object.entries(PARTITION_KINDS).map(([name, kind]) => [name, kind.description])),
  kindNodes: Object.fromEntries(Object.entries(PARTITION_KINDS).map(([name, { minNodes }]) => [name, minNodes])),
  create: (run) =>
    new FaultLifecycle({
      generator: (random) =>
        faultSchedule({
          random,
          pace: paceFor(run, 'partition'),
          kinds: Object.entries(PARTITION_KINDS).flatMap(([name, { minNodes, course }]) =>
            minNodes > nodeNames(run).length
              ? []
              : [{ name, ...(course === undefined ? {} : { lengthFactor: CHANGING }) }],
          ),
          choose: (kind, random): Start => ({
            ...drawAim(run, kind, random),
            drop: random.int(10) < STALLS_OF_TEN ? 'stall' : 'reset',
            ...PARTITION_KINDS[kind]?.course?.draw(nodeNames(run), random),
          }),
        }),
      prepare: async (value) => {
        const { kind, order, drop, ...start } = parseStart(run, 'partition', PARTITION_KINDS, startSchema, value);
        const { course, targets = () => order, atLeader = false } = PARTITION_KINDS[kind] ?? {};
        return course === undefined
          ? new Partition(run, { kind, order, drop })
          : new ChangingPartition(run, { owner: OWNER, kind, atLeader, order, drop, start, course, targets });
      },
    }),
};

class Partition implements Fault {
  readonly #run: Run;
  readonly #start: StillStart;
  #value: FaultValue;
  #links: readonly LinkName[] = [];
  /** Before it was put into force, which itself breaks connections; and after, when nothing may pass any more. */
  #before: Snapshot = new Map();
  #applied: Snapshot = new Map();
  #probe: ProbeLater | undefined;
  inForce = false;

  constructor(run: Run, start: StillStart) {
    this.#run = run;
    this.#start = start;
    this.#value = { kind: start.kind, drop: start.drop };
  }

  async begin(signal: AbortSignal): Promise<FaultValue> {
    const { kind: name, order, drop } = this.#start;
    const kind = PARTITION_KINDS[name];
    if (kind === undefined) return this.#value;
    const aim = kind.atLeader === true ? await aimAtLeader(this.#run, order, signal) : undefined;
    const nodes = aim?.order ?? order;
    const grudge = kind.shape(nodes);
    const faults = grudgeFaults(grudge, drop);
    this.#value = {
      kind: name,
      targets: kind.targets(nodes),
      grudge: grudgeRecord(grudge),
      drop,
      ...(aim === undefined ? {} : { leader: aim.leader }),
      ...(aim?.note === undefined ? {} : { note: aim.note }),
    };
    this.#links = faults.map(({ from, to }) => ({ from, to }));
    this.inForce = true;
    this.#value = { ...this.#value, ...(await this.#apply(faults)) };
    return this.#value;
  }

  async end(signal: AbortSignal): Promise<FaultEnd> {
    const probes = await this.#probe?.();
    const look = async (): Promise<FaultEnd['effect']> => {
      const now = await snapshot(this.#run);
      const leaked = sumOf(changes(this.#links, this.#applied, now), 'deliveredBytes');
      return effectOf(leaked, changes(this.#links, this.#before, now), probes);
    };
    const effect = await onceMet(this.#run, look, signal);
    await this.#run.cluster.net.clear(OWNER);
    this.inForce = false;
    return { ...this.#value, effect, healed: await seenPassing(this.#run, this.#links, signal) };
  }

  async #apply(
    faults: readonly LinkFault[],
  ): Promise<{ readonly by: string; readonly interval: readonly [number, number] }> {
    const { net } = this.#run.cluster;
    this.#before = this.#applied = await snapshot(this.#run);
    const applied = await net.apply(OWNER, faults);
    this.#applied = await snapshot(this.#run);
    this.#probe = startProbe(this.#run, this.#links);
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
  const traffic =
    bitten === 0
      ? `no node tried to cross any of ${during.length} cut links`
      : [
          `${sumOf(during, 'stalledChunks')} chunks of the nodes held, ${sumOf(during, 'resets')} ` +
            'refused or broken off',
          `on ${bitten} of ${during.length} cut links`,
        ].join(' ');
  if (passed.length > 0)
    return {
      observed: false,
      evidence: `probes passed ${passed.map(({ from, to, received, sent }) => `${from} -> ${to} (${received} of ${sent})`).join(', ')}; ${traffic}`,
    };
  const ours = typeof probes === 'string' ? `probing failed: ${probes}` : 'no probe passed';
  return { observed: bitten > 0, evidence: `${traffic}; ${ours}` };
}
