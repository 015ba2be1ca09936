import { compareBallots } from '../ballot.js';
import type { ReplicaState } from '../state.js';
import type { Ballot } from '../types.js';
import { bugsIn, hasBug } from './bug.js';
import {
  LEASE_FORGOTTEN_ON_RESTART,
  LEASE_FROM_ACK_TIME,
  LEASE_NO_DRIFT_MARGIN,
  LEASE_NOT_HONOURED,
} from './leases.js';
import { ACCEPT_BELOW_PROMISE, ACK_BEFORE_CHOSEN } from './phase-2.js';
import { LEADER_READ_UNCHECKED, READ_INDEX_OLD_ACKS } from './reads.js';

const bug = bugsIn('elections');

export const BALLOT_WITHOUT_NODE_ID = bug('ballot-without-node-id', {
  meaning: 'Acceptors compare ballots by round only, so ballots from two nodes in the same round count as equal.',
  faults: ['partition', 'pause', 'slow'],
  symptom: 'Two leaders of one round fill the same slots.',
  setting: { stableLeader: false },
});

/** Orders ballots by round, then by node: negative, zero or positive as a is below, equal to or above b. */
export function rank(state: ReplicaState, a: Ballot, b: Ballot): number {
  return hasBug(state.config, BALLOT_WITHOUT_NODE_ID) ? a.round - b.round : compareBallots(a, b);
}

export const BALLOT_REUSE_AFTER_RESTART = bug('ballot-reuse-after-restart', {
  meaning: 'The highest round is kept only in memory, so a restarted node may reuse an earlier ballot.',
  faults: ['kill', 'packet'],
  symptom: 'Replicas diverge after a restart, because two values are accepted in the same slot and ballot.',
  about: 'duels',
});

/** A new ballot exceeds every round seen, including the promised one, which survives a restart. */
export function roundToExceed({ config, highestRound, promised }: ReplicaState): number {
  return hasBug(config, BALLOT_REUSE_AFTER_RESTART) ? highestRound : Math.max(highestRound, promised.round);
}

export const NO_BACKOFF = bug('no-backoff', {
  meaning: 'A preempted proposer immediately retries with a higher ballot, without a pre-vote or a random backoff.',
  faults: ['partition', 'pause', 'kill'],
  workloads: ['register', 'append', 'counter'],
  symptom: 'Two proposers preempt each other forever. Nothing is chosen, even after all faults are healed.',
  kind: 'liveness',
});

/** A preempted proposer pauses before it tries a higher ballot. */
export function backsOff(state: ReplicaState): boolean {
  return !hasBug(state.config, NO_BACKOFF);
}

export const PREPARE_DISRUPTS = bug('prepare-disrupts', {
  meaning:
    'There are no pre-votes or leases, so a node that loses contact with ' +
    'the leader campaigns immediately and deposes it.',
  faults: ['partition'],
  workloads: ['register', 'append', 'counter'],
  symptom: 'Constant elections cripple throughput while a node can send but not receive.',
  kind: 'liveness',
});

/** The lease that a leader asks for, in ms. It protects a stable leader from rival candidates. */
export function leaseToRequest({ config }: ReplicaState): number {
  return hasBug(config, NO_BACKOFF) || hasBug(config, PREPARE_DISRUPTS) || !config.stableLeader ? 0 : config.leaseMs;
}

export const NO_PRE_VOTE = bug('no-pre-vote', {
  meaning: 'A node that loses contact with the leader campaigns immediately, without holding a pre-vote.',
  faults: ['partition'],
  workloads: ['register', 'append', 'counter'],
  symptom: 'Constant elections if leases are disabled and a node can send but not receive.',
  kind: 'liveness',
  setting: { leaseMs: 0 },
});

/** Before campaigning, a node checks that its peers have also lost contact with the leader. */
export function holdsPreVote({ config }: ReplicaState): boolean {
  return !hasBug(config, NO_PRE_VOTE) && !hasBug(config, PREPARE_DISRUPTS) && !hasBug(config, NO_BACKOFF);
}

export const NEVER_STEPS_DOWN = bug('never-steps-down', {
  meaning: 'A leader that hears from no quorum never steps down, and holds its requests forever.',
  faults: ['partition'],
  workloads: ['register', 'append', 'counter'],
  symptom:
    'No progress while the leader cannot receive but can still send ' +
    '(leader-deaf). Clients of an isolated leader hang.',
  kind: 'liveness',
});

/** A leader that hears from no quorum steps down, and its requests time out. */
export function leaderTimesOut(state: ReplicaState): boolean {
  return !hasBug(state.config, NEVER_STEPS_DOWN);
}

export const FAUX_LEADER = bug('faux-leader', {
  meaning:
    'A leader writes proposals to its own disk before sending them, and ' +
    'keeps sending heartbeats while that disk is stalled.',
  faults: ['disk'],
  workloads: ['register', 'append', 'counter'],
  symptom: "No progress while the leader's disk is stalled or full, because no other node is elected.",
  kind: 'liveness',
});

/** A leader sends its proposals while it writes them to its disk. */
export function sendsWhileWriting(state: ReplicaState): boolean {
  return !hasBug(state.config, FAUX_LEADER);
}

/** A leader whose disk hangs steps down. */
export function resignsOverHungDisk(state: ReplicaState): boolean {
  return !hasBug(state.config, FAUX_LEADER);
}

/** A leader that steps down in time would nearly always hide these bugs. */
const CARELESS_LEADERS = [
  ACCEPT_BELOW_PROMISE,
  ACK_BEFORE_CHOSEN,
  LEADER_READ_UNCHECKED,
  READ_INDEX_OLD_ACKS,
  LEASE_NOT_HONOURED,
  LEASE_FORGOTTEN_ON_RESTART,
  LEASE_NO_DRIFT_MARGIN,
  LEASE_FROM_ACK_TIME,
];

/** A leader keeps checking that it can still lead. */
export function checksLeadership(state: ReplicaState): boolean {
  return !CARELESS_LEADERS.some((each) => hasBug(state.config, each));
}
