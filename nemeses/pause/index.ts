import { defineNemesis, messageOf, type FaultStart, type FaultValue, type Node } from '../../src/index.js';
import { NodeFault, targetKinds, type Findings } from '../shared/node-fault.js';

const KINDS = targetKinds('Pauses');

/**
 * Stops nodes, as a long garbage collection or a suspended machine would, and lets them go on: by SIGSTOP and SIGCONT,
 * in containers by the cgroup freezer.
 */
export const pauseNemesis = defineNemesis({
  name: 'pause',
  description:
    'Pauses nodes (SIGSTOP to all their processes; in containers the cgroup freezer): ' +
    'they miss time and do not know it.',
  needs: ['pause'],
  kinds: KINDS,
  prepare: (start, run) => new Pause(run, start),
});

/** It lets go only what it paused itself; a node that was killed meanwhile is nobody to let go. */
class Pause extends NodeFault<FaultStart> {
  protected readonly nothingHeld = 'no node was paused by this fault';

  async begin(signal: AbortSignal): Promise<FaultValue> {
    await this.hit(KINDS[this.start.kind] ?? {}, signal, (node) => this.#pause(node));
    return { ...this.value, paused: this.heldNames() };
  }

  async #pause(node: Node): Promise<void> {
    const before = await node.state();
    if (before !== 'running') {
      this.findings.set(node.name, `already ${before}`);
      return;
    }
    this.held.set(node, undefined);
    await node.signal('SIGSTOP');
    const after = await node.state();
    if (after === 'paused') this.observed = true;
    else this.held.delete(node);
    this.findings.set(node.name, after === 'paused' ? 'seen stopped' : `${after}: another fault came first`);
  }

  protected async undo(node: Node, findings: Findings): Promise<boolean> {
    const before = await node.state();
    if (before !== 'paused') {
      this.held.delete(node);
      findings.set(node.name, before === 'stopped' ? 'killed meanwhile' : 'killed and started again meanwhile');
      return true;
    }
    try {
      await node.signal('SIGCONT');
    } catch (error) {
      findings.set(node.name, `does not go on: ${messageOf(error)}`);
      return false;
    }
    this.held.delete(node);
    const after = await node.state();
    findings.set(node.name, after === 'running' ? 'running again' : 'killed meanwhile');
    return after !== 'paused';
  }
}
