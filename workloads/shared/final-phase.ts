import { gen, type Generator, type Key, type OpDraft, type Run } from '../../src/index.js';

/**
 * A client that has failed so often in the final phase tries on at leisure, until the phase is over: a service that
 * refuses at once would be asked thousands of times, and show nothing new.
 */
const QUICK_ATTEMPTS = 50;
const PAUSE_MS = 100;

/** So many rounds have values of their own. */
const ROUNDS = 100;

/**
 * A value that nothing else in a run has: a whole number like those of the load, but below zero, where the load never
 * comes. `n` counts what is written in a round.
 */
export function finalValue(round: number, n: number): number {
  return -(ROUNDS * n + round + 1);
}

/** What the final phase needs to know of a workload. */
export interface FinalPhase {
  /**
   * A change that shows that a client can work again. `value` is unique to the thread and the attempt: an attempt that
   * ended in `info` may still take effect.
   */
  readonly probe: (value: number) => Pick<OpDraft, 'f' | 'value'>;
  /** What shows what became of a key; a read, if left out. */
  readonly look?: Pick<OpDraft, 'f' | 'value'>;
  /**
   * The nodes look at the keys in different orders: where looking is work that they can only do one after the other.
   */
  readonly apart?: boolean;
}

/**
 * After healing: every client repeats a change until it succeeds, each on another of the latest keys, and then the
 * pinned client of every node reads every key, again until it succeeds. So a node that stays stuck shows, and so does
 * what became of every write.
 */
export function finalPhase(run: Run, keys: readonly Key[], plan: FinalPhase, round = 0): Generator {
  const nodes = run.cluster.nodes.length;
  const latest = keys.slice(-4);
  const perThread = Array.from({ length: run.concurrency }, (_, thread) => {
    const key = latest[thread % Math.max(1, latest.length)];
    const probes =
      key === undefined
        ? []
        : [
            gen.untilOk(
              gen.fromIterable(
                attempts((attempt) => ({ ...plan.probe(finalValue(round, attempt * run.concurrency + thread)), key })),
              ),
            ),
          ];
    const from = plan.apart === true ? Math.floor((thread * keys.length) / nodes) : 0;
    const reads =
      thread < nodes
        ? [...keys.slice(from), ...keys.slice(0, from)].map((each) =>
            gen.untilOk(
              gen.fromIterable(attempts(() => ({ ...(plan.look ?? { f: 'read', value: null }), key: each }))),
            ),
          )
        : [];
    return gen.onThreads((candidate) => candidate === thread, gen.concat(...probes, ...reads));
  });
  return gen.any(...perThread);
}

/** Made when they are needed: nearly always the first will do. */
function* attempts(make: (attempt: number) => OpDraft): Iterable<Generator | OpDraft> {
  for (let attempt = 0; ; attempt++) {
    if (attempt >= QUICK_ATTEMPTS) yield gen.sleep(PAUSE_MS);
    yield make(attempt);
  }
}
