import type { ReplicaState } from '../state.js';
import type { CoreConfig, Membership, NodeId } from '../types.js';
import { bugsIn, hasBug } from './bug.js';

const bug = bugsIn('membership');

export const CONFIG_ON_PROPOSE = bug('config-on-propose', {
  meaning:
    'Nodes switch to a new membership when they accept it instead of when ' +
    'it is chosen, and the leader keeps proposing.',
  faults: ['members', 'partition', 'kill'],
  symptom: 'Two leaders and lost writes when the old and new majorities do not intersect.',
  about: 'members',
});

/** New members take effect when their stop-sign is chosen, and the leader proposes nothing after it. */
export function waitsForStopSign(state: ReplicaState): boolean {
  return !hasBug(state.config, CONFIG_ON_PROPOSE);
}

export const LEARNER_COUNTS = bug('learner-counts', {
  meaning: 'Votes from a learner that is still catching up count toward the quorum.',
  faults: ['members', 'partition', 'kill'],
  symptom: 'Lost writes while a node is being added, because no majority of the members has them.',
  about: 'members',
});

/** A node that is still catching up to become a member has no vote. */
export function excludesLearners(state: ReplicaState): boolean {
  return !hasBug(state.config, LEARNER_COUNTS);
}

export const CONFIG_NO_PHASE1 = bug('config-no-phase1', {
  meaning: 'A leader continues into the next epoch without running phase 1 among the new members.',
  faults: ['members', 'partition', 'pause'],
  symptom: 'Lost writes after a membership change, because acceptors follow both the old leader and a new one.',
  about: 'members',
});

/** Every epoch starts with an election among its members. */
export function electsInEachEpoch(state: ReplicaState): boolean {
  return !hasBug(state.config, CONFIG_NO_PHASE1);
}

export const REMOVED_NODE_VOTES = bug('removed-node-votes', {
  meaning: 'Votes from removed nodes still count toward the quorum.',
  faults: ['members', 'partition', 'kill'],
  symptom: 'Lost writes after nodes are removed, because those nodes helped to choose them.',
  about: 'members',
});

/** Only the votes of current members count. */
export function countedVoters(config: CoreConfig, { voters }: Membership): readonly NodeId[] {
  const ids = voters.map(({ id }) => id);
  return hasBug(config, REMOVED_NODE_VOTES) ? [...new Set([...ids, ...config.nodes])] : ids;
}
