import { isDeepStrictEqual } from 'node:util';
import { ask, DONE, pending } from '../../../src/generator/ask.js';
import { onUpdate, type Generator } from '../../../src/generator/index.js';
import { changesData } from '../../../src/history/changes.js';
import type { Key, Op } from '../../../src/history/op.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import { gated } from './gates.js';

/** The time limits of a final phase, in milliseconds. */
export interface FinalLimits {
  /** It may always take this long, which may grow meanwhile. */
  readonly leastMs: () => number;
  /** After that, it ends if it has not advanced for this long. */
  readonly stallMs: number;
  /** Once it has gone on for this long, one hiccup must not waste it, so it may stall for `leastMs` too. */
  readonly longMs: number;
  readonly mostMs: number;
}

const NO_PROCESSES: readonly Op['process'][] = [];

/** Follows which keys a final phase has reached, so that it can go on for as long as it reaches new ones. */
export class FinalProgress {
  /** Whether the time ran out before the operations did. */
  isCutShort = false;
  /** Whether the operations still succeeded by then, but had long reached no new key, as in an endless `gen.repeat`. */
  isRepeating = false;
  /** Whether they had stopped reaching new keys, as opposed to being too slow. */
  hasStalled = false;
  /** By key, the processes that have succeeded on it. */
  readonly #processes = new Map<Key | undefined, readonly Op['process'][]>();
  /** By process, the latest records that it has read. */
  readonly #records = new Map<Op['process'], unknown>();
  #advancedNs = -Infinity;
  #succeededNs = -Infinity;

  /** With `hasLongKeys`, a key is read piece by piece, as the partition of a log is, and each new piece counts. */
  constructor(
    private readonly keys: readonly Key[],
    private readonly hasLongKeys = false,
  ) {
    for (const key of keys) this.#processes.set(key, NO_PROCESSES);
  }

  /** Counts the successes of these operations. */
  follow(operations: Generator): Generator {
    return onUpdate(operations, (rest, event) => {
      if (event.type !== 'ok') return rest;
      this.#succeededNs = event.time;
      const reachesKey = this.#noteKey(event);
      const readsOn = this.hasLongKeys && this.#noteRecords(event);
      if (reachesKey || readsOn) this.#advancedNs = event.time;
      return rest;
    });
  }

  /** The keys on which nothing has succeeded. */
  get unread(): readonly Key[] {
    return this.keys.filter((key) => this.#processes.get(key) === NO_PROCESSES);
  }

  /** Follows the operations, and ends them when their time is over. */
  limit(operations: Generator, { leastMs, stallMs, longMs, mostMs }: FinalLimits): Generator {
    let startNs: number | undefined;
    return gated(this.follow(operations), (inner, context) => {
      startNs ??= context.time;
      const isLong = this.#advancedNs > startNs + longMs * NS_PER_MS;
      const patienceMs = isLong ? Math.max(leastMs(), stallMs) : stallMs;
      const stalledNs = Math.min(this.#advancedNs + patienceMs * NS_PER_MS, startNs + mostMs * NS_PER_MS);
      const endNs = Math.max(startNs + leastMs() * NS_PER_MS, stalledNs);
      const next = ask(inner, context);
      if (next.kind === 'done') return next;
      if (context.time >= endNs) {
        const latelyNs = context.time - stallMs * NS_PER_MS;
        this.isCutShort = true;
        this.hasStalled = this.#advancedNs <= latelyNs;
        this.isRepeating = this.hasStalled && this.#succeededNs > latelyNs;
        return DONE;
      }
      return next.kind === 'op' ? next : pending(next.rest, Math.min(next.until ?? Infinity, endNs));
    });
  }

  /** Returns whether this is the first success of its process on its key. */
  #noteKey({ key, process }: Op): boolean {
    const processes = this.#processes.get(key);
    if (processes === undefined || processes.includes(process)) return false;
    this.#processes.set(key, processes.concat(process));
    return true;
  }

  /** Returns whether this is a read with other records than the last one of its process. */
  #noteRecords(event: Op): boolean {
    const { process, value } = event;
    if (changesData(event) || !Array.isArray(value) || value.length === 0) return false;
    const isNew = !isDeepStrictEqual(this.#records.get(process), value);
    this.#records.set(process, value);
    return isNew;
  }
}
