/** The pass that applies a test's rules to each of its rounds. */
import type { Key, Operation } from '../../src/history/op.js';
import { isCompared, type Test } from '../file.js';
import { isAction, isAnswered, isSerialKey, isUnclear } from '../round.js';
import { keyOfRound, type Rounds, type Tally } from '../rounds.js';
import { failureIn, serverErrorIn, unsettledIn, type Failure } from './failure.js';
import { lastActionOf } from './proofs.js';
import { isCalm, type Course } from './unreadable.js';

export const ROUND_CHECK_MS = 2000;

type Round = readonly Operation[];

export class Review {
  /** The failures of `always` or the model, of `noErrors`, and so far of `eventually`. */
  readonly wrong: Failure[] = [];
  readonly serverErrors: Failure[] = [];
  readonly unsettled: Failure[] = [];
  /** The first error that would break `noErrors`, if the machine could not have caused it. */
  excusedError: Failure | undefined;
  /** The number of rounds that took too long to check. */
  undecided = 0;
  /** The number of answers in the races. */
  answers = 0;
  /** The actions whose answer may be a refusal. */
  unclear: Tally = { count: 0, first: undefined };
  /** The races that were played, and those of them whose actions came before any fault. */
  readonly #played = new Set<Key>();
  readonly #calm = new Set<Key>();

  constructor(
    private readonly test: Test,
    rounds: Rounds,
    private readonly course: Course,
  ) {
    for (const round of rounds) {
      this.#judge(round);
      if (isRace(test, keyOfRound(round))) this.#count(round);
    }
  }

  /** The counts for the test's result. A round that has failed counts in any case. */
  countsWith(failed: ReadonlySet<Key>): Readonly<Record<'rounds' | 'calmRounds' | 'failedRounds', number>> {
    const failedAmong = (keys: ReadonlySet<Key>): number => [...failed].filter((key) => keys.has(key)).length;
    return {
      rounds: this.#played.size + failed.size - failedAmong(this.#played),
      calmRounds: this.#calm.size - failedAmong(this.#calm),
      failedRounds: failed.size,
    };
  }

  #judge(round: Round): void {
    const { test, course } = this;
    const outcome = failureIn(test, round, ROUND_CHECK_MS);
    if (outcome === 'undecided') this.undecided++;
    else if (outcome !== undefined) this.wrong.push(outcome);
    const unsettled = unsettledIn(test, round);
    if (unsettled !== undefined) this.unsettled.push(unsettled);
    const calmError = serverErrorIn(test, round, (call) => isCalm(call, course));
    if (calmError === undefined) return;
    const isBlamed = (call: Operation): boolean =>
      isCalm(call, course) && course.surroundings.excuseFor(call) === undefined;
    const serverError = serverErrorIn(test, round, isBlamed);
    if (serverError === undefined) this.excusedError ??= calmError;
    else this.serverErrors.push(serverError);
  }

  #count(round: Round): void {
    this.answers += round.filter(isAnswered).length;
    const unclear = round.filter(isUnclear);
    this.unclear = { count: this.unclear.count + unclear.length, first: this.unclear.first ?? unclear[0] };
    if (!wasPlayed(round)) return;
    this.#played.add(keyOfRound(round));
    if (lastActionOf(round) < this.course.firstFault) this.#calm.add(keyOfRound(round));
  }
}

/** With rules, serial rounds only prepare the holds. They prove nothing about races. */
export function isRace(test: Test, key: Key): boolean {
  return isCompared(test) || !isSerialKey(key);
}

/** While a service is down, rounds end before any action has reached it. */
export function wasPlayed(round: Round): boolean {
  return round.some((call) => isAction(call) && call.completion?.type !== 'fail');
}
