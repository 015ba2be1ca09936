import type { IsolationLevel } from './levels.js';
import type { Steps } from './steps.js';

/** A level as a graph that must be acyclic, and perhaps a rule about what each transaction must see. */
export interface Rules {
  /**
   * Gives each transaction two nodes: a start at which it reads, and a commit at which it writes. Two writers of a key
   * must then be `apart`, so that one commits before the other starts, or may be `overlapping`.
   */
  readonly writers?: 'apart' | 'overlapping';
  /** Leaves out the `wr` edges. */
  readonly ignoresReads?: boolean;
  /** The `rw` edges that count: all, those of transactions that write, or those of rows that a query returned. */
  readonly rw?: 'all' | 'updates' | 'items';
  readonly sessions?: boolean;
  /** The `rt` edges that count: all, those between transactions that share a key, or those into one that writes. */
  readonly time?: 'all' | 'keys' | 'updates';
  readonly view?: View;
}

/** A transaction must not miss a write of those that it depends on, that is, that have a path to it in the graph. */
export interface View {
  /** What the path may be: a single `wr` edge or only `so` edges, any edges but `ww`, or any edges. */
  readonly path: 'direct' | 'causal' | 'any';
  /** Binds a read only by the paths into the earlier steps of its transaction. */
  readonly stepByStep?: boolean;
}

const ATOMIC_VIEW: View = { path: 'direct', stepByStep: true };
const SERIALIZABLE: Rules = { rw: 'all' };
const SNAPSHOTS: Rules = { rw: 'all', writers: 'apart' };

const RULES: Readonly<Record<IsolationLevel, Rules>> = {
  'read-uncommitted': { ignoresReads: true },
  'strong-session-read-uncommitted': { ignoresReads: true, sessions: true },
  'strong-read-uncommitted': { ignoresReads: true, time: 'all' },
  'read-committed': {},
  'strong-session-read-committed': { sessions: true },
  'strong-read-committed': { time: 'all' },
  // Its chains of updates make the difference.
  'cursor-stability': {},
  'monotonic-atomic-view': { view: ATOMIC_VIEW },
  'monotonic-view': { view: { path: 'any', stepByStep: true } },
  'read-atomic': { sessions: true, view: { path: 'direct' } },
  causal: { sessions: true, view: { path: 'causal' } },
  'consistent-view': { view: { path: 'any' } },
  'parallel-snapshot-isolation': { sessions: true, view: { path: 'any' } },
  prefix: { rw: 'all', writers: 'overlapping' },
  'snapshot-isolation': SNAPSHOTS,
  'strong-session-snapshot-isolation': { ...SNAPSHOTS, sessions: true },
  'strong-snapshot-isolation': { ...SNAPSHOTS, time: 'all' },
  'update-serializable': { rw: 'updates', view: { path: 'any' } },
  // The two differ only in queries by a predicate.
  'repeatable-read': SERIALIZABLE,
  serializable: SERIALIZABLE,
  'strong-session-serializable': { ...SERIALIZABLE, sessions: true },
  'strict-serializable': { ...SERIALIZABLE, time: 'all' },
  'serializable+linearizable-keys': { ...SERIALIZABLE, time: 'keys' },
  'serializable+external-reads': { ...SERIALIZABLE, time: 'updates' },
};

const RULES_OF_QUERIES: typeof RULES = {
  ...RULES,
  'repeatable-read': { rw: 'items', view: ATOMIC_VIEW },
  // A row is changed only once, so no update of it can be lost.
  'cursor-stability': RULES['read-committed'],
};

/** The rules of each level for a history. Levels that do not differ on it have the same object. */
export function rulesFor({ queries }: Pick<Steps, 'queries'>): typeof RULES {
  return queries === undefined ? RULES : RULES_OF_QUERIES;
}
