import { z } from 'zod';
import { CHUNK_RUNS, figuresSchema, lineageSchema, symptomSchema } from '../../runner/store/searches.js';

export { CHUNK_RUNS };

/**
 * A part of a search: the same as `--seed <seed> --runs <runs>`. It depends on no other chunk, so it can be done
 * anywhere, in any order and more than once. Sharing plans between chunks reached at most 3% more states.
 */
export interface Chunk {
  readonly number: number;
  readonly seed: number;
  readonly runs: number;
}

/** The seed of the chunk that contains the n-th run of a search. */
export function chunkSeed(seed: number, run: number): number {
  return (seed + run - (run % CHUNK_RUNS)) % 2 ** 32;
}

export function chunksOf(seed: number, runs: number): readonly Chunk[] {
  return Array.from({ length: Math.ceil(runs / CHUNK_RUNS) }, (_, number) => ({
    number,
    seed: chunkSeed(seed, number * CHUNK_RUNS),
    runs: Math.min(CHUNK_RUNS, runs - number * CHUNK_RUNS),
  }));
}

const namedRunSchema = z.object({ lineage: lineageSchema, seed: z.number(), headline: z.string() });

/** What a chunk found. It has fewer runs than the chunk if the search stopped early. */
export const chunkResultSchema = z.object({
  /** The number of the chunk. */
  chunk: z.int().min(0),
  figures: figuresSchema,
  failures: z.array(namedRunSchema.extend(symptomSchema.shape)).max(CHUNK_RUNS),
  /** The first few runs that tested too little and that a command can repeat. */
  inconclusive: z.array(namedRunSchema).max(CHUNK_RUNS),
});
export type ChunkResult = z.infer<typeof chunkResultSchema>;
