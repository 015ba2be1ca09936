/** What `decideIsolation` returns. Transactions are rows and steps are numbers, both as in `Transactions`. */
import type { Verdict } from '../../src/internal.js';
import type { Limit } from '../shared/budget.js';
import type { IsolationLevel } from './levels.js';

/** Why one transaction must come before another. */
export interface Dependency {
  readonly from: number;
  readonly to: number;
  /**
   * - `ww`: `to` wrote a later version than `from`.
   * - `wr`: `to` read the version that `from` wrote.
   * - `rw`: `from` read a version before the one that `to` wrote, and so missed it.
   * - `so`: the same process ran `from` and later `to`.
   * - `rt`: `from` completed before `to` was invoked.
   */
  readonly why: 'ww' | 'wr' | 'rw' | 'so' | 'rt';
  /**
   * The read or write of each transaction. Absent for `so` and `rt`. Of several appends to the list, `fromStep` is the
   * last that matters and `toStep` the first.
   */
  readonly fromStep?: number;
  readonly toStep?: number;
  /** For `ww` and `rw`, how the order of the two versions is known. */
  readonly order?: Order;
}

export type Order =
  /** The earlier version is the initial state, or the insert of a row. */
  | { readonly by: 'initial' }
  /** The list that `step` read shows the later element after the earlier one. */
  | { readonly by: 'list'; readonly step: number }
  /** No read shows the later element, so it follows the longest list, which `step` read. */
  | { readonly by: 'unread'; readonly step: number }
  /** The writer of the later version had read the earlier one, or a version that stems from it, at `step`. */
  | { readonly by: 'overwrite'; readonly step: number }
  /** The opposite order breaks the level too: by the cycle `otherwise`, or in each of several cases if it is absent. */
  | { readonly by: 'inference'; readonly otherwise?: readonly Dependency[] }
  /** Within `otherwise`, the order that is supposed in order to refute it. */
  | { readonly by: 'assumption' };

/** The kinds of violation that single reads show, each with the meaning of its `steps`. */
export type ReadFault =
  /** The read. `version` is the value or element at fault. */
  | 'never-written'
  /** The read. `version` is the element that it shows twice. */
  | 'duplicate'
  /** Two reads, of which neither is a prefix of the other. */
  | 'incompatible-order'
  /** The read and the failed write. */
  | 'aborted-read'
  /** The read, the failed append, and the committed append that follows it in the list. */
  | 'dirty-update'
  /**
   * The read, a write that it shows, and another write to that key by the same transaction. The read lacks that write,
   * or shows the two in the wrong order.
   */
  | 'torn-transaction'
  /** The read and the later write of its own transaction. */
  | 'future-read'
  /** The read of a row that was never written, or that does not meet the condition of its query. */
  | 'foreign-row'
  /** The second read of a row by one query, or else both reads of different versions, with a cycle. */
  | 'duplicate-row'
  /** The read of a row that its query should have returned, and the latest write that it may have seen. */
  | 'missed-row'
  /** The read and its transaction's earlier write that it misses, or else two reads that differ, with a cycle. */
  | 'internal';

/** The kinds of violation that have a cycle. */
export type CycleFault =
  | 'dirty-write'
  | 'circular-reads'
  /** `steps` are a read and the later write of that key by one transaction, and the other transaction's write. */
  | 'lost-update'
  /** `steps` are two reads of a row by one transaction, of which at least one did not return it. */
  | 'phantom'
  | 'fractured-read'
  | 'non-monotonic-view'
  | 'causality-violation'
  | 'read-skew'
  | 'long-fork'
  | 'conflicting-snapshots'
  | 'write-skew'
  | 'predicate-write-skew'
  | 'dependency-cycle'
  | 'stale-read'
  | 'read-your-writes'
  | 'monotonic-reads'
  | 'monotonic-writes'
  | 'writes-follow-reads';

export interface Violation {
  readonly kind: ReadFault | CycleFault;
  /** The name in the literature, such as `G-single` or `G2-item-realtime`. */
  readonly code?: string;
  readonly steps: readonly number[];
  readonly version?: number;
  /** Each dependency ends where the next begins, and the last where the first begins. Empty for a ReadFault. */
  readonly cycle: readonly Dependency[];
}

/** The violations of one kind. */
export interface ViolationGroup {
  readonly kind: Violation['kind'];
  /** At most ten, the simplest first. */
  readonly examples: readonly Violation[];
  /** How many were found, and on how many keys. There may be more unless `isComplete`. */
  readonly count: number;
  readonly keys: number;
  readonly isComplete: boolean;
  /** The earliest row with which one of those found was complete. */
  readonly firstRow: number;
}

/** How much a history shows. */
export interface Coverage {
  readonly committed: number;
  readonly failed: number;
  readonly unknown: number;
  /** Transactions of unknown outcome that count as committed, because one of their writes was read. */
  readonly unknownButSeen: number;
  /** The reads of committed transactions, and those that saw another transaction's write. */
  readonly reads: number;
  readonly readsOfOthers: number;
  /** The keys with a committed write, and those whose last state was read. */
  readonly keys: number;
  readonly keysReadLast: number;
  /** The pairs of committed writes to one key whose order no read shows. */
  readonly openPairs: number;
  /** Acknowledged appends that no read shows, although a read of their list began after the acknowledgment. */
  readonly missingAppends: number;
}

export interface Decision {
  /** Levels that need real time are unknown if the history has none. */
  readonly levels: Readonly<Record<IsolationLevel, Verdict>>;
  /** The violations of the promised level. Kinds that break weaker levels come first. */
  readonly groups: readonly ViolationGroup[];
  readonly coverage: Coverage;
  /** How many levels besides the promised one are unknown because their share of the work ran out. */
  readonly unfinished?: number;
  /** Why the promised level is unknown. Without it, lists disagree on an order, so read uncommitted is open. */
  readonly limit?: Limit;
}

/** What `decideIsolation` returns instead if a read could have seen either of two writes. */
export interface RepeatedValue {
  /** The steps that wrote the same value, or one step that wrote the initial value. */
  readonly repeated: readonly number[];
}
