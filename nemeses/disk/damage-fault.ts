import { messageOf, releaseNode, slowStartMs, type FaultStart, type FaultValue, type Node } from '../../src/index.js';
import {
  ALIVE,
  comebackOf,
  comebackWords,
  endWords,
  killForSure,
  NodeFault,
  type Findings,
} from '../shared/node-fault.js';
import { DAMAGES, type Damage, type Luck } from './damage.js';

/** A node that starts on damaged files is watched so long, and longer if it needs long to start. */
const OBSERVE_MS = 5000;

export interface DamageAim extends FaultStart {
  readonly kind: keyof typeof DAMAGES;
  readonly count: number;
  /** For the targets in turn. */
  readonly luck: readonly Luck[];
}

/**
 * Nodes that were killed, damaged and started again. One that refuses to start does right if durable data was
 * destroyed; one that serves on has forgotten something, and the undo does not make it unsaid.
 */
export class DamageFault extends NodeFault<DamageAim, Damage | undefined> {
  protected readonly nothingHeld = 'no node was damaged by this fault';

  async begin(signal: AbortSignal): Promise<FaultValue> {
    const { count, luck } = this.start;
    await this.hit({ ...ALIVE, count: () => count }, signal, (node, i) =>
      this.#harm(node, luck[i] ?? { file: 0, place: 0, bit: 0 }, signal),
    );
    const damage = Object.fromEntries(
      [...this.held].flatMap(([node, done]) => (done === undefined ? [] : [[node.name, done.detail]])),
    );
    this.value = { ...this.value, damage };
    return this.value;
  }

  async #harm(node: Node, luck: Luck, signal: AbortSignal): Promise<void> {
    if (!this.reserve(node, await node.state(), 'disk')) return;
    this.held.set(node, undefined);
    await killForSure(node);
    const damage = await DAMAGES[this.start.kind].plan(node, this.run, luck);
    this.held.set(node, damage);
    await damage?.apply();
    await node.restart({ mayEnd: damage !== undefined });
    if (damage === undefined) this.findings.set(node.name, 'had nothing to damage');
    else await this.#observe(node, damage, signal);
  }

  async #observe(node: Node, damage: Damage, signal: AbortSignal): Promise<void> {
    const comeback = await comebackOf(this.run, node, signal, OBSERVE_MS + slowStartMs(this.run.system));
    const { destroys } = DAMAGES[this.start.kind];
    if (comeback.kind === 'ended' || (comeback.kind === 'answers' && !destroys)) this.observed = true;
    // One that has coped is a node like any other; one that runs on destroyed data may stumble at any time.
    if (comeback.kind === 'answers' && !destroys) node.expectEnd(false);
    const met =
      comeback.kind === 'ended'
        ? `does not start (${endWords(comeback.end)})`
        : comeback.kind === 'answers'
          ? `answers${destroys ? ' all the same' : ''}`
          : `does not answer (${comeback.why})`;
    this.findings.set(node.name, `${damage.words}; ${met}`);
  }

  /**
   * Whether it is whole, there, and answers. A node that is not stays in our hands, for the next attempt, unless it was
   * started and does not answer.
   */
  protected async undo(node: Node, findings: Findings, signal: AbortSignal, damage?: Damage): Promise<boolean> {
    try {
      if (damage?.undo !== undefined) await node.signal('SIGKILL');
      const done = damage?.undo === undefined ? '' : `${await damage.undo()}; `;
      await node.restart();
      this.held.delete(node);
      const comeback = await comebackOf(this.run, node, signal);
      // It may have run on all the time, started with leave to end; its files are whole now.
      if (comeback.kind === 'answers') node.expectEnd(false);
      findings.set(node.name, done + comebackWords(comeback, 'running and answering again', 'started, but '));
      return comeback.kind === 'answers';
    } catch (error) {
      findings.set(node.name, `could not be mended: ${messageOf(error)}`);
      return false;
    } finally {
      if (!this.held.has(node)) releaseNode(node, this);
    }
  }
}
