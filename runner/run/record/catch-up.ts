import { clientNodes } from '../../../src/control/cluster.js';
import * as gen from '../../../src/generator/index.js';
import type { Key } from '../../../src/history/op.js';
import type { Checker } from '../../../src/plugin/checker.js';
import type { Call } from '../../../src/plugin/client.js';
import type { Run } from '../../../src/plugin/system.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import { AwaitedReads } from './awaited-reads.js';
import { CatchUpProgress } from './catch-up-progress.js';
import type { EventLog } from './event-log.js';

/** The pause between two passes is this share of the wait so far, which is also how exactly a long lag is measured. */
const PAUSE = { share: 0.05, leastMs: 50 };
/** A client leaves the rest of a pass out after this many failures in a row, so a dead node does not hold it up. */
const ATTEMPTS = 3;
/** The passes between the first and the last read at most this many keys, so that a long wait stays cheap. */
const WATCHED_KEYS = 20;
/** A wait is extended by this share of its bound at a time, up to a multiple of the bound. */
export const EXTENSION = { share: 1 / 3, mostBounds: 4 };
/** By default, nodes that do not even show the writes of the final phase get at least this long. */
export const SLOW_NODES_MS = 30_000;

type Place = Pick<Run, 'clock' | 'cluster' | 'concurrency'>;

/** What a run has done so far. */
export interface Past {
  /** It must grow as the reads are recorded. */
  readonly log: EventLog;
  /** The keys that the final phase has written to. */
  readonly probed: ReadonlySet<Key | undefined>;
}

/** How long to wait for nodes that lag. */
export interface Patience {
  /** It may grow during the wait. */
  readonly boundMs: () => number;
  /** Asked before each further pass. */
  readonly givesUp?: (awaited: readonly Call[]) => boolean;
  /**
   * If set, the bound is only a default. The wait is extended while the results of the reads still change, or while
   * this finds the nodes merely slow.
   */
  readonly isSlow?: (awaited: readonly Call[], waitedMs: number) => boolean;
}

/**
 * Returns the reads that wait for nodes that lag: see `Checker.awaits`. Unless the nodes catch up, the last pass begins
 * at least the bound after the end of the first, so that whatever any node showed in the first has had that long to
 * spread.
 */
export function catchUp(run: Place, checkers: readonly Checker[], past: Past, patience: Patience): gen.Generator {
  return gen.fromIterable(passes(run, checkers, past, patience));
}

/** Yields passes lazily, because each depends on the results of the one before. */
function* passes(run: Place, checkers: readonly Checker[], { log, probed }: Past, patience: Patience) {
  const { boundMs, givesUp, isSlow } = patience;
  const nodes = clientNodes(run.cluster)
    .slice(0, run.concurrency)
    .map(({ name }) => name);
  const awaited = new AwaitedReads(checkers, log, nodes, probed);
  const progress = new CatchUpProgress(log);
  let reads = yield* awaited.ask();
  if (reads.length === 0) return;
  yield* pass(run, nodes.length, reads);
  const fromNs = run.clock.now();
  const waitedMs = (): number => (run.clock.now() - fromNs) / NS_PER_MS;
  const isWorthExtending = (): boolean => {
    if (isSlow === undefined || waitedMs() > EXTENSION.mostBounds * boundMs()) return false;
    return progress.hasAdvanced() || isSlow(reads, waitedMs());
  };

  let extendedMs = 0;
  const limitMs = (): number => Math.max(boundMs(), extendedMs);
  reads = yield* awaited.ask();
  while (reads.length > 0 && givesUp?.(reads) !== true) {
    yield gen.sleep(Math.max(PAUSE.leastMs, Math.min(PAUSE.share * waitedMs(), limitMs() - waitedMs())));
    const isLast = waitedMs() > limitMs();
    yield* pass(run, nodes.length, isLast ? reads : reads.slice(-WATCHED_KEYS));
    reads = yield* awaited.ask();
    if (!isLast) continue;
    if (!isWorthExtending()) return;
    extendedMs = waitedMs() + EXTENSION.share * boundMs();
  }
}

/** Makes each read at every node, whose clients share them, and waits for the results. */
function* pass({ concurrency }: Place, nodes: number, reads: readonly Call[]): Iterable<gen.Generator> {
  const sharers = Math.floor(concurrency / nodes);
  const ofThread = (_: unknown, thread: number): gen.Generator => {
    const share = reads.filter((_read, i) => i % sharers === Math.floor(thread / nodes));
    return gen.onThreads((candidate) => candidate === thread, inTurn(share));
  };
  yield gen.any(...Array.from({ length: concurrency }, ofThread));
  yield gen.synchronize(gen.concat());
}

/** Makes one read after the other for one client, and gives up after a few failures in a row. */
export function inTurn(reads: readonly Call[]): gen.Generator {
  return gen.withState(
    { done: 0, failures: 0 },
    ({ done, failures }, { type }) =>
      type === 'ok' ? { done: done + 1, failures: 0 } : { done, failures: failures + Number(type !== 'invoke') },
    ({ done, failures }) => (failures < ATTEMPTS ? reads[done] : undefined),
  );
}
