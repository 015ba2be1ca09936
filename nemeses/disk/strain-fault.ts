import {
  chooseTargets,
  HANGING_MS,
  messageOf,
  releaseNode,
  reserveNode,
  type DiskFault,
  type FaultStart,
  type FaultValue,
  type Node,
} from '../../src/internal.js';
import { comebackOf, comebackWords, endWords, NodeFault, type Findings } from '../shared/node-fault.js';

/** How long a program needs to exit after a failed fsync. */
const END_MS = 100;

/** Disk faults for running nodes. `mayEnd` means that exiting is a valid response. */
const STRAINS = {
  'full-disk': { mayEnd: true, apply: ({ disk }: Node) => disk.fill() },
  'slow-fsync': { mayEnd: false, apply: ({ disk }: Node, delayMs: number) => disk.slow(delayMs) },
  'fsync-error': { mayEnd: true, apply: ({ disk }: Node) => disk.failSync() },
} as const;

export interface StrainAim extends FaultStart {
  readonly kind: keyof typeof STRAINS;
  readonly delayMs: number;
  /** Whether slow syncs wait until the fault ends. A program may give up on such a disk. */
  readonly hangs: boolean;
}

/**
 * Makes the disk of a running node full, slow or faulty. A node that exits as a result stays reserved, and is restarted
 * when the fault ends.
 */
export class StrainFault extends NodeFault<StrainAim, DiskFault> {
  protected readonly nothingHeld = 'no disk was touched by this fault';
  readonly #mayEnd = STRAINS[this.start.kind].mayEnd || this.start.hangs;

  async begin(signal: AbortSignal): Promise<FaultValue> {
    const { kind, delayMs, hangs } = this.start;
    const slowness = hangs ? { hangs } : { delayMs };
    const { nodes, value } = await chooseTargets(this.run, this.start, { unreserved: true }, signal);
    this.value = { ...value, ...(kind === 'slow-fsync' ? slowness : {}) };
    await Promise.all(nodes.map((node) => this.#strain(node, signal)));
    const [by] = [...this.held.values()].map((fault) => fault.by);
    this.value = { ...this.value, ...(by === undefined ? {} : { by }) };
    return this.value;
  }

  get #delayMs(): number {
    if (!this.start.hangs) return this.start.delayMs;
    return this.run.cluster.exchange === undefined ? HANGING_MS : Infinity;
  }

  async #strain(node: Node, signal: AbortSignal): Promise<void> {
    const state = await node.state();
    const holder = this.#mayEnd ? reserveNode(node, 'disk', this) : undefined;
    try {
      if (holder !== undefined || state !== 'running') {
        this.findings.set(node.name, holder === undefined ? `already ${state}` : `held by the nemesis ${holder}`);
        return;
      }
      if (this.#mayEnd) node.expectEnd(true);
      this.held.set(node, await STRAINS[this.start.kind].apply(node, this.#delayMs));
    } catch (error) {
      this.findings.set(node.name, `not touched: ${messageOf(error)}`);
      // Injection failed, but the fault may have been active long enough to make the program exit.
      if (this.#mayEnd) await this.#startIfEnded(node, signal);
    } finally {
      if (!this.held.has(node)) releaseNode(node, this);
    }
  }

  protected async undo(node: Node, after: Findings, signal: AbortSignal, fault: DiskFault): Promise<boolean> {
    try {
      const { observed, evidence, isFutile = false, files = [] } = await fault.end();
      this.observed ||= observed;
      this.findings.set(node.name, evidence);
      if (files.length > 0) this.value = { ...this.value, files };
      if (isFutile) this.value = { ...this.value, obstacle: `${node.name}: ${evidence}` };
      if (this.#mayEnd) {
        await this.run.clock.sleep(END_MS);
        // A real program may exit for any reason. If it has no data here or never synced, this fault was not the one.
        const isUnrelated = isFutile || (this.start.kind !== 'full-disk' && this.run.cluster.exchange === undefined);
        if ((await this.#startIfEnded(node, signal)) && !isUnrelated) this.observed = true;
      }
      this.held.delete(node);
      releaseNode(node, this);
    } catch (error) {
      after.set(node.name, `could not be healed: ${messageOf(error)}`);
      return false;
    }
    const state = await node.state();
    // The fault that stopped or paused the node is responsible for healing it.
    if (!this.#mayEnd && state !== 'running') {
      after.set(node.name, `${state} by another fault`);
      return true;
    }
    const comeback = await comebackOf(this.run, node, signal);
    after.set(node.name, comebackWords(comeback, 'running and answering'));
    return comeback.kind === 'answers';
  }

  /**
   * Restarts the node if it has exited, and returns whether it had. Waits for one that is about to, so that the exit is
   * attributed to this fault.
   */
  async #startIfEnded(node: Node, signal: AbortSignal): Promise<boolean> {
    const comeback = await comebackOf(this.run, node, signal);
    if (comeback.kind === 'ended') {
      this.findings.set(node.name, `${this.findings.get(node.name) ?? ''}; ended (${endWords(comeback.end)})`);
      await node.restart();
    }
    node.expectEnd(false);
    return comeback.kind === 'ended';
  }
}
