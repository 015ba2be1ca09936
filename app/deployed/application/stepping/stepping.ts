/** The stepping of a run: most of it before the load, and afterward what confirms or explains a failure. */
import type { Hold, SteppingPlan } from '../../../../src/history/holds.js';
import { NS_PER_MS } from '../../../../src/time/clock.js';
import { defined } from '../../../shared/defined.js';
import { plural } from '../../../shared/text.js';
import { functionsOf, SETTLE_MS, type AppFile, type Test } from '../file.js';
import type { Caller } from '../play/caller.js';
import type { Survey } from '../play/survey.js';
import { numbered, type Scenario } from '../serial/scenarios.js';
import { STEPPED, type SteppedNote } from './notes.js';
import { Player } from './player.js';
import { TestStepper, type Work } from './test-stepper.js';
import { Traffic } from './traffic.js';

/** The shares of the time after which the holds give way to the cuts, and those to the leases. */
const SHARES = { holds: 0.6, cuts: 0.85 };
/** The share of the time that explanations get once more after the load. */
const EXPLAINING_SHARE = 0.5;
/** Each crash costs a restart, and the next would show nothing new. */
const MAX_CRASHES = 2;
/** Without `leaseMs`, longer leases are not waited for. */
const LONGEST_LEASE_MS = 30_000;

const NOT_STARTED = 'that needs --start or --compose';
const BYPASSED = 'the calls sent no statement through the proxy';
const ONE_CLIENT = 'the run has only one client';

/** A failure whose round was not stepped, and the scenarios in which its calls may have raced. */
export interface Race {
  readonly test: Test;
  readonly scenarios: readonly Scenario[];
}

type Works = Map<TestStepper, Work>;

export class Stepping {
  /** The tests in which a stepped round has broken a rule. */
  readonly failed = new Set<Test>();
  /** The rounds whose setup has failed. */
  unprepared: ReadonlySet<string> = new Set();
  /** From this time on, errors cannot be due to its lost replies. */
  calmSinceNs = 0;
  /** Whether statements have passed through the proxy. */
  #isInPath = false;
  #serial = 0;

  constructor(
    private readonly file: AppFile,
    private readonly survey: Survey,
    private readonly plan: SteppingPlan,
  ) {}

  /** Steps all tests, as far as the time allows. */
  async open(caller: Caller): Promise<void> {
    const { cluster, concurrency } = caller.run;
    const { settleMs = SETTLE_MS.otherwise } = this.file;
    const usual = { obstacles: [], cutShort: [], changed: [], settleMs, ...defined({ isAll: this.plan.isAll }) };
    const finish = (note: Partial<SteppedNote>): void =>
      caller.director.note(STEPPED, { ...usual, ...note } satisfies SteppedNote);
    if (cluster.statements === undefined) return finish({ obstacles: [NOT_STARTED] });
    if (concurrency < 2) return finish({ obstacles: [ONE_CLIENT] });
    const outcome = await this.#withPlayer(caller, async (player) => {
      this.#isInPath = await this.#seesStatements(player);
      return this.#isInPath ? await this.#stepAll(player) : {};
    });
    this.unprepared = caller.unprepared;
    const obstacles = await cluster.statements.obstacles();
    finish({ ...outcome, obstacles: this.#isInPath || obstacles.length > 0 ? obstacles : [BYPASSED] });
  }

  /** Plays a hold again. */
  async repeat(caller: Caller, test: Test, hold: Hold): Promise<void> {
    await this.#withPlayer(caller, (player) => new TestStepper(test, player, this.survey).repeat(hold));
  }

  /** Looks for holds that bring about what random rounds have found. Returns whether it could. */
  async explain(caller: Caller, races: readonly Race[]): Promise<boolean> {
    if (!this.#isInPath || races.length === 0) return false;
    const endNs = caller.run.clock.now() + EXPLAINING_SHARE * this.plan.timeMs * NS_PER_MS;
    await this.#withPlayer(caller, async (player) => {
      const works: Works = new Map();
      for (const { test, scenarios } of races) {
        const stepper = new TestStepper(test, player, this.survey);
        works.set(stepper, stepper.races(scenarios));
      }
      await takeTurns(works, endNs, player);
    });
    return true;
  }

  async #withPlayer<T>(caller: Caller, work: (player: Player) => Promise<T>): Promise<T> {
    const traffic = new Traffic(caller);
    await using _watch = await caller.run.cluster.statements?.watch(traffic);
    return await work(new Player(caller, traffic, () => ++this.#serial));
  }

  async #seesStatements(player: Player): Promise<boolean> {
    for (const test of this.file.tests) {
      const opener = this.survey.openerOf(test);
      if (opener !== undefined) await player.serial(test, numbered([opener]));
      if (player.traffic.count > 0) return true;
    }
    return false;
  }

  async #stepAll(player: Player): Promise<Pick<SteppedNote, 'cutShort' | 'changed'>> {
    const { timeMs, hasFaults, holds = [], isAll } = this.plan;
    const { clock, announce } = player.caller.run;
    const startNs = clock.now();
    await player.traffic.watchIdle();
    const steppers = this.file.tests.map((test) => new TestStepper(test, player, this.survey));
    const worksOf = (workOf: (stepper: TestStepper) => Work): Works =>
      new Map(steppers.map((one) => [one, workOf(one)]));
    const play = (works: Works, share: number): Promise<void> =>
      takeTurns(works, startNs + share * timeMs * NS_PER_MS, player);
    const longestLeaseMs = this.file.leaseMs ?? LONGEST_LEASE_MS;

    const replays = worksOf((one) =>
      one.replay(
        holds.filter((hold) => isOf(one.test, hold)),
        longestLeaseMs,
      ),
    );
    await play(replays, 1);
    const likely = isAll ? replays : worksOf((one) => one.holds());
    await play(likely, hasFaults ? SHARES.holds : 1);
    const cuts: Works = hasFaults && !isAll ? worksOf((one) => one.cuts()) : new Map();
    await play(cuts, SHARES.cuts);
    const leases: Works = hasFaults && !isAll ? worksOf((one) => one.leases(longestLeaseMs)) : new Map();
    for (const works of [leases, likely, cuts]) await play(works, 1);
    if (!isAll)
      await play(
        worksOf((one) => one.unlikelyHolds()),
        1,
      );

    this.calmSinceNs = player.disturbedUntilNs;
    for (const { test } of steppers.filter(({ hasFailed }) => hasFailed)) {
      this.failed.add(test);
      announce?.(`${test.name} has failed`);
    }
    const namesOf = (isMeant: (stepper: TestStepper) => boolean): readonly string[] =>
      steppers.filter(isMeant).map(({ test }) => test.name);
    return {
      cutShort: namesOf((one) => !one.hasFailed && [likely, cuts, leases].some((works) => works.has(one))),
      changed: namesOf(({ isChanged }) => isChanged),
    };
  }
}

/** Gives each test a round in turn, and removes those that have none left. */
async function takeTurns(works: Works, endNs: number, player: Player): Promise<void> {
  const { clock, showProgress } = player.caller.run;
  const waitsMs = new Map<TestStepper, number>();
  const fits = (stepper: TestStepper): boolean => clock.now() + (waitsMs.get(stepper) ?? 0) * NS_PER_MS < endNs;
  while (player.crashes < MAX_CRASHES && [...works.keys()].some(fits)) {
    for (const [stepper, work] of works) {
      if (!fits(stepper) || player.crashes >= MAX_CRASHES) continue;
      const next = stepper.hasFailed ? undefined : await work.next();
      if (next?.done === false) waitsMs.set(stepper, next.value);
      else works.delete(stepper);
      showProgress?.(`${plural(player.interruptions, 'interruption')} played`);
    }
  }
}

/** The test file may have changed since the run that a replay repeats. */
function isOf(test: Test, { test: name, prefix, first, second = first }: Hold): boolean {
  return name === test.name && [...prefix, first, second].every(({ f }) => functionsOf(test).includes(f));
}
