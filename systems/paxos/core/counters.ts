/** A replica's event counters, which only increase during an incarnation. */
export type Counters = ReturnType<typeof zeroCounters>;

/** All counters at zero. */
export function zeroCounters() {
  return {
    preVotes: 0,
    elections: 0,
    electionsWon: 0,
    leaderChanges: 0,
    stepDowns: 0,
    preemptions: 0,
    nacks: 0,
    noops: 0,
    gapsFilled: 0,
    proposed: 0,
    chosen: 0,
    applied: 0,
    learned: 0,
    retransmissions: 0,
    forwarded: 0,
    readIndexServed: 0,
    leaseReads: 0,
    /** Lease reads that arrived while the leader held no valid lease. */
    leaseMissed: 0,
    /** Prepares, pre-votes and local campaigns that a lease delayed. */
    leasesRespected: 0,
    quorumReads: 0,
    /** Quorum reads that had to wait for an accepted value to be chosen. The next counter is for reads that gave up. */
    quorumReadsRinsed: 0,
    quorumReadsGivenUp: 0,
    followerReads: 0,
    transfers: 0,
    staleReads: 0,
    snapshotsTaken: 0,
    snapshotsInstalled: 0,
    snapshotPartsSent: 0,
    /** Snapshot parts that arrived corrupted. */
    snapshotPartsBad: 0,
    slotsCompacted: 0,
    /**
     * Epochs entered through the log or a snapshot. The next two count learners that caught up and were added, and
     * requests rejected because this node is not a member.
     */
    membershipChanges: 0,
    learnersCaughtUp: 0,
    notMember: 0,
    unknownReplies: 0,
    refused: 0,
    /** Counted by the current state machine and filled in by `status`. */
    dedupeHits: 0,
  };
}
