import {
  clientNodes,
  EVENTUAL,
  familyOf,
  gen,
  isShaped,
  numbered,
  SCAN,
  withKey,
  type Generator,
  type Key,
  type KeyFamily,
  type OpDraft,
  type Run,
} from '../../src/internal.js';
import { wholeScan } from './shapes/final-scans.js';
import { uses } from './shapes/scale.js';

/**
 * After this many failures, a client pauses between retries. Otherwise it would send thousands of useless requests to a
 * service that fails fast.
 */
const QUICK_ATTEMPTS = 50;
const PAUSE_MS = 100;
/** How often a client asks a node that lags. The wait must leave most of the liveness bound to the final reads. */
const CATCH_UP_READS = 40;

/** If there are more keys than this, the clients of a node share them, because one would take seconds to read them. */
const MANY_KEYS = 200;

/** The number of rounds whose values are guaranteed to be distinct. */
const ROUNDS = 100;

/**
 * Returns a unique integer for write `n` of a round. It is negative, so it cannot collide with values from the load.
 */
export function finalValue(round: number, n: number): number {
  return -(ROUNDS * n + round + 1);
}

/** The workload-specific parts of the final phase. */
export interface FinalPhase {
  /**
   * Returns a write that shows that a client can work again. `value` is unique to the thread and the attempt, because
   * an attempt with an unknown outcome may still take effect.
   */
  readonly probe: (value: number) => Pick<OpDraft, 'f' | 'value'>;
  /** A key that gets no probe if there are others, because a probe would hide the loss of its last write. */
  readonly spared?: Key | undefined;
  /** The operation that reveals the final state of a key. Defaults to a read. */
  readonly look?: Pick<OpDraft, 'f' | 'value'>;
  /** Makes each node visit the keys in a different order. Use it if nodes cannot work on one key concurrently. */
  readonly apart?: boolean;
  /** Set if there are so many keys that one client of a node could not read them all in time. */
  readonly manyKeys?: boolean;
  /**
   * Returns the values in the result of `look`. If set, a client waits until its node shows one of the probes before it
   * reads the keys, because a promise that lets every node lag would make the last writes look lost.
   */
  readonly valuesIn?: (result: unknown) => readonly unknown[];
}

/**
 * Returns the generator that runs after healing. Every client retries a write to one of the latest keys until it
 * succeeds. Then every key is read at every node, also with retries. This reveals stuck nodes and the fate of every
 * write.
 */
export function finalPhase(run: Run, names: readonly Key[], plan: FinalPhase, round = 0): Generator {
  const nodes = clientNodes(run.cluster).length;
  const isFamily = (name: Key): boolean => familyOf(name)?.name === name;
  const keys = names.filter((name) => !isFamily(name));
  const families = uses(run, SCAN) ? names.filter(isFamily).map((name) => familyOf(name) as KeyFamily) : [];
  const usual = keys.filter((key) => !isShaped(key));
  const writable = usual.length > 1 ? usual.filter((key) => key !== plan.spared) : usual;
  // A store may repair a key whenever it is written, and a probe would then hide that it does so at no other time.
  const latest = run.promise === EVENTUAL ? ['probes'] : writable.slice(-4);
  // The clients of a node share the keys if there are many, as there are with `rereads`.
  const areMany = plan.manyKeys === true || run.rereads === true || keys.length > MANY_KEYS;
  const isShared = areMany && plan.apart !== true;
  const readers = isShared ? Math.max(1, Math.floor(run.concurrency / nodes)) : 1;
  return perClient(run, (thread) => {
    const key = latest[thread % Math.max(1, latest.length)];
    const look = plan.look ?? { f: 'read', value: null };
    const isProbe = (value: unknown): boolean => Number(value) < 0 && (-Number(value) - 1) % ROUNDS === round;
    const { valuesIn } = plan;
    const waits =
      key === undefined || valuesIn === undefined
        ? []
        : [untilShown({ ...look, key }, (result) => valuesIn(result).some(isProbe))];
    const probes =
      key === undefined ? [] : [probeUntilOk(run, thread, round, (value) => withKey(plan.probe(value), key))];
    const from = plan.apart === true ? Math.floor((thread * keys.length) / nodes) : 0;
    const share = [...keys.slice(from), ...keys.slice(0, from)].filter(
      (_key, i) => i % readers === Math.floor(thread / nodes),
    );
    const opening = [...probes, ...waits];
    // Each family is scanned in both directions, by clients that take turns.
    const scans = families
      .flatMap((family) => [false, true].map((backward) => wholeScan(family, backward, untilOk)))
      .filter((_scan, i) => i % run.concurrency === thread);
    return numbered((i) => {
      if (i < opening.length) return opening[i];
      const keyToRead = share[i - opening.length];
      return keyToRead === undefined
        ? scans[i - opening.length - share.length]
        : untilOk(() => withKey(look, keyToRead));
    });
  });
}

/** Repeats a read until its result is as wanted, or until patience runs out. */
function untilShown(read: OpDraft, isWanted: (result: unknown) => boolean): Generator {
  const reads = gen.concat(read, gen.repeat(gen.concat(gen.sleep(PAUSE_MS), read), CATCH_UP_READS));
  return gen.onUpdate(reads, (rest, { type, value }) => (type === 'ok' && isWanted(value) ? gen.fromArray([]) : rest));
}

/** Gives each client its own generator. */
export function perClient({ concurrency }: Run, generatorOf: (thread: number) => Generator): Generator {
  const threads = Array.from({ length: concurrency }, (_, thread) => thread);
  return gen.any(...threads.map((thread) => gen.onThreads((candidate) => candidate === thread, generatorOf(thread))));
}

/** Retries a thread's write until it succeeds, each time with a new value. */
export function probeUntilOk(run: Run, thread: number, round: number, probe: (value: number) => OpDraft): Generator {
  return untilOk((attempt) => probe(finalValue(round, attempt * run.concurrency + thread)));
}

/** Makes one attempt after the other until one succeeds. */
export function untilOk(make: (attempt: number) => OpDraft): Generator {
  return gen.untilOk(gen.fromIterable(attempts(make)));
}

/** Generates attempts lazily, because the first nearly always succeeds. */
function* attempts(make: (attempt: number) => OpDraft): Iterable<Generator | OpDraft> {
  for (let attempt = 0; ; attempt++) {
    if (attempt >= QUICK_ATTEMPTS) yield gen.sleep(PAUSE_MS);
    yield make(attempt);
  }
}
