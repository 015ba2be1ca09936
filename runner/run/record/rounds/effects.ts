import type { Op } from '../../../../src/history/op.js';
import type { FaultEnd } from '../../../../src/plugin/nemesis.js';

/** Follows which faults have taken effect. A nemesis reports that when it stops its fault. */
export class Effects {
  count = 0;
  readonly #processes = new Set<Op['process']>();

  observe({ process, f, value }: Op): void {
    if (f !== 'stop' || typeof process !== 'string') return;
    if ((value as Partial<FaultEnd> | null)?.effect?.observed !== true) return;
    this.count++;
    this.#processes.add(process);
  }

  has(nemesis: string): boolean {
    return this.#processes.has(`nemesis/${nemesis}`);
  }
}
