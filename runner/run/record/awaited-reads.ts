import { changesData } from '../../../src/history/changes.js';
import { groupBy } from '../../../src/history/group-by.js';
import { History } from '../../../src/history/history.js';
import { isRunnerNote, withoutAuditMarks } from '../../../src/history/notes.js';
import { isClientOp, type Key } from '../../../src/history/op.js';
import type { Checker } from '../../../src/plugin/checker.js';
import type { Call } from '../../../src/plugin/client.js';
import * as gen from '../../../src/generator/index.js';
import type { EventLog } from './event-log.js';

/** A checker is asked about this many events at a time, which takes a fraction of a second. */
const BATCH_EVENTS = 100_000;
/** The relays between the nodes share this thread, so they get a moment between two batches. */
const BREATHER_MS = 1;

type Keys = readonly (Key | undefined)[];

/** The keys that clients have written to since the log had this size. */
export function keysWrittenSince(log: EventLog, size: number): ReadonlySet<Key | undefined> {
  const written = new Set<Key | undefined>();
  for (const op of log.since(size)) if (changesData(op)) written.add(op.key);
  return written;
}

/** Asks the checkers which reads they await: see `Checker.awaits`. */
export class AwaitedReads {
  #keys: Keys;

  /** `probed` has the keys that the final phase has written to. They show how far a node has come. */
  constructor(
    private readonly checkers: readonly Checker[],
    private readonly log: EventLog,
    private readonly nodes: readonly string[],
    private readonly probed: ReadonlySet<Key | undefined>,
  ) {
    this.#keys = log.keys;
  }

  /** Asks about all keys at first, and then about those that were awaited last. It yields pauses. */
  *ask(): Generator<gen.Generator, readonly Call[]> {
    const mostEvents = this.checkers.every(({ independentKeys }) => independentKeys) ? BATCH_EVENTS : Infinity;
    const probed = this.#keys.filter((key) => this.probed.has(key));
    // A probed key may be named for each batch. It comes last then too, because the last keys are read most often.
    const byKey = new Map<Key | undefined, readonly Call[]>();
    const batches = [...this.log.batches(this.#keys, mostEvents)];
    for (const [i, batch] of batches.entries()) {
      if (i > 0) yield gen.sleep(BREATHER_MS);
      for (const [key, reads] of groupBy(this.#readsOf([...batch, ...probed]), (read) => read.key)) {
        byKey.delete(key);
        byKey.set(key, reads);
      }
    }
    this.#keys = [...byKey.keys()];
    return [...byKey.values()].flat();
  }

  #readsOf(keys: Keys): readonly Call[] {
    const events = withoutAuditMarks(this.log.excerpt(keys));
    const history = History.from(events.filter((op) => isClientOp(op) || isRunnerNote(op)));
    return this.checkers.flatMap((checker) => checker.awaits?.(history, { nodes: this.nodes }) ?? []);
  }
}
