import { setMaxListeners } from 'node:events';
import { availableParallelism } from 'node:os';
import { Random } from '../../src/random/random.js';
import { MAX_NAMED } from '../../runner/report/console/search-summary.js';
import type { Chunk, ChunkResult } from '../search/chunks.js';
import { Pool } from '../search/pool.js';
import { descendant, mutate, search, type SearchedRun, type SearchOptions } from '../search/search.js';
import { addFigures, figuresOf, isFailure, NO_FIGURES, symptomOf, type RunSummary } from '../search/summary.js';
import type { StoredPlan } from '../../runner/store/schema.js';
import type { SearchItem } from './batch-item.js';

/** The chunks of a search, and where their results go. */
export interface ChunkWork {
  readonly item: SearchItem;
  readonly signal: AbortSignal;
  /** Returns true once no further run is needed: the budget is used up, or a failure has ended the search. */
  readonly enough: () => boolean;
  /** Takes the result of a chunk. A second result for the same chunk is ignored. */
  readonly onResult: (result: ChunkResult) => void;
  /** Takes each run of this process as it ends, before the result of its chunk. */
  readonly onRun: (summary: RunSummary, isFind: boolean) => void;
  /** Updates the progress line, and adds these phrases to it. */
  readonly show: (phrases: readonly string[]) => void;
}

/** Gets the chunks of a search done. Throws, after the others have ended, if a chunk could not be done. */
export type ChunkRunner = (work: ChunkWork) => Promise<void>;

/** A chunk plans 32 runs at a time and waits for the slowest, so it keeps only a few threads busy. */
export function lanesFor(threads: number): number {
  return Math.ceil(threads / 4);
}

export function threadsOf({ options }: SearchItem): number {
  return options.jobs ?? availableParallelism();
}

/** Searches the chunks on the threads of this process. */
export const runChunksHere: ChunkRunner = async ({ item, signal, enough, onResult, onRun }) => {
  await using pool = new Pool(Math.min(threadsOf(item), item.options.runs ?? 1));
  const waiting = item.search.chunks.toReversed();
  // A thread that dies ends the chunks as an interrupt does, so they still report the failures that they have found.
  const broken = new AbortController();
  const over = AbortSignal.any([signal, broken.signal]);
  setMaxListeners(0, over);
  const run: Pool['run'] = (plan) =>
    pool.run(plan, over).catch((error: unknown) => {
      if (!over.aborted) broken.abort(error);
      throw error;
    });
  const tools = { pool: { size: pool.size, run }, signal: over, enough, onRun };
  const lane = async (): Promise<void> => {
    for (let chunk = waiting.pop(); chunk !== undefined && !over.aborted && !enough(); chunk = waiting.pop())
      onResult(await searchChunk(item, chunk, tools));
  };
  await Promise.all(Array.from({ length: lanesFor(pool.size) }, () => lane().catch((error) => broken.abort(error))));
  broken.signal.throwIfAborted();
};

type ChunkTools = Pick<SearchOptions, 'pool' | 'signal' | 'enough'> & Partial<Pick<ChunkWork, 'onRun'>>;

/** Simulates the runs of a chunk. Without --keep-going, it stops at the first failure. Rejects if a thread dies. */
export async function searchChunk(item: SearchItem, chunk: Chunk, tools: ChunkTools): Promise<ChunkResult> {
  const isFind = findsOf(item);
  const inconclusive: SearchedRun[] = [];
  let figures = NO_FIGURES;
  const { found } = await search({
    ...tools,
    ...plannerOf(item, chunk.seed),
    runs: chunk.runs,
    goesOn: item.options.keepGoing === true,
    isFind,
    onRun: (run) => {
      figures = addFigures(figures, figuresOf(run));
      if (run.verdict === 'unknown' && run.plan.command !== '') inconclusive.push(run);
      tools.onRun?.(run, isFind(run));
    },
  });
  const named = ({ lineage, plan, headline }: SearchedRun) => ({ lineage: [...lineage], seed: plan.seed, headline });
  return {
    chunk: chunk.number,
    figures,
    failures: found.map((run) => ({ ...named(run), ...symptomOf(run) })),
    inconclusive: inconclusive
      .map(named)
      .sort((a, b) => a.seed - b.seed)
      .slice(0, MAX_NAMED),
  };
}

/** Rebuilds the plan of a run from the seed of its chunk and its lineage. */
export function planOfLineage(item: SearchItem, chunkSeed: number, lineage: readonly number[]): StoredPlan {
  return descendant(lineage, plannerOf(item, chunkSeed));
}

function plannerOf({ search: { planned }, options }: SearchItem, seed: number) {
  return {
    planOf: (number: number) => planned(seed, number),
    mutate: (plan: StoredPlan, random: Random) => mutate(plan, random, { rate: options.rate !== undefined }),
    random: Random.fromSeed(seed).fork('search'),
  };
}

/** A search for a known bug stops at a failure of the expected kind. Other searches stop at any failure. */
function findsOf({ expected }: SearchItem): (summary: RunSummary) => boolean {
  if (expected === 'valid') return isFailure;
  const kind = expected === 'stuck' ? 'liveness' : 'safety';
  return (summary) => summary.verdict === 'failed' || (summary.verdict === 'invalid' && summary.kind === kind);
}
