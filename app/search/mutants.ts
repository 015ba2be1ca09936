import type { BugInfo } from '../../src/plugin/system.js';
import { Random } from '../../src/random/random.js';
import { runInMemory } from '../run/run.js';
import type { StoredPlan } from '../store/schema.js';
import type { Pool } from './pool.js';
import { search } from './search.js';
import { shrinkRun } from './shrink/shrink.js';
import { failureOf, type Failure, type RunSummary } from './summary.js';

/** A bug that the tester is tried on. */
export interface Mutant {
  readonly system: string;
  readonly bug: Pick<BugInfo, 'name' | 'kind' | 'part'>;
  /** Why it cannot be seen from outside; undefined: it is to be found. */
  readonly survives: string | undefined;
  /** The plan of the n-th run of a seed. */
  readonly planOf: (seed: number, number: number) => StoredPlan;
  /** The same in runs about the bug's own matter; left out: it has none. */
  readonly hintedPlanOf?: (seed: number, number: number) => StoredPlan;
}

/** How the tester did on a mutant: a row of the scoreboard. */
export interface MutantScore {
  readonly system: string;
  readonly name: string;
  readonly part: string;
  readonly found: boolean;
  readonly expected: 'found' | 'survives';
  /** Why it is expected to survive. */
  readonly why?: string;
  readonly checker: string | null;
  readonly kind: 'safety' | 'liveness' | null;
  readonly anomaly: string | null;
  /**
   * Runs until it was found, the median over the seeds with which it was looked for; of one that was not found those
   * that were made.
   */
  readonly runs: number;
  /** Processor time of these runs, seconds. */
  readonly seconds: number;
  /** With how many of the seeds it was found. */
  readonly foundWith: number;
  /** With how many of these in runs about anything; with the others only when it was told what the bug is about. */
  readonly foundBlind: number;
  readonly seeds: number;
  /** What is left of the first find when it was made smaller; null: that was not asked for, or it was not found. */
  readonly shrunk: { readonly operations: number; readonly faults: number; readonly nodes: number } | null;
}

export interface ScoreOptions {
  readonly pool: Pool;
  readonly seeds: readonly number[];
  /** For one seed at most. */
  readonly runs: number;
  /** Processor time for one seed at most, milliseconds. */
  readonly budgetMs: number;
  /** The same for another search, in runs about the bug's own matter, if it was not found; 0: there is none. */
  readonly hintedMs: number;
  /** Time for making the first find smaller, milliseconds; 0: that is not done. */
  readonly shrinkMs: number;
  readonly signal: AbortSignal;
  readonly nowMs: () => number;
}

/** One search for a mutant. */
export interface Attempt<Hit extends Failure = Failure> {
  /** What decided the run that found it; undefined: none did. */
  readonly hit: Hit | undefined;
  readonly runs: number;
  readonly ms: number;
  /** The tester was told what the bug is about. */
  readonly hinted?: true;
}

/** Looks for a mutant with each seed, until it is found or the budget is spent. */
export async function score(mutant: Mutant, options: ScoreOptions): Promise<MutantScore> {
  const attempts: Attempt<RunSummary>[] = [];
  for (const seed of options.seeds) if (!options.signal.aborted) attempts.push(await lookTwice(mutant, seed, options));
  const first = attempts.find(({ hit }) => hit !== undefined)?.hit;
  return {
    ...scoreOf(mutant, attempts),
    shrunk: first === undefined || options.shrinkMs === 0 ? null : await smaller(first, options),
  };
}

/**
 * The row of a mutant. Where it was found with some seeds and not with others, the others count with what was spent on
 * them.
 */
export function scoreOf({ system, bug: { name, part }, survives }: Mutant, attempts: readonly Attempt[]): MutantScore {
  const hits = attempts.flatMap(({ hit }) => hit ?? []);
  const { kind, checker = null, anomaly = null } = hits[0] ?? {};
  return {
    system,
    name,
    part,
    found: hits.length > 0,
    expected: survives === undefined ? 'found' : 'survives',
    ...(survives === undefined ? {} : { why: survives }),
    checker,
    kind: kind === 'safety' || kind === 'liveness' ? kind : null,
    anomaly,
    runs: median(attempts.map(({ runs }) => runs)),
    seconds: Math.round(median(attempts.map(({ ms }) => ms)) / 10) / 100,
    foundWith: hits.length,
    foundBlind: attempts.filter(({ hit, hinted }) => hit !== undefined && hinted !== true).length,
    seeds: attempts.length,
    shrunk: null,
  };
}

/** First in runs about anything; then, if that was in vain, in runs about the bug's own matter. */
async function lookTwice(mutant: Mutant, seed: number, options: ScoreOptions): Promise<Attempt<RunSummary>> {
  const { spent, ...blind } = await look(mutant, seed, options);
  const { hintedPlanOf } = mutant;
  if (
    blind.hit?.kind === mutant.bug.kind ||
    hintedPlanOf === undefined ||
    options.hintedMs === 0 ||
    options.signal.aborted
  )
    return blind;
  const { hit, runs, ms } = await look({ ...mutant, planOf: hintedPlanOf }, seed, {
    ...options,
    budgetMs: options.hintedMs,
  });
  if (hit?.kind !== mutant.bug.kind && blind.hit !== undefined) return blind;
  return { hit, runs: spent.runs + runs, ms: spent.ms + ms, hinted: true };
}

/**
 * An undecided run is no find, and no reason to stop. A failure of another kind than the bug's own (safe but stuck,
 * where it breaks a promise) counts only if nothing better comes before the budget is spent. A control is a setting,
 * which no mutation may leave.
 */
async function look(
  { planOf, survives, bug }: Mutant,
  seed: number,
  { pool, runs, budgetMs, signal }: ScoreOptions,
): Promise<Attempt<RunSummary> & { readonly spent: Pick<Attempt, 'runs' | 'ms'> }> {
  let ms = 0;
  let other: Attempt<RunSummary> | undefined;
  const result = await search({
    planOf: (number) => planOf(seed, number),
    runs,
    goesOn: false,
    isFind: ({ verdict, kind }) => verdict === 'invalid' && (survives !== undefined || kind === bug.kind),
    ...(survives === undefined ? {} : { mutate: null }),
    pool,
    random: Random.fromSeed(seed).fork('search'),
    signal,
    enough: () => ms > budgetMs,
    onRun: (summary, progress) => {
      ms += summary.cpuMs;
      if (summary.verdict === 'invalid') other ??= { hit: summary, runs: progress.runs, ms };
    },
  });
  const hit = result.found[0];
  const spent = { runs: result.runs, ms };
  return { ...(hit === undefined && other !== undefined ? other : { hit, ...spent }), spent };
}

async function smaller(
  failure: RunSummary,
  { pool, signal, shrinkMs, nowMs }: ScoreOptions,
): Promise<MutantScore['shrunk']> {
  const { ops } = await runInMemory(failure.plan, signal);
  const startMs = nowMs();
  const enough = (): boolean => nowMs() - startMs > shrinkMs;
  const shrunk = await shrinkRun({ plan: failure.plan, ops, failure, signal, enough }, pool);
  return shrunk?.after ?? null;
}

/** The middle one; of an even number the lower. */
export function median(values: readonly number[]): number {
  const sorted = [...values].sort((a, b) => a - b);
  return sorted[Math.floor((sorted.length - 1) / 2)] ?? 0;
}

/** Looks for a mutant on real nodes, run after run. The seconds are those of the clock. */
export async function liveScore(
  mutant: Mutant,
  { seeds, runs, signal, nowMs }: Pick<ScoreOptions, 'seeds' | 'runs' | 'signal' | 'nowMs'>,
): Promise<MutantScore> {
  const attempts: Attempt[] = [];
  for (const seed of seeds) {
    const startMs = nowMs();
    let number = 0;
    let hit: Attempt['hit'];
    while (number < runs && hit === undefined && !signal.aborted) {
      const { results } = await runInMemory(mutant.planOf(seed, number++), signal);
      if (results.verdict === 'invalid') hit = failureOf(results);
    }
    attempts.push({ hit, runs: number, ms: nowMs() - startMs });
  }
  return scoreOf(mutant, attempts);
}
