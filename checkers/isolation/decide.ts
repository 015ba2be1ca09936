import type { Verdict } from '../../src/index.js';
import { ifTimeAllows, type Transactions } from '../../src/internal.js';
import { atMost, expired, limitHit, remainingMs, type Budget, type Limit } from '../shared/budget.js';
import { chainsOf, linkUpdates, type Chains } from './chains.js';
import { classify } from './classify.js';
import { coverageOf } from './coverage.js';
import { dependenciesOf, shortCycles } from './cycles.js';
import type { Decision, Dependency, RepeatedValue } from './decision.js';
import { Graph } from './graph.js';
import { LevelGraph } from './level-graph.js';
import { implies, ISOLATION_LEVELS, needsTime, type IsolationLevel } from './levels.js';
import type { Observed } from './observed.js';
import { searchOrders } from './orders.js';
import { observe } from './reads.js';
import { RULES } from './rules.js';
import { indexSteps } from './steps.js';
import { Tally } from './tally.js';

/** The levels that are judged early, because each verdict on them settles many others for a typical database. */
const TELLING: readonly IsolationLevel[] = ['update-serializable', 'snapshot-isolation', 'read-atomic', 'serializable'];
/** In a longer history, a level other than the promised one is first tried on the beginning, where it often fails. */
const LONG = 20_000;
/** The cycles that a search collects at the promised level. Weaker ones need fewer, and the rest only a verdict. */
const CYCLES = 1000;
/** The work of a brief search, which most levels get: a constant, and an amount for each step of the history. */
const WORK = 20_000_000;
const WORK_PER_STEP = 200;
/** The share of the remaining time that such a search gets. */
const TIME_SHARE = 0.25;
/** The work between two looks at the clock. */
const CHECK_EVERY = 20_000;
/** The memory that a search needs for each edge that it adds, with its fact. */
const BYTES_PER_EDGE = 250;

/**
 * Judges a history at every isolation level, and finds the violations of the promised one. With `onlyPromise`, the
 * other levels are unknown unless they follow from it. `effort` scales the work of a brief search.
 */
export function decideIsolation(
  transactions: Transactions,
  promise: IsolationLevel,
  budget: Budget,
  { onlyPromise = false, effort = 1 } = {},
): Decision | RepeatedValue {
  const steps = indexSteps(transactions);
  if ('repeated' in steps) return steps;
  const tally = new Tally(steps, promise);
  // Strong levels go first: they leave the fewest orders open, and settle the promise if they hold.
  const strongest: readonly IsolationLevel[] = transactions.hasTime
    ? ['strict-serializable', 'strong-snapshot-isolation']
    : ['strong-session-serializable', 'strong-session-snapshot-isolation'];
  const above = (['snapshot-isolation', 'serializable'] as const).filter(
    (level) => implies(level, promise) && RULES[level] !== RULES[promise],
  );
  const sequence = onlyPromise ? [promise] : [...strongest, ...above, promise, ...TELLING, ...ISOLATION_LEVELS];
  return new Judge(observe(steps, tally), tally, promise, budget, onlyPromise ? Infinity : effort).decide(sequence);
}

/** What one search may use. */
interface Effort {
  readonly budget: Budget;
  readonly maxWork: number;
}

class Judge {
  readonly #history: Observed;
  readonly #tally: Tally;
  readonly #promise: IsolationLevel;
  readonly #budget: Budget;
  readonly #graph = new Graph();
  readonly #verdicts = new Map<IsolationLevel, Verdict>();
  readonly #cycles: (readonly Dependency[])[] = [];
  /** The chains of the levels that forbid lost updates, and, once needed, those of the others. */
  readonly #updateChains: Chains;
  #observedChains: Chains | undefined;
  readonly #maxWork: number;
  #limit: Limit | undefined;
  /** Whether the last search was stopped. */
  #isCut = false;

  constructor(history: Observed, tally: Tally, promise: IsolationLevel, budget: Budget, effort: number) {
    this.#maxWork = effort * (WORK + WORK_PER_STEP * history.steps);
    this.#history = history;
    this.#tally = tally;
    this.#promise = promise;
    this.#budget = budget;
    this.#updateChains = chainsOf(history, linkUpdates(history, tally));
    if (this.#updateChains.next === history.next) this.#observedChains = this.#updateChains;
  }

  decide(sequence: readonly IsolationLevel[]): Decision {
    const verdicts = this.#verdicts;
    const coverage = coverageOf(this.#history, this.#updateChains);
    for (const level of this.#tally.ruledOut) this.#record(level, false);
    const levelsNow = () =>
      Object.fromEntries(
        ISOLATION_LEVELS.map((level) => [level, verdicts.get(level) ?? 'unknown']),
      ) as Decision['levels'];
    // If this is interrupted, the verdicts so far stand.
    const groups = ifTimeAllows(() => {
      this.#judgeAll(sequence);
      const levels = levelsNow();
      for (const cycle of this.#cycles) this.#tally.addCycle(classify(this.#history, cycle, levels));
      return this.#tally.groups();
    });
    const levels = levelsNow();
    const decision = { levels, groups: groups ?? [], coverage };
    if (levels[this.#promise] !== 'unknown') return decision;
    const limit = groups === undefined ? 'time' : this.#limit;
    return limit === undefined ? decision : { ...decision, limit };
  }

  #judgeAll(sequence: readonly IsolationLevel[]): void {
    const verdicts = this.#verdicts;
    // Reads that are wrong by themselves must not hide the cycles among the others.
    if (verdicts.get('read-committed') === false && implies(this.#promise, 'read-committed'))
      this.#judge('read-committed', this.#promise === 'read-committed' ? this.#full() : this.#brief());
    for (const level of sequence) {
      if (verdicts.has(level) || (level !== this.#promise && expired(this.#budget))) continue;
      if (level === this.#promise) this.#judgePromise();
      else this.#settle(level, this.#brief());
    }
  }

  /** If a brief search leaves the promise open, the stronger levels get half of the time: they have fewer orders. */
  #judgePromise(): void {
    const promise = this.#promise;
    const isOpen = (level: IsolationLevel): boolean => typeof this.#verdicts.get(level) !== 'boolean';
    const mayProve = (level: IsolationLevel): boolean =>
      RULES[level] !== RULES[promise] && implies(level, promise) && isOpen(level) && this.#canJudge(level);
    if (this.#maxWork < Infinity && ISOLATION_LEVELS.some(mayProve)) {
      this.#settle(promise, this.#brief());
      if (!isOpen(promise) || !this.#isCut) return;
      const half = atMost(this.#budget, remainingMs(this.#budget) / 2);
      for (const level of ISOLATION_LEVELS) {
        if (isOpen(promise) && mayProve(level) && !expired(half))
          this.#settle(level, { budget: atMost(half, remainingMs(half) / 2), maxWork: Infinity });
      }
    }
    if (isOpen(promise)) this.#settle(promise, this.#full());
  }

  #brief(): Effort {
    return { budget: atMost(this.#budget, TIME_SHARE * remainingMs(this.#budget)), maxWork: this.#maxWork };
  }

  #full(): Effort {
    return { budget: this.#budget, maxWork: Infinity };
  }

  #canJudge(level: IsolationLevel): boolean {
    return !needsTime(level) || this.#history.hasTime;
  }

  #settle(level: IsolationLevel, effort: Effort): void {
    const verdict = this.#canJudge(level) ? this.#judge(level, effort) : 'unknown';
    for (const same of ISOLATION_LEVELS) if (RULES[same] === RULES[level]) this.#record(same, verdict);
  }

  /** Records a verdict, and all that follow from it. */
  #record(level: IsolationLevel, verdict: Verdict): void {
    if (verdict === 'unknown') {
      if (!this.#verdicts.has(level)) this.#verdicts.set(level, verdict);
      return;
    }
    for (const other of ISOLATION_LEVELS) {
      const follows = verdict ? implies(level, other) : implies(other, level);
      if (follows) this.#verdicts.set(other, verdict);
    }
  }

  /** Judges one level. If the promise implies it, its cycles are kept as violations. */
  #judge(name: IsolationLevel, effort: Effort): Verdict {
    const level = this.#graphOf(name);
    const isPromised = implies(this.#promise, name);
    const isCyclic = level.closing.length > 0;
    if (isCyclic && !isPromised) return false;
    // The verdict must stand even if the time runs out before its cycles are found.
    if (isCyclic) this.#record(name, false);
    const cycles = isCyclic
      ? shortCycles(level)
      : searchOrders(level, this.#enoughCycles(name), this.#limiter(name, effort));
    this.#isCut = cycles === undefined;
    if (cycles === undefined) return 'unknown';
    if (cycles.length === 0) return this.#history.isBroken.includes(1) ? 'unknown' : true;
    if (isPromised) for (const cycle of cycles) this.#cycles.push(dependenciesOf(level, cycle));
    return false;
  }

  /** The graph of a level, or only that of a long history's beginning if it already has a cycle. */
  #graphOf(name: IsolationLevel): LevelGraph {
    const history = this.#history;
    const chains = this.#chainsOf(name);
    if (name !== this.#promise && history.size > LONG) {
      const beginning = new LevelGraph(history, chains, RULES[name], this.#graph, history.size >> 4);
      if (beginning.closing.length > 0) return beginning;
    }
    return new LevelGraph(history, chains, RULES[name], this.#graph);
  }

  #chainsOf(name: IsolationLevel): Chains {
    if (implies(name, 'cursor-stability')) return this.#updateChains;
    this.#observedChains ??= chainsOf(this.#history, this.#history.next);
    return this.#observedChains;
  }

  #enoughCycles(name: IsolationLevel): number {
    if (name === this.#promise) return CYCLES;
    return implies(this.#promise, name) ? CYCLES / 10 : 1;
  }

  /** Returns a function that says whether the search for orders must stop. */
  #limiter(name: IsolationLevel, { budget, maxWork }: Effort): () => boolean {
    const graph = this.#graph;
    const known = graph.edges;
    const isPromise = name === this.#promise;
    let nextCheck = CHECK_EVERY;
    let limit: Limit | undefined;
    return () => {
      if (graph.work >= nextCheck && limit === undefined) {
        nextCheck = graph.work + CHECK_EVERY;
        limit = limitHit(budget, BYTES_PER_EDGE * (graph.edges - known), 0);
        if (isPromise) this.#limit = limit;
      }
      return limit !== undefined || graph.work > maxWork;
    };
  }
}
