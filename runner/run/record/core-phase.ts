import { isShaped } from '../../../src/history/shaped-keys.js';
import type { Node } from '../../../src/control/cluster.js';
import type { DiskFault } from '../../../src/control/disk.js';
import { majoritySize } from '../../../src/control/grudges.js';
import type { LinkFault } from '../../../src/control/links.js';
import { isReplicated } from '../../../src/control/tiers.js';
import { messageOf } from '../../../src/errors.js';
import { onThreads, timeLimit, type ThreadId } from '../../../src/generator/index.js';
import { bearable } from '../../../src/plugin/fault-limits.js';
import { knownGroups } from '../../../src/plugin/known-groups.js';
import type { Run } from '../../../src/plugin/system.js';
import type { Random } from '../../../src/random/random.js';
import type { Plan } from '../../store/schema.js';
import type { Monitor } from './monitor/monitor.js';
import { nodeOfThread, type Recording } from './recording.js';
import { reviveNodes } from './run-nodes.js';
import { timedOps } from './script.js';

/**
 * The faults that a node outside the quorum can have throughout the core phase. A `deaf` node cannot receive, a `mute`
 * node cannot send, a `cut` node can do neither, and `disk` makes its disk hang.
 */
export const AILMENTS = ['cut', 'deaf', 'mute', 'paused', 'killed', 'disk'] as const;
export type Ailment = (typeof AILMENTS)[number];

/** The healthy quorum and the faults on the other nodes. Recorded in the history when the phase begins. */
export interface CorePlan {
  readonly core: readonly string[];
  readonly ailments: Readonly<Record<string, Ailment>>;
}

const OWNER = 'core';
/** Time limit for the nodes to agree on membership, in milliseconds. */
const SETTLED_MS = 5000;

/** Whether a plan includes the core phase. Its script, if it has one, decides. */
export function hasCorePhase({ script, core }: Plan): boolean {
  return script?.core === undefined ? core === true : script.core !== null;
}

/** Tests that a quorum makes progress while all other nodes are faulty, then heals those nodes. */
export async function corePhase(recording: Recording, monitor: Monitor): Promise<void> {
  const { run, parts, signal } = recording;
  const leader = [...monitor.latest()].find(([name, status]) => status.leader === name)?.[0];
  const scripted = recording.plan.script?.core ?? undefined;
  const plan =
    scripted === undefined
      ? drawCore(run, run.random.fork('core'), leader)
      : { core: scripted.core, ailments: scripted.ailments as CorePlan['ailments'] };
  if (plan === undefined || !(await membersSettled(recording))) return;
  const ailments = new Ailments(run, plan);
  recording.begin('core', recording.recoveryMs);
  recording.recorder.note('runner', 'core', plan);
  try {
    await ailments.begin();
    const inCore = (thread: ThreadId): boolean =>
      typeof thread === 'number' && plan.core.includes(nodeOfThread(run, thread).name);
    const work =
      scripted === undefined
        ? parts.workload.final(run, [...recording.keys].filter((key) => !isShaped(key)).slice(-2), 1)
        : timedOps(scripted.ops, run.clock.now());
    await recording.interpret(onThreads(inCore, timeLimit(recording.recoveryMs, work)));
  } finally {
    await ailments.end();
  }
  recording.begin('heal');
  for (const failure of await reviveNodes(run, signal))
    recording.trouble(`not up after the quorum-only phase: ${failure}`);
}

/** Waits for the nodes to agree on membership, and returns whether they did. */
async function membersSettled({ run, signal }: Recording): Promise<boolean> {
  const { members } = run.system;
  if (members === undefined || !run.needs.includes('membership')) return true;
  try {
    await members.settled(run, run.clock.within(SETTLED_MS, signal));
    return true;
  } catch (error) {
    run.log(`skipping the quorum-only phase: ${messageOf(error)}`);
    return false;
  }
}

/**
 * Draws a quorum of each tier and group, and a fault for each remaining node. The current leader is usually excluded,
 * to test that it is replaced in time. Returns undefined if a quorum needs every node, or none is promised.
 */
export function drawCore(run: Run, random: Random, leader: string | undefined): CorePlan | undefined {
  if (!promisesQuorum(run)) return undefined;
  const { nodes } = run.cluster;
  const limit = (size: number): number => size - (run.system.quorum?.(run.systemOptions, size) ?? majoritySize(size));
  const names = random.shuffle(nodes.map(({ name }) => name));
  const out =
    leader !== undefined && random.float() < 0.7 ? [leader, ...names.filter((name) => name !== leader)] : names;
  // Nothing promises a replacement for a node of any other tier.
  const replicas = out.filter(
    (name) => run.tiers?.some((tier) => isReplicated(tier) && tier.nodes.includes(name)) ?? true,
  );
  const count = Math.max(0, limit(nodes.length));
  const outsiders = bearable(run, replicas, { count, limit }).slice(0, count);
  if (outsiders.length === 0) return undefined;
  const able = AILMENTS.filter((ailment) =>
    ailment === 'disk' ? run.cluster.supports('slow-disk') : ailment !== 'killed' || run.system.durable !== false,
  );
  return {
    core: out.filter((name) => !outsiders.includes(name)).sort(),
    ailments: Object.fromEntries(outsiders.sort().map((name) => [name, random.pick(able)])),
  };
}

/** Any other system may have shards that it does not report, and the faulty nodes may be the majority of one. */
function promisesQuorum(run: Run): boolean {
  return run.system.quorum !== undefined || run.system.oneLeaderPerTerm === true || knownGroups(run).length > 0;
}

/** Injects and heals the faults of a core phase. */
export class Ailments {
  readonly #run: Run;
  readonly #plan: CorePlan;
  readonly #disks: DiskFault[] = [];

  constructor(run: Run, plan: CorePlan) {
    this.#run = run;
    this.#plan = plan;
  }

  async begin(): Promise<void> {
    const links = Object.entries(this.#plan.ailments).flatMap(([name, ailment]) => this.#linkFaults(name, ailment));
    if (links.length > 0) await this.#run.cluster.net.apply(OWNER, links);
    for (const [name, ailment] of Object.entries(this.#plan.ailments)) {
      const node = this.#node(name);
      if (ailment === 'paused') await node.signal('SIGSTOP');
      if (ailment === 'killed') await node.signal('SIGKILL');
      if (ailment === 'disk') this.#disks.push(await node.disk.slow(Infinity));
    }
  }

  /** Heals links and disks and resumes paused nodes. `reviveNodes` restarts the killed ones. */
  async end(): Promise<void> {
    await this.#run.cluster.net.clear(OWNER);
    for (const fault of this.#disks) await fault.end();
    for (const [name, ailment] of Object.entries(this.#plan.ailments))
      if (ailment === 'paused') await this.#node(name).signal('SIGCONT');
  }

  #linkFaults(name: string, ailment: Ailment): readonly LinkFault[] {
    const others = this.#run.cluster.nodes.filter((node) => node.name !== name);
    const inward = others.map((node): LinkFault => ({ from: node.name, to: name, drop: 'stall' }));
    const outward = others.map((node): LinkFault => ({ from: name, to: node.name, drop: 'stall' }));
    if (ailment === 'cut') return [...inward, ...outward];
    if (ailment === 'deaf') return inward;
    if (ailment === 'mute') return outward;
    return [];
  }

  #node(name: string): Node {
    return this.#run.cluster.nodes.find((node) => node.name === name) as Node;
  }
}
