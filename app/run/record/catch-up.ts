import { clientNodes } from '../../../src/control/cluster.js';
import * as gen from '../../../src/generator/index.js';
import { History } from '../../../src/history/history.js';
import { withoutAuditMarks } from '../../../src/history/notes.js';
import { isClientOp, type Op } from '../../../src/history/op.js';
import type { Checker } from '../../../src/plugin/checker.js';
import type { Call } from '../../../src/plugin/client.js';
import type { Run } from '../../../src/plugin/system.js';
import { NS_PER_MS } from '../../../src/time/clock.js';

/** The pause between two passes is this share of the wait so far, which is also how exactly a long lag is measured. */
const PAUSE = { share: 0.05, leastMs: 50 };
/** A client leaves the rest of a pass out after this many failures in a row, so a dead node does not hold it up. */
const ATTEMPTS = 3;
/** The passes between the first and the last read at most this many keys, so that a long wait stays cheap. */
const WATCHED_KEYS = 20;

type Place = Pick<Run, 'clock' | 'cluster' | 'concurrency'>;
type GivesUp = (awaited: readonly Call[]) => boolean;

/**
 * Returns the reads that wait for nodes that lag: see `Checker.awaits`. `events` is the history, which must grow as
 * they are recorded. Unless the nodes catch up, the last pass begins `boundMs` after the end of the first, so that
 * whatever any node showed in the first has had that long to spread. `givesUp` is asked before each further pass.
 */
export function catchUp(
  run: Place,
  checkers: readonly Checker[],
  events: readonly Op[],
  boundMs: number,
  givesUp: GivesUp = () => false,
): gen.Generator {
  return gen.fromIterable(passes(run, checkers, events, boundMs, givesUp));
}

/** Yields passes lazily, because each depends on the results of the one before. */
function* passes(run: Place, checkers: readonly Checker[], events: readonly Op[], boundMs: number, givesUp: GivesUp) {
  const nodes = clientNodes(run.cluster)
    .slice(0, run.concurrency)
    .map(({ name }) => name);
  const nowMs = (): number => run.clock.now() / NS_PER_MS;
  let relevant: readonly Op[] = withoutAuditMarks(events).filter(isClientOp);
  let seen = events.length;
  const awaited = (): readonly Call[] => {
    const history = History.from([...relevant, ...events.slice(seen).filter(isClientOp)]);
    const reads = checkers.flatMap((checker) => checker.awaits?.(history, { nodes }) ?? []);
    const keys = new Set(reads.map(({ key }) => key));
    [relevant, seen] = [history.ops.filter(({ key }) => keys.has(key)), events.length];
    return reads;
  };
  yield* pass(run, nodes.length, awaited());
  const fromMs = nowMs();
  for (let isLast = false, reads = awaited(); reads.length > 0 && !isLast; reads = awaited()) {
    if (givesUp(reads)) return;
    const waitedMs = nowMs() - fromMs;
    yield gen.sleep(Math.max(PAUSE.leastMs, Math.min(PAUSE.share * waitedMs, boundMs - waitedMs)));
    isLast = nowMs() - fromMs > boundMs;
    yield* pass(run, nodes.length, isLast ? reads : reads.slice(-WATCHED_KEYS));
  }
}

/** Makes each read at every node, whose clients share them, and waits for the results. */
function* pass({ concurrency }: Place, nodes: number, reads: readonly Call[]): Iterable<gen.Generator> {
  const sharers = Math.floor(concurrency / nodes);
  const ofThread = (_: unknown, thread: number): gen.Generator => {
    const share = reads.filter((_read, i) => i % sharers === Math.floor(thread / nodes));
    const inTurn = gen.withState(
      { done: 0, failures: 0 },
      ({ done, failures }, { type }) =>
        type === 'ok' ? { done: done + 1, failures: 0 } : { done, failures: failures + Number(type !== 'invoke') },
      ({ done, failures }) => (failures < ATTEMPTS ? share[done] : undefined),
    );
    return gen.onThreads((candidate) => candidate === thread, inTurn);
  };
  yield gen.any(...Array.from({ length: concurrency }, ofThread));
  yield gen.synchronize(gen.concat());
}
