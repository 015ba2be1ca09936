/** Which chunk holds a key, and which chunk moves next. Chunks are numbered from 0. */
import type { Random } from '../../../src/internal.js';

/** With two, a shard can give one away and still have keys. With more, few would hold a key in use. */
const CHUNKS_PER_SHARD = 2;
const DIGITS = 4;
/** Matches `k17`, `k17 b` or an account such as `3`. */
const NUMBERED_KEY = /(\d{1,9})(?: (.))?$/;

export interface Move {
  readonly chunk: number;
  readonly from: string;
  readonly to: string;
}

/** The shard of each chunk at the start. Neighbors are on different shards. */
export function firstOwners(shards: readonly string[]): readonly string[] {
  return Array.from({ length: CHUNKS_PER_SHARD }, () => shards).flat();
}

/**
 * Workloads use consecutive keys at the same time, such as k17 and k18, or the lists a, b and c of k17. Those go to
 * neighboring chunks, whereas a hash would often leave a shard idle.
 */
export function chunkOf(key: string, chunks: number): number {
  const [, number = '0', letter = ''] = NUMBERED_KEY.exec(key) ?? [];
  return (Number(number) + (letter.codePointAt(0) ?? 0)) % chunks;
}

/** The start of every `_id` in a chunk, and so its lower bound. */
export function prefixOf(chunk: number): string {
  return String(chunk).padStart(DIGITS, '0');
}

/** Moves a chunk, if possible one in use, to the shard with the fewest. No shard gives away its last one. */
export function nextMove(
  owners: readonly string[],
  shards: readonly string[],
  inUse: readonly number[],
  random: Random,
): Move {
  const countOf = (shard: string): number => owners.filter((owner) => owner === shard).length;
  const spare = owners.map((from, chunk) => ({ chunk, from })).filter(({ from }) => countOf(from) > 1);
  const busy = spare.filter(({ chunk }) => inUse.includes(chunk));
  const { chunk, from } = random.pick(busy.length > 0 ? busy : spare);
  const others = shards.filter((shard) => shard !== from);
  const fewest = Math.min(...others.map(countOf));
  return { chunk, from, to: random.pick(others.filter((shard) => countOf(shard) === fewest)) };
}
