/**
 * Decides all isolation levels of a small history by trying every order of commits.
 *
 * The checker looks for cycles of dependencies. This reference has no graph. As in the axioms of Cerone, Bernardi and
 * Gotsman (2015), a level says which earlier commits a transaction must see, and it holds if in some order no
 * transaction misses one of those. Sets of transactions are bit masks of their rows.
 */
import type { Verdict } from '../../../src/internal.js';
import { ISOLATION_LEVELS, type IsolationLevel } from '../levels.js';
import { isWrite, startsWith, txnsOf, valuesOf, writesTo, type Name, type Sample, type Txn } from './steps.js';

export type Verdicts = Readonly<Record<IsolationLevel, Verdict>>;

/** A read of another transaction's version or of the initial state, or the write that creates a version. */
interface Access {
  readonly key: Name;
  readonly isWrite: boolean;
  /** The transaction that was read from, or 0. */
  readonly source: number;
}

interface Committed {
  readonly bit: number;
  readonly accesses: readonly Access[];
  readonly writes: ReadonlyMap<Name, readonly number[]>;
  readonly sources: number;
  /** Those that had completed when it began: all, those of its session, and those with which it shares a key. */
  readonly earlier: number;
  readonly session: number;
  readonly earlierOnKeys: number;
}

/** A transaction in an order. Its sets of earlier ones are closed: each includes the same set of its members. */
interface Placed {
  readonly txn: Committed;
  /** All of them. */
  readonly predecessors: number;
  /** By reads and sessions. */
  readonly causes: number;
  /** By reads and overwrites. */
  readonly dependencies: number;
  /** By all three. */
  readonly sessionDependencies: number;
  /** By any conflict with a transaction that writes. */
  readonly conflicts: number;
}

/** The levels that do not constrain reads. */
export const UNCOMMITTED = ISOLATION_LEVELS.filter((level) => level.endsWith('read-uncommitted'));

const setOf = <T>(items: readonly T[], bits: (item: T) => number): number =>
  items.reduce((set, item) => set | bits(item), 0);

/** A level holds if it does for some outcomes of the transactions in doubt. */
export function bruteForce({ events, hasLists }: Sample): Verdicts {
  const txns = txnsOf(events);
  const verdicts = { ...withOutcomes(txns, hasLists) };
  const inDoubt = txns.filter(({ outcome }) => outcome === 'info');
  // At the other levels, a writer that was read cannot have aborted.
  const isOpen = (): boolean => UNCOMMITTED.some((level) => verdicts[level] === false);
  for (let aborted = 1; aborted < 1 << inDoubt.length && isOpen(); aborted++) {
    const isAborted = (txn: Txn): boolean => inDoubt.includes(txn) && (aborted & (1 << inDoubt.indexOf(txn))) !== 0;
    const world = txns.map((txn): Txn => (isAborted(txn) ? { ...txn, outcome: 'fail' } : txn));
    const others = withOutcomes(world, hasLists, UNCOMMITTED);
    for (const level of UNCOMMITTED) if (others[level] === true) verdicts[level] = true;
  }
  return verdicts;
}

/** Decides `levels` if every transaction in doubt whose write was read has committed. */
function withOutcomes(txns: readonly Txn[], hasLists: boolean, levels = ISOLATION_LEVELS): Verdicts {
  const verdicts = (kept: ReadonlySet<IsolationLevel>): Verdicts =>
    Object.fromEntries(ISOLATION_LEVELS.map((level) => [level, kept.has(level)])) as Verdicts;
  const none = verdicts(new Set());
  const writerOf = (key: Name, value: number): Txn | undefined =>
    txns.find((txn) => txn.steps.some((step) => isWrite(step) && step[1] === key && step[2] === value));
  const reads = txns.flatMap(({ outcome, steps }) => (outcome === 'ok' ? steps.filter((step) => !isWrite(step)) : []));
  const seen = new Set(reads.flatMap((read) => valuesOf(read).map((value) => writerOf(read[1], value))));
  if (seen.has(undefined) || reads.some((read) => new Set(valuesOf(read)).size < valuesOf(read).length)) return none;

  // A transaction of unknown outcome whose writes were never read could only add constraints.
  const committed = txns.filter((txn) => txn.outcome === 'ok' || (txn.outcome === 'info' && seen.has(txn)));
  const lists = new Map<Name, readonly number[]>();
  for (const read of hasLists ? reads : []) {
    const [longest, list] = [lists.get(read[1]) ?? [], valuesOf(read)];
    if (startsWith(list, longest)) lists.set(read[1], list);
    else if (!startsWith(longest, list))
      return { ...none, ...Object.fromEntries(UNCOMMITTED.map((level) => [level, 'unknown'])) };
  }
  for (const [key, list] of lists)
    lists.set(
      key,
      list.filter((value) => writerOf(key, value)?.outcome !== 'fail'),
    );

  let hasDirtyRead = false;
  const accessesOf = (txn: Txn): readonly Access[] =>
    txn.steps.flatMap((step, at): readonly Access[] => {
      const key = step[1];
      const before = writesTo(txn, key, at);
      if (isWrite(step)) {
        // An append takes its place in the list at once. A register's version is the last value written.
        const createsVersion = hasLists ? before.length === 0 : before.length === writesTo(txn, key).length - 1;
        return createsVersion ? [{ key, isWrite: true, source: 0 }] : [];
      }
      if (txn.outcome !== 'ok') return [];
      const values = valuesOf(step);
      const mine = hasLists ? before : before.slice(-1);
      const others = values.slice(0, Math.max(0, values.length - mine.length));
      const writers = others.map((value) => writerOf(key, value) as Txn);
      const source = writers.at(-1);
      hasDirtyRead ||=
        !startsWith(values.slice(others.length), mine) ||
        writers.some((writer) => writer === txn || writer.outcome === 'fail') ||
        (source !== undefined && writesTo(source, key).at(-1) !== others.at(-1));
      if (!hasLists && mine.length > 0) return [];
      return [{ key, isWrite: false, source: source === undefined ? 0 : 1 << source.row }];
    });
  const all = committed.map((txn): Committed => {
    const accesses = accessesOf(txn);
    const earlier = (counts: (other: Txn) => boolean): number =>
      setOf(committed, (other) => (other.completed < txn.invoked && counts(other) ? 1 << other.row : 0));
    return {
      bit: 1 << txn.row,
      accesses,
      writes: new Map(txn.steps.filter(isWrite).map(([, key]) => [key, writesTo(txn, key)])),
      sources: setOf(accesses, ({ source }) => source),
      earlier: earlier(() => true),
      session: earlier(({ process }) => process === txn.process),
      earlierOnKeys: earlier(({ steps }) => steps.some((a) => txn.steps.some((b) => a[1] === b[1]))),
    };
  });

  const kept = new Set<IsolationLevel>();
  /** Extends an order in every way. `open` are the levels that it keeps so far. */
  function extend(order: readonly Placed[], open: readonly IsolationLevel[], readsCount: boolean): void {
    if (order.length === all.length) for (const level of open) kept.add(level);
    const done = setOf(order, ({ txn }) => txn.bit);
    for (const txn of all) {
      if (open.every((level) => kept.has(level))) return;
      if (done & txn.bit || (readsCount && txn.sources & ~done) || !fitsLists(order, txn, lists)) continue;
      const { placed, keeps } = place(order, txn);
      const left = open.filter((level) => keeps[level]);
      extend([...order, placed], left, readsCount);
    }
  }
  if (!hasDirtyRead) extend([], levels, true);
  extend([], UNCOMMITTED, false);
  return verdicts(kept);
}

/** Whether the appends of a transaction continue the lists as they were read. */
function fitsLists(order: readonly Placed[], next: Committed, lists: ReadonlyMap<Name, readonly number[]>): boolean {
  for (const [key, values] of next.writes) {
    const list = lists.get(key) ?? [];
    const length = order.reduce((sum, { txn }) => sum + (txn.writes.get(key)?.length ?? 0), 0);
    if (values.some((value, i) => (list[length + i] ?? value) !== value)) return false;
  }
  return true;
}

/** Commits a transaction after those in `order`, and says which levels allow its reads there. */
function place(order: readonly Placed[], next: Committed): { placed: Placed; keeps: Record<IsolationLevel, boolean> } {
  const { accesses, writes, sources, earlier, session, earlierOnKeys } = next;
  const those = (test: (txn: Committed) => boolean): number => setOf(order, ({ txn }) => (test(txn) ? txn.bit : 0));
  const closed = (set: number, by: Exclude<keyof Placed, 'txn'>): number =>
    set | setOf(order, (other) => (set & other.txn.bit ? other[by] : 0));
  const prefix = (set: number): number => closed(set, 'predecessors');
  const writersOf = (key: Name): number => those((txn) => txn.writes.has(key));
  const done = those(() => true);

  let [missed, overwritten, readFrom] = [0, 0, 0];
  let [isCursorStable, isMonotonic, isAtomic] = [true, true, true];
  for (const { key, isWrite: isWriting, source } of accesses) {
    const newer = isWriting ? 0 : writersOf(key) & ~prefix(source);
    if (newer !== 0 && writes.has(key)) isCursorStable = false;
    if (newer & readFrom) isAtomic = false;
    if (newer & closed(readFrom | overwritten, 'dependencies')) isMonotonic = false;
    if (isWriting) overwritten |= writersOf(key);
    readFrom |= source;
    missed |= newer;
  }
  const outdated = those((txn) => txn.writes.size > 0 && txn.accesses.some(({ key }) => writes.has(key)));
  const placed: Placed = {
    txn: next,
    predecessors: done,
    causes: closed(sources | session, 'causes'),
    dependencies: closed(sources | overwritten, 'dependencies'),
    sessionDependencies: closed(sources | overwritten | session, 'sessionDependencies'),
    conflicts: closed(sources | outdated, 'conflicts'),
  };
  const sees = (set: number): boolean => (set & (missed | ~done)) === 0;
  const follows = (set: number): boolean => (set & ~done) === 0;
  const keeps = {
    'read-uncommitted': true,
    'strong-session-read-uncommitted': follows(session),
    'strong-read-uncommitted': follows(earlier),
    'read-committed': true,
    'strong-session-read-committed': follows(session),
    'strong-read-committed': follows(earlier),
    'cursor-stability': isCursorStable,
    'monotonic-atomic-view': isAtomic,
    'monotonic-view': isMonotonic,
    'read-atomic': sees(sources | session),
    causal: sees(placed.causes),
    'consistent-view': sees(placed.dependencies),
    'parallel-snapshot-isolation': sees(placed.sessionDependencies),
    prefix: sees(prefix(sources)),
    'snapshot-isolation': sees(prefix(sources | overwritten)),
    'strong-session-snapshot-isolation': sees(prefix(sources | overwritten | session)),
    'strong-snapshot-isolation': sees(prefix(sources | overwritten | earlier)),
    'update-serializable': sees(writes.size > 0 ? done : placed.conflicts),
    'repeatable-read': sees(done),
    serializable: sees(done),
    'serializable+external-reads': sees(done | (writes.size > 0 ? earlier : 0)),
    'serializable+linearizable-keys': sees(done | earlierOnKeys),
    'strong-session-serializable': sees(done | session),
    'strict-serializable': sees(done | earlier),
  };
  return { placed, keeps };
}
