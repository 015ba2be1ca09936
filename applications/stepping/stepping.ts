/** The stepping of a run: most of it before the load, and afterward what confirms or explains a failure. */
import { defined } from '../../runner/index.js';
import { PATIENCE_MS } from '../../src/plugin/limits.js';
import type { SteppingPlan } from '../../src/history/holds.js';
import { NS_PER_MS } from '../../src/time/clock.js';
import { isLasting, type AppFile, type Test } from '../file.js';
import { steppingLine } from '../plan/describe.js';
import type { Caller } from '../play/caller.js';
import type { Survey } from '../play/survey.js';
import { numbered, type Scenario } from '../serial/scenarios.js';
import { Agenda } from './agenda.js';
import type { Takeover } from './leases.js';
import { Memory } from './memory.js';
import { JOB_NS, STEPPED, type SteppedNote } from './notes.js';
import { Solo } from './solo.js';
import { TestStepper } from './test-stepper.js';
import { Traffic } from './traffic.js';

/** The share of the time that explanations get once more after the load. */
const EXPLAINING_SHARE = 1 / 3;
/** Without `leaseMs`, longer leases are not waited for. */
const LONGEST_LEASE_MS = 30_000;

const NOT_STARTED = 'that needs --start or --compose';
const BYPASSED = 'the calls sent no statement through the proxy';
const RESTARTED = 'two interruptions have broken the application';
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
  readonly #memory = new Memory();
  /** Whether statements have passed through the proxy. */
  #isInPath = false;
  /** Empty unless stepping has outlasted the leases of every test that a pause could fail. */
  #takeovers: readonly Takeover[] = [];

  constructor(
    private readonly file: AppFile,
    private readonly survey: Survey,
    private readonly plan: SteppingPlan,
  ) {}

  /** From this time on, errors cannot be due to an interruption. */
  get calmSinceNs(): number {
    return this.#memory.disturbedUntilNs;
  }

  /** Whether a pause of one of these nodes would add nothing. A longer `leaseMs` tells of a lease that was not seen. */
  hasOutlastedLeasesOf(nodes: readonly string[]): boolean {
    const { leaseMs: longestMs = 0 } = this.file;
    return this.#takeovers.some(({ node = '', leaseMs }) => nodes.includes(node) && leaseMs >= longestMs);
  }

  /** Steps all tests, as far as the time allows. */
  async open(caller: Caller): Promise<void> {
    const { cluster, concurrency, announce } = caller.run;
    const { statements } = cluster;
    const { settleMs = PATIENCE_MS } = this.file;
    const usual = { obstacles: [], cutShort: [], changed: [], settleMs, ...defined({ isAll: this.plan.isAll }) };
    const finish = (note: Partial<SteppedNote>): void =>
      caller.director.note(STEPPED, { ...usual, ...note } satisfies SteppedNote);
    const giveUp = (obstacles: readonly string[]): void => {
      announce?.(`stepping: none, because ${reasonsOf(obstacles)}`);
      finish({ obstacles });
    };
    if (statements === undefined) return giveUp([NOT_STARTED]);
    if (concurrency < 2) return giveUp([ONE_CLIENT]);
    const outcome = await this.#watching(caller, async (solo): Promise<Partial<SteppedNote>> => {
      this.#isInPath = await this.#seesStatements(solo);
      if (!this.#isInPath) return {};
      const known = await statements.obstacles();
      if (this.plan.isAll !== true) announce?.(steppingLine(this.plan));
      if (known.length > 0) announce?.(`Some statements cannot be stepped, because ${reasonsOf(known)}.`);
      return await this.#stepAll(solo);
    });
    this.unprepared = caller.unprepared;
    const obstacles = [...(await statements.obstacles()), ...(outcome.obstacles ?? [])];
    if (this.#isInPath) finish({ ...outcome, obstacles });
    else giveUp(obstacles.length > 0 ? obstacles : [BYPASSED]);
  }

  /** Looks for holds that bring about what random rounds have found. Returns whether it could. */
  async explain(caller: Caller, races: readonly Race[]): Promise<boolean> {
    if (!this.#isInPath || races.length === 0) return false;
    const scenariosOf = (test: Test): readonly Scenario[] => races.find((race) => race.test === test)?.scenarios ?? [];
    await this.#watching(caller, async (solo) => {
      const steppers = races.map(({ test }) => this.#stepperOf(test, solo));
      const time = { timeMs: EXPLAINING_SHARE * this.plan.timeMs };
      await new Agenda(steppers, solo, time).play((stepper) => stepper.races(scenariosOf(stepper.test)));
    });
    return true;
  }

  async #watching<T>(caller: Caller, work: (solo: Solo) => Promise<T>): Promise<T> {
    const traffic = new Traffic(caller, this.#memory);
    await using _watch = await caller.run.cluster.statements?.watch(traffic);
    return await work(new Solo(caller, traffic, this.#memory));
  }

  async #seesStatements(solo: Solo): Promise<boolean> {
    for (const test of this.file.tests) {
      const opener = this.survey.openerOf(test);
      if (opener !== undefined) await solo.serial(test, numbered([opener]));
      if (solo.traffic.count > 0) return true;
    }
    return false;
  }

  async #stepAll(solo: Solo): Promise<Partial<SteppedNote>> {
    const { hasFaults, holds = [], isAll } = this.plan;
    const report = (test: Test): void => {
      this.failed.add(test);
      solo.caller.run.announce?.(`${test.name} has failed`);
    };
    const steppers = this.file.tests.map((test) => this.#stepperOf(test, solo, report));
    const agenda = new Agenda(steppers, solo, this.plan);
    await solo.traffic.learnJobs();
    await agenda.play((stepper) => stepper.replay(holds));
    if (isAll !== true) await agenda.stepAll(hasFaults);
    await awaitJobs(steppers, solo.caller);
    this.#takeovers = takeoversOf(steppers, agenda.unfinished);
    const changed = steppers.filter(({ isChanged }) => isChanged);
    return {
      cutShort: agenda.unfinished.map(nameOf),
      changed: changed.map(nameOf),
      obstacles: agenda.isStopped ? [RESTARTED] : [],
    };
  }

  #stepperOf(test: Test, solo: Solo, onFailure?: (test: Test) => void): TestStepper {
    return new TestStepper(test, solo, this.survey, this.file.leaseMs ?? LONGEST_LEASE_MS, onFailure);
  }
}

const reasonsOf = (obstacles: readonly string[]): string => obstacles.join(', and because ');
const nameOf = ({ test }: TestStepper): string => test.name;

function takeoversOf(steppers: readonly TestStepper[], unfinished: readonly TestStepper[]): readonly Takeover[] {
  const open = steppers.filter(({ test, hasFailed }) => isLasting(test) && !hasFailed);
  const isCovered = (stepper: TestStepper): boolean => stepper.takeovers !== undefined && !unfinished.includes(stepper);
  return open.every(isCovered) ? open.flatMap(({ takeovers }) => takeovers ?? []) : [];
}

/** Shows which rounds are unsettled before any fault, so that a hold is never blamed for a job that a kill loses. */
async function awaitJobs(steppers: readonly TestStepper[], caller: Caller): Promise<void> {
  for (const stepper of steppers) await stepper.reread();
  const unsettled = steppers.flatMap((stepper) => stepper.unsettled);
  if (unsettled.length === 0) return;
  const dueNs = Math.max(...unsettled.map(({ note }) => note.toNs)) + JOB_NS;
  await caller.sleep((dueNs - caller.run.clock.now()) / NS_PER_MS + 1);
  for (const stepper of steppers) await stepper.reread();
}
