/**
 * The switchable bugs of the core: each drops one clause of the protocol, as a careless implementation would. A replica
 * with any of them switched on runs without its internal assertions, since those would stop it before a client notices.
 */

/** What a bug is; the same shape as the controller's BugInfo. */
export interface CoreBug {
  readonly name: string;
  /** What the code does wrong, one sentence. */
  readonly meaning: string;
  /** The part of the protocol it belongs to. */
  readonly part: string;
  /** Nemeses that bring it out. */
  readonly faults: readonly string[];
  /** Workloads that show it. */
  readonly workloads: readonly string[];
  readonly symptom: string;
  readonly kind: 'safety' | 'liveness';
  /** Options of the service in which it matters, where those that it has by default hide it. */
  readonly setting?: Readonly<Record<string, number | boolean>>;
  /** What runs are to be about that look for it, where those about anything seldom show it. */
  readonly about?: 'leaders' | 'disks' | 'time' | 'members' | 'duels';
  /**
   * Why nobody can see it from outside, where that is so: the bug is an honest control. The expected verdict is then
   * "survives", in any run; `faults` and `workloads` are those under which it was looked for, `kind` is what it would
   * break if it broke anything, and `symptom` what it costs.
   */
  readonly survives?: string;
}

/** All bugs of the core. */
export const CORE_BUGS = [
  {
    name: 'own-value-after-prepare',
    meaning: 'A new leader proposes its own values in the open slots and ignores what the promises report as accepted.',
    part: 'phase 1',
    faults: ['kill', 'partition', 'pause'],
    workloads: ['register', 'append'],
    symptom: 'An acknowledged write is lost when the leader changes.',
    kind: 'safety',
  },
  {
    name: 'forget-promise',
    meaning:
      'Promises are kept in memory only: after a restart an acceptor knows no other than the ' +
      'ballots it has accepted in.',
    part: 'durability',
    faults: ['kill', 'partition', 'slow'],
    workloads: ['register', 'append'],
    symptom:
      'Acknowledged writes are lost, nodes differ, when an acceptor is killed between a promise and what it was for.',
    kind: 'safety',
    about: 'duels',
  },
  {
    name: 'promise-lower-ballot',
    meaning: 'Acceptors promise a ballot that is lower than one they have promised before.',
    part: 'phase 1',
    faults: ['partition', 'packet', 'slow'],
    workloads: ['register', 'append'],
    symptom: 'Two leaders get their values accepted in the same slots.',
    kind: 'safety',
    about: 'duels',
  },
  {
    name: 'lowest-ballot-wins',
    meaning: 'A new leader takes, of the values that the promises report for a slot, the one of the lowest ballot.',
    part: 'phase 1',
    faults: ['partition', 'kill'],
    workloads: ['register', 'append'],
    symptom: 'An acknowledged write is replaced by one of a leader before it.',
    kind: 'safety',
  },
  {
    name: 'phase1-from-own-tail',
    meaning:
      'A new leader asks about the slots after the last that it has accepted something in, ' +
      'and proposes what it has in those before.',
    part: 'phase 1',
    faults: ['partition', 'kill'],
    workloads: ['register', 'append'],
    symptom: 'Acknowledged writes are replaced by what a node that lagged behind had accepted.',
    kind: 'safety',
  },
  {
    name: 'no-gap-fill',
    meaning: 'A new leader leaves slots empty in which nobody has accepted anything.',
    part: 'phase 1',
    faults: ['kill', 'partition'],
    workloads: ['register', 'append', 'counter'],
    symptom: 'Nothing is applied after the gap, for ever.',
    kind: 'liveness',
    about: 'leaders',
  },
  {
    name: 'quorums-do-not-intersect',
    meaning: 'Q1 + Q2 is the number of nodes, as if that were enough.',
    part: 'quorums',
    faults: ['partition'],
    workloads: ['register', 'append'],
    symptom: 'A new leader does not learn of writes that were acknowledged.',
    kind: 'safety',
  },
  {
    name: 'ballot-without-node-id',
    meaning:
      'Acceptors compare ballots by their rounds only: those of two nodes that chose the same round are one to them.',
    part: 'elections',
    faults: ['partition', 'pause', 'slow'],
    workloads: ['register', 'append'],
    symptom: 'Two leaders of one round get their values accepted in the same slots.',
    kind: 'safety',
    setting: { stableLeader: false },
  },
  {
    name: 'ballot-reuse-after-restart',
    meaning:
      'The round of the next ballot is kept in memory only: ' +
      'a node that is restarted may use a ballot of its earlier life again.',
    part: 'elections',
    faults: ['kill', 'packet'],
    workloads: ['register', 'append'],
    symptom: 'Two values are accepted in one slot and one ballot: nodes differ.',
    kind: 'safety',
    about: 'duels',
  },
  {
    name: 'ack-before-fsync',
    meaning: 'What is written is told at once; the fsync follows a tenth of a second later, and nobody waits for it.',
    part: 'durability',
    faults: ['power', 'kill'],
    workloads: ['register', 'append', 'counter'],
    symptom:
      'Acknowledged writes are lost when the power of several nodes fails, or when they are killed with what has ' +
      'not left the process.',
    kind: 'safety',
  },
  {
    name: 'accept-below-promise',
    meaning:
      'Acceptors accept values, and acknowledge heartbeats, of ballots lower than the promised one; ' +
      'an old leader, never refused, goes on.',
    part: 'phase 2',
    faults: ['partition', 'pause'],
    workloads: ['register', 'append'],
    symptom: 'Two leaders get their values accepted in the same slots: acknowledged writes are lost, nodes differ.',
    kind: 'safety',
  },
  {
    name: 'ack-before-chosen',
    meaning:
      'The leader takes a value for chosen as soon as it has accepted it itself, ' +
      'and answers the client, cut off or not.',
    part: 'phase 2',
    faults: ['partition', 'kill'],
    workloads: ['register', 'append'],
    symptom: 'Writes acknowledged by an isolated leader are lost.',
    kind: 'safety',
  },
  {
    name: 'write-quorum-short',
    meaning: 'The leader takes a value for chosen when half of the nodes, rounded down, have accepted it.',
    part: 'quorums',
    faults: ['partition', 'kill'],
    workloads: ['register', 'append'],
    symptom: 'Acknowledged writes are lost when the leader changes.',
    kind: 'safety',
  },
  {
    name: 'read-quorum-short',
    meaning: 'A candidate leads when half of the nodes, rounded down, have promised.',
    part: 'quorums',
    faults: ['partition'],
    workloads: ['register', 'append'],
    symptom: 'A new leader does not learn of writes that were acknowledged, or leads beside the old one.',
    kind: 'safety',
  },
  {
    name: 'count-acks-not-nodes',
    meaning: 'The leader counts acknowledgements, not the nodes that they come from.',
    part: 'phase 2',
    faults: ['packet', 'partition', 'slow'],
    workloads: ['register', 'append'],
    symptom: 'A value that one node has accepted, and acknowledged twice, is acknowledged and lost.',
    kind: 'safety',
  },
  {
    name: 'tally-across-ballots',
    meaning: 'The leader counts acknowledgements of a slot whatever ballot they are for.',
    part: 'phase 2',
    faults: ['pause', 'slow', 'partition'],
    workloads: ['register', 'append'],
    symptom: 'Acknowledged writes are lost, nodes differ.',
    kind: 'safety',
    about: 'duels',
  },
  {
    name: 'accept-no-promise-bump',
    meaning: 'An acceptor that accepts in a ballot higher than it promised does not count that as a promise.',
    part: 'phase 2',
    faults: ['partition', 'slow'],
    workloads: ['register', 'append'],
    symptom: 'Two leaders get their values accepted in the same slots. Needs three ballots and a prepare that is lost.',
    kind: 'safety',
    about: 'duels',
  },
  {
    name: 'commit-index-blind',
    meaning:
      'A follower that learns how far the log is chosen takes whatever it has accepted up to there ' +
      'for the chosen values.',
    part: 'learning',
    faults: ['partition', 'pause'],
    workloads: ['register', 'append'],
    symptom: 'Nodes differ; writes are lost when one that went wrong leads.',
    kind: 'safety',
  },
  {
    name: 'skip-gaps',
    meaning: 'A follower that lacks a chosen value goes on with the next.',
    part: 'learning',
    faults: ['partition', 'kill', 'pause'],
    workloads: ['register', 'append'],
    symptom: 'Nodes differ; writes are lost when one that skipped leads.',
    kind: 'safety',
  },
  {
    name: 'forget-accepted',
    meaning: 'Accepted values are kept in memory only: after a restart the acceptor knows its promise but no values.',
    part: 'durability',
    faults: ['kill'],
    workloads: ['register', 'append'],
    symptom: 'Acknowledged writes are lost when acceptors are killed and restarted.',
    kind: 'safety',
  },
  {
    name: 'local-read',
    meaning: 'Every node answers reads from its own state without asking anyone.',
    part: 'reads',
    faults: ['partition', 'pause'],
    workloads: ['register', 'append'],
    symptom: 'Stale reads at followers and cut-off nodes.',
    kind: 'safety',
  },
  {
    name: 'apply-before-chosen',
    meaning: 'A leader reads what it has proposed, before it is chosen.',
    part: 'reads',
    faults: ['partition', 'pause', 'kill'],
    workloads: ['register'],
    symptom: 'A value is read that is gone afterwards: the leader was cut off, and its proposals were never chosen.',
    kind: 'safety',
  },
  {
    name: 'leader-read-unchecked',
    meaning:
      'A leader answers reads from its own state without making sure that it still leads, ' +
      'and never gives up leading by itself.',
    part: 'reads',
    faults: ['partition', 'pause'],
    workloads: ['register', 'append'],
    symptom: 'Stale reads at a deposed leader.',
    kind: 'safety',
  },
  {
    name: 'read-before-barrier',
    meaning: 'A new leader answers reads by read-index or lease before it knows all that its predecessors had chosen.',
    part: 'reads',
    faults: ['kill', 'partition', 'pause'],
    workloads: ['register', 'append'],
    symptom: 'Stale reads at a leader that has just been elected.',
    kind: 'safety',
  },
  {
    name: 'read-index-old-acks',
    meaning:
      'Read-index counts acknowledgements of heartbeats that were sent before the read came; ' +
      'and the leader never gives up by itself.',
    part: 'reads',
    faults: ['partition', 'pause'],
    workloads: ['register', 'append'],
    symptom: 'Stale reads at a deposed leader.',
    kind: 'safety',
  },
  {
    name: 'read-index-no-apply-wait',
    meaning: 'A follower that has been told up to where it must read does not wait until it has applied that.',
    part: 'reads',
    faults: ['partition', 'slow', 'pause'],
    workloads: ['register', 'append'],
    symptom: 'Stale reads at followers.',
    kind: 'safety',
  },
  {
    name: 'quorum-read-short',
    meaning: 'A quorum read asks no other acceptor than its own.',
    part: 'reads',
    faults: ['partition', 'pause', 'slow'],
    workloads: ['register', 'append'],
    symptom: 'Stale reads at nodes that lag behind.',
    kind: 'safety',
  },
  {
    name: 'quorum-read-no-rinse',
    meaning: 'A quorum read does not wait until what the acceptors named is chosen and applied.',
    part: 'reads',
    faults: ['partition', 'pause', 'slow'],
    workloads: ['register', 'append'],
    symptom: 'Stale reads at nodes that lag behind.',
    kind: 'safety',
  },
  {
    name: 'lease-not-honoured',
    meaning: 'Acceptors promise to other nodes although they have granted the leader a lease.',
    part: 'leases',
    faults: ['partition', 'pause'],
    workloads: ['register', 'append'],
    symptom: 'Stale reads at a leader that is cut off and has been replaced.',
    kind: 'safety',
    about: 'time',
    setting: { leaseMs: 3000 },
  },
  {
    name: 'lease-forgotten-on-restart',
    meaning: 'An acceptor does not remember at its start that it may have granted a lease.',
    part: 'leases',
    faults: ['partition', 'kill'],
    workloads: ['register', 'append'],
    symptom: 'Stale reads at a leader that is cut off while the others are restarted.',
    kind: 'safety',
    setting: { leaseMs: 8000 },
  },
  {
    name: 'lease-from-ack-time',
    meaning:
      'The leader counts its lease from when it got the acknowledgement, not from before it sent the heartbeat; ' +
      'and it never gives up leading by itself.',
    part: 'leases',
    faults: ['slow', 'pause', 'partition'],
    workloads: ['register', 'append'],
    symptom: 'Stale reads at a leader whose acknowledgements were long on their way.',
    kind: 'safety',
    about: 'time',
  },
  {
    name: 'lease-no-drift-margin',
    meaning: 'The leader relies on its lease for as long as it was granted, as if all clocks ran at the same rate.',
    part: 'leases',
    faults: ['partition', 'clock'],
    workloads: ['register', 'append'],
    symptom:
      'Stale reads at a leader that is cut off and whose clock is slow. Needs clocks whose rates differ: ' +
      'monotonic ones can be made to in simulation only.',
    kind: 'safety',
    about: 'time',
  },
  {
    name: 'lease-kept-in-transfer',
    meaning: 'A leader relies on its lease while it hands leadership over.',
    part: 'leases',
    faults: ['terminate', 'partition'],
    workloads: ['register', 'append'],
    symptom: 'Stale reads at a leader that has handed over and does not know yet that another was elected.',
    kind: 'safety',
    about: 'time',
  },
  {
    name: 'promise-omits-compacted',
    meaning:
      'A promise does not say up to where the log is chosen, only what is accepted in the slots that are kept: ' +
      'compacted slots look empty.',
    part: 'snapshots',
    faults: ['partition', 'kill', 'pause'],
    workloads: ['register', 'append', 'counter'],
    symptom:
      'A node that lagged behind becomes leader, fills slots that were chosen with no-ops, ' +
      'and lacks acknowledged writes.',
    kind: 'safety',
    setting: { snapshotEvery: 25 },
  },
  {
    name: 'dedupe-not-in-snapshot',
    meaning: 'A snapshot holds the sessions, but not the replies that they were given.',
    part: 'snapshots',
    faults: ['kill', 'partition', 'pause'],
    workloads: ['append', 'counter', 'register'],
    symptom:
      'A retry is executed again by a node that has started from a snapshot or installed one: ' +
      'appended twice, and nodes differ.',
    kind: 'safety',
    setting: { snapshotEvery: 25 },
  },
  {
    name: 'snapshot-off-by-one',
    meaning:
      'A snapshot is taken between advancing the applied index and executing the command: ' +
      'it is labelled with a slot that it does not hold.',
    part: 'snapshots',
    faults: ['kill', 'partition', 'pause'],
    workloads: ['append', 'counter', 'register'],
    symptom: 'A node that has started from a snapshot, or installed one, lacks one command.',
    kind: 'safety',
    setting: { snapshotEvery: 25 },
  },
  {
    name: 'install-older-snapshot',
    meaning:
      'A snapshot that arrives late is taken although more has been applied meanwhile; ' +
      'what came after it is not executed again.',
    part: 'snapshots',
    faults: ['partition', 'packet', 'slow', 'pause'],
    workloads: ['append', 'counter', 'register'],
    symptom: 'The state of a node goes back; reads there lack acknowledged writes, for good.',
    kind: 'safety',
    about: 'leaders',
    setting: { snapshotEvery: 25 },
  },
  {
    name: 'install-resets-acceptor',
    meaning: 'Installing a snapshot clears the promise, and what is accepted in later slots.',
    part: 'snapshots',
    faults: ['partition', 'pause', 'packet'],
    workloads: ['register', 'append'],
    symptom:
      'An acceptor accepts below what it promised, and has forgotten what it acknowledged: ' +
      'acknowledged writes are lost.',
    kind: 'safety',
    about: 'duels',
    setting: { snapshotEvery: 25 },
  },
  {
    name: 'config-on-propose',
    meaning:
      'Nodes go by new members as soon as they have accepted the command that names them, before it is chosen, ' +
      'and the leader goes on proposing.',
    part: 'membership',
    faults: ['members', 'partition', 'kill'],
    workloads: ['register', 'append'],
    symptom: 'Old and new majorities that do not meet: two leaders, acknowledged writes are lost.',
    kind: 'safety',
    about: 'members',
  },
  {
    name: 'learner-counts',
    meaning: 'What a node accepts that is still being brought up counts like the vote of a member.',
    part: 'membership',
    faults: ['members', 'partition', 'kill'],
    workloads: ['register', 'append'],
    symptom: 'Acknowledged writes are lost that no majority of the members has.',
    kind: 'safety',
    about: 'members',
  },
  {
    name: 'config-no-phase1',
    meaning:
      'A leader goes on in the next epoch with the promises of the last: the new members have promised it nothing.',
    part: 'membership',
    faults: ['members', 'partition', 'pause'],
    workloads: ['register', 'append'],
    symptom: 'An old leader and a new one are both obeyed: acknowledged writes are lost.',
    kind: 'safety',
    about: 'members',
  },
  {
    name: 'removed-node-votes',
    meaning: 'Votes are counted without a look at who is still a member.',
    part: 'membership',
    faults: ['members', 'partition', 'kill'],
    workloads: ['register', 'append'],
    symptom: 'Commands are chosen by nodes that were removed, and lost with them.',
    kind: 'safety',
    about: 'members',
  },
  {
    name: 'no-dedupe',
    meaning: 'A retry of a command that was applied before is executed again.',
    part: 'sessions',
    faults: ['partition', 'pause', 'kill'],
    workloads: ['append', 'counter', 'register'],
    symptom: 'An element is appended twice, a counter counts twice, a cas that took effect is reported as failed.',
    kind: 'safety',
  },
  {
    name: 'dedupe-leader-memory',
    meaning: 'Only the leader remembers what commands it has executed, and only those of its own time.',
    part: 'sessions',
    faults: ['partition', 'pause', 'kill'],
    workloads: ['append', 'counter', 'register'],
    symptom: 'A retry at the next leader is executed again.',
    kind: 'safety',
  },
  {
    name: 'dedupe-wrong-reply',
    meaning: 'A retry is not executed again, but answered by what its execution would say now.',
    part: 'sessions',
    faults: ['partition', 'pause', 'kill'],
    workloads: ['register', 'append'],
    symptom: 'A cas that took effect is reported as failed.',
    kind: 'safety',
  },
  {
    name: 'preempted-means-failed',
    meaning:
      'A leader that steps down reports its proposals in flight as failed, although a successor may choose them.',
    part: 'replies',
    faults: ['pause', 'partition', 'kill'],
    workloads: ['register', 'append'],
    symptom: 'A write that was reported as failed is read afterwards.',
    kind: 'safety',
  },
  {
    name: 'no-backoff',
    meaning: 'A proposer answers every preemption at once with a higher ballot: no pre-vote, no random pause.',
    part: 'elections',
    faults: ['partition', 'pause', 'kill'],
    workloads: ['register', 'append', 'counter'],
    symptom: 'Two proposers preempt each other for ever; nothing is chosen even after all faults are healed.',
    kind: 'liveness',
  },
  {
    name: 'never-steps-down',
    meaning: 'A leader that hears from no quorum goes on leading, and holds its requests for ever.',
    part: 'elections',
    faults: ['partition'],
    workloads: ['register', 'append', 'counter'],
    symptom:
      'While the leader is heard and hears nobody (leader-deaf) nobody is served; ' +
      'the clients of one that is cut off hang.',
    kind: 'liveness',
  },
  {
    name: 'faux-leader',
    meaning:
      'A leader writes what it proposes to its own disk before it sends it to anyone, ' +
      'and goes on sending heartbeats while that disk hangs.',
    part: 'elections',
    faults: ['disk'],
    workloads: ['register', 'append', 'counter'],
    symptom: 'While the disk of the leader is full or hangs nobody is served, and nobody else is elected.',
    kind: 'liveness',
  },
  {
    name: 'prepare-disrupts',
    meaning:
      'No pre-vote and no leases: a node that hears no leader stands for election at once, ' +
      'and whoever leads gives way.',
    part: 'elections',
    faults: ['partition'],
    workloads: ['register', 'append', 'counter'],
    symptom:
      'A node that can speak and not hear deposes one leader after the other: throughput collapses while that lasts.',
    kind: 'liveness',
  },
  {
    name: 'no-pre-vote',
    meaning: 'A node that hears no leader stands for election at once, without asking whether others miss one.',
    part: 'elections',
    faults: ['partition'],
    workloads: ['register', 'append', 'counter'],
    symptom: 'A node that can speak and not hear deposes one leader after the other, where no lease protects them.',
    kind: 'liveness',
    setting: { leaseMs: 0 },
  },
  {
    name: 'noop-flood',
    meaning: 'A leader proposes a no-op after every command.',
    part: 'phase 2',
    faults: ['kill', 'partition', 'pause', 'slow', 'packet'],
    workloads: ['register', 'append', 'counter'],
    symptom: 'Twice as many slots, messages and records as are needed.',
    kind: 'safety',
    survives: 'A no-op changes nothing that a client can read: there is only the cost.',
  },
  {
    name: 'skip-chosen-record',
    meaning:
      'How far the log is chosen is not written down now and then: ' +
      'a node that starts knows only what its snapshot, or the end of an epoch, says of it.',
    part: 'durability',
    faults: ['kill', 'power', 'partition', 'disk'],
    workloads: ['register', 'append', 'counter'],
    symptom: 'A node that starts learns again from the leader, or by phase 1, what was chosen.',
    kind: 'safety',
    survives:
      'Chosen is what a quorum has accepted, and that is on disk: the record only saves the work of finding it out ' +
      'again. Without it the service is equivalent.',
  },
] as const satisfies readonly CoreBug[];

/** Name of a bug of the core. */
export type CoreBugName = (typeof CORE_BUGS)[number]['name'];
