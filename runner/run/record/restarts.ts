import { faultNote, isFaultEvent } from '../../../src/history/faults.js';
import { isClientOp, type Op } from '../../../src/history/op.js';
import { NS_PER_S } from '../../../src/time/clock.js';

/** A node without clients of its own counts as starting for this long. */
const START_NS = 10 * NS_PER_S;

/** Follows the nodes that a fault has stopped, from their next start until they answer a client. */
export class Restarts {
  /** The nodes that the latest fault of each nemesis has stopped. */
  readonly #down = new Map<Op['process'], readonly string[]>();
  readonly #startedNs = new Map<string | undefined, number>();

  observe(op: Op): void {
    const { process, type, f } = op;
    if (isClientOp(op)) {
      if (type === 'ok') this.#startedNs.delete(op.node);
    } else if (isFaultEvent(op)) {
      if (f === 'start') this.#down.set(process, faultNote(op.value)?.down ?? []);
      else if (type === 'invoke') for (const node of this.#down.get(process) ?? []) this.#startedNs.set(node, op.time);
    }
  }

  isStarting(node: string, nowNs: number): boolean {
    return nowNs - (this.#startedNs.get(node) ?? -Infinity) < START_NS;
  }
}
