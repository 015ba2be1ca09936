import { Random, realClock, type Run } from '../../internal.js';

/** As much of a `T` as a test needs. Fields may be missing at any depth, but those that are there have their types. */
export type Stub<T> = T | Part<T>;

type Part<T> = T extends (...parameters: infer Parameters) => infer Result
  ? StubFunction<Parameters, Result>
  : T extends Promise<infer Value>
    ? Promise<Stub<Value>>
    : T extends readonly (infer Element)[]
      ? readonly Stub<Element>[]
      : T extends object
        ? Fields<T>
        : never;

type Fields<T> = { readonly [Field in keyof T]?: Stub<T[Field]> | undefined };

/** It is declared as a method, which may ask for narrower parameters, such as the test's own kind of node. */
type StubFunction<Parameters extends unknown[], Result> = { call(...parameters: Parameters): Stub<Result> }['call'];

/**
 * A run with these parts. The others are those of a short run of registers without faults, on no nodes. A part is taken
 * as it is, so a test can pass a real cluster, or keep changing its stub of one.
 */
export function testRun(parts: Fields<Run> = {}): Run {
  const defaults: Omit<Run, 'cluster' | 'system'> = {
    id: 'run1',
    seed: 1,
    random: Random.fromSeed(1),
    clock: realClock(),
    workload: 'register',
    concurrency: 1,
    nemeses: [],
    needs: [],
    timeMs: 30_000,
    rate: 0,
    damage: 'minority',
    systemOptions: {},
    log: () => undefined,
  };
  const stubs: object = { cluster: { nodes: [] }, system: { name: 'stub', client: {} } };
  const given = Object.entries<unknown>(parts).filter(([, part]) => part !== undefined);
  return { ...defaults, ...stubs, ...Object.fromEntries(given) } as Run;
}
