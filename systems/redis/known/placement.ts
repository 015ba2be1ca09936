import type { Shards } from './shards.js';
import { slotOf, SLOTS } from './slots.js';

/** Where a key of the workload is stored. */
export interface Place {
  readonly key: string;
  /** The hash tag that puts it into its slot. */
  readonly tag: string;
  readonly slot: number;
}

type Tagged = Omit<Place, 'key'>;

/** What keeps the keys of a run away from those of others. */
export interface Surroundings {
  /** The slots that have keys already. A shard's are used only if it has no others. */
  readonly occupied: ReadonlySet<number>;
  /** The first hash tag. It differs between runs, so that they use different slots. */
  readonly firstTag: number;
}

const ALONE: Surroundings = { occupied: new Set(), firstTag: 0 };

/** Spreads the keys of a run over the shards. A new key goes to the shard that has waited longest for a write. */
export class Placement {
  readonly #shards: Pick<Shards, 'names' | 'ownerOf'>;
  readonly #places = new Map<string, Place>();
  /** Both sets are in the order of their latest writes. */
  readonly #shardsByWrite: Set<string>;
  readonly #placesByWrite = new Set<Place>();
  /** The vacant slots and the occupied ones, each in the order of their next use. */
  readonly #pools: readonly Set<Tagged>[];

  constructor(shards: Pick<Shards, 'names' | 'ownerOf'>, { occupied, firstTag } = ALONE) {
    const slots = taggedSlots(firstTag);
    this.#pools = [
      new Set(slots.filter(({ slot }) => !occupied.has(slot))),
      new Set(slots.filter(({ slot }) => occupied.has(slot))),
    ];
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
    for (const pool of this.#pools) {
      for (const tagged of pool) {
        if (this.#shards.ownerOf(tagged.slot) !== shard) continue;
        moveToEnd(pool, tagged);
        return { key, ...tagged };
      }
    }
    throw new Error(`${shard} has no slot`);
  }
}

/** Finds a number for every slot that leads to it as a hash tag. */
function taggedSlots(firstTag: number): readonly Tagged[] {
  const tags = new Map<number, string>();
  for (let tag = firstTag; tags.size < SLOTS; tag++) {
    const slot = slotOf(String(tag));
    if (!tags.has(slot)) tags.set(slot, String(tag));
  }
  return [...tags].map(([slot, tag]) => ({ tag, slot }));
}

function moveToEnd<T>(items: Set<T>, item: T): void {
  items.delete(item);
  items.add(item);
}
