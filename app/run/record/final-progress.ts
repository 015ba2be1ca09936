import { ask, DONE, pending } from '../../../src/generator/ask.js';
import { onUpdate, type Generator } from '../../../src/generator/index.js';
import type { Key, Op } from '../../../src/history/op.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import { gated } from './gates.js';

/** The time limits of a final phase, in milliseconds. */
export interface FinalLimits {
  /** It may always take this long. */
  readonly leastMs: number;
  /** After that, it ends if it has not advanced for this long. */
  readonly stallMs: number;
  readonly mostMs: number;
}

/** Follows which keys a final phase has reached, so that it can go on for as long as it reaches new ones. */
export class FinalProgress {
  /** Whether the time ran out before the operations did. */
  isCutShort = false;
  /** Whether the operations still succeeded by then, but had long reached no new key, as in an endless `gen.repeat`. */
  isRepeating = false;
  /** By key, the processes that have succeeded on it. */
  readonly #processes: ReadonlyMap<Key | undefined, Set<Op['process']>>;
  #advancedNs = -Infinity;
  #succeededNs = -Infinity;

  constructor(private readonly keys: readonly Key[]) {
    this.#processes = new Map(keys.map((key) => [key, new Set()]));
  }

  /** Counts the successes of these operations. */
  follow(operations: Generator): Generator {
    return onUpdate(operations, (rest, { type, key, process, time }) => {
      if (type !== 'ok') return rest;
      this.#succeededNs = time;
      const processes = this.#processes.get(key);
      if (processes === undefined || processes.has(process)) return rest;
      processes.add(process);
      this.#advancedNs = time;
      return rest;
    });
  }

  /** The keys on which nothing has succeeded. */
  get unread(): readonly Key[] {
    return this.keys.filter((key) => this.#processes.get(key)?.size === 0);
  }

  /** Follows the operations, and ends them when their time is over. */
  limit(operations: Generator, { leastMs, stallMs, mostMs }: FinalLimits): Generator {
    let startNs: number | undefined;
    return gated(this.follow(operations), (inner, context) => {
      startNs ??= context.time;
      const stalledNs = Math.min(this.#advancedNs + stallMs * NS_PER_MS, startNs + mostMs * NS_PER_MS);
      const endNs = Math.max(startNs + leastMs * NS_PER_MS, stalledNs);
      const next = ask(inner, context);
      if (next.kind === 'done') return next;
      if (context.time >= endNs) {
        const latelyNs = context.time - stallMs * NS_PER_MS;
        this.isCutShort = true;
        this.isRepeating = this.#advancedNs <= latelyNs && this.#succeededNs > latelyNs;
        return DONE;
      }
      return next.kind === 'op' ? next : pending(next.rest, Math.min(next.until ?? Infinity, endNs));
    });
  }
}
