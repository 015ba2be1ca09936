import type { Document } from 'mongodb';
import { describe, expect, it } from 'vitest';
import { Random } from '../../../src/internal.js';
import type { Send } from '../connections.js';
import { Chunks } from './chunks.js';
import { chunkOf, firstOwners, nextMove } from './placement.js';

const NAMES = ['east', 'west', 'north', 'south', 'center'];

/** A router that knows one collection. Like older versions, it refuses to split at a bound. */
class FakeRouter {
  /** The shard of each range, by its lower bound. */
  readonly ranges = new Map([['', 'east']]);
  readonly commands: Document[] = [];
  /** The reply to the command with this number is lost. */
  lostReply = 0;

  readonly send: Send = async (command) => {
    const reply = this.#perform(command);
    if (this.commands.push(command) === this.lostReply) throw new Error('connection closed');
    return reply;
  };

  shardOf(id: string): string | undefined {
    return this.ranges.get(this.#boundOf(id));
  }

  #boundOf(id: string): string {
    return [...this.ranges.keys()].sort().findLast((bound) => bound <= id) ?? '';
  }

  #perform(command: Document): Document {
    const { middle, find, to } = command as { middle?: { _id: string }; find?: string | { _id: string }; to: string };
    if (middle !== undefined && this.ranges.has(middle._id)) throw new Error('it is a boundary key');
    if (middle !== undefined) this.ranges.set(middle._id, this.shardOf(middle._id) ?? '');
    if (typeof find === 'object') this.ranges.set(this.#boundOf(find._id), to);
    const chunks = [...this.ranges].sort().map(([bound, shard]) => ({ min: { _id: bound || {} }, shard }));
    return { cursor: { firstBatch: find === 'chunks' ? chunks : [{ uuid: 1 }] } };
  }
}

describe.each([2, 3, 5])('with %i shards', (count) => {
  const shards = NAMES.slice(0, count);

  it('consecutive keys lie on all of them, and the lists of a transaction on as many as possible', async () => {
    const router = new FakeRouter();
    const chunks = new Chunks('d', 'c', shards);
    await chunks.create(router.send);
    const spread = (keys: readonly string[]): number =>
      new Set(keys.map((key) => router.shardOf(chunks.use(key)))).size;
    for (const first of [0, 7, 98, 12_345]) {
      expect(spread(shards.map((_, i) => `k${first + i}`))).toBe(count);
      expect(spread(shards.map((_, i) => String(first + i)))).toBe(count);
      expect(spread(['a', 'b', 'c'].map((name) => `k${first} ${name}`))).toBe(Math.min(count, 3));
    }
  });

  it('the setup can be repeated after an error at any step', async () => {
    const undisturbed = new FakeRouter();
    await new Chunks('d', 'c', shards).create(undisturbed.send);
    for (let lostReply = 1; lostReply <= undisturbed.commands.length; lostReply++) {
      const router = Object.assign(new FakeRouter(), { lostReply });
      const chunks = new Chunks('d', 'c', shards);
      await expect(chunks.create(router.send)).rejects.toThrow('connection closed');
      await chunks.create(router.send);
      expect(router.ranges).toEqual(undisturbed.ranges);
    }
  });

  it('moves reach every chunk, and leave no shard empty', () => {
    const random = Random.fromSeed(count);
    let owners = firstOwners(shards);
    const moved = new Set<number>();
    for (let turn = 0; turn < 200; turn++) {
      const inUse = ['a', 'b', 'c'].map((name) => chunkOf(`k${turn} ${name}`, owners.length));
      const { chunk, from, to } = nextMove(owners, shards, inUse, random);
      expect(from).toBe(owners[chunk]);
      expect(to).not.toBe(from);
      owners = owners.with(chunk, to);
      moved.add(chunk);
      expect(new Set(owners).size).toBe(count);
    }
    expect(moved.size).toBe(owners.length);
  });

  it('a move takes the chunk of the key in use, and deletes its old copy at once', async () => {
    const router = new FakeRouter();
    const chunks = new Chunks('d', 'c', shards);
    await chunks.create(router.send);
    const id = chunks.use('k3');
    const from = router.shardOf(id);
    const description = await chunks.moveOne(router.send, Random.fromSeed(1));
    expect(description).toBe(`moved chunk 3 from ${from} to ${router.shardOf(id)}`);
    expect(router.shardOf(id)).not.toBe(from);
    expect(router.commands.at(-1)).toMatchObject({ moveChunk: 'd.c', _waitForDelete: true });
  });

  it('the shard of a key is known, unless its move has an unknown outcome', async () => {
    const router = new FakeRouter();
    const chunks = new Chunks('d', 'c', shards);
    await chunks.create(router.send);
    const id = chunks.use('k3');
    await chunks.moveOne(router.send, Random.fromSeed(1));
    expect(chunks.shardOf('k3')).toBe(router.shardOf(id));
    router.lostReply = router.commands.length + 3;
    await expect(chunks.moveOne(router.send, Random.fromSeed(1))).rejects.toThrow('connection closed');
    expect(chunks.shardOf('k3')).toBeUndefined();
  });
});
