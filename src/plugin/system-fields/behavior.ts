import { z } from 'zod';
import { count, direct, duration, flag, value } from './field.js';

/** How the system works, as far as the faults and the load must fit it. */
export const behaviorFields = <Options>() => ({
  /**
   * The longest time that the system needs to notice a lost member. Faults last longer than this, and such a cut counts
   * as a test without a failover, unless `failover` is true. By default, rounds of faults measure it.
   */
  detectionMs: duration('10_000'),
  /**
   * Returns the longest election timeout. A partition that lasts this long [counts toward a VALID
   * verdict](../guide/reading-a-result.md). On real nodes, the `independent` schedule extends partitions to this
   * length, unless it exceeds a third of the load phase. Other faults are not extended.
   */
  electionTimeoutMs: direct<[options: Options], number>('(options) => 2000'),
  /** How long a node must stay down unless it has shut down cleanly, as until its old session has expired. */
  restartDelayMs: duration('20_000'),
  /** How long a lock lasts if it is not released or renewed. The `lock` workload then lets grants expire. */
  leaseMs: duration('10_000'),
  /** Returns `leaseMs`, if the options decide it. */
  leaseFor: direct<[options: Options], number | undefined>('(options) => options.ttl'),
  /**
   * For a known database, says that only its protocol is known, so that its servers may rely on leases of many seconds.
   * It then gets the longest faults and spare clients, as unknown systems do.
   */
  mayHaveLeases: flag(true),
  /** A follower that has missed this many writes needs a snapshot. Rounds keep followers away for that long. */
  compactsAfter: count('100'),
  /**
   * Says that a controller appoints the leader of each group in `status`, as in Kafka. Runs then offer it a replica
   * that is out of sync, instead of the rounds about quorums and snapshots.
   */
  appointsLeaders: flag(true),
  /** The least number of keys that a workload uses at a time, for example so that every shard has some. */
  minKeys: count('16'),
  /** Says that some nodes may never reach each other, as in separate networks. A run then does not check all links. */
  hasUnlinkedNodes: flag(true),
  /**
   * How the program reads the clock: `'vdso'` if it is written in Go or statically linked, and otherwise `'libc'`. This
   * determines whether it supports [clock faults on arm64](../guide/faults.md).
   */
  readsClock: value<'libc' | 'vdso'>(z.enum(['libc', 'vdso']), "'vdso'"),
});
