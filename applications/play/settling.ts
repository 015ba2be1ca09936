/** Waits in the first pass for the rounds in which `eventually` does not hold yet. */
import type { Key, Operation } from '../../src/history/op.js';
import type { Test } from '../file.js';
import { unsettledIn } from '../judge/failure.js';
import { controlFor, isUndisturbed, nameOfActions, overdue, settledControlsIn } from '../judge/overdue.js';
import { dueNsAfter, type Course } from '../judge/unreadable.js';
import { testNameOf } from '../round.js';
import { keyOfRound, Rounds } from '../rounds.js';
import { changedNsOf, isAfterLoad } from '../serial/references.js';
import { JOB_NS } from '../stepping/notes.js';
import type { Stage } from './stage.js';

const PAUSE_MS = { least: 250, most: 2000, growth: 1.5 };
/** The controls that a test gets. An action of one may have another outcome, so that it shows nothing. */
const CONTROLS = 3;
/** The wait ends after this many times the time for jobs. Rounds that are still open are judged after the faults. */
const LIMIT = { unproven: 1, proven: 1.5 };

type Round = readonly Operation[];

/** The state of one test. */
class Settling {
  hasFailed = false;
  /** The rounds that were unsettled when the load ended, and the controls. */
  readonly #keys: Set<Key>;
  #hasControls = false;

  constructor(
    readonly test: Test,
    private readonly stage: Stage,
    private readonly course: Course,
    private readonly suspect: (test: Test) => void,
  ) {
    const isOpen = (round: Round): boolean => isUndisturbed(round, course) && this.#isUnsettled(round);
    this.#keys = new Set(this.#roundsOf(stage.caller.director.keys()).filter(isOpen).keys);
  }

  /** Reads the unsettled rounds again, and returns whether to go on. */
  async advance(): Promise<boolean> {
    const { test, stage, course } = this;
    await stage.read([...this.#rounds.filter((round) => this.#isUnsettled(round))]);
    const rounds = this.#rounds;
    const open = [...rounds.filter((round) => !isAfterLoad(round, course) && this.#isUnsettled(round))];
    if (open.length === 0) return false;
    const failures = open.flatMap((round) => unsettledIn(test, round) ?? []);
    const isOverdue = (among: Rounds): boolean => overdue(failures, test, among, course).length > 0;
    // The final check looks at all rounds, and one that settled during the load may call for a longer wait.
    this.hasFailed = isOverdue(rounds) && isOverdue(this.#roundsOf(stage.caller.director.keys()));
    await this.#playControls(open);

    const settled = settledControlsIn(test, this.#rounds, course);
    const isProven = open.some((round) => settled.has(nameOfActions(round)));
    if (isProven) this.suspect(test);
    const limitNs = dueNsAfter(course, course.finalNs, isProven ? LIMIT.proven : LIMIT.unproven);
    return !this.hasFailed && stage.caller.run.clock.now() < limitNs;
  }

  async #playControls(open: readonly Round[]): Promise<void> {
    const { test, stage, course } = this;
    const ageNs = Math.min(JOB_NS, course.settleNs / 2);
    const aged = open.filter((round) => stage.caller.run.clock.now() - changedNsOf(round) >= ageNs);
    if (this.#hasControls || aged.length === 0) return;
    this.#hasControls = true;
    const sequences = aged.map(controlFor).sort((a, b) => a.length - b.length);
    await stage.play(sequences.slice(0, CONTROLS).map((sequence) => ({ test, sequence })));
    const called = [...stage.caller.called].filter((key) => testNameOf(key) === test.name);
    for (const round of this.#roundsOf(called)) if (isAfterLoad(round, course)) this.#keys.add(keyOfRound(round));
  }

  #isUnsettled(round: Round): boolean {
    return unsettledIn(this.test, round) !== undefined;
  }

  get #rounds(): Rounds {
    return Rounds.of([...this.#roundsOf(this.#keys)]);
  }

  #roundsOf(keys: Iterable<Key>): Rounds {
    return Rounds.ofTest(this.test, keys, { read: (some) => this.stage.caller.director.operationsOn(some) });
  }
}

/** Returns the tests that have failed. `suspect` is told of each that probably will. */
export async function awaitSettling(
  tests: readonly Test[],
  stage: Stage,
  course: Course,
  suspect: (test: Test) => void,
): Promise<readonly Test[]> {
  const all = tests.map((test) => new Settling(test, stage, course, suspect));
  let waiting = all;
  for (let pauseMs = PAUSE_MS.least; stage.hasTime; pauseMs = Math.min(PAUSE_MS.most, pauseMs * PAUSE_MS.growth)) {
    const still: Settling[] = [];
    for (const one of waiting) if (await one.advance()) still.push(one);
    if (still.length === 0) break;
    waiting = still;
    stage.caller.run.showProgress?.('waiting for jobs');
    await stage.caller.sleep(pauseMs);
  }
  return all.filter(({ hasFailed }) => hasFailed).map(({ test }) => test);
}
