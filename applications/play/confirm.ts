/** Plays and reads what it takes to clear or to confirm each suspect of the tests without rules. */
import { andList } from '../../runner/index.js';
import { groupBy } from '../../src/history/group-by.js';
import type { Key, Operation } from '../../src/history/op.js';
import { NS_PER_MS } from '../../src/time/clock.js';
import type { Test } from '../file.js';
import type { Course } from '../judge/unreadable.js';
import { endOf, isAction, isAnswered, isLost } from '../round.js';
import { Rounds } from '../rounds.js';
import { Comparison, disturbedIn, isAtomic } from '../serial/comparison.js';
import type { Fit, Misfit } from '../serial/fit.js';
import { distinct, nameOf, type Sequence } from '../serial/orders.js';
import { isAfterLoad } from '../serial/references.js';
import { SteppingNotes } from '../stepping/notes.js';
import type { Caller } from './caller.js';
import type { Stage } from './stage.js';

/** The time for the orders that rounds under faults lack. Those that are left are not compared. */
const FOR_UNPLAYED = { ms: 15_000, shareOfLoad: 0.15 };
/** The pause between two passes grows while a suspect has its time. */
const PAUSE_MS = { least: 500, most: 5000 };
/** A sequence is given up once this many of its rounds have gone wrong, and a round after as many reads. */
const MAX_SPOILED = 12;

type Round = readonly Operation[];

/** What a test needs next. The references are read before the suspects. */
interface Needs {
  readonly test: Test;
  readonly repeats: readonly Sequence[];
  readonly unplayed: readonly Sequence[];
  readonly references: readonly Round[];
  readonly suspects: readonly Round[];
  /** Until this time, it only waits for a suspect's jobs. */
  readonly dueNs: number;
}

export class Confirmation {
  readonly #caller: Caller;
  #unplayedEndNs: number;
  readonly #attempts = new Map<string, number>();
  readonly #comparisons = new Map<Test, Comparison>();

  /** `suspect` is told of each test that will fail unless a job mends its state. */
  constructor(
    private readonly tests: readonly Test[],
    private readonly stage: Stage,
    private readonly course: Course,
    private readonly suspect: (test: Test) => void,
  ) {
    this.#caller = stage.caller;
    const { run, director } = stage.caller;
    const [firstRound] = director.operationsOn(director.keys().slice(0, 1));
    const loadNs = course.finalNs - (firstRound?.[0]?.invoke.time ?? 0);
    this.#unplayedEndNs = run.clock.now() + FOR_UNPLAYED.ms * NS_PER_MS + FOR_UNPLAYED.shareOfLoad * loadNs;
  }

  /** Returns the latest comparison of each test. */
  async play(): Promise<readonly Comparison[]> {
    await this.#meetAll(() => true);
    return [...this.#comparisons.values()];
  }

  /** Does the same, until nothing is left but to wait. */
  async look(): Promise<void> {
    await this.#meetAll(({ dueNs }) => dueNs === 0);
  }

  async #meetAll(isWanted: (needs: Needs) => boolean): Promise<void> {
    const { stage } = this;
    let needs = this.#needsOfAllRounds(this.tests).filter(isWanted);
    while (needs.length > 0 && stage.hasTime) {
      const bases = new Map(this.#comparisons);
      const tests = needs.map(({ test }) => test);
      while (needs.length > 0 && stage.hasTime) {
        await this.#meet(needs);
        needs = this.#needsOf(needs.map(({ test }) => this.#updated(bases.get(test) as Comparison))).filter(isWanted);
      }
      // The new references may have changed what fits.
      if (stage.hasTime) needs = this.#needsOfAllRounds(tests).filter(isWanted);
    }
  }

  async #meet(needs: readonly Needs[]): Promise<void> {
    const { clock, showProgress } = this.#caller.run;
    const names = needs.map(({ test }) => test.name);
    showProgress?.(`comparing ${andList(names, 3)} with serial orders`);
    await this.#play(needs, 'repeats', Infinity);
    await this.#play(needs, 'unplayed', this.#unplayedEndNs);
    const dueMs = (Math.min(...needs.map(({ dueNs }) => dueNs)) - clock.now()) / NS_PER_MS;
    await this.#caller.sleep(Math.max(PAUSE_MS.least, Math.min(PAUSE_MS.most, dueMs)));
    await this.stage.read(needs.flatMap(({ references }) => references));
    await this.stage.read(needs.flatMap(({ suspects }) => suspects));
  }

  #needsOfAllRounds(tests: readonly Test[]): readonly Needs[] {
    this.#caller.called.clear();
    const { clock } = this.#caller.run;
    const startNs = clock.now();
    const keys = this.#caller.director.keys();
    const comparisons = tests.map((test) => new Comparison(test, this.#roundsOf(test, keys), this.#courseNow));
    // After a long run, this could use up the time that is meant for playing.
    const comparingNs = clock.now() - startNs;
    this.stage.endNs += comparingNs;
    this.#unplayedEndNs += comparingNs;
    return this.#needsOf(comparisons);
  }

  /** Leaves out the rounds that had fitted in `base`, which are most of a long run. */
  #updated(base: Comparison): Comparison {
    const { test, unresolved, resolved } = base;
    const rounds = Rounds.of([...unresolved, ...this.#roundsOf(test, this.#caller.called)]);
    return new Comparison(test, rounds, this.#courseNow, resolved);
  }

  #roundsOf(test: Test, keys: Iterable<Key>): Rounds {
    return Rounds.ofTest(test, keys, { read: (some) => this.#caller.director.operationsOn(some) });
  }

  get #courseNow(): Course {
    return { ...this.course, stepping: new SteppingNotes(this.#caller.director.notes) };
  }

  #needsOf(comparisons: readonly Comparison[]): readonly Needs[] {
    for (const comparison of comparisons) this.#comparisons.set(comparison.test, comparison);
    return comparisons.flatMap((comparison) => this.#needsIn(comparison) ?? []);
  }

  /** Undefined if nothing more can be learned. */
  #needsIn(comparison: Comparison): Needs | undefined {
    const { test, findings, lagging } = comparison;
    if (findings.some((finding) => finding.isAtomic)) this.suspect(test);
    const isPlayable = (sequence: Sequence): boolean => {
      const attempts = this.#attempts.get(test.name + nameOf(sequence)) ?? 0;
      return attempts - comparison.playedOf(sequence).length < MAX_SPOILED;
    };
    const suspects = worthWaitingFor(comparison).filter(
      (suspect) => isReadable(suspect.round) && comparison.repeatsFor(suspect).every(isPlayable),
    );
    const leaders = leadersOf(suspects.filter((suspect) => comparison.isSteady(suspect)));
    const hasTime = this.#caller.run.clock.now() < this.#unplayedEndNs;
    const open = hasTime ? comparison.open : [];
    const unplayed = distinct(likeliestFirst(open).flatMap((fit) => comparison.unplayedOf(fit))).filter(isPlayable);
    const awaited = findings.some((finding) => finding.isAtomic) ? [] : comparison.jobs.awaited;
    const waiting = [...lagging, ...awaited].map(({ round }) => round).filter(isReadable);
    if (suspects.length + unplayed.length + waiting.length === 0) return undefined;
    const shown = findings.map((finding) => finding.shown);
    // One of its references shows whether shared data or a clock has moved on since they were read.
    const models = [...leadersOf(suspects), ...leaders, ...shown].flatMap(
      ({ candidates }) => candidates.find(({ reference }) => reference.isUntouched)?.reference ?? [],
    );
    const echoes = shown.flatMap((misfit) => comparison.echoOf(misfit) ?? []);
    const repeats = withoutOverlap(leaders.map((leader) => comparison.repeatsFor(leader)));
    const onlyWaits = leaders.length > 0 && repeats.length + unplayed.length === 0;
    if (onlyWaits && leaders.some(({ round }) => isAtomic(round))) this.suspect(test);
    return {
      test,
      repeats,
      unplayed,
      references: [...waiting, ...models.map(({ round }) => round)],
      suspects: [...suspects, ...shown, ...echoes].map(({ round }) => round),
      dueNs: onlyWaits ? Math.min(...leaders.map((leader) => comparison.dueNsOf(leader))) : 0,
    };
  }

  /** The tests take turns, in case the time runs out. */
  async #play(needs: readonly Needs[], kind: 'repeats' | 'unplayed', endNs: number): Promise<void> {
    const rounds = needs.flatMap((one) => one[kind].map((sequence, turn) => ({ test: one.test, sequence, turn })));
    rounds.sort((a, b) => a.turn - b.turn);
    await this.stage.play(rounds, endNs, ({ test, sequence }) => {
      const name = test.name + nameOf(sequence);
      this.#attempts.set(name, (this.#attempts.get(name) ?? 0) + 1);
    });
  }
}

/** A test that has failed anyway does not wait for the rounds that were played under faults. */
function worthWaitingFor({ suspects, findings, course }: Comparison): readonly Misfit[] {
  if (!findings.some((finding) => finding.isAtomic)) return suspects;
  const isUnderFaults = ({ round }: Misfit): boolean =>
    !isAfterLoad(round, course) && round.some((call) => isAction(call) && endOf(call) > course.firstFault);
  return suspects.filter((suspect) => !isUnderFaults(suspect));
}

function isReadable(round: Round): boolean {
  return !isLost(round) && round.slice(-MAX_SPOILED).some(isAnswered);
}

/** The first suspect for each set of fields. If it is confirmed, the others need not be. */
function leadersOf(suspects: readonly Misfit[]): readonly Misfit[] {
  return [...groupBy(suspects, ({ fields }) => fields.join()).values()].map(([first]) => first);
}

/** A round that has missed some of its orders may miss all. One whose calls were disturbed comes next. */
function likeliestFirst(open: readonly Fit[]): readonly Fit[] {
  const weightOf = ({ candidates, round }: Fit): number =>
    2 * Number(candidates.length > 0) + Number(disturbedIn(round).length > 0);
  return open.toSorted((a, b) => weightOf(b) - weightOf(a));
}

/** A round of a sequence serves all who want it. */
function withoutOverlap(wishes: readonly (readonly Sequence[])[]): readonly Sequence[] {
  const longest = new Map<string, readonly Sequence[]>();
  for (const [name, same] of wishes.flatMap((sequences) => [...groupBy(sequences, nameOf)])) {
    if (same.length > (longest.get(name)?.length ?? 0)) longest.set(name, same);
  }
  return [...longest.values()].flat();
}
