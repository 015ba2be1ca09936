/** What a replica counts. Monotonic since it was created. */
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
    /** Reads by lease that found none. */
    leaseMissed: 0,
    /** Prepares, pre-votes and own elections that a lease held up. */
    leasesRespected: 0,
    quorumReads: 0,
    /** Quorum reads that had to wait for what was accepted and not known to be chosen, and those that gave it up. */
    quorumReadsRinsed: 0,
    quorumReadsGivenUp: 0,
    followerReads: 0,
    transfers: 0,
    staleReads: 0,
    snapshotsTaken: 0,
    snapshotsInstalled: 0,
    snapshotPartsSent: 0,
    /** Parts that did not arrive as they were sent. */
    snapshotPartsBad: 0,
    slotsCompacted: 0,
    /**
     * Epochs entered, by log or by snapshot; nodes added that had to be brought up before; requests refused because
     * this node is no member.
     */
    membershipChanges: 0,
    learnersCaughtUp: 0,
    notMember: 0,
    unknownReplies: 0,
    refused: 0,
    /** Counted by the machine, whichever it is: told by `status`. */
    dedupeHits: 0,
  };
}
