/** Chooses the holds and the cuts of one test. Its generators yield before each round, so that tests can take turns. */
import type { Hold } from '../../../../src/history/holds.js';
import { functionsOf, hasRules, isCompared, isLasting, READ, type Test } from '../file.js';
import { failureIn, serverErrorIn } from '../judge/failure.js';
import type { Survey } from '../play/survey.js';
import { A_READ, type PlannedCall } from '../round.js';
import { nameOf, type Sequence } from '../serial/orders.js';
import { numbered, scenariosOf, sequencesOf, type Scenario } from '../serial/scenarios.js';
import { Traits } from '../serial/traits.js';
import { isDisturbance } from './notes.js';
import type { Played, Player } from './player.js';
import { choresIn, isWrite, leaseBefore, likelySteps, nameOfPoint, pointAfter, type Step } from './points.js';

/** In search of its last item, an action is repeated for about this long. */
const REPEATS = { ms: 150, least: 5, most: 16 };
const CHECK_MS = 200;

/** Each value is the time that the next round will spend waiting for a lease, in milliseconds. */
export type Work = AsyncGenerator<number, void>;

/** Two calls, of which the first is interrupted. */
export type Pair = Pick<Required<Hold>, 'prefix' | 'first' | 'second'>;

/** The steps at which the two calls conflict, or all others. Triggers, views and cascades hide conflicts. */
export type Choice = 'likely' | 'unlikely';

export class TestStepper {
  /** Whether a round has broken a rule. One without rules is judged only after the load. */
  hasFailed = false;
  /** Whether the statement of a replayed hold is gone. */
  isChanged = false;
  readonly #traits = new Traits();
  /** The pairs whose likely steps have been held. */
  readonly #pairs: Pair[] = [];

  constructor(
    readonly test: Test,
    private readonly player: Player,
    private readonly survey: Survey,
    private readonly longestLeaseMs: number,
  ) {}

  /** Holds the likely steps of all scenarios, the likeliest scenarios first. */
  async *holds(): Work {
    yield* this.#learn();
    const { repeats, twins, neighbors, pairs, sequels } = scenariosOf(this.test, this.#traits);
    yield* this.races([...repeats, ...twins, ...sequels.filter(mayFillCache), ...neighbors, ...pairs, ...sequels]);
  }

  async *races(scenarios: readonly Scenario[]): Work {
    for (const pair of scenarios.flatMap((scenario) => this.#pairsOf(scenario))) {
      if (this.#pairs.some((other) => nameOfPair(other) === nameOfPair(pair))) continue;
      this.#pairs.push(pair);
      yield* this.#step(pair, 'likely');
    }
  }

  /** Holds the other steps of the pairs so far. */
  async *unlikelyHolds(): Work {
    for (const pair of this.#pairs) yield* this.#step(pair, 'unlikely');
  }

  /** Holds the likely steps under a lease until it has expired. That takes long, so each is held in only one state. */
  async *leases(): Work {
    if (!isLasting(this.test)) return;
    const held = new Set<string>();
    for (const pair of this.#pairs.filter(({ second }) => second.f !== READ)) {
      const { profile, steps } = await this.#stepsOf(pair, 'likely');
      for (const step of steps) {
        const leaseMs = leaseBefore(step, profile) ?? Infinity;
        const name = `${pair.first.f} ${pair.second.f} ${nameOfPoint(step)}`;
        if (leaseMs > this.longestLeaseMs || held.has(name)) continue;
        held.add(name);
        yield leaseMs;
        await this.#interrupt({ ...pair, kind: 'lease' }, pointAfter(step, profile), leaseMs);
      }
    }
  }

  /** Loses the reply to each write of each action. */
  async *cuts(): Work {
    // After a cut, errors are to be expected, so noErrors alone would check nothing.
    if (!hasRules(this.test) && !isCompared(this.test)) return;
    for (const f of Object.keys(this.test.actions)) {
      const { before } = this.#traits.of(f);
      if (before !== undefined) yield* this.#cutsOf(numbered(before), { f, value: before.length + 1 });
    }
  }

  async *#cutsOf(prefix: Sequence, first: PlannedCall): Work {
    yield 0;
    const { steps } = await this.player.profile(this.test, prefix, first);
    for (const step of steps.filter(isWrite)) {
      yield 0;
      await this.#interrupt({ prefix, first, kind: 'cut' }, step);
    }
  }

  /** Repeats the holds of an earlier run. A fix may only have moved the race, so their calls are then stepped again. */
  async *replay(all: readonly Hold[]): Work {
    const holds = all.filter((hold) => isOf(this.test, hold));
    for (const hold of holds) {
      yield 0;
      if (!(await this.repeat(hold))) this.isChanged = true;
    }
    for (const { kind, prefix, first, second } of holds) {
      if (second === undefined) yield* this.#cutsOf(prefix, first);
      else yield* this.races([scenarioOf(prefix, first, second)]);
      if (kind === 'lease') yield* this.leases();
    }
    if (this.isChanged) yield* this.unlikelyHolds();
  }

  /** Plays a hold of an earlier round again. Returns false if its call no longer sends that statement. */
  async repeat(hold: Hold): Promise<boolean> {
    const profile = await this.player.profile(this.test, hold.prefix, hold.first);
    const step = profile.steps.find((one) => nameOfPoint(one) === nameOfPoint(hold));
    const leaseMs = hold.kind === 'lease' && step !== undefined ? leaseBefore(step, profile) : undefined;
    if (step === undefined || (hold.kind === 'lease' && leaseMs === undefined)) return false;
    if (hold.second !== undefined) await this.player.profile(this.test, hold.prefix, hold.second);
    await this.#interrupt(hold, hold, leaseMs);
    return true;
  }

  /** Finds out which actions need others before them, and how often each can succeed. */
  async *#learn(): Work {
    const actions = Object.keys(this.test.actions);
    const openers: (readonly string[])[] = [[]];
    for (const before of openers) {
      for (const f of actions.filter((one) => this.#traits.of(one).before === undefined)) {
        yield 0;
        const wanted = Math.round(REPEATS.ms / this.survey.usualMs(this.test, f));
        const length = Math.min(REPEATS.most, Math.max(REPEATS.least, wanted));
        const sequence = numbered([...before, ...Array.from({ length }, () => f)]).slice(0, this.#mostCalls);
        this.#traits.learn((await this.player.serial(this.test, sequence)) ?? []);
        if (this.#traits.of(f).before !== undefined) openers.push([...before, f]);
      }
    }
  }

  /** A rule may count on the length of a round, and on each action having its own `n`. */
  #pairsOf({ prefix, pair: [a, twin] }: Scenario): readonly Pair[] {
    const needsOwnN = hasRules(this.test) && a.f !== READ && a.value === twin.value;
    const b = needsOwnN ? { ...twin, value: Number(a.value) + 1 } : twin;
    if (prefix.length + 2 > this.#mostCalls || (b.f === READ && this.test.read === undefined)) return [];
    const pair = { prefix, first: a, second: b };
    return a.f === b.f ? [pair] : [pair, { prefix, first: b, second: a }];
  }

  get #mostCalls(): number {
    return isCompared(this.test) ? Infinity : this.test.calls;
  }

  async *#step(pair: Pair, choice: Choice): Work {
    yield 0;
    const { profile, steps } = await this.#stepsOf(pair, choice);
    /** The transaction for which the second call has had to wait. It would do so at each later step of that one. */
    let locked: unknown;
    for (const step of steps) {
      const { opener = step.sent } = step.sent;
      if (opener === locked && step.sent.reading.verb !== 'commit') continue;
      yield 0;
      const played = await this.#interrupt({ ...pair, kind: 'hold' }, pointAfter(step, profile));
      if (played?.note.trace?.statements.some(({ mark }) => mark === 'waited') === true) locked = opener;
    }
  }

  async #stepsOf({ prefix, first, second }: Pair, choice: Choice) {
    const { test, player } = this;
    const profile = await player.profile(test, prefix, first);
    const other = await player.profile(test, prefix, second);
    const chores = test.read === undefined ? [] : choresIn(await player.profile(test, [], A_READ));
    const conflicting = likelySteps(profile, other, chores);
    // Without rules, only the state counts. A call without writes can spoil it only by caching what it has read.
    const likely = isCompared(test) && !profile.steps.some(isWrite) ? conflicting.slice(-1) : conflicting;
    return { profile, steps: choice === 'likely' ? likely : profile.steps.filter((step) => !likely.includes(step)) };
  }

  async #interrupt(
    { kind, prefix, first, second }: Pick<Hold, 'kind' | 'prefix' | 'first' | 'second'>,
    { shape, occurrence, isBefore }: Omit<Step, 'sent'>,
    leaseMs?: number,
  ): Promise<Played | undefined> {
    const { test, player } = this;
    if (isCompared(test)) await this.#playOrders(prefix, first, second);
    const calls = { test: test.name, kind, prefix, first, ...(second && { second }) };
    const played = await player.interrupt(
      test,
      { ...calls, shape, occurrence, ...(isBefore && { isBefore }) },
      leaseMs,
    );
    if (played === undefined) return undefined;
    const { round, note } = played;
    const failure = serverErrorIn(test, round, () => !isDisturbance(note)) ?? failureIn(test, round, CHECK_MS);
    this.hasFailed ||= hasRules(test) && typeof failure === 'object';
    return played;
  }

  /** The profiles have played each call alone. */
  async #playOrders(prefix: Sequence, first: PlannedCall, second: PlannedCall | undefined): Promise<void> {
    await this.player.serial(this.test, prefix);
    if (second === undefined) return;
    for (const order of sequencesOf(scenarioOf([], first, second))) await this.player.serial(this.test, prefix, order);
  }
}

/** A scenario has its read last. */
export function scenarioOf(prefix: Sequence, a: PlannedCall, b: PlannedCall): Scenario {
  return { prefix, pair: a.f === READ ? [b, a] : [a, b] };
}

/** Whether a read meets a call that changes what an earlier call of the same action has written. */
function mayFillCache({ prefix, pair: [a, b] }: Scenario): boolean {
  return b.f === READ && prefix.at(-1)?.f === a.f;
}

/** The test file may have changed since the run that a replay repeats. */
function isOf(test: Test, { test: name, prefix, first, second = first }: Hold): boolean {
  return name === test.name && [...prefix, first, second].every(({ f }) => functionsOf(test).includes(f));
}

function nameOfPair({ prefix, first, second }: Pair): string {
  return nameOf([...prefix, first, second]);
}
