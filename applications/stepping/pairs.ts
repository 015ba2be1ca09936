/** Finds the pairs of calls that are worth stepping, and the state from which they start. */
import type { Hold } from '../../src/history/holds.js';
import { isCompared, READ, type Test } from '../file.js';
import type { Survey } from '../play/survey.js';
import type { PlannedCall } from '../round.js';
import type { Sequence } from '../serial/orders.js';
import { doubleClick, numbered, scenariosOf, type Scenario } from '../serial/scenarios.js';
import { Traits } from '../serial/traits.js';
import type { Solo } from './solo.js';

/** In search of its last item, an action is repeated for about this long. */
const REPEATS = { ms: 150, least: 5, most: 16 };

/** Two calls, of which the first is interrupted. */
export type Pair = Pick<Required<Hold>, 'prefix' | 'first' | 'second'>;

/** Learns from serial rounds which actions need others before them, and how often each can succeed. */
export class Scout {
  readonly #traits = new Traits();

  constructor(
    private readonly test: Test,
    private readonly solo: Solo,
    private readonly survey: Survey,
  ) {}

  /** The actions that must come before this one. Undefined until it has succeeded. */
  neededBy(f: string): readonly string[] | undefined {
    return this.#traits.of(f).before;
  }

  /** Yields the scenarios as it learns of them, the likeliest first. It plays at most one round before each yield. */
  async *scenarios(): AsyncGenerator<readonly Scenario[], void> {
    const actions = Object.keys(this.test.actions);
    const states: (readonly string[])[] = [[]];
    for (const before of states) {
      for (const f of actions.filter((one) => this.neededBy(one) === undefined)) {
        await this.#learn([...before, f]);
        if (this.neededBy(f) !== undefined) states.push([...before, f]);
        yield this.neededBy(f) === undefined ? [] : [doubleClick(before, f)];
      }
    }
    for (const f of actions) {
      const { before, method = 'POST' } = this.#traits.of(f);
      // Other methods seldom use anything up.
      if (before === undefined || method !== 'POST') continue;
      await this.#learn([...before, ...Array.from({ length: this.#repeatsOf(f) }, () => f)]);
      yield scenariosOf(this.test, this.#traits).repeats;
    }
    const { twins, neighbors, pairs, sequels } = scenariosOf(this.test, this.#traits);
    const withRead = pairs.filter(({ pair: [, b] }) => b.f === READ);
    const ofActions = pairs.filter((scenario) => !withRead.includes(scenario));
    yield [...twins, ...neighbors, ...alternating(ofActions, [...withRead, ...sequels.filter(mayFillCache)])];
  }

  /** All pairs after each action. There are many, and they seldom show anything new. */
  get sequels(): readonly Scenario[] {
    return scenariosOf(this.test, this.#traits).sequels;
  }

  async #learn(actions: readonly string[]): Promise<void> {
    const round = await this.solo.serial(this.test, numbered(actions.slice(0, mostCallsOf(this.test))));
    this.#traits.learn(round ?? []);
  }

  #repeatsOf(f: string): number {
    const wanted = Math.round(REPEATS.ms / this.survey.usualMs(this.test, f));
    return Math.min(REPEATS.most, Math.max(REPEATS.least, wanted));
  }
}

/** Each call of a scenario is interrupted in its turn. A test with rules may count on each action's own `n`. */
export function pairsOf({ prefix, pair: [a, twin] }: Scenario, test: Test): readonly Pair[] {
  const needsOwnN = !isCompared(test) && a.f !== READ && a.value === twin.value;
  const b = needsOwnN ? { ...twin, value: Number(a.value) + 1 } : twin;
  if (prefix.length + 2 > mostCallsOf(test) || (b.f === READ && test.read === undefined)) return [];
  const pair = { prefix, first: a, second: b };
  return a.f === b.f ? [pair] : [pair, { prefix, first: b, second: a }];
}

/** A scenario has its read last. */
export function scenarioOf(prefix: Sequence, a: PlannedCall, b: PlannedCall): Scenario {
  return { prefix, pair: a.f === READ ? [b, a] : [a, b] };
}

function alternating<T>(some: readonly T[], others: readonly T[]): readonly T[] {
  return [...some.flatMap((one, i) => [one, ...others.slice(i, i + 1)]), ...others.slice(some.length)];
}

/** A rule may count on the length of a round. */
function mostCallsOf(test: Test): number {
  return isCompared(test) ? Infinity : test.calls;
}

/** Whether a read meets a call that changes what an earlier call of the same action has written. */
function mayFillCache({ prefix, pair: [a, b] }: Scenario): boolean {
  return b.f === READ && prefix.at(-1)?.f === a.f;
}
