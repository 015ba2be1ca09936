import type { Random } from '../../src/random/random.js';
import type { StoredPlan } from '../../runner/store/schema.js';
import type { Pool } from './pool.js';
import { isFailure, type RunSummary } from './summary.js';
import { clusters } from '../../runner/registry/built-ins.js';

export interface SearchOptions {
  /** Returns the plan for the n-th seed, counting from 0. */
  readonly planOf: (number: number) => StoredPlan;
  readonly runs: number;
  /** Whether to continue after a matching failure. A known one never ends the search. */
  readonly goesOn: boolean;
  /** Selects the runs to search for. Defaults to any failure. */
  readonly isFind?: (summary: RunSummary) => boolean;
  /** Mutates a plan that reached new states. Null disables mutation, so that every run has a fresh seed. */
  readonly mutate?: ((plan: StoredPlan, random: Random) => StoredPlan) | null;
  readonly pool: Pick<Pool, 'run' | 'size'>;
  /** Decides what is mutated, and how. */
  readonly random: Random;
  readonly signal: AbortSignal;
  /** Returns true when the time is up. No run starts after that. */
  readonly enough?: () => boolean;
  /** Called after each run. */
  readonly onRun?: (run: SearchedRun, progress: SearchProgress) => void;
}

/** A plan of a search, with the numbers from which `descendant` rebuilds it. */
interface TracedPlan {
  readonly plan: StoredPlan;
  readonly lineage: readonly number[];
}

export type SearchedRun = RunSummary & TracedPlan;

/** The progress of a search. */
export interface SearchProgress {
  readonly runs: number;
  readonly failures: number;
  /** The number of distinct abstract cluster states reached. */
  readonly states: number;
  /** The number of plans kept because they reached new states. */
  readonly corpus: number;
}

export interface SearchResult extends SearchProgress {
  readonly found: readonly SearchedRun[];
}

/**
 * The number of runs that are planned together. Their results shape the next generation and are applied in plan order,
 * so a seed gives the same search regardless of thread speed.
 */
const GENERATION = 32;
/** The share of each generation that is mutated from plans that reached new states. */
const MUTATED = 0.2;
/** The maximum number of plans kept for mutation. The oldest is dropped first. */
const CORPUS = 256;

/** Runs a mix of fresh seeds and mutations of plans that reached new states. */
export async function search(options: SearchOptions): Promise<SearchResult> {
  const { isFind = isFailure, mutate: vary = mutate } = options;
  const found: SearchedRun[] = [];
  const states = new Set<number>();
  const corpus: TracedPlan[] = [];
  let runs = 0;
  let fresh = 0;
  const progress = (): SearchProgress => ({ runs, failures: found.length, states: states.size, corpus: corpus.length });
  const stop = (): boolean =>
    options.signal.aborted || (!options.goesOn && found.some(({ isKnown }) => !isKnown)) || options.enough?.() === true;
  while (runs < options.runs && !stop()) {
    const size = Math.min(GENERATION, options.runs - runs);
    const plans = Array.from({ length: size }, (_, i): TracedPlan => {
      const { random, isMutated, place } = drawsOf(options.random, runs + i);
      const parent = isMutated ? corpus[Math.floor(place * corpus.length)] : undefined;
      return vary !== null && parent !== undefined
        ? { plan: vary(parent.plan, random), lineage: [...parent.lineage, runs + i] }
        : { plan: options.planOf(fresh), lineage: [fresh++] };
    });
    const summaries: (SearchedRun | undefined)[] = [];
    let next = 0;
    // Start each plan when a thread is free, unless the search has stopped by then.
    const work = async (): Promise<void> => {
      for (let each = plans[next]; each !== undefined && !stop(); each = plans[next]) {
        const place = next++;
        const outcome = await options.pool.run(each.plan, options.signal).catch((error: unknown) => {
          if (options.signal.aborted) return undefined;
          throw error;
        });
        if (outcome === undefined) return;
        const summary = { ...outcome, lineage: each.lineage };
        summaries[place] = summary;
        runs++;
        if (isFind(summary)) found.push(summary);
        options.onRun?.(summary, progress());
      }
    };
    await Promise.all(Array.from({ length: options.pool.size }, work));
    for (const summary of summaries) if (summary !== undefined) learn(summary, states, corpus);
  }
  return { ...progress(), found: found.sort((a, b) => a.plan.seed - b.plan.seed) };
}

/** Decides whether the n-th run is a mutation, and of the plan at which place of the corpus, from 0 to 1. */
function drawsOf(source: Random, run: number) {
  const random = source.fork(`run ${run}`);
  return { random, isMutated: random.float() < MUTATED, place: random.float() };
}

/** Rebuilds the plan that a search with these options gave this lineage. */
export function descendant(
  [fresh = 0, ...mutations]: readonly number[],
  { planOf, random, mutate: vary }: Pick<SearchOptions, 'planOf' | 'random'> & { readonly mutate: typeof mutate },
): StoredPlan {
  return mutations.reduce((plan, run) => vary(plan, drawsOf(random, run).random), planOf(fresh));
}

function learn({ plan, lineage, states: seen }: SearchedRun, states: Set<number>, corpus: TracedPlan[]): void {
  const before = states.size;
  for (const state of seen) states.add(state);
  if (states.size === before) return;
  corpus.push({ plan, lineage });
  if (corpus.length > CORPUS) corpus.shift();
}

/**
 * Changes one property of a plan: its seed, its world, the random fate of its messages, the pace of one nemesis, or its
 * rate (unless pinned). Only `faultline replay` can repeat the result.
 */
export function mutate(plan: StoredPlan, random: Random, pinned: { readonly rate?: boolean } = {}): StoredPlan {
  const virtual = clusters[plan.cluster]?.virtual;
  const choices = [
    () => ({ ...plan, seed: random.int(2 ** 32) }),
    () => ({ ...plan, world: virtual?.reseed(plan.world, random.fork('world')) }),
    () => ({ ...plan, world: virtual?.draw(random.fork('world')) }),
    () => repaced(plan, random),
    ...(pinned.rate === true ? [] : [() => ({ ...plan, rate: random.pick([15, 50, 150]) })]),
  ];
  return { ...random.pick(choices)(), command: '' };
}

/** Changes the frequency and length of one nemesis's faults, or the order of the rounds after the first. */
function repaced(plan: StoredPlan, random: Random): StoredPlan {
  if (plan.rounds !== undefined)
    return { ...plan, rounds: [...plan.rounds.slice(0, 1), ...random.shuffle(plan.rounds.slice(1))] };
  if (plan.nemeses.length === 0) return plan;
  const name = random.pick(plan.nemeses);
  const { quiet = 1, length = 1, ...rest } = plan.paces?.[name] ?? {};
  const factor = (): number => random.pick([0.3, 0.6, 1.7, 3]);
  return {
    ...plan,
    paces: { ...plan.paces, [name]: { ...rest, quiet: quiet * factor(), length: Math.min(4, length * factor()) } },
  };
}
