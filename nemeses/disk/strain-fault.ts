import {
  chooseTargets,
  messageOf,
  releaseNode,
  reserveNode,
  type DiskFault,
  type FaultStart,
  type FaultValue,
  type Node,
} from '../../src/index.js';
import { comebackOf, comebackWords, endWords, NodeFault, type Findings } from '../shared/node-fault.js';

/** A program whose last fsync has just failed needs so long to end of it. */
const END_MS = 100;

/** Faults of a disk under a running node; `mayEnd`: a node may rightly give in to it. */
const STRAINS = {
  'full-disk': { mayEnd: true, apply: ({ disk }: Node) => disk.fill() },
  'slow-fsync': { mayEnd: false, apply: ({ disk }: Node, delayMs: number) => disk.slow(delayMs) },
  'fsync-error': { mayEnd: true, apply: ({ disk }: Node) => disk.failSync() },
} as const;

export interface StrainAim extends FaultStart {
  readonly kind: keyof typeof STRAINS;
  readonly delayMs: number;
}

/**
 * Disks that are full, slow or failing under running nodes. A node that ends of it is started again when it is over;
 * until then it is in our hands.
 */
export class StrainFault extends NodeFault<StrainAim, DiskFault> {
  protected readonly nothingHeld = 'no disk was touched by this fault';
  readonly #mayEnd = STRAINS[this.start.kind].mayEnd;

  async begin(signal: AbortSignal): Promise<FaultValue> {
    const { kind, delayMs } = this.start;
    const { nodes, value } = await chooseTargets(this.run, this.start, { unreserved: true }, signal);
    this.value = { ...value, ...(kind === 'slow-fsync' ? { delayMs } : {}) };
    await Promise.all(nodes.map((node) => this.#strain(node, signal)));
    const [by] = [...this.held.values()].map((fault) => fault.by);
    this.value = { ...this.value, ...(by === undefined ? {} : { by }) };
    return this.value;
  }

  async #strain(node: Node, signal: AbortSignal): Promise<void> {
    const state = await node.state();
    const holder = this.#mayEnd ? reserveNode(node, 'disk', this) : undefined;
    try {
      if (holder !== undefined || state !== 'running') {
        this.findings.set(node.name, holder === undefined ? `already ${state}` : `in the hands of ${holder}`);
        return;
      }
      if (this.#mayEnd) node.expectEnd(true);
      this.held.set(node, await STRAINS[this.start.kind].apply(node, this.start.delayMs));
    } catch (error) {
      this.findings.set(node.name, `not touched: ${messageOf(error)}`);
      // Without the fault there is nothing to give in to; but it may have been in force for a moment.
      if (this.#mayEnd) await this.#startIfEnded(node, signal);
    } finally {
      if (!this.held.has(node)) releaseNode(node, this);
    }
  }

  protected async undo(node: Node, after: Findings, signal: AbortSignal, fault: DiskFault): Promise<boolean> {
    try {
      const { observed, evidence } = await fault.end();
      this.observed ||= observed;
      this.findings.set(node.name, evidence);
      if (this.#mayEnd) {
        await this.run.clock.sleep(END_MS);
        await this.#startIfEnded(node, signal);
      }
      this.held.delete(node);
      releaseNode(node, this);
    } catch (error) {
      after.set(node.name, `could not be relieved: ${messageOf(error)}`);
      return false;
    }
    const state = await node.state();
    // A node that others have down or paused is theirs to heal.
    if (!this.#mayEnd && state !== 'running') {
      after.set(node.name, `${state} by another fault`);
      return true;
    }
    const comeback = await comebackOf(this.run, node, signal);
    after.set(node.name, comebackWords(comeback, 'running and answering'));
    return comeback.kind === 'answers';
  }

  /** One that is about to end is given the time: its end belongs to this fault. */
  async #startIfEnded(node: Node, signal: AbortSignal): Promise<void> {
    const comeback = await comebackOf(this.run, node, signal);
    if (comeback.kind === 'ended') {
      // If the fault could not be applied, nothing shows that it caused the end.
      this.observed ||= this.held.has(node);
      this.findings.set(node.name, `${this.findings.get(node.name) ?? ''}; ended (${endWords(comeback.end)})`);
      await node.restart();
    }
    node.expectEnd(false);
  }
}
