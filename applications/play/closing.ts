/** The end of each pass. It confirms the suspects, and looks for the statements of races that had no hold. */
import { PATIENCE_MS } from '../../src/plugin/limits.js';
import { NS_PER_MS } from '../../src/time/clock.js';
import { isCompared, READ } from '../file.js';
import { courseOfFirstPass, FIRST_PASS, type FirstPassNote } from '../judge/first-pass.js';
import { steppedIn } from '../judge/serial/wrong-state.js';
import { courseOf, type Course } from '../judge/unreadable.js';
import type { Comparison } from '../serial/comparison.js';
import { scenarioIn, type Scenario } from '../serial/scenarios.js';
import { scenarioOf } from '../stepping/pairs.js';
import type { Race, Stepping } from '../stepping/stepping.js';
import type { Caller } from './caller.js';
import { Confirmation } from './confirm.js';
import type { Script } from './script.js';
import { awaitSettling } from './settling.js';
import { Stage } from './stage.js';
import type { Steering } from './steering.js';

/** The limit of the calls that end a pass: a multiple of the time for jobs, and a share of the load. */
const LIMIT = { settles: 4, shareOfLoad: 0.5 };
/** A look for suspects may take this share of the load before it, and at least this long. */
const LOOK = { share: 0.5, leastMs: 3000 };

export class Closing {
  #latestNs = Infinity;

  constructor(
    private readonly caller: Caller,
    private readonly steering: Steering,
    private readonly stepping: Stepping | undefined,
  ) {}

  /** Announces the suspects so far, without waiting for their jobs. Returns whether any test needs more rounds. */
  async look(loadMs: number): Promise<boolean> {
    const course = courseOfFirstPass(this.#firstPass, this.caller.director.notes);
    const endNs = course.finalNs + Math.max(LOOK.leastMs, LOOK.share * loadMs) * NS_PER_MS;
    await this.#confirmationOf(new Stage(this.caller, this.steering, endNs), course).look();
    this.steering.skip(this.caller.unprepared);
    return this.steering.isExploring;
  }

  /** Judges the rounds before the first fault, and returns whether any test has rounds left to play. */
  async endFirstPass(mostMs: number): Promise<boolean> {
    const { caller, steering } = this;
    this.#latestNs = caller.run.clock.now() + mostMs * NS_PER_MS;
    const pass = this.#firstPass;
    const course = courseOfFirstPass(pass, caller.director.notes);
    const comparisons = await this.#close(course);
    const wrong = comparisons.filter(({ findings }) => findings.some(({ isAtomic }) => isAtomic));
    const withJobs = steering.passing.filter(({ eventually }) => eventually !== undefined);
    const unsettled = await awaitSettling(withJobs, this.#stageOf(course), course, (test) => steering.suspect(test));
    // Only the end of the run can tell whether other programs have overloaded the machine, or the application has.
    const nowNs = caller.run.clock.now();
    const isStarved = course.surroundings.hasStarvedWait(Math.max(0, nowNs - course.settleNs), nowNs);
    const failed = isStarved ? [] : [...wrong.map(({ test }) => test), ...unsettled];
    for (const test of failed) steering.finish(test);
    steering.skip(caller.unprepared);
    caller.director.note(FIRST_PASS, { ...pass, failed: failed.map(({ name }) => name) } satisfies FirstPassNote);
    return steering.hasWork;
  }

  async endRun(): Promise<void> {
    const { run, director } = this.caller;
    await this.#close(courseOf(director.notes, run.livenessBoundMs ?? 0));
  }

  /** Returns the comparisons of the tests without rules. */
  async #close(course: Course): Promise<readonly Comparison[]> {
    const { caller, steering, stepping } = this;
    const confirmation = this.#confirmationOf(this.#stageOf(course), course);
    const comparisons = await confirmation.play();
    const unexplained = comparisons.map(racesOf).filter(({ scenarios }) => scenarios.length > 0);
    const ofRules = steering.takeFailures().map(({ test, script }) => ({ test, scenarios: scenariosIn(script) }));
    const hasStepped = await stepping?.explain(caller, [...ofRules, ...unexplained]);
    // The serial rounds of those holds count only once they are read again.
    return hasStepped === true && unexplained.length > 0 ? await confirmation.play() : comparisons;
  }

  #confirmationOf(stage: Stage, course: Course): Confirmation {
    const { steering } = this;
    return new Confirmation(steering.passing.filter(isCompared), stage, course, (test) => steering.suspect(test));
  }

  #stageOf({ finalNs, settleNs }: Course): Stage {
    const { caller, steering } = this;
    const [firstRound] = caller.director.operationsOn(caller.director.keys().slice(0, 1));
    const loadNs = finalNs - (firstRound?.[0]?.invoke.time ?? 0);
    const endNs = caller.run.clock.now() + LIMIT.settles * settleNs + LIMIT.shareOfLoad * loadNs;
    return new Stage(caller, steering, Math.min(endNs, this.#latestNs));
  }

  get #firstPass(): Omit<FirstPassNote, 'failed'> {
    const { clock, livenessBoundMs: settleMs = PATIENCE_MS } = this.caller.run;
    return { endNs: clock.now(), settleMs };
  }
}

function racesOf(comparison: Comparison): Race {
  const findings = comparison.findings.filter((one) => one.isAtomic && steppedIn(one, comparison) === undefined);
  return { test: comparison.test, scenarios: findings.flatMap(({ shown }) => scenarioIn(shown.round) ?? []) };
}

/**
 * Each two calls that have overlapped, after all that came before them or only after its end. A short prefix comes
 * first, and two actions come before an action and a read.
 */
export function scenariosIn(script: Script): readonly Scenario[] {
  const scenarios = script.flatMap((volley, position) => {
    const earlier = script.slice(0, position).flat();
    const pairs = volley.flatMap((a, i) => volley.slice(i + 1).map((b) => [a, b] as const));
    return pairs.flatMap(([a, b]) => {
      if (a.f === READ && b.f === READ) return [];
      const all = [...earlier, ...volley.filter((call) => call !== a && call !== b)];
      const lastAction = all.filter(({ f }) => f !== READ).slice(-1);
      return [[], lastAction, earlier, all].map((prefix) => scenarioOf(prefix, a, b));
    });
  });
  const hasRead = ({ pair: [, b] }: Scenario): number => Number(b.f === READ);
  return scenarios.toReversed().sort((a, b) => a.prefix.length - b.prefix.length || hasRead(a) - hasRead(b));
}
