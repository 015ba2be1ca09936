/** Shares the time of stepping among the tests, and among the kinds of interruption. */
import { NS_PER_MS } from '../../../../src/time/clock.js';
import { plural } from '../../../shared/text.js';
import type { Player } from './player.js';
import type { TestStepper, Work } from './test-stepper.js';

/** The shares of the time after which the holds give way to the cuts, and those to the leases. */
const SHARES = { holds: 0.6, cuts: 0.85 };
/** Each crash costs a restart, and the next would show nothing new. */
const MAX_CRASHES = 2;

/** What a test has left to do of one kind, and how long its next round will wait for a lease. */
interface Task {
  readonly stepper: TestStepper;
  readonly work: Work;
  waitMs: number;
  isDone: boolean;
}

export class Agenda {
  readonly #startNs: number;
  /** The tasks that must be done before a test counts as fully stepped. */
  readonly #owed: Task[] = [];

  constructor(
    private readonly steppers: readonly TestStepper[],
    private readonly player: Player,
    private readonly timeMs: number,
  ) {
    this.#startNs = player.caller.run.clock.now();
  }

  /** The tests that have neither failed nor been fully stepped. */
  get unfinished(): readonly TestStepper[] {
    return this.steppers.filter((stepper) => this.#owed.some((task) => task.stepper === stepper && isOpen(task)));
  }

  /** The holds come first, because a lost reply excuses the errors that follow it. */
  async stepAll(hasFaults: boolean): Promise<void> {
    const holds = this.#owe((stepper) => stepper.holds());
    if (hasFaults) {
      await this.#takeTurns(holds, SHARES.holds);
      const cuts = this.#owe((stepper) => stepper.cuts());
      await this.#takeTurns(cuts, SHARES.cuts);
      await this.play((stepper) => stepper.leases());
    }
    await this.#takeTurns(this.#owed);
    await this.#takeTurns(this.#tasksOf((stepper) => stepper.unlikelyHolds()));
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
    return this.steppers.map((stepper) => ({ stepper, work: workOf(stepper), waitMs: 0, isDone: false }));
  }

  /** Gives each task a round in turn, until this share of the time is over. */
  async #takeTurns(tasks: readonly Task[], share = 1): Promise<void> {
    const { player } = this;
    const { clock, showProgress } = player.caller.run;
    const endNs = this.#startNs + share * this.timeMs * NS_PER_MS;
    const isDue = (task: Task): boolean =>
      isOpen(task) && player.crashes < MAX_CRASHES && clock.now() + task.waitMs * NS_PER_MS < endNs;
    while (tasks.some(isDue)) {
      for (const task of tasks) {
        if (!isDue(task)) continue;
        const { done = false, value = 0 } = await task.work.next();
        Object.assign(task, { isDone: done, waitMs: value });
        showProgress?.(`${plural(player.interruptions, 'interruption')} played`);
      }
    }
  }
}

function isOpen({ isDone, stepper }: Task): boolean {
  return !isDone && !stepper.hasFailed;
}
