/**
 * An application may refuse a call with the status of a success. The only sign of that is an answer unlike those of the
 * trial, or one that reports an error. So a round with such an answer has failed only if it also fails when that call's
 * outcome is unknown.
 */
import type { Key, Operation } from '../../src/history/op.js';
import type { RecordedRequest } from '../../src/history/requests.js';
import { mistake } from '../../targets/client-file/mistake.js';
import { isCompared, type Test } from '../file.js';
import { withCalls } from '../proof/steps.js';
import { asDoubted, hasSucceeded, isAction, isSerialKey, isUnclear, isWrite, requestsOf } from '../round.js';
import { keyOfRound, type Rounds } from '../rounds.js';

/** A field that takes more new values than this in one run is data, and no code for a refusal. */
const MAX_CODES = 4;

type Round = readonly Operation[];

export class NovelAnswers {
  /** The new values that each field of each action has taken. */
  readonly #values = new Map<string, Set<number>>();
  /** Those that calls have got one at a time. A test without rules knows from its serial orders what they mean. */
  readonly #serial = new Set<string>();

  constructor(
    private readonly test: Test,
    rounds: Rounds,
  ) {
    for (const call of rounds.calls()) {
      for (const [field, value] of differencesIn(call)) {
        const values = this.#values.get(field) ?? new Set();
        if (values.size <= MAX_CODES) this.#values.set(field, values.add(value));
        if (isCompared(test) && isSerialKey(call.invoke.key)) this.#serial.add(`${field} ${value}`);
      }
    }
  }

  /** Whether a call counts as a success, although its answer may be a refusal. */
  isNovel(call: Operation): boolean {
    const isCode = ([field, value]: readonly [string, number]): boolean =>
      (this.#values.get(field)?.size ?? 0) <= MAX_CODES && !this.#serial.has(`${field} ${value}`);
    // Only a model holds a call to an answer that is unclear anyway.
    if (isUnclear(call)) return this.test.model !== undefined && differencesIn(call).length > 0;
    return hasSucceeded(call) && (this.#reportsError(call) || differencesIn(call).some(isCode));
  }

  /** The rounds, with the outcome of each novel answer unknown in those that have these keys. */
  doubtedIn(rounds: Rounds, keys: ReadonlySet<Key>): Rounds {
    // A refused read tells nothing.
    const doubted = (call: Operation): Round => (this.isNovel(call) ? [call].filter(isAction).map(asDoubted) : [call]);
    return rounds.map((round) => (keys.has(keyOfRound(round)) ? round.flatMap(doubted) : round));
  }

  /** The usage error for a round that has failed only because of such an answer. */
  questionAbout(round: Round): Error {
    const novel = round.filter((call) => this.isNovel(call)).slice(0, 1);
    const [refusal, success] = novel.every(isAction)
      ? ["'refused' for that answer if it is a refusal", 'it is a success']
      : ["'unknown' for that answer if it is a refusal", 'it shows the state'];
    const answer = novel.some((call) => this.#reportsError(call)) ? 'that reports an error' : 'unlike any in the trial';
    return mistake(
      withCalls(
        `${this.test.name}: a call got an answer ${answer}, and the test fails only if that is a success`,
        novel,
      ),
      `Export outcome, and return ${refusal}, or 'ok' if ${success}. docs/guide/requests.md shows how.`,
    );
  }

  /** A test without rules knows from its serial orders what such an answer means. */
  #reportsError(call: Operation): boolean {
    const isDoubtful = ({ hasErrors, mayBeRefusal }: RecordedRequest): boolean => (hasErrors ?? mayBeRefusal) === true;
    return !isCompared(this.test) && isAction(call) && requestsOf(call).filter(isWrite).some(isDoubtful);
  }
}

function differencesIn(call: Operation): readonly (readonly [field: string, value: number])[] {
  const pairs = requestsOf(call).flatMap(({ novelty = [] }) => novelty);
  return pairs.map(([place, value]) => [`${call.invoke.f} ${place}`, value]);
}
