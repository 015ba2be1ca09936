import type { Shards } from './shards.js';
import { slotOf } from './slots.js';

/** Where a key of the workload is stored. */
export interface Place {
  readonly key: string;
  /** The hash tag that puts it into its slot. */
  readonly tag: string;
  readonly slot: number;
}

/** The numbers below this one reach every slot as hash tags. */
const TAGS = 110_000;

/** Spreads the keys of a run over the shards. A new key goes to the shard that has waited longest for a write. */
export class Placement {
  readonly #shards: Pick<Shards, 'names' | 'ownerOf'>;
  readonly #places = new Map<string, Place>();
  /** Both sets are in the order of their latest writes. */
  readonly #shardsByWrite: Set<string>;
  readonly #placesByWrite = new Set<Place>();
  #nextTag = 0;

  constructor(shards: Pick<Shards, 'names' | 'ownerOf'>) {
    this.#shards = shards;
    this.#shardsByWrite = new Set(shards.names);
  }

  placeOf(key: string): Place {
    const place = this.#places.get(key) ?? this.#newPlace(key);
    this.#places.set(key, place);
    return place;
  }

  noteWrite(key: string): void {
    const place = this.placeOf(key);
    moveToEnd(this.#placesByWrite, place);
    const shard = this.#shards.ownerOf(place.slot);
    if (shard !== undefined) moveToEnd(this.#shardsByWrite, shard);
  }

  /** The keys that were written last. */
  latest(count: number): readonly Place[] {
    return [...this.#placesByWrite].slice(-count);
  }

  #newPlace(key: string): Place {
    const [shard = ''] = this.#shardsByWrite;
    moveToEnd(this.#shardsByWrite, shard);
    for (let tries = 0; tries < TAGS; tries++) {
      const tag = String(this.#nextTag++ % TAGS);
      const slot = slotOf(tag);
      if (this.#shards.ownerOf(slot) === shard) return { key, tag, slot };
    }
    throw new Error(`${shard} has no slot`);
  }
}

function moveToEnd<T>(items: Set<T>, item: T): void {
  items.delete(item);
  items.add(item);
}
