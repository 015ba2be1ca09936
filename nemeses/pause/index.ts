import { defineNemesis, messageOf, type FaultStart, type FaultValue, type Node } from '../../src/internal.js';
import { NodeFault, targetKinds, type Findings } from '../shared/node-fault.js';

const KINDS = targetKinds('Pauses');

/**
 * Pauses and resumes nodes, as a long garbage collection or a suspended machine would. It uses SIGSTOP and SIGCONT, or
 * the cgroup freezer in containers.
 */
export const pauseNemesis = defineNemesis({
  name: 'pause',
  description:
    'Pauses nodes (SIGSTOP to all their processes, or the cgroup freezer in containers), ' +
    'so that they lose time without noticing.',
  needs: ['pause'],
  kinds: KINDS,
  prepare: (start, run) => new Pause(run, start),
});

/** Resumes only the nodes that it paused, and skips any that were killed in the meantime. */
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
    this.findings.set(node.name, after === 'paused' ? 'confirmed paused' : `${after}: another fault came first`);
  }

  protected async undo(node: Node, findings: Findings): Promise<boolean> {
    const before = await node.state();
    if (before !== 'paused') {
      this.held.delete(node);
      findings.set(node.name, before === 'stopped' ? 'killed meanwhile' : 'killed and restarted meanwhile');
      return true;
    }
    try {
      await node.signal('SIGCONT');
    } catch (error) {
      findings.set(node.name, `could not be resumed: ${messageOf(error)}`);
      return false;
    }
    this.held.delete(node);
    const after = await node.state();
    findings.set(node.name, after === 'running' ? 'running again' : 'killed meanwhile');
    return after !== 'paused';
  }
}
