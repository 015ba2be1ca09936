/** What a model returns if an operation has several possible next states, or none. */

/**
 * A model and the checker may come from different copies of this module, so `instanceof` would not do. Every step is
 * tested for the mark, so both functions use the same one.
 */
const MARK: unique symbol = Symbol.for('faultline.nextStates');

/** The result of `anyOf`. */
export interface AnyOf<S> {
  readonly [MARK]: readonly NextState<S>[];
}

/** The result of `wrong`. */
export interface Wrong {
  readonly [MARK]: string;
}

/** The next state, several possible ones, or a refusal with or without its reason. */
export type NextState<S> = S | AnyOf<S> | Wrong | undefined;

/**
 * Says that the object may now be in any of these states. If there are none, the operation is impossible.
 *
 * @example if (!known) return anyOf(jobs.map((taken) => jobs.filter((job) => job !== taken)));
 */
export function anyOf<S>(states: Iterable<NextState<S>>): AnyOf<S> {
  if (typeof states !== 'object' || states === null || !(Symbol.iterator in states))
    throw new TypeError('anyOf takes one list of states, as in anyOf([before, after])');
  return { [MARK]: [...states] };
}

/**
 * Says that the operation cannot have this result in this state, and why. The reason becomes the headline of a finding.
 *
 * @example if (closed.includes(ticket)) return wrong(`ticket ${ticket} is already closed`);
 */
export function wrong(reason: string): Wrong {
  if (typeof reason !== 'string') throw new TypeError("wrong takes a reason, as in wrong('the ticket is closed')");
  return { [MARK]: reason };
}

/** Whether a value is the result of `anyOf` or `wrong`. */
export function isMarked<S>(next: NextState<S>): next is AnyOf<S> | Wrong {
  return typeof next === 'object' && next !== null && MARK in next;
}

/** All states that a model has allowed. */
export function statesIn<S>(next: NextState<S>): readonly S[] {
  if (!isMarked(next)) return next === undefined ? [] : [next];
  const content = next[MARK];
  return typeof content === 'string' ? [] : content.flatMap(statesIn);
}

/** All reasons that a model has given. */
export function reasonsIn<S>(next: NextState<S>): readonly string[] {
  if (!isMarked(next)) return [];
  const content = next[MARK];
  return typeof content === 'string' ? [content] : content.flatMap(reasonsIn);
}
