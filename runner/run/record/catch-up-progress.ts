import { canonical } from '../../../src/history/canonical.js';
import type { EventLog } from './event-log.js';

/** Tells whether the nodes are still catching up, from the results of reads that no write can change any more. */
export class CatchUpProgress {
  /** By node and key, the latest result. */
  readonly #results = new Map<string, string>();
  #seen: number;

  /** The log must grow as the reads are recorded. */
  constructor(private readonly log: EventLog) {
    this.#seen = log.size;
  }

  /** Whether the result of any read has changed since the last call. */
  hasAdvanced(): boolean {
    let hasChanged = false;
    for (const { type, final, node, key, value } of this.log.since(this.#seen)) {
      if (type !== 'ok' || final !== true) continue;
      const place = `${node} ${key}`;
      const result = unordered(value);
      hasChanged ||= (this.#results.get(place) ?? result) !== result;
      this.#results.set(place, result);
    }
    this.#seen = this.log.size;
    return hasChanged;
  }
}

/** A set may come in another order each time. */
function unordered(value: unknown): string {
  return canonical(Array.isArray(value) ? value.map((element) => canonical(element)).sort() : value);
}
