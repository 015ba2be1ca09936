/** How many faults of each nemesis took effect. Nemeses without one are left out. */
export type FaultCounts = Readonly<Record<string, number>>;

export interface TierReach {
  readonly name: string;
  /** The faults that were aimed at one of its nodes. A cut between two tiers counts for both. */
  readonly faults: FaultCounts;
}

/** The links between two tiers that talk. */
export interface PairReach {
  readonly tiers: readonly [string, string];
  readonly faults: FaultCounts;
  /** How many of those faults cut a node of one tier off from the whole other tier. */
  readonly cuts: number;
}

export interface GroupReach {
  readonly name: string;
  readonly nodes: readonly string[];
  /** The faults that were aimed at one of its members. */
  readonly faults: FaultCounts;
  /** How often another member took over from a leader that a fault had hit. */
  readonly failovers: number;
  /** Whether it received data. Absent if its status has no gauge that shows this. */
  readonly hasData?: boolean;
}

/** What each part of a system got in a run. A system of one tier has no `tiers` and `pairs`, but may have `groups`. */
export interface Reach {
  readonly tiers: readonly TierReach[];
  readonly pairs: readonly PairReach[];
  readonly groups: readonly GroupReach[];
}
