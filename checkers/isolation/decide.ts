import { ifTimeAllows, OUTCOME, type Verdict } from '../../src/internal.js';
import { atMost, expired, limitHit, remainingMs, type Budget, type Limit } from '../shared/budget.js';
import { chainsOf, linkUpdates, type Chains } from './chains.js';
import { classify } from './classify.js';
import { coverageOf } from './coverage.js';
import { dependenciesOf, shortCycles } from './cycles.js';
import type { Decision, Dependency, RepeatedValue } from './decision.js';
import { Graph } from './graph.js';
import { LevelGraph } from './level-graph.js';
import { implies, isMinor, ISOLATION_LEVELS, needsTime, type IsolationLevel } from './levels.js';
import type { Observed } from './observed.js';
import { searchOrders, type Limiter } from './orders.js';
import { namedByPredicate } from './queries.js';
import { observe } from './reads.js';
import { rulesFor, type Rules } from './rules.js';
import { indexSteps, type QueriedTransactions, type Steps } from './steps.js';
import { Tally } from './tally.js';

const STRONGEST: readonly IsolationLevel[] = ['strict-serializable', 'strong-snapshot-isolation'];
const STRONGEST_WITHOUT_TIME: readonly IsolationLevel[] = [
  'strong-session-serializable',
  'strong-session-snapshot-isolation',
];
/** The levels that are judged early, because each verdict on them settles many others for a typical database. */
const TELLING: readonly IsolationLevel[] = ['update-serializable', 'snapshot-isolation', 'read-atomic', 'serializable'];
/** The levels that let a transaction read what another has not committed. */
const UNCOMMITTED = ISOLATION_LEVELS.filter((level) => !implies(level, 'read-committed'));
/** In a longer history, a level other than the promised one is first tried on the beginning, where it often fails. */
const LONG = 20_000;
/** The cycles that a search collects at the promised level. Weaker ones need fewer, and the rest only a verdict. */
const CYCLES = 1000;
/** The work of a brief search: a constant, and an amount for each step of the history. */
const WORK = 20_000_000;
const WORK_PER_STEP = 200;
/** Before levels with real time are tried as a shortcut, the promised level gets this share of that work. */
const FIRST_SHARE = 0.02;
/** Up to this many transactions, each of the other levels gets a brief search. */
const SHORT = 10_000;
/** In a longer history they share this work, which includes building their graphs, and the minor ones get none. */
const SHARED_WORK = 2_000_000;
const SHARED_WORK_PER_STEP = 6;
/** Roughly the work of building one graph. With less left, no further level is begun. */
const GRAPH_WORK_PER_STEP = 3;
/** Without times, such a search is given up after this share of its work if one round would need twice all of it. */
const TRIAL_SHARE = 1 / 16;
const HOPELESS_FACTOR = 2;
/** The share of the remaining time that a brief search gets, and that the other levels get together. */
const TIME_SHARE = 0.25;
/** The work between two looks at the clock. */
const CHECK_EVERY = 20_000;
/** The memory that a search needs for each edge that it adds, with its fact. */
const BYTES_PER_EDGE = 250;

/**
 * Decides the promised level and finds its violations, and then judges the other levels with limited work. With
 * `onlyPromise`, those are unknown unless they follow from it. `effort` scales the work of a brief search.
 */
export function decideIsolation(
  transactions: QueriedTransactions,
  promise: IsolationLevel,
  budget: Budget,
  { onlyPromise = false, effort = 1 } = {},
): Decision | RepeatedValue {
  const steps = indexSteps(transactions);
  if ('repeated' in steps) return steps;
  const decide = (history: Steps, level: IsolationLevel, others: readonly IsolationLevel[]): Decision => {
    const tally = new Tally(history, level);
    return new Judge(observe(history, tally), tally, level, budget, onlyPromise ? Infinity : effort).decide(others);
  };
  const others = onlyPromise ? [] : otherLevels(promise, transactions.hasTime);
  const decision = decide(steps, promise, others);

  const refuted = UNCOMMITTED.filter((level) => decision.levels[level] === false);
  if (decision.coverage.unknownButSeen === 0 || refuted.length === 0) return decision;
  // At these levels, a read does not show that its writer committed. A transaction that aborted constrains nothing.
  const aborted = { ...steps, outcome: steps.outcome.map((one) => (one === OUTCOME.info ? OUTCOME.fail : one)) };
  const isPromised = refuted.includes(promise);
  const lowest = isPromised ? promise : 'read-uncommitted';
  const rest = others.filter((level) => level !== lowest && refuted.includes(level));
  const lenient = isPromised ? decide(aborted, lowest, rest) : ifTimeAllows(() => decide(aborted, lowest, rest));
  const verdicts = refuted.map((level) => [level, lenient?.levels[level] ?? 'unknown'] as const);
  const levels = { ...decision.levels, ...Object.fromEntries(verdicts) };
  return isPromised && lenient ? { ...lenient, levels, coverage: decision.coverage } : { ...decision, levels };
}

/** The order in which the other levels are judged. Strong ones go first: they leave the fewest orders open. */
function otherLevels(promise: IsolationLevel, hasTime: boolean): readonly IsolationLevel[] {
  const strongest = hasTime ? STRONGEST : STRONGEST_WITHOUT_TIME;
  const above = (['snapshot-isolation', 'serializable'] as const).filter((level) => implies(level, promise));
  const all = new Set([...strongest, ...above, ...TELLING, ...ISOLATION_LEVELS]);
  return [...all].filter((level) => level !== promise && (hasTime || !needsTime(level)));
}

/** What one search may use. */
interface Effort {
  readonly budget: Budget;
  readonly maxWork: number;
  /** Whether the search ends early if its pace shows that the work will not suffice. */
  readonly mayGiveUp?: boolean;
}

class Judge {
  readonly #history: Observed;
  readonly #tally: Tally;
  readonly #promise: IsolationLevel;
  readonly #budget: Budget;
  readonly #rules: Readonly<Record<IsolationLevel, Rules>>;
  readonly #graph = new Graph();
  readonly #verdicts = new Map<IsolationLevel, boolean>();
  readonly #cycles: (readonly Dependency[])[] = [];
  /** The chains of the levels that forbid lost updates, and, once needed, those of the others. */
  readonly #updateChains: Chains;
  #observedChains: Chains | undefined;
  readonly #maxWork: number;
  #limit: Limit | undefined;
  /** The levels that were searched to the end, although their verdict may be unknown. */
  readonly #finished = new Set<IsolationLevel>();
  /** The work so far, with the edges and nodes of all graphs. */
  #work = 0;

  constructor(history: Observed, tally: Tally, promise: IsolationLevel, budget: Budget, effort: number) {
    this.#maxWork = effort * (WORK + WORK_PER_STEP * history.steps);
    this.#history = history;
    this.#tally = tally;
    this.#promise = promise;
    this.#budget = budget;
    this.#rules = rulesFor(history);
    this.#updateChains = chainsOf(history, history.queries ? history.next : linkUpdates(history, tally));
    if (this.#updateChains.next === history.next) this.#observedChains = this.#updateChains;
  }

  decide(others: readonly IsolationLevel[]): Decision {
    const coverage = coverageOf(this.#history, this.#updateChains);
    for (const level of this.#tally.ruledOut) this.#record(level, false);
    // If a stage is interrupted, the verdicts so far stand.
    const wasInTime = ifTimeAllows(() => {
      this.#judgePromise();
      return true;
    });
    ifTimeAllows(() => this.#judgeOthers(others));
    const verdicts = ISOLATION_LEVELS.map((level) => [level, this.#verdicts.get(level) ?? 'unknown']);
    const levels = Object.fromEntries(verdicts) as Decision['levels'];
    const groups = ifTimeAllows(() => {
      for (const cycle of this.#cycles)
        this.#tally.addCycle(namedByPredicate(this.#history, classify(this.#history, cycle, levels)));
      return this.#tally.groups();
    });
    const unfinished = others.filter((level) => this.#isOpen(level) && !isMinor(level)).length;
    const decision = { levels, groups: groups ?? [], coverage, ...(unfinished > 0 && { unfinished }) };
    if (levels[this.#promise] !== 'unknown') return decision;
    const limit = wasInTime === true ? this.#limit : 'time';
    return limit === undefined ? decision : { ...decision, limit };
  }

  /** Whether more work could decide a level. */
  #isOpen(level: IsolationLevel): boolean {
    return !this.#verdicts.has(level) && !this.#finished.has(level) && this.#canJudge(level);
  }

  #judgePromise(): void {
    const promise = this.#promise;
    // Reads that are wrong by themselves must not hide the cycles among the others.
    if (this.#verdicts.get('read-committed') === false && implies(promise, 'read-committed'))
      this.#judge('read-committed', promise === 'read-committed' ? this.#full() : this.#brief());
    const hasStronger = ISOLATION_LEVELS.some((level) => this.#mayProve(level));
    if (hasStronger && this.#maxWork < Infinity) this.#tryShortcuts();
    if (this.#isOpen(promise)) this.#settle(promise, this.#full());
  }

  /** A stronger level leaves fewer orders open, so it may prove the promise where a search for that takes long. */
  #tryShortcuts(): void {
    const promise = this.#promise;
    // Real time leaves hardly any order open, so those levels are worth an early try.
    const timed = STRONGEST.filter((level) => this.#mayProve(level));
    if (timed.length > 0) this.#settle(promise, this.#brief(FIRST_SHARE));
    for (const level of timed) if (this.#mayProve(level)) this.#settle(level, this.#brief());
    if (this.#isOpen(promise)) this.#settle(promise, this.#brief());
    const half = atMost(this.#budget, remainingMs(this.#budget) / 2);
    for (const level of ISOLATION_LEVELS) {
      if (this.#mayProve(level) && !expired(half))
        this.#settle(level, { budget: atMost(half, remainingMs(half) / 2), maxWork: Infinity });
    }
  }

  #mayProve(level: IsolationLevel): boolean {
    const promise = this.#promise;
    const isStronger = implies(level, promise) && this.#rules[level] !== this.#rules[promise];
    return this.#isOpen(promise) && this.#isOpen(level) && isStronger;
  }

  #judgeOthers(levels: readonly IsolationLevel[]): void {
    const { size, steps } = this.#history;
    const { budget } = this.#brief();
    const isShort = size <= SHORT;
    const end = this.#work + (isShort ? Infinity : SHARED_WORK + SHARED_WORK_PER_STEP * steps);
    for (const level of levels.filter((other) => isShort || !isMinor(other))) {
      if (this.#work + GRAPH_WORK_PER_STEP * steps > end || expired(budget)) return;
      // A level that is hard to decide must leave some work for the rest.
      const maxWork = Math.min(this.#maxWork, (end - this.#work) / 2);
      if (this.#isOpen(level)) this.#settle(level, { budget, maxWork, mayGiveUp: !isShort && this.#mayGiveUp() });
    }
  }

  /** Even a search that cannot prove its level may refute it. That is likely enough once another level is broken. */
  #mayGiveUp(): boolean {
    return !this.#history.hasTime && ![...this.#verdicts.values()].includes(false);
  }

  #brief(share = 1): Effort {
    return { budget: atMost(this.#budget, TIME_SHARE * remainingMs(this.#budget)), maxWork: share * this.#maxWork };
  }

  #full(): Effort {
    return { budget: this.#budget, maxWork: Infinity };
  }

  #canJudge(level: IsolationLevel): boolean {
    return !needsTime(level) || this.#history.hasTime;
  }

  #settle(level: IsolationLevel, effort: Effort): void {
    const verdict = this.#judge(level, effort);
    // Work that was given up counts as spent, or else the next levels would use it on a guess that is just as bad.
    const isGivenUp = verdict === undefined && effort.mayGiveUp === true;
    this.#work += isGivenUp ? Math.max(this.#graph.work, effort.maxWork) : this.#graph.work;
    if (verdict === undefined) return;
    for (const same of this.#levelsLike(level)) this.#finished.add(same);
    if (verdict !== 'unknown') this.#record(level, verdict);
  }

  /** Records a verdict, and all that follow from it. */
  #record(level: IsolationLevel, verdict: boolean): void {
    const follows = (other: IsolationLevel): boolean => (verdict ? implies(level, other) : implies(other, level));
    for (const other of ISOLATION_LEVELS.filter(follows)) {
      if (this.#verdicts.get(other) === verdict) continue;
      this.#verdicts.set(other, verdict);
      for (const same of this.#levelsLike(other)) this.#record(same, verdict);
    }
  }

  /** The levels that have the same rules on this history, including the level itself. */
  #levelsLike(level: IsolationLevel): readonly IsolationLevel[] {
    return ISOLATION_LEVELS.filter((other) => this.#rules[other] === this.#rules[level]);
  }

  /** Judges one level. If the promise implies it, its cycles are kept as violations. Undefined if it was stopped. */
  #judge(name: IsolationLevel, effort: Effort): Verdict | undefined {
    const level = this.#graphOf(name);
    const isPromised = implies(this.#promise, name);
    const isCyclic = level.closing.length > 0;
    if (isCyclic && !isPromised) return false;
    // The verdict must stand even if the time runs out before its cycles are found.
    if (isCyclic) this.#record(name, false);
    const cycles = isCyclic
      ? shortCycles(level)
      : searchOrders(level, this.#enoughCycles(name), this.#limiter(name, effort));
    if (cycles === undefined) return undefined;
    if (cycles.length === 0) return this.#history.isBroken.includes(1) ? 'unknown' : true;
    if (isPromised) for (const cycle of cycles) this.#cycles.push(dependenciesOf(level, cycle));
    return false;
  }

  /** The graph of a level, or only that of a long history's beginning if it already has a cycle. */
  #graphOf(name: IsolationLevel): LevelGraph {
    const { size } = this.#history;
    if (name !== this.#promise && size > LONG) {
      const beginning = this.#build(name, size >> 4);
      if (beginning.closing.length > 0) return beginning;
    }
    return this.#build(name, size);
  }

  #build(name: IsolationLevel, rows: number): LevelGraph {
    const level = new LevelGraph(this.#history, this.#chainsOf(name), this.#rules[name], this.#graph, rows);
    this.#work += this.#graph.nodes + this.#graph.edges;
    return level;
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
  #limiter(name: IsolationLevel, { budget, maxWork, mayGiveUp = false }: Effort): Limiter {
    const graph = this.#graph;
    const known = graph.edges;
    const isPromise = name === this.#promise;
    let nextCheck = CHECK_EVERY;
    let limit: Limit | undefined;
    return (progress) => {
      const hasHadTrial = mayGiveUp && graph.work > TRIAL_SHARE * maxWork;
      if (hasHadTrial && graph.work > HOPELESS_FACTOR * progress * maxWork) return true;
      if (graph.work >= nextCheck && limit === undefined) {
        nextCheck = graph.work + CHECK_EVERY;
        limit = limitHit(budget, BYTES_PER_EDGE * (graph.edges - known), 0);
        if (isPromise) this.#limit = limit;
      }
      return limit !== undefined || graph.work > maxWork;
    };
  }
}
