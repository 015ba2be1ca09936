import { changesData } from '../../../src/history/changes.js';
import { isShaped } from '../../../src/history/shaped-keys.js';
import { isClientOp, type Key, type Op } from '../../../src/history/op.js';
import type { Nemesis } from '../../../src/plugin/nemesis.js';
import type { Disruptions } from '../../../src/plugin/system.js';

/** A nemesis that needs one of these capabilities can crash a node or replace a leader. */
const DISRUPTIVE: readonly string[] = ['kill', 'terminate', 'out-of-memory', 'pause', 'links', 'transfer'];

/** Follows the faults after which the last writes may be lost. */
export class DisruptionWatch {
  current: Disruptions = { count: 0, isStarting: false };
  readonly #processes: readonly string[];
  readonly #starting = new Set<string>();
  #lastWrittenKey: Key | undefined;

  constructor(nemeses: readonly Pick<Nemesis, 'name' | 'needs' | 'steers'>[]) {
    this.#processes = nemeses.filter(isDisruptive).map(({ name }) => `nemesis/${name}`);
  }

  keepWrites(): void {
    this.current = { ...this.current, keeps: (this.current.keeps ?? 0) + 1 };
  }

  observe(op: Op): void {
    if (isClientOp(op)) {
      if (op.type === 'ok' && changesData(op) && !isShaped(op.key)) this.#lastWrittenKey = op.key;
      return;
    }
    const process = String(op.process);
    if (op.f !== 'start' || !this.#processes.includes(process)) return;
    if (op.type === 'invoke') {
      this.#starting.add(process);
      this.current = { ...this.current, isStarting: true };
      return;
    }
    this.#starting.delete(process);
    const isStarting = this.#starting.size > 0;
    this.current = { ...this.current, count: this.current.count + 1, isStarting, lastWrittenKey: this.#lastWrittenKey };
  }
}

/** A round that steers an election reads its writes back by itself. */
function isDisruptive({ needs, steers }: Pick<Nemesis, 'needs' | 'steers'>): boolean {
  return steers !== true && needs.some((need) => DISRUPTIVE.includes(need));
}
