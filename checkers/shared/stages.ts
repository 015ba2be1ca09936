/** Lets one piece of code serve the library, which checks synchronously, and the command, which does not. */

/** Work that may wait for results on the way. `runSync` and `runAsync` carry it out. */
export type Stages<T> = Generator<unknown, T, unknown>;

/** `yield* awaited(x)` is to stages what `await x` is to an asynchronous function. */
export function* awaited<T>(pending: T | Promise<T>): Stages<T> {
  return (yield pending) as T;
}

/** Only for stages that never wait for a promise. */
export function runSync<T>(stages: Stages<T>): T {
  let step = stages.next();
  while (step.done !== true) step = stages.next(step.value);
  return step.value;
}

export async function runAsync<T>(stages: Stages<T>): Promise<T> {
  let step = stages.next();
  while (step.done !== true) {
    step = await Promise.resolve(step.value).then(
      (value) => stages.next(value),
      (error: unknown) => stages.throw(error),
    );
  }
  return step.value;
}
