import { isTrialKey } from '../../src/internal.js';

/**
 * The keys that a run's load has written to each shard, for the gauge `keys`. A server's own count would include the
 * user's keys and those of the setup, so a shard without load would seem to have had some.
 */
export class WrittenKeys {
  readonly #byShard = new Map<string, Set<string>>();

  /** Notes an acknowledged write. Its shard may be unknown while the key moves. */
  note(key: string, shard: string | undefined): void {
    if (shard === undefined || isTrialKey(key)) return;
    const keys = this.#byShard.get(shard) ?? new Set();
    this.#byShard.set(shard, keys.add(key));
  }

  countIn(shard: string): number {
    return this.#byShard.get(shard)?.size ?? 0;
  }
}
