/** Shares the time of stepping among the tests, and among the kinds of interruption. */
import { plural } from '../../runner/index.js';
import type { SteppingPlan } from '../../src/history/holds.js';
import { NS_PER_MS } from '../../src/time/clock.js';
import type { Work } from './rota.js';
import type { Solo } from './solo.js';
import type { TestStepper } from './test-stepper.js';

/** The shares of the time after which the holds give way to the cuts, and those to the leases. */
const SHARES = { holds: 0.6, cuts: 0.85 };
/** A restart takes long, and the next would show nothing new. */
const MAX_RESTARTS = 2;

/** What a test has left to do of one kind, and how long its next round will wait for a lease. */
interface Task {
  readonly stepper: TestStepper;
  readonly work: Work;
  waitMs: number;
  spentMs: number;
  isDone: boolean;
}

export class Agenda {
  readonly #startNs: number;
  /** The tasks that must be done before a test counts as fully stepped. */
  readonly #owed: Task[] = [];

  constructor(
    private readonly steppers: readonly TestStepper[],
    private readonly solo: Solo,
    private readonly time: Pick<SteppingPlan, 'timeMs' | 'usualMs'>,
  ) {
    this.#startNs = solo.caller.run.clock.now();
  }

  /** The tests that have neither failed nor been fully stepped. */
  get unfinished(): readonly TestStepper[] {
    return this.steppers.filter((stepper) => this.#owed.some((task) => task.stepper === stepper && isOpen(task)));
  }

  get isStopped(): boolean {
    return this.solo.memory.restarts >= MAX_RESTARTS;
  }

  /** The holds come first, because a lost reply excuses the errors that follow it. */
  async stepAll(hasFaults: boolean): Promise<void> {
    const holds = this.#owe((stepper) => stepper.holds());
    await this.#takeTurns(holds, hasFaults ? SHARES.holds : 1);
    if (hasFaults) await this.#playFaults(SHARES.cuts);
    await this.#takeTurns(this.#owed);
    // The later holds may have found further actions that work, and further leases.
    if (hasFaults) await this.#playFaults(1);
    const { timeMs, usualMs = timeMs } = this.time;
    const further = this.#tasksOf((stepper) => stepper.furtherHolds());
    await this.#takeTurns(further, usualMs / timeMs);
  }

  async play(workOf: (stepper: TestStepper) => Work): Promise<void> {
    await this.#takeTurns(this.#owe(workOf));
  }

  #owe(workOf: (stepper: TestStepper) => Work): readonly Task[] {
    const tasks = this.#tasksOf(workOf);
    this.#owed.push(...tasks);
    return tasks;
  }

  #tasksOf(workOf: (stepper: TestStepper) => Work): readonly Task[] {
    return this.steppers.map((stepper) => ({ stepper, work: workOf(stepper), waitMs: 0, spentMs: 0, isDone: false }));
  }

  async #playFaults(shareOfCuts: number): Promise<void> {
    const cuts = this.#owe((stepper) => stepper.cuts());
    await this.#takeTurns(cuts, shareOfCuts);
    await this.play((stepper) => stepper.leases());
  }

  /** Gives the next round to the task that has had the least time, until this share of all time is over. */
  async #takeTurns(tasks: readonly Task[], share = 1): Promise<void> {
    const { memory, caller } = this.solo;
    const isDue = (task: Task): boolean => isOpen(task) && this.#elapsedMs + task.waitMs < share * this.time.timeMs;
    while (!this.isStopped) {
      const [task] = tasks.filter(isDue).sort((a, b) => a.spentMs - b.spentMs);
      if (task === undefined) return;
      const beganMs = this.#elapsedMs;
      const { done = false, value = 0 } = await task.work.next();
      Object.assign(task, { isDone: done, waitMs: value, spentMs: task.spentMs + this.#elapsedMs - beganMs });
      caller.run.showProgress?.(`${plural(memory.interruptions, 'interruption')} played`);
    }
  }

  get #elapsedMs(): number {
    return (this.solo.caller.run.clock.now() - this.#startNs) / NS_PER_MS;
  }
}

function isOpen({ isDone, stepper }: Task): boolean {
  return !isDone && !stepper.hasFailed;
}
