import { stretched, type Clock } from '../../src/internal.js';

/** Runs tasks one at a time, in order of arrival. A failure does not block the next task. */
export class Turns {
  #last: Promise<unknown> = Promise.resolve();

  take<T>(work: () => Promise<T>): Promise<T> {
    const turn = this.#last.then(work, work);
    this.#last = turn;
    return turn;
  }

  /** Resolves when all the work that has arrived so far has ended. */
  async idle(): Promise<void> {
    await this.#last.catch(() => undefined);
  }
}

/** Runs a limited number of tasks at a time, in order of arrival. The tasks must not fail. */
export class Lanes {
  readonly #waiting: (() => Promise<void>)[] = [];
  #free: number;

  constructor(count: number) {
    this.#free = count;
  }

  run(task: () => Promise<void>): void {
    this.#waiting.push(task);
    if (this.#free > 0) void this.#drain();
  }

  async #drain(): Promise<void> {
    this.#free -= 1;
    while (this.#waiting.length > 0) await this.#waiting.shift()?.();
    this.#free += 1;
  }
}

/**
 * Lets callers share the requests for a value, so that at most one is under way and they cannot pile up on a slow host.
 * Each caller still gets the answer to a request that began after its call.
 */
export function sharedRequests<T>(request: () => Promise<T>): () => Promise<T> {
  const turns = new Turns();
  let next: Promise<T> | undefined;
  const begin = (): Promise<T> => {
    next = undefined;
    return request();
  };
  return () => (next ??= turns.take(begin));
}

/** Like Promise.all, but waits for the others when one fails: what they create must be known before it is undone. */
export async function allOf<T>(works: readonly (T | PromiseLike<T>)[]): Promise<readonly T[]> {
  return (await Promise.allSettled(works)).map((result) => {
    if (result.status === 'rejected') throw result.reason;
    return result.value;
  });
}

/** Awaits `work`, or throws an error after a timeout in real time. `error` gets the limit as it was stretched. */
export async function orTimeout<T>(work: Promise<T>, ms: number, error: (limitMs: number) => Error): Promise<T> {
  const limitMs = stretched(ms);
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<never>((_, reject) => (timer = setTimeout(() => reject(error(limitMs)), limitMs)));
  return Promise.race([work, late]).finally(() => clearTimeout(timer));
}

/** Whether the work ends within a timeout of `ms`. */
export async function endsWithin(work: Promise<unknown>, ms: number, clock: Clock): Promise<boolean> {
  const giveUp = new AbortController();
  const late = clock.sleep(stretched(ms), giveUp.signal).catch(() => undefined);
  return Promise.race([work.then(() => true), late.then(() => false)]).finally(() => giveUp.abort());
}
