/** The end of a run with tests without rules. It plays and reads what it takes to clear or to confirm each suspect. */
import * as gen from '../../../../src/generator/index.js';
import { groupBy } from '../../../../src/history/group-by.js';
import { History } from '../../../../src/history/history.js';
import { isClientOp, type Key, type Op, type Operation } from '../../../../src/history/op.js';
import type { Run } from '../../../../src/plugin/system.js';
import { NS_PER_MS, NS_PER_S } from '../../../../src/time/clock.js';
import { andList } from '../../../shared/text.js';
import { READ, SETUP, type Test } from '../file.js';
import { courseOf, type Course } from '../judge/unreadable.js';
import { isAnswered, isLost, serialKeyOf, testOf } from '../round.js';
import { Comparison, disturbedIn } from '../serial/comparison.js';
import type { Fit, Misfit } from '../serial/fit.js';
import { distinct, nameOf, type Sequence } from '../serial/orders.js';
import type { Capacity } from './capacity.js';
import { ALL_ENDED } from './waiting.js';

/** The limit of this stage: a multiple of the time for jobs, and a share of the load. */
const LIMIT = { settles: 4, shareOfLoad: 0.5 };
/** The same for the orders that rounds under faults lack. Those that are left are not compared. */
const FOR_UNPLAYED = { ms: 15_000, shareOfLoad: 0.15 };
/** The pause between two passes grows while a suspect has its time. */
const PAUSE_MS = { least: 500, most: 5000 };
/** Under a light load, serial calls follow each other so closely that they meet quick jobs, as a race does. */
const MOST_PLAYERS = 4;
/** A sequence is given up once this many of its rounds have gone wrong, and a round after as many reads. */
const MAX_SPOILED = 12;

type Round = readonly Operation[];

/** One client's part of a pass. */
type Job = Iterable<gen.Generator>;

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

/** `events` is the history, which grows as the calls are recorded. */
export function confirmingCalls(tests: readonly Test[], events: readonly Op[], capacity: Capacity, run: Run) {
  return gen.fromIterable(new Confirmation(tests, events, capacity, run).passes());
}

class Confirmation {
  readonly #course: Course;
  readonly #endNs: number;
  readonly #unplayedEndNs: number;
  readonly #events = new Map<Key, Op[]>();
  readonly #rounds = new Map<Key, Round>();
  readonly #attempts = new Map<string, number>();
  #serial = 0;
  #seen = 0;
  #freeNs = 0;

  constructor(
    private readonly tests: readonly Test[],
    private readonly history: readonly Op[],
    private readonly capacity: Capacity,
    private readonly run: Run,
  ) {
    this.#course = courseOf(history, run.livenessBoundMs ?? 0);
    const { finalNs, settleNs } = this.#course;
    const loadNs = finalNs - (history.find(isClientOp)?.time ?? 0);
    this.#endNs = run.clock.now() + LIMIT.settles * settleNs + LIMIT.shareOfLoad * loadNs;
    this.#unplayedEndNs = run.clock.now() + FOR_UNPLAYED.ms * NS_PER_MS + FOR_UNPLAYED.shareOfLoad * loadNs;
  }

  *passes(): Iterable<gen.Generator> {
    const { clock, showProgress } = this.run;
    let needs = this.#needsOf(this.tests);
    while (needs.length > 0 && clock.now() < this.#endNs) {
      const names = needs.map(({ test }) => test.name);
      showProgress?.(`comparing ${andList(names, 3)} with serial orders`);
      yield* this.#play(needs, 'repeats', this.#endNs);
      yield* this.#play(needs, 'unplayed', this.#unplayedEndNs);
      const dueMs = (Math.min(...needs.map(({ dueNs }) => dueNs)) - clock.now()) / NS_PER_MS;
      yield gen.sleep(Math.max(PAUSE_MS.least, Math.min(PAUSE_MS.most, dueMs)));
      yield* this.#read(needs.flatMap(({ references }) => references));
      yield* this.#read(needs.flatMap(({ suspects }) => suspects));
      needs = this.#needsOf(needs.map(({ test }) => test));
    }
  }

  #needsOf(tests: readonly Test[]): readonly Needs[] {
    this.#catchUp();
    const byTest = groupBy(this.#rounds, ([key]) => testOf(key, { tests }));
    return tests.flatMap((test) => {
      const rounds = byTest.get(test)?.map(([, round]) => round) ?? [];
      return this.#needsIn(new Comparison(test, rounds, this.#course)) ?? [];
    });
  }

  /** Undefined if nothing more can be learned. */
  #needsIn(comparison: Comparison): Needs | undefined {
    const { test, findings, lagging, fits } = comparison;
    const isPlayable = (sequence: Sequence): boolean => {
      const attempts = this.#attempts.get(test.name + nameOf(sequence)) ?? 0;
      return attempts - comparison.playedOf(sequence).length < MAX_SPOILED;
    };
    const suspects = comparison.suspects.filter(
      (suspect) => isReadable(suspect.round) && comparison.repeatsFor(suspect).every(isPlayable),
    );
    const leaders = leadersOf(suspects.filter((suspect) => comparison.isSteady(suspect)));
    const open = this.run.clock.now() < this.#unplayedEndNs ? fits.filter(({ verdict }) => verdict === 'open') : [];
    const unplayed = distinct(likeliestFirst(open).flatMap((fit) => comparison.unplayedOf(fit))).filter(isPlayable);
    const waiting = lagging.map(({ round }) => round).filter(isReadable);
    if (suspects.length + unplayed.length + waiting.length === 0) return undefined;
    const shown = findings.map((finding) => finding.shown);
    // One of its references shows whether shared data or a clock has moved on since they were read.
    const models = [...leaders, ...shown].flatMap(
      ({ candidates }) => candidates.find(({ reference }) => reference.isUntouched)?.reference ?? [],
    );
    const repeats = withoutOverlap(leaders.map((leader) => comparison.repeatsFor(leader)));
    const onlyWaits = leaders.length > 0 && repeats.length + unplayed.length === 0;
    return {
      test,
      repeats,
      unplayed,
      references: [...waiting, ...models.map(({ round }) => round)],
      suspects: [...suspects, ...shown].map(({ round }) => round),
      dueNs: onlyWaits ? Math.min(...leaders.map((leader) => comparison.dueNsOf(leader))) : 0,
    };
  }

  /** The tests take turns, in case the time runs out. */
  *#play(needs: readonly Needs[], kind: 'repeats' | 'unplayed', endNs: number): Iterable<gen.Generator> {
    const rounds = needs.flatMap((one) => one[kind].map((sequence, turn) => ({ test: one.test, sequence, turn })));
    const jobs = rounds.sort((a, b) => a.turn - b.turn).map(({ test, sequence }) => this.#round(test, sequence));
    yield* this.#share(jobs, Math.min(MOST_PLAYERS, this.capacity.setups, this.capacity.calls), endNs);
  }

  *#round(test: Test, sequence: Sequence): Job {
    const name = test.name + nameOf(sequence);
    this.#attempts.set(name, (this.#attempts.get(name) ?? 0) + 1);
    // Its calls follow each other at once, as in a race, so it must wait for its share of the rate beforehand.
    yield this.#turnFor(sequence.length + 2);
    const key = serialKeyOf(test, `c${++this.#serial}`);
    if (test.setup !== undefined) {
      yield gen.concat({ f: SETUP, key }, ALL_ENDED);
      this.#catchUp();
      if (this.#rounds.get(key)?.some(isAnswered) !== true) return;
    }
    for (const call of [...sequence, { f: READ }]) yield gen.concat({ ...call, key }, ALL_ENDED);
  }

  *#read(rounds: readonly Round[]): Iterable<gen.Generator> {
    const keys = new Set(rounds.flatMap(([first]) => first?.invoke.key ?? []));
    const jobs = [...keys].map((key) => this.#reread(key));
    yield* this.#share(jobs, this.capacity.calls, this.#endNs);
  }

  *#reread(key: Key): Job {
    yield this.#turnFor(1);
    yield gen.concat({ f: READ, key }, ALL_ENDED);
  }

  /** Reserves time for this number of calls at the run's rate, and waits until that time begins. */
  #turnFor(calls: number): gen.Generator {
    const { clock, rate } = this.run;
    const startNs = Math.max(clock.now(), this.#freeNs);
    this.#freeNs = startNs + (rate === 0 ? 0 : (calls * NS_PER_S) / rate);
    return gen.sleep(Math.max(0, startNs - clock.now()) / NS_PER_MS);
  }

  /** Runs at most `clients` jobs at once. No job begins after `endNs`. */
  *#share(jobs: readonly Job[], clients: number, endNs: number): Iterable<gen.Generator> {
    const { clock, concurrency } = this.run;
    const queue = jobs.values();
    function* work(): Iterable<gen.Generator> {
      while (clock.now() < endNs) {
        const job = queue.next().value;
        if (job === undefined) return;
        yield* job;
      }
    }
    const ofClient = (_: unknown, client: number) => gen.onThreads((one) => one === client, gen.fromIterable(work()));
    yield gen.any(...Array.from({ length: Math.min(clients, concurrency) }, ofClient));
    yield ALL_ENDED;
  }

  #catchUp(): void {
    const fresh = this.history.slice(this.#seen).filter(isClientOp);
    this.#seen = this.history.length;
    for (const [key, ops] of groupBy(fresh, (op) => op.key)) {
      if (key === undefined || testOf(key, { tests: this.tests }) === undefined) continue;
      const events = [...(this.#events.get(key) ?? []), ...ops];
      this.#events.set(key, events);
      this.#rounds.set(key, History.from(events).operations);
    }
  }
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
