/** Chooses the rounds of a test without rules: its scenarios, the likeliest first, and their serial orders. */
import type { Operation } from '../../../../src/history/op.js';
import type { Random } from '../../../../src/random/random.js';
import type { Test } from '../file.js';
import { actionsOf, nameOf, type Sequence } from '../serial/orders.js';
import { isSerial } from '../serial/references.js';
import {
  nameOfScenario,
  numbered,
  scenarioIn,
  scenariosOf,
  sequencesOf,
  type Scenario,
  type Tiers,
} from '../serial/scenarios.js';
import { Traits } from '../serial/traits.js';
import type { Script } from './script.js';

/** A scenario is tried this often in a row, with different gaps between its two calls. */
const TRIES = 3;
/** A tier is gone through again once all tiers with a lower rank have been. Each pass raises its rank by this much. */
const PASS_COSTS: Readonly<Record<keyof Tiers, number>> = { repeats: 1, neighbors: 1.5, pairs: 2.5, sequels: 4.5 };
const LIKELY: readonly (keyof Tiers)[] = ['repeats', 'neighbors'];
/** An action is first repeated this often to find its last item. The test's `calls` follow before the other pairs. */
const FIRST_REPEATS = 5;

/** The calls of a round between its setup and its read. */
export interface Plan {
  readonly script: Script;
  readonly isSerial: boolean;
}

interface Tier {
  readonly name: keyof Tiers;
  readonly scenarios: readonly Scenario[];
  /** The completed passes, and the scenarios that the current one has yet to visit. */
  passes: number;
  left: Scenario[];
}

function serialPlan(sequence: Sequence): Plan {
  return { script: sequence.map((call) => [call]), isSerial: true };
}

export class Explorer {
  readonly #traits = new Traits();
  readonly #queue: Plan[];
  readonly #requested = new Set<string>();
  readonly #visited: Scenario[] = [];
  readonly #visits = new Map<string, number>();
  /** The scenarios whose calls have really overlapped. */
  readonly #played = new Set<string>();
  #tiers: readonly Tier[];
  /** Whether the traits have changed since the tiers were planned. */
  #isOutdated = false;
  #hasProbedFar = false;

  constructor(
    private readonly test: Test,
    private readonly random: Random,
  ) {
    const singles = [[], ...Object.keys(test.actions).map((f) => numbered([f]))];
    // A second round of the same calls shows what varies.
    this.#queue = [...this.#unrequested(singles), ...this.#probes(FIRST_REPEATS), ...singles.map(serialPlan)];
    this.#tiers = this.#plan();
  }

  /** Of several tests, the one with the lowest rank has the likeliest scenario. */
  get rank(): number {
    return this.#queue.length > 0 ? 0 : rankOf(this.#nextTier);
  }

  get hasTriedLittle(): boolean {
    return this.#tiers.some(({ name, passes }) => LIKELY.includes(name) && passes === 0);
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

  /** `isCalm` says that no fault has happened yet. */
  learn(round: readonly Operation[], isCalm: boolean): void {
    const scenario = scenarioIn(round);
    if (scenario !== undefined && this.#visits.has(nameOfScenario(scenario)))
      this.#played.add(nameOfScenario(scenario));
    if (!isCalm || !isSerial(round) || !this.#traits.learn(actionsOf(round))) return;
    this.#isOutdated = true;
    this.#queue.push(...this.#probes(FIRST_REPEATS));
  }

  #visit(tier: Tier): void {
    if (!this.#hasProbedFar && !LIKELY.includes(tier.name)) {
      this.#hasProbedFar = true;
      this.#queue.push(...this.#probes(this.test.calls));
    }
    const scenario = tier.left.pop() as Scenario;
    const name = nameOfScenario(scenario);
    if (!this.#visits.has(name)) this.#visited.push(scenario);
    this.#visits.set(name, (this.#visits.get(name) ?? 0) + 1);
    this.#queue.push(...this.#unrequested(sequencesOf(scenario)));
    this.#queue.push(...Array.from({ length: TRIES }, () => this.#tryOf(scenario)));
    if (tier.left.length > 0) return;
    tier.passes++;
    tier.left = this.random.shuffle(tier.scenarios);
  }

  #tryOf({ prefix, pair }: Scenario): Plan {
    return { script: [...prefix.map((call) => [call]), this.random.shuffle(pair)], isSerial: false };
  }

  /** The rounds that repeat each action whose last item is not known. */
  #probes(length: number): readonly Plan[] {
    const sequences = Object.keys(this.test.actions).flatMap((f) => {
      const { before = [], limit } = this.#traits.of(f);
      return limit === undefined ? [numbered([...before, ...Array.from({ length }, () => f)])] : [];
    });
    return this.#unrequested(sequences);
  }

  #unrequested(sequences: readonly Sequence[]): readonly Plan[] {
    const fresh = sequences.filter((sequence) => !this.#requested.has(nameOf(sequence)));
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

function rankOf({ name, passes }: Tier): number {
  return (passes + 1) * PASS_COSTS[name];
}
