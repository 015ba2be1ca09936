import type { Document } from 'mongodb';
import { z } from 'zod';
import type { Random } from '../../../src/internal.js';
import { batchOf, type Send } from '../connections.js';
import { chunkOf, firstOwners, nextMove, prefixOf } from './placement.js';

/** How many of the latest keys count as in use. */
const RECENT_KEYS = 16;
const MAJORITY = { writeConcern: { w: 'majority' } };

/** The first range starts at MinKey, which sorts before every string as the empty one does. */
const rangesSchema = z.array(z.object({ min: z.object({ _id: z.string().catch('') }), shard: z.string() }));

/** The chunks of a run's collection. Each `send` must go to a router. */
export class Chunks {
  readonly #namespace: string;
  readonly #firstOwners: readonly string[];
  /** The shard of each chunk. It is unknown from the start of a move until a move of that chunk succeeds. */
  readonly #certainOwners: (string | undefined)[];
  /** The chunks of the latest keys. */
  #inUse: readonly number[] = [];

  constructor(
    private readonly database: string,
    collection: string,
    private readonly shards: readonly string[],
  ) {
    this.#namespace = `${database}.${collection}`;
    this.#firstOwners = firstOwners(shards);
    this.#certainOwners = [...this.#firstOwners];
  }

  /** Returns the `_id` of a key's document, and notes that the key is in use. */
  use(key: string): string {
    const chunk = chunkOf(key, this.#firstOwners.length);
    this.#inUse = [chunk, ...this.#inUse].slice(0, RECENT_KEYS);
    return `${prefixOf(chunk)} ${key}`;
  }

  shardOf(key: string): string | undefined {
    return this.#certainOwners[chunkOf(key, this.#firstOwners.length)];
  }

  /** Shards the collection and spreads its chunks. After an error, it can be called again. */
  async create(send: Send): Promise<void> {
    await send({ enableSharding: this.database }, 'admin');
    await send({ shardCollection: this.#namespace, key: { _id: 1 } }, 'admin');
    // The balancer would merge chunks, and its moves leave orphans behind that block a move back.
    const updates = [{ q: { _id: this.#namespace }, u: { $set: { noBalance: true } } }];
    await send({ update: 'collections', updates, ...MAJORITY }, 'config');
    const bounds = (await this.#ranges(send)).map(({ min }) => min._id);
    for (const bound of this.#firstOwners.map((_, chunk) => prefixOf(chunk)).slice(1))
      if (!bounds.includes(bound)) await send({ split: this.#namespace, middle: { _id: bound } }, 'admin');
    const owners = await this.#owners(send);
    for (const [chunk, shard] of this.#firstOwners.entries())
      if (owners[chunk] !== shard) await this.#move(send, chunk, shard);
  }

  /** Moves a chunk with keys in use to another shard, and describes the move. */
  async moveOne(send: Send, random: Random): Promise<string> {
    const { chunk, from, to } = nextMove(await this.#owners(send), this.shards, this.#inUse, random);
    this.#certainOwners[chunk] = undefined;
    await this.#move(send, chunk, to);
    this.#certainOwners[chunk] = to;
    return `moved chunk ${chunk} from ${from} to ${to}`;
  }

  async #move(send: Send, chunk: number, to: string): Promise<void> {
    // Otherwise the old shard keeps its copy for orphanCleanupDelaySecs, and cannot take the chunk back until then.
    await send({ moveChunk: this.#namespace, find: { _id: prefixOf(chunk) }, to, _waitForDelete: true }, 'admin');
  }

  /** Asks for the shard of each chunk, because a move that has failed may still have taken effect. */
  async #owners(send: Send): Promise<readonly string[]> {
    const ranges = await this.#ranges(send);
    return this.#firstOwners.map(
      (first, chunk) => ranges.findLast(({ min }) => min._id <= prefixOf(chunk))?.shard ?? first,
    );
  }

  async #ranges(send: Send): Promise<z.infer<typeof rangesSchema>> {
    const find = async (collection: string, query: Document): Promise<readonly Document[]> => {
      const limits = { batchSize: this.#firstOwners.length, singleBatch: true };
      return batchOf(
        await send({ find: collection, ...query, ...limits, readConcern: { level: 'majority' } }, 'config'),
      );
    };
    const [entry] = await find('collections', { filter: { _id: this.#namespace } });
    if (entry === undefined) throw new Error(`the collection ${this.#namespace} is not sharded`);
    // Before 5.0, a chunk names its collection in place of the UUID.
    const filter = { $or: [{ uuid: entry['uuid'] as unknown }, { ns: this.#namespace }] };
    return rangesSchema.parse(await find('chunks', { filter, sort: { min: 1 } }));
  }
}
