/** The stepping of a run: most of it before the load, and afterward what confirms or explains a failure. */
import type { Hold, SteppingPlan } from '../../../../src/history/holds.js';
import { defined } from '../../../shared/defined.js';
import { SETTLE_MS, type AppFile, type Test } from '../file.js';
import type { Caller } from '../play/caller.js';
import type { Survey } from '../play/survey.js';
import { numbered, type Scenario } from '../serial/scenarios.js';
import { Agenda } from './agenda.js';
import { STEPPED, type SteppedNote } from './notes.js';
import { Player } from './player.js';
import { TestStepper } from './test-stepper.js';
import { Traffic } from './traffic.js';

/** The share of the time that explanations get once more after the load. */
const EXPLAINING_SHARE = 0.5;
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
    await this.#withPlayer(caller, (player) => this.#stepperOf(test, player).repeat(hold));
  }

  /** Looks for holds that bring about what random rounds have found. Returns whether it could. */
  async explain(caller: Caller, races: readonly Race[]): Promise<boolean> {
    if (!this.#isInPath || races.length === 0) return false;
    const scenariosOf = (test: Test): readonly Scenario[] => races.find((race) => race.test === test)?.scenarios ?? [];
    await this.#withPlayer(caller, async (player) => {
      const steppers = races.map(({ test }) => this.#stepperOf(test, player));
      const agenda = new Agenda(steppers, player, EXPLAINING_SHARE * this.plan.timeMs);
      await agenda.play((stepper) => stepper.races(scenariosOf(stepper.test)));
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
    const steppers = this.file.tests.map((test) => this.#stepperOf(test, player));
    const agenda = new Agenda(steppers, player, timeMs);
    await player.traffic.watchIdle();
    await agenda.play((stepper) => stepper.replay(holds));
    if (isAll !== true) await agenda.stepAll(hasFaults);
    this.calmSinceNs = player.disturbedUntilNs;
    for (const { test } of steppers.filter(({ hasFailed }) => hasFailed)) {
      this.failed.add(test);
      player.caller.run.announce?.(`${test.name} has failed`);
    }
    const changed = steppers.filter(({ isChanged }) => isChanged);
    return { cutShort: agenda.unfinished.map(nameOf), changed: changed.map(nameOf) };
  }

  #stepperOf(test: Test, player: Player): TestStepper {
    return new TestStepper(test, player, this.survey, this.file.leaseMs ?? LONGEST_LEASE_MS);
  }
}

const nameOf = ({ test }: TestStepper): string => test.name;
