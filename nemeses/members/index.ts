import { z } from 'zod';
import {
  bearable,
  chooseTargets,
  defineNemesis,
  FaultlineError,
  messageOf,
  minoritySize,
  nodesInScope,
  releaseNode,
  reserveNode,
  restoringMs,
  slowStartMs,
  type FaultEnd,
  type FaultKind,
  type FaultStart,
  type FaultValue,
  type Members,
  type Node,
  type Run,
} from '../../src/internal.js';
import { comebackOf, comebackWords, evidenceOf, killForSure, NodeFault, type Findings } from '../shared/node-fault.js';

/** The timeout for one membership change under other faults. Systems that start slowly get more time. */
const CHANGE_MS = 8000;
/** The timeout for restoring the members. Other faults may block the change, so it is retried after they are healed. */
const RESTORE_MS = 8000;

interface ChangeKind extends FaultKind {
  /** If set, the nodes are lost abruptly instead of being removed first. */
  readonly replaces?: true;
}

const ALL_BUT_ONE = 'remove-all-but-one';
const OF_REPLICAS = { minNodes: 3, hits: 'replicas' } as const;

const CHANGES: Readonly<Record<string, ChangeKind>> = {
  'remove-one': { description: 'Removes one node and later adds it back with a new identity.', ...OF_REPLICAS },
  'remove-minority': {
    description: 'Removes the largest possible minority at once, then adds the nodes back one at a time.',
    ...OF_REPLICAS,
    minNodes: 5,
    count: minoritySize,
  },
  'remove-leader': { description: 'Removes the leader and later adds it back.', ...OF_REPLICAS, atLeader: true },
  [ALL_BUT_ONE]: {
    description: 'Shrinks the cluster to one node, then adds the others back one at a time.',
    ...OF_REPLICAS,
    count: (nodes) => nodes - 1,
    // Another fault could destroy the only copy of the data.
    onlyIfNamed: true,
  },
  replace: {
    description: 'Kills a node, wipes its disk, and replaces it in a single membership change.',
    ...OF_REPLICAS,
    replaces: true,
    // The cluster must be able to survive the loss of a disk until the node is replaced.
    when: (run) => (run.system.members?.bearableLosses?.(run) ?? 1) > 0,
  },
};

const PARAMETERS = z.object({
  /** The removed nodes are restarted with their old data, as a service manager would do. */
  restarts: z.boolean().exactOptional(),
  /** The removed nodes are killed during their first attempt to join again. */
  failsToJoin: z.boolean().exactOptional(),
});

/** Removes and adds members with the system's own commands, as an operator would. */
export const membersNemesis = defineNemesis({
  name: 'members',
  description:
    'Removes nodes from the cluster while they keep running, then adds them back with a new identity ' +
    'and an empty disk. Also replaces nodes that have lost their disk.',
  needs: ['membership', 'kill'],
  stateLabel: 'taken out',
  kinds: CHANGES,
  oneAtATime: true,
  parameters: { schema: PARAMETERS, draw: () => ({}) },
  prepare: (start, run) => new MembersFault(run, start),
});

/** A node's progress through removal and rejoining. */
type Stage = 'going' | 'out' | 'lost';

/** Removes nodes from the cluster, and holds them until they have rejoined. */
class MembersFault extends NodeFault<FaultStart & z.infer<typeof PARAMETERS>, Stage> {
  readonly #kind = CHANGES[this.start.kind] as ChangeKind;

  protected get nothingHeld(): string {
    return evidenceOf(this.findings);
  }

  /** The extra time for slow starts. It adds up because nodes join one at a time. */
  get #slowStartsMs(): number {
    return this.held.size * slowStartMs(this.run.system);
  }

  async begin(signal: AbortSignal): Promise<FaultValue> {
    const { run, start } = this;
    const count = this.#kind.count?.(nodesInScope(run).length) ?? 1;
    const fixed = run.cluster.nodes.filter((node) => run.system.members?.covers?.(node, run) === false);
    const removable = start.order.filter((name) => !fixed.some((node) => node.name === name));
    const aim = { ...start, order: bearable(run, removable, { count, limit: this.#kind.count ?? minoritySize }) };
    const { nodes, value } = await chooseTargets(run, aim, { ...this.#kind, unreserved: true }, signal);
    this.value = value;
    for (const node of nodes) {
      const holder = reserveNode(node, 'members', this);
      if (holder === undefined) this.held.set(node, this.#kind.replaces === true ? 'lost' : 'going');
      else this.findings.set(node.name, `held by the nemesis ${holder}`);
    }
    const bounded = this.run.clock.within(CHANGE_MS + this.#slowStartsMs, signal);
    if (this.#kind.replaces === true) await this.#replace(bounded);
    else await this.#takeOut(bounded).catch((error: unknown) => this.#note(`not removed yet: ${messageOf(error)}`));
    if (start.restarts === true) await this.#restartRemoved();
    if (start.failsToJoin === true) await this.#failJoins(signal);
    return this.value;
  }

  async #failJoins(signal: AbortSignal): Promise<void> {
    const members = membersOf(this.run);
    for (const [node, stage] of this.held) {
      if (stage !== 'out' || members.addAndKill === undefined) continue;
      try {
        await members.addAndKill(node, this.run, this.#withinRestoreTime(signal));
        this.value = { ...this.value, failedJoin: true };
        this.#addFinding(node, 'added again, and stopped at once');
      } catch (error) {
        this.#addFinding(node, `did not begin to join again: ${messageOf(error)}`);
      }
    }
  }

  #addFinding({ name }: Node, words: string): void {
    this.findings.set(name, `${this.findings.get(name)}; ${words}`);
  }

  #withinRestoreTime(signal: AbortSignal): AbortSignal {
    const restoreMs = this.run.system.members?.restoreMs ?? RESTORE_MS;
    return this.run.clock.within(restoreMs + this.#slowStartsMs + restoringMs(this.run, this.held.size), signal);
  }

  async #restartRemoved(): Promise<void> {
    for (const [node, stage] of this.held) {
      if (stage !== 'out') continue;
      await killForSure(node);
      await node.restart({ mayEnd: true });
      this.#addFinding(node, 'restarted with its old data');
    }
  }

  /** Makes the nodes members again, however far their removal got. After a failure, the next attempt resumes there. */
  override async end(signal: AbortSignal): Promise<FaultEnd> {
    const findings = new Map<string, string>();
    const had = this.held.size;
    const bounded = this.#withinRestoreTime(signal);
    let well = true;
    try {
      await this.#takeOut(bounded);
      // Many former members that still ask for votes could keep a small cluster from growing.
      if (this.start.kind === ALL_BUT_ONE) await Promise.all([...this.held.keys()].map(killForSure));
    } catch (error) {
      well = false;
      for (const node of this.held.keys()) findings.set(node.name, `could not be removed: ${messageOf(error)}`);
    }
    // Add nodes one at a time, so that each catches up before the next joins.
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

  /** Records why a change is still pending. Other faults may delay it, and `end` retries it. */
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
        members.includes(name) ? 'still a member' : `removed; members: ${[...members].sort().join(', ')}`,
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
    this.findings.set(node.name, 'lost its disk; a new member has replaced it');
  }

  /** Adds a node as a new member. Returns whether it joined and responds. */
  protected async undo(node: Node, findings: Findings, signal: AbortSignal, stage: Stage): Promise<boolean> {
    try {
      await killForSure(node);
      this.held.set(node, stage === 'going' ? 'going' : 'lost');
      await membersOf(this.run).add(node, this.run, signal);
      // An adapter need not sync the files that it sets up, and a power failure must not take them back.
      await node.disk.cache?.flush();
      this.held.delete(node);
      const comeback = await comebackOf(this.run, node, signal);
      findings.set(node.name, comebackWords(comeback, 'a member again, and answering', 'a member again, but '));
      return comeback.kind === 'answers';
    } catch (error) {
      findings.set(node.name, `could not be added: ${messageOf(error)}`);
      return false;
    } finally {
      if (!this.held.has(node)) releaseNode(node, this);
    }
  }
}

function membersOf(run: Run): Members {
  if (run.system.members === undefined)
    throw new FaultlineError('no-membership', `${run.system.name} does not support membership changes`);
  return run.system.members;
}
