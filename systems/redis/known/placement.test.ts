import { expect, it } from 'vitest';
import { Placement } from './placement.js';
import { slotOf } from './slots.js';

/** The shard `tiny` has a single slot. */
function cluster() {
  const moved = new Map<number, string>();
  const initial = (slot: number): string => ['low', 'high'][Math.floor(slot / 8192)] ?? '';
  const ownerOf = (slot: number): string => moved.get(slot) ?? (slot === 77 ? 'tiny' : initial(slot));
  const placement = new Placement({ names: ['low', 'tiny', 'high'], ownerOf });
  return { moved, placement, shardOf: (key: string) => ownerOf(slotOf(placement.placeOf(key).tag)) };
}

it('takes turns through the shards, however few slots one has, and keeps the place of each key', () => {
  const { shardOf } = cluster();
  const keys = ['a', 'b', 'c', 'd', 'e', 'a'];
  expect(keys.map(shardOf)).toEqual(['low', 'tiny', 'high', 'low', 'tiny', 'low']);
});

it('gives a new key to the shard whose key is no longer written', () => {
  const { placement, shardOf } = cluster();
  for (const key of ['a', 'b', 'c', 'a', 'b']) placement.noteWrite(key);
  expect(shardOf('d')).toBe('high');
});

it('gives a new key to the shard whose key was moved away', () => {
  const { moved, placement, shardOf } = cluster();
  for (const key of ['a', 'b', 'c']) placement.noteWrite(key);
  moved.set(placement.placeOf('c').slot, 'low');
  for (const key of ['a', 'b', 'c']) placement.noteWrite(key);
  expect(shardOf('d')).toBe('high');
});

it('lists the keys that were written last', () => {
  const { placement } = cluster();
  for (const key of ['a', 'b', 'c', 'a']) placement.noteWrite(key);
  placement.placeOf('only read');
  expect(placement.latest(2).map(({ key }) => key)).toEqual(['c', 'a']);
});

it('uses an occupied slot only in a shard that has no other', () => {
  const occupied = new Set(Array.from({ length: 16_384 }, (_, slot) => slot).filter((slot) => slot !== 5));
  const shards = { names: ['wide', 'tiny'], ownerOf: (slot: number) => (slot === 77 ? 'tiny' : 'wide') };
  const placement = new Placement(shards, { occupied, firstTag: 900 });
  expect(['a', 'b', 'c'].map((key) => slotOf(placement.placeOf(key).tag))).toEqual([5, 77, 5]);
});
