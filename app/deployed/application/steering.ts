/** Decides which test gets the next round. It judges each round as it ends, so it is the one part that is not pure. */
import { History } from '../../../src/history/history.js';
import type { Key, Op, Operation } from '../../../src/history/op.js';
import type { Run } from '../../../src/plugin/system.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import { failureIn } from './failure.js';
import { SETUP, type Test } from './file.js';
import type { Turn } from './play.js';
import { endOf, isAction, isAnswered, keyOf, sizeOf } from './round.js';
import { drawScript, drawSmaller, scriptOf, type Script } from './script.js';

/** A test that has failed ends after this many smaller rounds in a row have passed. */
const PATIENCE = 60;
/** A check holds up the clients. What takes longer is left to the end of the run. */
const CHECK_MS = 20;
const FIRST_GUESS_NS = 200 * NS_PER_MS;

interface Standing {
  readonly test: Test;
  playing: number;
  played: number;
  /** The smallest script that has failed, and how many smaller ones have passed since. */
  smallest?: Script;
  passed: number;
  /** The median length of a call in its latest round, and in its quickest. */
  recentNs: number;
  quickestNs?: number;
}

export class Steering {
  readonly #standings: readonly Standing[];
  readonly #events = new Map<Key | undefined, Op[]>();
  /** The rounds whose setup has failed. They have nothing to read. */
  readonly #unprepared = new Set<Key>();
  readonly #openers = new Map<Test, string>();
  #serial = 0;

  constructor(
    tests: readonly Test[],
    private readonly run: Pick<Run, 'random' | 'announce'>,
  ) {
    this.#standings = tests.map((test) => ({ test, playing: 0, played: 0, passed: 0, recentNs: 0 }));
  }

  /** The tests that have not failed so far. */
  get passing(): readonly Test[] {
    return this.#standings.filter(({ smallest }) => smallest === undefined).map(({ test }) => test);
  }

  /** An action that is answered even if it is the first of its round. */
  openerOf(test: Test): string {
    return this.#openers.get(test) ?? Object.keys(test.actions)[0] ?? '';
  }

  wasPrepared(key: Key): boolean {
    return !this.#unprepared.has(key);
  }

  observe(event: Op): void {
    this.#events.get(event.key)?.push(event);
    if (event.f !== SETUP || event.key === undefined) return;
    if (event.type === 'ok') this.#unprepared.delete(event.key);
    else this.#unprepared.add(event.key);
  }

  /** Begins a round of the test that has the fewest going on. Returns undefined once all tests have ended. */
  begin(): Turn | undefined {
    const open = this.#standings.filter(({ passed }) => passed < PATIENCE);
    const [standing] = open.sort((a, b) => a.playing - b.playing || a.played - b.played);
    if (standing === undefined) return undefined;
    return this.#begin(standing) ?? this.begin();
  }

  /** Begins a round of a test that is passing. */
  beginOf(test: Test): Turn {
    return this.#begin(this.#standingOf(test)) as Turn;
  }

  /** Ends a round that made no action, so that it is neither judged nor read again. */
  discard({ test, key }: Turn): void {
    this.#standingOf(test).playing--;
    this.#events.delete(key);
    this.#unprepared.add(key);
  }

  /** The calls so far of a round that has not ended. */
  callsOf({ key }: Turn): readonly Operation[] {
    return History.from(this.#events.get(key) ?? []).operations;
  }

  #standingOf(test: Test): Standing {
    return this.#standings.find((one) => one.test === test) as Standing;
  }

  /** Ends the test instead if its failure cannot be made smaller. */
  #begin(standing: Standing): Turn | undefined {
    const { test, smallest, recentNs, quickestNs = FIRST_GUESS_NS } = standing;
    const key = keyOf(test, ++this.#serial);
    const random = this.run.random.fork(`round ${key}`);
    const script = smallest === undefined ? drawScript(test, random) : drawSmaller(smallest, random);
    if (script === undefined) {
      standing.passed = PATIENCE;
      return undefined;
    }
    standing.playing++;
    standing.played++;
    this.#events.set(key, []);
    return { test, key, script, recentNs, quickestNs, random };
  }

  /** Judges a round, and returns whether any call was answered. Throws a usage error for a mistake in its test. */
  end(turn: Turn): boolean {
    const { test, key } = turn;
    const standing = this.#standingOf(test);
    const round = this.callsOf(turn);
    this.#events.delete(key);
    standing.playing--;
    if (!round.some(isAnswered)) return false;
    standing.recentNs = medianNs(round.filter(isAnswered));
    standing.quickestNs = Math.min(standing.recentNs, standing.quickestNs ?? Infinity);
    const [first, second] = round.filter(isAction);
    if (first !== undefined && isAnswered(first) && endOf(first) < (second?.invoke.index ?? Infinity))
      this.#openers.set(test, first.invoke.f);
    this.#judge(standing, round);
    return true;
  }

  #judge(standing: Standing, round: readonly Operation[]): void {
    const { test, smallest } = standing;
    const failure = failureIn(test, round, CHECK_MS);
    const script = typeof failure === 'object' ? scriptOf(failure) : undefined;
    if (script !== undefined && smallest === undefined) this.run.announce?.(`${test.name} has failed; the run goes on`);
    if (script !== undefined && (smallest === undefined || sizeOf(script) < sizeOf(smallest)))
      Object.assign(standing, { smallest: script, passed: 0 });
    else if (smallest !== undefined) standing.passed++;
  }
}

function medianNs(calls: readonly Operation[]): number {
  const lengths = calls.map(({ invoke, completion = invoke }) => completion.time - invoke.time);
  return lengths.sort((a, b) => a - b)[lengths.length >> 1] ?? 0;
}
