/**
 * A node's own view of its state, for monitoring and for faults that target the leader. It can make a run invalid only
 * if the system declares `oneLeaderPerTerm`.
 */
export interface NodeStatus {
  /** The name of the node that this node considers leader, if any. */
  readonly leader?: string;
  /**
   * The leader's term, epoch or ballot. A new value means a leader change. By default, leaders are numbered in order.
   */
  readonly term?: string;
  /** `leader`, `leading`, `primary` or `master` if this node leads. Any other word means that it does not. */
  readonly role?: string;
  /** The node's wall clock, in milliseconds since 1970. */
  readonly wallMs?: number;
  /** Any other numbers that describe the node's current state. */
  readonly gauges?: Readonly<Record<string, number>>;
  /** Identifies the current incarnation of the node's program. */
  readonly life?: string;
  /**
   * Event counts since the node started, such as `elections` and `electionsWon`. They never decrease, and their totals
   * show what a run exercised.
   */
  readonly counters?: Readonly<Record<string, number>>;
  /**
   * The node's view of each group that it is in, by name. A group is a set of nodes that replicate the same data and
   * elect a leader, such as a shard. Its members are the nodes that report it. Name a group after a partition of the
   * workload `log` if it holds that partition.
   */
  readonly groups?: Readonly<Record<string, GroupStatus>>;
}

/** A node's view of one group. The gauge `keys` or `commit` shows whether the group has received any data. */
export type GroupStatus = Pick<NodeStatus, 'role' | 'leader' | 'term' | 'gauges'>;

/** As in a server's JSON, fields may be null and the term may be a number. */
type Raw<Status> = { readonly [K in Exclude<keyof Status, 'term' | 'groups'>]?: Status[K] | null } & {
  readonly term?: string | number | bigint | null;
};

/** The result of an adapter's `status`. */
export type RawStatus = Raw<NodeStatus> & {
  readonly groups?: Readonly<Record<string, Raw<GroupStatus> | null | undefined>> | null;
};
