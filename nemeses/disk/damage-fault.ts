import {
  bearable,
  kindOfFile,
  majoritySize,
  messageOf,
  minoritySize,
  releaseNode,
  slowStartMs,
  type FaultEnd,
  type FaultStart,
  type FaultValue,
  type Node,
  type Run,
} from '../../src/internal.js';
import {
  ALIVE,
  comebackOf,
  comebackWords,
  endWords,
  killForSure,
  NodeFault,
  type Comeback,
  type Findings,
} from '../shared/node-fault.js';
import { DAMAGES } from './damage-kinds.js';
import { nonEmpty, type Damage, type Luck } from './damage.js';
import { fileKindsOf, followsTable } from './file-kinds.js';
import { handOverTo } from './hand-over.js';
import { planOwedDamage } from './owed-damage.js';
import { sampleFiles, type Sample } from './sample.js';

/** How long to watch a node that starts on damaged files. Systems that start slowly get more time. */
const OBSERVE_MS = 5000;

/** How long a node runs between the two samples that show what it writes. */
const WATCH_MS = 1000;

/** The nodes that have run on subtle or owed damage. They may have spread it, so they never count as whole. */
const tainted = new WeakSet<Node>();

const NO_DATA = 'had nothing to damage, because the disk that faults affect holds none of its data';
const NO_REPLICA = 'no node could lose its data and leave a majority of each of its groups intact';

export interface DamageAim extends FaultStart {
  readonly kind: keyof typeof DAMAGES;
  readonly count: number;
  /** The random choices for each target, in order. */
  readonly luck: readonly Luck[];
  /** The kind of file to damage at each target, in order. A repeated fault has these. */
  readonly inFiles?: readonly string[];
}

/** Drops nodes from a fault's order, so that no more of them than `--damage` allows hold damage at once. */
export function damageable(run: Run, { kind, order, count }: Omit<DamageAim, 'luck'>): readonly string[] {
  if (!DAMAGES[kind].destroys) return order;
  const lost = run.cluster.nodes.filter((node) => tainted.has(node)).map(({ name }) => name);
  return bearable(run, order, { count, lost, limit: run.damage === 'majority' ? majoritySize : limitIn(run) });
}

/** Two replicas have no minority, but a user who names a kind has asked for one of them to be damaged. */
function limitIn({ paces }: Run): (size: number) => number {
  const isNamed = paces?.['disk']?.kinds !== undefined;
  return (size) => (isNamed && size === 2 ? 1 : minoritySize(size));
}

/**
 * Kills nodes, damages their files and restarts them. If durable data was destroyed, refusing to start is correct. A
 * node that keeps serving has lost data, and restoring the files does not take back its responses.
 */
export class DamageFault extends NodeFault<DamageAim, Damage | undefined> {
  protected readonly nothingHeld = 'no node was damaged by this fault';
  /** The nodes that were left running on subtle or owed damage, and have not been examined since. */
  readonly #running = new Set<Node>();
  /** The nodes that exited on their damage. */
  readonly #ended = new Set<Node>();
  /** Whether the table of the kinds of file chooses the damage. */
  readonly #isOwed = followsTable(this.start.kind, this.run);
  /** The files in which nodes have met such damage. */
  readonly #metFiles = new Set<string>();
  /** The kinds of file that were damaged. */
  readonly #inFiles: string[] = [];

  async begin(signal: AbortSignal): Promise<FaultValue> {
    const { count, luck } = this.start;
    await this.hit({ ...ALIVE, count: () => count }, signal, (node, i) =>
      this.#harm(node, luck[i] ?? { file: 0, place: 0, bit: 0 }, signal),
    );
    const damage = Object.fromEntries(
      [...this.held].flatMap(([node, done]) => (done === undefined ? [] : [[node.name, done.detail]])),
    );
    const refused = [...this.#ended].map(({ name }) => name);
    this.value = { ...this.value, damage, ...(refused.length > 0 && { refused }) };
    if (this.#isOwed) await this.#putToWork(signal);
    return this.value;
  }

  /** Makes the nodes that run on their damage serve from it. */
  async #putToWork(signal: AbortSignal): Promise<void> {
    const [first] = this.#running;
    const settled = { inFiles: this.#inFiles };
    const fileKinds = fileKindsOf(this.run).count;
    this.value = { ...this.value, settled, fileKinds, ...(first && { awaitsReads: true }) };
    if (first !== undefined) await handOverTo(first, this.run, signal);
  }

  override async end(signal: AbortSignal): Promise<FaultEnd> {
    const end = await super.end(signal);
    if (this.start.order.length === 0) return { ...end, effect: { observed: false, evidence: NO_REPLICA } };
    const isFutile = this.findings.size > 0 && [...this.findings.values()].every((words) => words === NO_DATA);
    return isFutile ? { ...end, obstacle: end.effect.evidence } : end;
  }

  async #harm(node: Node, luck: Luck, signal: AbortSignal): Promise<void> {
    if (!this.reserve(node, await node.state(), 'disk')) return;
    this.held.set(node, undefined);
    const earlier = DAMAGES[this.start.kind].isSubtle === true ? await this.#watch(node, luck, signal) : [];
    // Restarting a node that has crashed meanwhile would hide its crash.
    if (earlier.length > 0 && !this.reserve(node, await node.state(), 'disk')) {
      this.held.delete(node);
      return;
    }
    // After a crash, a node may rebuild its files from its log without looking at them.
    if (this.#isOwed && this.run.cluster.supports('terminate')) await node.signal('SIGTERM');
    await killForSure(node);
    const damage = await this.#plan(node, luck, earlier);
    this.held.set(node, damage);
    await damage?.apply();
    if (damage?.spot !== undefined) {
      this.#inFiles.push(kindOfFile(damage.spot.path));
      await node.disk.cache?.watchRead?.(damage.spot.path, damage.spot.at);
    }
    // A simulated disk is always the one that the program uses.
    const isBare =
      damage === undefined && this.run.cluster.exchange === undefined && nonEmpty(await node.disk.list()).length === 0;
    await node.restart({ mayEnd: damage !== undefined });
    if (damage === undefined) this.findings.set(node.name, isBare ? NO_DATA : 'had nothing to damage');
    else await this.#observe(node, damage, signal);
  }

  #plan(node: Node, luck: Luck, earlier: readonly Sample[]): Promise<Damage | undefined> {
    const { kind, inFiles } = this.start;
    return this.#isOwed
      ? planOwedDamage(kind, node, this.run, luck, inFiles?.[[...this.held.keys()].indexOf(node)])
      : DAMAGES[kind].plan(node, this.run, luck, earlier);
  }

  /** Notes that a node has met its damage. */
  #count({ spot }: Damage): void {
    this.observed = true;
    if (spot !== undefined) this.value = { ...this.value, files: [...this.#metFiles.add(spot.path)] };
  }

  /** `isUnread` is false where a node's reads cannot be seen. */
  #countAsMissed({ spot }: Damage, isUnread: boolean): void {
    if (isUnread) this.value = { ...this.value, isUnread };
    if (spot !== undefined) fileKindsOf(this.run).missed(spot.path);
  }

  async #watch(node: Node, luck: Luck, signal: AbortSignal): Promise<readonly Sample[]> {
    const samples = await sampleFiles(node.disk, luck.place);
    await this.run.clock.sleep(WATCH_MS, signal);
    return samples;
  }

  async #observe(node: Node, damage: Damage, signal: AbortSignal): Promise<void> {
    const comeback = await comebackOf(this.run, node, signal, OBSERVE_MS + slowStartMs(this.run.system));
    const { destroys, isSubtle } = DAMAGES[this.start.kind];
    if (comeback.kind === 'ended') this.#ended.add(node);
    else if (isSubtle === true || this.#isOwed) {
      tainted.add(node);
      this.#running.add(node);
    }
    if (comeback.kind === 'ended' || (comeback.kind === 'answers' && !destroys)) this.#count(damage);
    // A node that has recovered must not exit. One that runs on destroyed data may do so at any time.
    if (comeback.kind === 'answers' && !destroys) node.expectEnd(false);
    this.findings.set(node.name, `${damage.words}; ${reactionWords(comeback, destroys)}`);
  }

  /** Stops a node and decides whether its damage counts. Returns whether the node was coping with it. */
  async #examine(node: Node, damage: Damage): Promise<boolean> {
    const end = await node.lastEnd();
    await killForSure(node);
    const { isMet, later } =
      end === undefined ? await useOf(damage, node) : { isMet: true, later: `ended (${endWords(end)})` };
    if (isMet === true) this.#count(damage);
    else if (this.#isOwed) this.#countAsMissed(damage, isMet === false);
    this.findings.set(node.name, `${this.findings.get(node.name) ?? ''}, and then ${later}`);
    this.#running.delete(node);
    if (end !== undefined) this.#ended.add(node);
    return end === undefined;
  }

  /**
   * Restores and restarts a node, and returns whether it responds. If either step fails, the node stays reserved for
   * the next attempt.
   */
  protected async undo(node: Node, findings: Findings, signal: AbortSignal, damage?: Damage): Promise<boolean> {
    try {
      const wasCoping = damage !== undefined && this.#running.has(node) && (await this.#examine(node, damage));
      if (damage?.undo !== undefined) await node.signal('SIGKILL');
      let done = damage?.undo === undefined ? '' : `${await damage.undo(this.#ended.has(node))}; `;
      await (wasCoping ? node.restart({ mayEnd: true }) : node.restart());
      let comeback = await comebackOf(this.run, node, signal);
      // A node that has worked around the damage may rightly take the original bytes for new damage.
      if (wasCoping && comeback.kind === 'ended') {
        if ((await damage.redo?.()) === true) done = 'left damaged, because the node refuses the original bytes now; ';
        await node.restart();
        comeback = await comebackOf(this.run, node, signal);
      } else if (wasCoping) node.expectEnd(false);
      this.held.delete(node);
      // The program may still be the incarnation that was allowed to exit, but its files are now intact.
      if (comeback.kind === 'answers') node.expectEnd(false);
      findings.set(node.name, done + comebackWords(comeback, 'running and answering again', 'started, but '));
      return comeback.kind === 'answers';
    } catch (error) {
      findings.set(node.name, `could not be repaired: ${messageOf(error)}`);
      return false;
    } finally {
      if (!this.held.has(node)) releaseNode(node, this);
    }
  }
}

/** How a node reacted when it was started on the damaged files. */
function reactionWords(comeback: Comeback, destroys: boolean | undefined): string {
  if (comeback.kind === 'ended') return `does not start (${endWords(comeback.end)})`;
  if (comeback.kind === 'answers') return destroys ? 'answers despite the damage' : 'answers';
  return `does not answer (${comeback.why})`;
}

/** What a node that kept running has done with its damaged file. `isMet` is absent if that cannot be seen. */
async function useOf(damage: Damage, { disk }: Node): Promise<{ readonly isMet?: boolean; readonly later: string }> {
  if (damage.spot === undefined) {
    const isMet = (await damage.wasUsed?.()) === true;
    return { isMet, later: `${isMet ? 'wrote' : 'did not write'} to that file` };
  }
  const isMet = await disk.cache?.wasRead?.();
  if (isMet === undefined) return { later: 'ran on, but its reads cannot be seen without FUSE' };
  return { isMet, later: `${isMet ? 'read' : 'did not read'} that part of the file` };
}
