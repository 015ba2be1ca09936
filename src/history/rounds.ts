/* The notes of the process `runner` about rounds of faults. The faults of a round start between its two notes. */
import type { PointsNote } from './crash-points.js';
import type { Scope } from './scope.js';

/** The value of a `round` note. */
export interface RoundStart {
  /** Counts from 1. */
  readonly number: number;
  readonly sequence: string;
  /** Null if no leader is known. */
  readonly leader: string | null;
  /** The tier or group in which the round plays, and whose leader `leader` is. */
  readonly scope?: Scope;
  /** The node that the round treats as the leader of a shard that the system does not report. */
  readonly node?: string;
  /** The round's position in the plan, from 0. Absent for a probe, and if the plan is a plain list. */
  readonly planned?: number;
  /** How long a load without --time is now expected to last in all. */
  readonly loadMs?: number;
}

/** One wait for a leader to be replaced. */
export interface Election {
  /** The event index at which the fault was started. */
  readonly fault: number;
  readonly from: string;
  /** Null if no other node led in time. */
  readonly to: string | null;
  /** How long the wait took. */
  readonly ms: number;
}

/** What the clients' writes showed of a fault, in a system that names no leader. */
export interface Reaction {
  /** The event index at which the fault was started. */
  readonly fault: number;
  /** `resumed`: they paused and then succeeded again while the fault was still in force, which suggests a failover. */
  readonly writes: 'continued' | 'stopped' | 'resumed';
  /** The time until they resumed, or else how long they were watched. */
  readonly ms: number;
}

/** What is known before a run about the time that its system needs to fail over. `plan.json` stores it. */
export interface Timing {
  /** False for a single node, and if no other node can replace the primary. */
  readonly failover: boolean;
  /** Set if `failover` is false only because a client file always uses the same primary. */
  readonly isPrimaryFixed?: true;
  /** Set if `failover` is false only because nothing but the protocol of the system is known, as with S3. */
  readonly isFailoverHidden?: true;
  /** Set if the system is known to fail over. No fault is then long enough to stand in for a failover. */
  readonly needsFailover?: true;
  /** Whether the system can be asked for its leader. */
  readonly namesLeader: boolean;
  /** How long each node must be cut off if no failover is seen. A known leader gets twice as long. */
  readonly quietMs: number;
  /** The length of a cut that has been declared long enough, and the setting that declares it. */
  readonly declared?: { readonly ms: number; readonly by: '--fault-length' | 'detectionMs' | 'electionTimeoutMs' };
  /** Set if that length comes from a known database's settings. A cut then counts only if it isolates the leader. */
  readonly needsLeaderCut?: true;
  /** Whether the liveness bound is only a default, which slow elections extend. */
  readonly adaptsBound: boolean;
}

/**
 * What a round is for. It counts only if one of its faults took effect, and all of its goals were observed.
 *
 * - `every-fault`: each of its faults took effect, and none only in part.
 * - `overlap`: each fault that starts on another was in force before the system had reacted to that one.
 * - `successor`, `two-successors`: the leader was replaced once, or twice.
 * - `snapshot`: a node fell far enough behind to need a snapshot.
 * - `compaction`: a node compacted its log on request.
 * - `lease`: the other nodes were acknowledging writes at the end of a pause that outlasted the leases.
 * - `trigger`: each fault that waits for a fleeting event, such as a line of a log, has met it.
 */
export const GOALS = [
  'every-fault',
  'overlap',
  'successor',
  'two-successors',
  'snapshot',
  'compaction',
  'lease',
  'trigger',
] as const;
export type Goal = (typeof GOALS)[number];

/**
 * Why a round does not count: it missed a goal, or had no `effect` at all. A successor cannot be observed without a
 * `known-leader`, nor a snapshot without a `known-log-limit` and a `single-shard`.
 */
export const MISSES = [...GOALS, 'effect', 'known-leader', 'known-log-limit', 'single-shard'] as const;
export type Miss = (typeof MISSES)[number];

/** The value of a `round-end` note. */
export interface RoundEnd {
  readonly elections: readonly Election[];
  readonly reactions?: readonly Reaction[];
  /** The length of an election, as estimated by now. */
  readonly unitMs: number;
  /**
   * `leader`: from leader changes. `outage`: from pauses in the writes, as the system names no leader. `healing`: a new
   * leader was seen only after a fault had been healed, so this is an upper bound.
   */
  readonly unitFrom: 'leader' | 'outage' | 'healing' | 'option' | 'guess';
  /** The goals that were observed, and the reasons why the round does not count, if the run noted them. */
  readonly reached?: readonly Goal[];
  readonly missed?: readonly Miss[];
  /** The event indices at which the faults were started that came too late for an `overlap`. */
  readonly late?: readonly number[];
  readonly points?: PointsNote;
  /** Set if the load ended before the round did. */
  readonly cutShort?: true;
}
