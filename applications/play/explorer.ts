/** Chooses the rounds of a test without rules: its scenarios, the likeliest first, and their serial orders. */
import type { Operation } from '../../src/history/op.js';
import type { Random } from '../../src/random/random.js';
import type { Test } from '../file.js';
import { racesIn } from '../round.js';
import { distinct, nameOf, type Sequence } from '../serial/orders.js';
import { isSerial, lateReadsOf } from '../serial/references.js';
import {
  nameOfScenario,
  numbered,
  scenarioIn,
  scenariosOf,
  sequencesOf,
  type Scenario,
  type Tiers,
} from '../serial/scenarios.js';
import { methodOf, Traits } from '../serial/traits.js';
import type { Script } from './script.js';

/** The rounds of one visit to a scenario. */
const TRIES = ['together', 'together', 'any'] as const;
/** Two POSTs of one action are where counters and unique names go wrong, so their first visit gets these as well. */
const MORE_TRIES = ['together', 'together', 'together', 'any'] as const;
/** The number of a scenario's rounds that are read again even without faults, in case a job spoils them later. */
const REREAD = 2;
/** A tier is gone through again once all tiers with a lower rank have been. Each pass raises its rank by this much. */
const PASS_COSTS: Readonly<Record<keyof Tiers, number>> = {
  repeats: 1,
  twins: 1.5,
  neighbors: 1.9,
  pairs: 2.5,
  sequels: 4.5,
};
/** After a pass through a tier, each action is repeated this often in search of its last item. */
const PROBES: Readonly<Record<keyof Tiers, number>> = { repeats: 5, twins: 5, neighbors: 5, pairs: 21, sequels: 101 };

/** The calls of a round between its setup and its read. */
export interface Plan {
  readonly script: Script;
  /** Its calls go one at a time, or the last two leave together, or one of those may get a head start. */
  readonly timing: 'serial' | 'together' | 'any';
}

interface Tier {
  readonly name: keyof Tiers;
  readonly scenarios: readonly Scenario[];
  /** The completed passes, and the scenarios that the current one has yet to visit. */
  passes: number;
  left: Scenario[];
}

function serialPlan(sequence: Sequence): Plan {
  return { script: sequence.map((call) => [call]), timing: 'serial' };
}

export class Explorer {
  readonly #traits = new Traits();
  readonly #queue: Plan[];
  readonly #requested = new Set<string>();
  readonly #visited: Scenario[] = [];
  readonly #visits = new Map<string, number>();
  /** For each scenario, the rounds in which its calls have really overlapped. */
  readonly #played = new Map<string, number>();
  #tiers: readonly Tier[];
  /** Whether the traits have changed since the tiers were planned. */
  #isOutdated = false;
  #probeLength = 0;
  /** The rank of the tier that has filled the queue. */
  #queuedRank = 0;

  constructor(
    private readonly test: Test,
    private readonly random: Random,
  ) {
    this.#queue = [...this.#unrequested([[]])];
    this.#tiers = this.#plan();
  }

  /** Of several tests, the one with the lowest rank has the likeliest scenario. */
  get rank(): number {
    return this.#queue.length > 0 ? this.#queuedRank : rankOf(this.#nextTier);
  }

  /** Whether it has yet to play some of its likeliest scenarios for the first time. */
  get hasTriedLittle(): boolean {
    return this.rank <= PASS_COSTS.twins;
  }

  get progress(): Readonly<Record<'played' | 'planned', number>> {
    const planned = this.#tiers.reduce((sum, { scenarios }) => sum + scenarios.length, 0);
    return { played: Math.min(planned, this.#played.size), planned };
  }

  next(): Plan {
    if (this.#queue.length === 0) this.#visit(this.#nextTier);
    return this.#queue.shift() as Plan;
  }

  /** A fault would spoil a serial round, so this repeats a scenario whose orders are known. */
  nextUnderFaults(): Plan {
    const scenarios = this.#visited.length > 0 ? this.#visited : this.#nextTier.scenarios;
    return this.#tryOf(this.random.pick(scenarios));
  }

  /** Takes a round that ended before any fault. Returns whether it needs another read even if no fault follows. */
  learn(round: readonly Operation[]): boolean {
    const scenario = scenarioIn(round);
    if (scenario !== undefined) {
      const count = this.#count(scenario);
      if (count === 1 && isDoublePost(round)) this.#queue.push(...MORE_TRIES.map((one) => this.#tryOf(scenario, one)));
      return count <= REREAD || lateReadsOf(round).length === 0;
    }
    if (isSerial(round) && this.#traits.learn(round)) {
      this.#isOutdated = true;
      this.#queue.push(...this.#probes());
    }
    return true;
  }

  #count(scenario: Scenario): number {
    const rounds = (this.#played.get(nameOfScenario(scenario)) ?? 0) + 1;
    this.#played.set(nameOfScenario(scenario), rounds);
    return rounds;
  }

  #visit(tier: Tier): void {
    this.#queuedRank = rankOf(tier);
    const scenario = tier.left.pop() as Scenario;
    const name = nameOfScenario(scenario);
    if (!this.#visits.has(name)) this.#visited.push(scenario);
    this.#visits.set(name, (this.#visits.get(name) ?? 0) + 1);
    // The prefix alone shows whether the pair has any effect.
    const before = tier.name === 'repeats' ? [scenario.prefix] : [];
    this.#queue.push(...this.#unrequested([...before, ...sequencesOf(scenario)]));
    this.#queue.push(...TRIES.map((timing) => this.#tryOf(scenario, timing)));
    // Two rounds without actions show which fields vary by themselves.
    if (this.#visited.length === 1 && this.#visits.get(name) === 1) this.#queue.push(serialPlan([]));
    if (tier.left.length > 0) return;
    tier.passes++;
    tier.left = this.random.shuffle(tier.scenarios);
    this.#probeLength = Math.max(this.#probeLength, PROBES[tier.name]);
    this.#queue.push(...this.#probes());
  }

  #tryOf({ prefix, pair }: Scenario, timing: Plan['timing'] = 'any'): Plan {
    return { script: [...prefix.map((call) => [call]), this.random.shuffle(pair)], timing };
  }

  /** The rounds that repeat each action whose last item is not known. */
  #probes(): readonly Plan[] {
    const length = this.#probeLength;
    if (length === 0) return [];
    const sequences = Object.keys(this.test.actions).flatMap((f) => {
      const { before = [], limit, isOnce, method = 'POST' } = this.#traits.of(f);
      // Other methods seldom use anything up, so they can wait.
      const isDue = method === 'POST' || length > PROBES.repeats;
      return isDue && limit === undefined && isOnce !== true
        ? [numbered([...before, ...Array.from({ length }, () => f)])]
        : [];
    });
    return this.#unrequested(sequences);
  }

  #unrequested(sequences: readonly Sequence[]): readonly Plan[] {
    const fresh = distinct(sequences).filter((sequence) => !this.#requested.has(nameOf(sequence)));
    for (const sequence of fresh) this.#requested.add(nameOf(sequence));
    return fresh.map(serialPlan);
  }

  get #nextTier(): Tier {
    if (this.#isOutdated) this.#tiers = this.#plan();
    this.#isOutdated = false;
    return this.#tiers.reduce((best, tier) => (rankOf(tier) < rankOf(best) ? tier : best));
  }

  /** The seed shuffles each tier, so that runs which are too short for all scenarios play different ones. */
  #plan(): readonly Tier[] {
    const entries = Object.entries(scenariosOf(this.test, this.#traits)) as [keyof Tiers, readonly Scenario[]][];
    const visitsOf = (scenario: Scenario): number => this.#visits.get(nameOfScenario(scenario)) ?? 0;
    return entries.flatMap(([name, scenarios]) => {
      if (scenarios.length === 0) return [];
      const passes = scenarios.reduce((fewest, scenario) => Math.min(fewest, visitsOf(scenario)), Infinity);
      const left = this.random.shuffle(scenarios.filter((scenario) => visitsOf(scenario) === passes));
      return { name, scenarios, passes, left };
    });
  }
}

function isDoublePost(round: readonly Operation[]): boolean {
  const [a, b] = racesIn(round).flat();
  return a !== undefined && a.invoke.f === b?.invoke.f && methodOf(a) === 'POST';
}

function rankOf({ name, passes }: Tier): number {
  return (passes + 1) * PASS_COSTS[name];
}
