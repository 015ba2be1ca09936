/** Decides which test gets the next round. It judges each round as it ends, so it is the one part that is not pure. */
import { History } from '../../../src/history/history.js';
import type { Key, Op, Operation } from '../../../src/history/op.js';
import type { Random } from '../../../src/random/random.js';
import { failureIn } from './failure.js';
import { SETUP, type Test } from './file.js';
import { isAnswered, keyOf, sizeOf } from './round.js';
import { drawScript, drawSmaller, scriptOf, type Script } from './script.js';

/** A test that has failed ends after this many smaller rounds in a row have passed. */
const PATIENCE = 60;
/** A check holds up the clients. What takes longer is left to the end of the run. */
const CHECK_MS = 20;

export interface Turn {
  readonly test: Test;
  readonly key: string;
  readonly script: Script;
  readonly random: Random;
}

interface Standing {
  readonly test: Test;
  playing: number;
  played: number;
  /** The smallest script that has failed, and how many smaller ones have passed since. */
  smallest?: Script;
  passed: number;
}

export class Steering {
  readonly #standings: readonly Standing[];
  readonly #events = new Map<Key | undefined, Op[]>();
  /** The rounds whose setup has failed. They have nothing to read. */
  readonly #unprepared = new Set<Key>();
  #serial = 0;

  constructor(
    tests: readonly Test[],
    private readonly random: Random,
  ) {
    this.#standings = tests.map((test) => ({ test, playing: 0, played: 0, passed: 0 }));
  }

  /** The tests that have not failed so far. */
  get passing(): readonly Test[] {
    return this.#standings.filter(({ smallest }) => smallest === undefined).map(({ test }) => test);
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
    const { test, smallest } = standing;
    const key = keyOf(test, ++this.#serial);
    const random = this.random.fork(key);
    const script = smallest === undefined ? drawScript(test, random) : drawSmaller(smallest, random);
    if (script === undefined) {
      standing.passed = PATIENCE;
      return this.begin();
    }
    standing.playing++;
    standing.played++;
    this.#events.set(key, []);
    return { test, key, script, random };
  }

  /** Judges a round. Throws a usage error for a mistake in its rules or its model. */
  end({ test, key }: Turn): void {
    const standing = this.#standings.find((one) => one.test === test) as Standing;
    const round: readonly Operation[] = History.from(this.#events.get(key) ?? []).operations;
    this.#events.delete(key);
    standing.playing--;
    const failure = failureIn(test, round, CHECK_MS);
    const script = typeof failure === 'object' ? scriptOf(failure) : undefined;
    const { smallest } = standing;
    if (script !== undefined && (smallest === undefined || sizeOf(script) < sizeOf(smallest)))
      Object.assign(standing, { smallest: script, passed: 0 });
    else if (smallest !== undefined && round.every(isAnswered)) standing.passed++;
  }
}
