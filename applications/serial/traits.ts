/** What serial rounds show about each action. It decides which scenarios are worth playing. */
import { defined } from '../../runner/index.js';
import { jsonOf } from '../../src/history/json.js';
import type { Operation } from '../../src/history/op.js';
import { hasSucceeded, isAction, isAnswered, isWrite, requestsOf } from '../round.js';
import type { Order } from './orders.js';
import { Variation } from './variation.js';

/** An action that needs more actions than this before it is played without them. */
const MAX_BEFORE = 4;

export interface Trait {
  /** The fewest actions after which it succeeds. */
  readonly before?: readonly string[];
  /** How often it can be repeated before its answer changes, if that is more than once. */
  readonly limit?: number;
  /** Whether it fails when it is repeated. */
  readonly isOnce?: true;
  /** Whether its requests depend on `n`. */
  readonly usesN?: true;
  /** The method of its write, and the path without any ids. */
  readonly method?: string;
  readonly route?: string;
}

export class Traits {
  readonly #byAction = new Map<string, Trait>();

  of(f: string): Trait {
    return this.#byAction.get(f) ?? {};
  }

  /** Takes a serial round, and returns whether it has shown anything new. */
  learn(round: readonly Operation[]): boolean {
    const actions = round.filter(isAction);
    const known = jsonOf([...this.#byAction]);
    const firstFailure = actions.findIndex((call) => !hasSucceeded(call));
    const successes = firstFailure < 0 ? actions : actions.slice(0, firstFailure);
    for (const [i, call] of successes.slice(0, MAX_BEFORE + 1).entries()) this.#learnSuccess(call, actions.slice(0, i));
    const last = actions.at(-1)?.invoke.f;
    if (last !== undefined) this.#learnRepeats(last, actions);
    return jsonOf([...this.#byAction]) !== known;
  }

  #learnSuccess(call: Operation, earlier: Order): void {
    const { f } = call.invoke;
    const before = earlier.map(({ invoke }) => invoke.f);
    if (before.length < (this.of(f).before?.length ?? Infinity))
      this.#note(f, { before, ...defined({ method: methodOf(call) }), route: routeOf(call) });
  }

  #learnRepeats(f: string, actions: Order): void {
    const start = this.of(f).before?.length ?? 0;
    const repeats = actions.slice(start);
    const [first, second] = repeats;
    if (first === undefined || second === undefined || repeats.some(({ invoke }) => invoke.f !== f)) return;
    if (first.invoke.value === second.invoke.value || !hasSucceeded(first)) return;
    if (sentBy(first) !== sentBy(second)) this.#note(f, { usesN: true });
    if (repeats.length > 2 && !repeats.slice(1).some(hasSucceeded)) return this.#note(f, { isOnce: true });
    // The first answer may differ because it creates something, and others because they count.
    const variation = new Variation();
    variation.learn(first.completion?.value, second.completion?.value);
    const answerOf = (call: Operation): string => jsonOf([hasSucceeded(call), variation.mask(call.completion?.value)]);
    const limit = repeats.findIndex((call) => answerOf(call) !== answerOf(first));
    const beyond = repeats.slice(limit);
    // A single error may be chance.
    const isFirm = beyond.every(isAnswered) || (beyond.length > 1 && !beyond.some(hasSucceeded));
    if (limit > 1 && isFirm && this.of(f).limit === undefined) this.#note(f, { limit });
  }

  #note(f: string, trait: Trait): void {
    this.#byAction.set(f, { ...this.of(f), ...trait });
  }
}

/** A client of `connect` sends its requests unseen, so any `n` may matter. */
function sentBy(call: Operation): string {
  const requests = requestsOf(call);
  return jsonOf(requests.length === 0 ? call.invoke.value : requests.map(({ path, body, user }) => [path, body, user]));
}

export function methodOf(call: Operation): string | undefined {
  return requestsOf(call).findLast(isWrite)?.method;
}

/** `/issues/7/labels` and `/issues/8/labels/3` have the same route. */
function routeOf(call: Operation): string {
  const [path = ''] = requestsOf(call).findLast(isWrite)?.path.split('?') ?? [];
  const words = path.split('/').filter((segment) => !/\d/.test(segment));
  return words.join('/');
}
