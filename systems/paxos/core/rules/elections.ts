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
  meaning:
    'Acceptors compare ballots by their rounds only: those of two nodes that chose the same round are one to them.',
  faults: ['partition', 'pause', 'slow'],
  symptom: 'Two leaders of one round get their values accepted in the same slots.',
  setting: { stableLeader: false },
});

/** Orders ballots by round, then by node: negative, zero or positive as a is below, equal to or above b. */
export function rank(state: ReplicaState, a: Ballot, b: Ballot): number {
  return hasBug(state.config, BALLOT_WITHOUT_NODE_ID) ? a.round - b.round : compareBallots(a, b);
}

export const BALLOT_REUSE_AFTER_RESTART = bug('ballot-reuse-after-restart', {
  meaning:
    'The round of the next ballot is kept in memory only: ' +
    'a node that is restarted may use a ballot of its earlier life again.',
  faults: ['kill', 'packet'],
  symptom: 'Two values are accepted in one slot and one ballot: nodes differ.',
  about: 'duels',
});

/** A new ballot exceeds every round seen, including the promised one, which survives a restart. */
export function roundToExceed({ config, highestRound, promised }: ReplicaState): number {
  return hasBug(config, BALLOT_REUSE_AFTER_RESTART) ? highestRound : Math.max(highestRound, promised.round);
}

export const NO_BACKOFF = bug('no-backoff', {
  meaning: 'A proposer answers every preemption at once with a higher ballot: no pre-vote, no random pause.',
  faults: ['partition', 'pause', 'kill'],
  workloads: ['register', 'append', 'counter'],
  symptom: 'Two proposers preempt each other for ever; nothing is chosen even after all faults are healed.',
  kind: 'liveness',
});

/** A preempted proposer pauses before it tries a higher ballot. */
export function backsOff(state: ReplicaState): boolean {
  return !hasBug(state.config, NO_BACKOFF);
}

export const PREPARE_DISRUPTS = bug('prepare-disrupts', {
  meaning:
    'No pre-vote and no leases: a node that hears no leader stands for election at once, ' +
    'and whoever leads gives way.',
  faults: ['partition'],
  workloads: ['register', 'append', 'counter'],
  symptom:
    'A node that can speak and not hear deposes one leader after the other: throughput collapses while that lasts.',
  kind: 'liveness',
});

/** The lease that a leader asks for, in ms. It protects a stable leader from rival candidates. */
export function leaseToRequest({ config }: ReplicaState): number {
  return hasBug(config, NO_BACKOFF) || hasBug(config, PREPARE_DISRUPTS) || !config.stableLeader ? 0 : config.leaseMs;
}

export const NO_PRE_VOTE = bug('no-pre-vote', {
  meaning: 'A node that hears no leader stands for election at once, without asking whether others miss one.',
  faults: ['partition'],
  workloads: ['register', 'append', 'counter'],
  symptom: 'A node that can speak and not hear deposes one leader after the other, where no lease protects them.',
  kind: 'liveness',
  setting: { leaseMs: 0 },
});

/** Before campaigning, a node checks that its peers have also lost contact with the leader. */
export function holdsPreVote({ config }: ReplicaState): boolean {
  return !hasBug(config, NO_PRE_VOTE) && !hasBug(config, PREPARE_DISRUPTS) && !hasBug(config, NO_BACKOFF);
}

export const NEVER_STEPS_DOWN = bug('never-steps-down', {
  meaning: 'A leader that hears from no quorum goes on leading, and holds its requests for ever.',
  faults: ['partition'],
  workloads: ['register', 'append', 'counter'],
  symptom:
    'While the leader is heard and hears nobody (leader-deaf) nobody is served; ' +
    'the clients of one that is cut off hang.',
  kind: 'liveness',
});

/** A leader that hears from no quorum steps down, and its requests time out. */
export function leaderTimesOut(state: ReplicaState): boolean {
  return !hasBug(state.config, NEVER_STEPS_DOWN);
}

export const FAUX_LEADER = bug('faux-leader', {
  meaning:
    'A leader writes what it proposes to its own disk before it sends it to anyone, ' +
    'and goes on sending heartbeats while that disk hangs.',
  faults: ['disk'],
  workloads: ['register', 'append', 'counter'],
  symptom: 'While the disk of the leader is full or hangs nobody is served, and nobody else is elected.',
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
