import {
  chooseTargets,
  defineNemesis,
  FaultlineError,
  messageOf,
  minoritySize,
  releaseNode,
  reserveNode,
  slowStartMs,
  type FaultEnd,
  type FaultKind,
  type FaultStart,
  type FaultValue,
  type Members,
  type Node,
  type Run,
} from '../../src/index.js';
import { comebackOf, comebackWords, evidenceOf, killForSure, NodeFault, type Findings } from '../shared/node-fault.js';

/** How long the cluster may take for one change while other faults are at work; longer if its nodes start slowly. */
const CHANGE_MS = 8000;
/**
 * How long it may take when the fault is to end: other faults that are in force may be in its way, so that it has to be
 * tried again when they are healed.
 */
const RESTORE_MS = 8000;

interface ChangeKind extends FaultKind {
  /** The nodes are lost at once, not taken out first. */
  readonly replaces?: true;
}

const CHANGES: Readonly<Record<string, ChangeKind>> = {
  'remove-one': { description: 'Takes one node out, and in again later under a new identity.', minNodes: 3 },
  'remove-minority': {
    description: 'Takes as many nodes out at once as leave a majority, and in again one after the other.',
    minNodes: 5,
    count: minoritySize,
  },
  'remove-leader': { description: 'Takes the leader out, and in again later.', minNodes: 3, atLeader: true },
  replace: {
    description: 'Kills a node, wipes its disk, and puts a new one in its place in one change.',
    minNodes: 3,
    replaces: true,
    // The cluster must survive that a node has lost its disk before another is a member in its place.
    when: (run) => (run.system.members?.bearableLosses?.(run) ?? 1) > 0,
  },
};

/** Takes nodes out of the cluster and in again, as an operator would: by the system's own commands. */
export const membersNemesis = defineNemesis({
  name: 'members',
  description:
    'Takes nodes out of the cluster, which go on running, and takes them in again under a new identity, ' +
    'with an empty disk; or replaces a node that has lost its disk.',
  needs: ['membership', 'kill'],
  stateLabel: 'taken out',
  kinds: CHANGES,
  oneAtATime: true,
  prepare: (start, run) => new MembersFault(run, start),
});

/** How far a node is on its way out and in. */
type Stage = 'going' | 'out' | 'lost';

/** Nodes that were taken out, until they are members again. */
class MembersFault extends NodeFault<FaultStart, Stage> {
  readonly #kind = CHANGES[this.start.kind] as ChangeKind;

  protected get nothingHeld(): string {
    return evidenceOf(this.findings);
  }

  /** Nodes are taken in one after the other. */
  get #slowStartsMs(): number {
    return this.held.size * slowStartMs(this.run.system);
  }

  async begin(signal: AbortSignal): Promise<FaultValue> {
    const { nodes, value } = await chooseTargets(this.run, this.start, { ...this.#kind, unreserved: true }, signal);
    this.value = value;
    for (const node of nodes) {
      const holder = reserveNode(node, 'members', this);
      if (holder === undefined) this.held.set(node, this.#kind.replaces === true ? 'lost' : 'going');
      else this.findings.set(node.name, `in the hands of ${holder}`);
    }
    const bounded = this.run.clock.within(CHANGE_MS + this.#slowStartsMs, signal);
    if (this.#kind.replaces === true) await this.#replace(bounded);
    else
      await this.#takeOut(bounded).catch((error: unknown) => this.#note(`still to be taken out: ${messageOf(error)}`));
    return this.value;
  }

  /**
   * Whatever the way out had come to: the nodes are members when it is over, or the next attempt goes on from where
   * this one was.
   */
  override async end(signal: AbortSignal): Promise<FaultEnd> {
    const findings = new Map<string, string>();
    const had = this.held.size;
    const bounded = this.run.clock.within(RESTORE_MS + this.#slowStartsMs, signal);
    let well = true;
    try {
      await this.#takeOut(bounded);
    } catch (error) {
      well = false;
      for (const node of this.held.keys()) findings.set(node.name, `could not be taken out: ${messageOf(error)}`);
    }
    // One after the other: each has caught up before the next comes.
    for (const [node, stage] of well ? this.held : []) {
      const done = await this.undo(node, findings, bounded, stage);
      if (done && this.#kind.replaces === true) this.#replaced(node);
      well = done && well;
    }
    return {
      ...this.value,
      effect: { observed: this.observed, evidence: evidenceOf(this.findings) },
      healed: { observed: well && !this.inForce, evidence: had === 0 ? this.nothingHeld : evidenceOf(findings) },
    };
  }

  /** Other faults may hold a change up: it is under way until its end, which tries again. */
  #note(words: string): void {
    for (const node of this.held.keys()) this.findings.set(node.name, words);
  }

  async #takeOut(signal: AbortSignal): Promise<void> {
    const going = [...this.held].filter(([, stage]) => stage === 'going').map(([node]) => node);
    if (going.length === 0) return;
    await membersOf(this.run).remove(going, this.run, signal);
    for (const node of going) this.held.set(node, 'out');
    // The system has confirmed the removal. That counts unless its list of members contradicts it.
    this.observed = true;
    const members = await membersOf(this.run).list(this.run, signal);
    this.observed = going.some(({ name }) => !members.includes(name));
    for (const { name } of going)
      this.findings.set(
        name,
        members.includes(name) ? 'a member all the same' : `no member; members: ${[...members].sort().join(', ')}`,
      );
  }

  async #replace(signal: AbortSignal): Promise<void> {
    for (const [node, stage] of this.held) {
      const findings = new Map<string, string>();
      const done = await this.undo(node, findings, signal, stage);
      if (done) this.#replaced(node);
      else this.findings.set(node.name, findings.get(node.name) ?? '');
    }
  }

  #replaced(node: Node): void {
    this.observed = true;
    this.findings.set(node.name, 'lost its disk; a new node is a member in its place');
  }

  /** Takes a node in as a new member. Returns whether it is one, and answers. */
  protected async undo(node: Node, findings: Findings, signal: AbortSignal, stage: Stage): Promise<boolean> {
    try {
      await killForSure(node);
      this.held.set(node, stage === 'going' ? 'going' : 'lost');
      await membersOf(this.run).add(node, this.run, signal);
      this.held.delete(node);
      const comeback = await comebackOf(this.run, node, signal);
      findings.set(node.name, comebackWords(comeback, 'a member again, and answering', 'a member again, but '));
      return comeback.kind === 'answers';
    } catch (error) {
      findings.set(node.name, `could not be taken in: ${messageOf(error)}`);
      return false;
    } finally {
      if (!this.held.has(node)) releaseNode(node, this);
    }
  }
}

function membersOf(run: Run): Members {
  if (run.system.members === undefined)
    throw new FaultlineError('no-membership', `${run.system.name} does not say how its members are changed`);
  return run.system.members;
}
