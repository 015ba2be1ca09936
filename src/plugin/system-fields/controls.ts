import { z } from 'zod';
import type { Node } from '../../control/cluster.js';
import type { Key } from '../../history/op.js';
import { isAdmin, type Admin } from '../admin.js';
import type { NodeStatus, RawStatus } from '../node-status.js';
import { METHOD } from '../shapes.js';
import { awaited, direct, flag, timeout, value, type Awaitable, type Method } from './field.js';

type Asked<Run> = [node: Node, run: Run, signal: AbortSignal];

/** How faultline observes the running system, and what it can tell it to do. */
export const controlFields = <Run, Members>() => ({
  /**
   * Returns [what a node reports about itself](#status). faultline uses the result to check `oneLeaderPerTerm` and to
   * aim faults at the leader. To find the leader, it needs only one node that knows it.
   */
  status: value<
    Method<Asked<Run>, Awaitable<RawStatus | null | undefined>>,
    Method<Asked<Run>, Promise<NodeStatus | undefined>>
  >(METHOD, "async (node, run, signal) => ({ role: 'leader', term: 3 })"),
  /**
   * Returns the names of the current leaders, the newest first. Defaults to what `status` reports. If both are defined,
   * faults use `primaries`, and leader changes are counted from `status` if it names a leader.
   */
  primaries: awaited<[run: Run, signal: AbortSignal], readonly string[]>("async (run, signal) => ['n1']"),
  /** The timeout of `status` and `primaries`. */
  statusMs: timeout('2000'),
  /**
   * Throws while some nodes have not learned of a failover, and is then called again. The final reads wait for it,
   * because a former primary would show them writes that it is about to discard.
   */
  settled: awaited<[run: Run, signal: AbortSignal], void>('async (run, signal) => { ... }'),
  /**
   * Returns the shard that now holds a key of a transaction, or undefined if that is uncertain. `group` is the key of
   * the transaction, and `name` that of the step. Findings then say which shards they involve.
   */
  shardOf: direct<[group: Key | undefined, name: Key], string | undefined>("(group, name) => 'shard1'"),
  /** [Functions that remove and add members](#members), for `--nemesis members`. They need `membership`. */
  members: value<Members>(
    z.custom((members) => Object(members) === members),
    '{ remove, add, settled, list }',
  ),
  /**
   * Asks the leader to hand over to `to`, or to a node of its choice, and describes its answer. Throws if it refuses.
   * `--nemesis transfer` calls it if `capabilities` has `transfer`.
   */
  transfer: awaited<[leader: string, to: Node | undefined, run: Run, signal: AbortSignal], string>(
    "async (leader, to, run, signal) => 'agreed'",
  ),
  /** Makes a node take a snapshot and discard its log. Rounds call it while followers are away, and before restarts. */
  compact: awaited<Asked<Run>, void>('async (node, run, signal) => { ... }'),
  /** Says that `compact` discards only old versions of the data, so that it makes no follower need a snapshot. */
  compactKeepsLog: flag(true),
  /** Calls that run during the load, such as moving a shard. */
  admin: value<Admin>(z.custom(isAdmin, 'expected the result of defineAdmin({ ... })'), 'defineAdmin({ reshard })'),
});
