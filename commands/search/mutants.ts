import type { BugInfo } from '../../src/plugin/system.js';
import { Random } from '../../src/random/random.js';
import { targetOf } from '../../targets/target.js';
import { runInMemory } from '../../runner/run/run.js';
import type { StoredPlan } from '../../runner/store/schema.js';
import type { Pool } from './pool.js';
import { search } from './search.js';
import { shrinkRun } from './shrink/shrink.js';
import { failureOf, type Failure, type RunSummary } from './summary.js';

/** A deliberate bug, used to measure the tester. */
export interface Mutant {
  readonly system: string;
  readonly bug: Pick<BugInfo, 'name' | 'kind' | 'part'>;
  /** Why the bug cannot be observed from outside. Undefined if the tester should find it. */
  readonly survives: string | undefined;
  /** The plan of the n-th run of a seed. */
  readonly planOf: (seed: number, number: number) => StoredPlan;
  /** Like `planOf`, for runs that focus on the bug's theme. Absent if it has no theme. */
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
  /** The number of runs until the bug was found or the search gave up, as the median over all seeds. */
  readonly runs: number;
  /** The CPU time of these runs in seconds. */
  readonly seconds: number;
  /** The number of seeds that found the bug. */
  readonly foundWith: number;
  /** The number of seeds that found the bug without a hint about its theme. */
  readonly foundBlind: number;
  readonly seeds: number;
  /** The size of the first failing run after shrinking. Null if shrinking was off or the bug was not found. */
  readonly shrunk: { readonly operations: number; readonly faults: number; readonly nodes: number } | null;
}

export interface ScoreOptions {
  readonly pool: Pool;
  readonly seeds: readonly number[];
  /** The maximum number of runs per seed. */
  readonly runs: number;
  /** The maximum CPU time per seed, in milliseconds. */
  readonly budgetMs: number;
  /** The budget of a second search, focused on the bug's theme, if the first finds nothing. 0 disables it. */
  readonly hintedMs: number;
  /** The time for shrinking the first failing run, in milliseconds. 0 disables shrinking. */
  readonly shrinkMs: number;
  readonly signal: AbortSignal;
  readonly nowMs: () => number;
}

/** One search for a mutant. */
export interface Attempt<Hit extends Failure = Failure> {
  /** The failure that revealed the bug. Undefined if no run failed. */
  readonly hit: Hit | undefined;
  readonly runs: number;
  readonly ms: number;
  /** The search focused on the bug's theme. */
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

/** Builds a mutant's row. Seeds that missed the bug count with the runs and time that they used. */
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

/** Searches without a hint first. If that misses the bug, searches again with runs that focus on its theme. */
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
 * Searches with one seed, ignoring undecided runs. A failure of the wrong kind (such as a stuck run for a safety bug)
 * counts only if the budget runs out before a better one. The plans of a control are not mutated, because a mutation
 * could change the setting under test.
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
  const target = targetOf(failure.plan);
  const { ops } = await runInMemory(target, failure.plan, signal);
  const startMs = nowMs();
  const enough = (): boolean => nowMs() - startMs > shrinkMs;
  const shrunk = await shrinkRun({ target, plan: failure.plan, ops, failure, signal, enough }, pool);
  return shrunk?.after ?? null;
}

/** Returns the median. For an even count, returns the lower of the two middle values. */
export function median(values: readonly number[]): number {
  const sorted = [...values].sort((a, b) => a - b);
  return sorted[Math.floor((sorted.length - 1) / 2)] ?? 0;
}

/** Searches for a mutant on real nodes, one run at a time. The reported seconds are wall-clock time. */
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
      const plan = mutant.planOf(seed, number++);
      const { results } = await runInMemory(targetOf(plan), plan, signal);
      if (results.verdict === 'invalid') hit = failureOf(results);
    }
    attempts.push({ hit, runs: number, ms: nowMs() - startMs });
  }
  return scoreOf(mutant, attempts);
}
