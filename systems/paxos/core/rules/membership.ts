import type { ReplicaState } from '../state.js';
import type { CoreConfig, Membership, NodeId } from '../types.js';
import { bugsIn, hasBug } from './bug.js';

const bug = bugsIn('membership');

export const CONFIG_ON_PROPOSE = bug('config-on-propose', {
  meaning:
    'Nodes go by new members as soon as they have accepted the command that names them, before it is chosen, ' +
    'and the leader goes on proposing.',
  faults: ['members', 'partition', 'kill'],
  symptom: 'Old and new majorities that do not meet: two leaders, acknowledged writes are lost.',
  about: 'members',
});

/** New members take effect when their stop-sign is chosen, and the leader proposes nothing after it. */
export function waitsForStopSign(state: ReplicaState): boolean {
  return !hasBug(state.config, CONFIG_ON_PROPOSE);
}

export const LEARNER_COUNTS = bug('learner-counts', {
  meaning: 'What a node accepts that is still being brought up counts like the vote of a member.',
  faults: ['members', 'partition', 'kill'],
  symptom: 'Acknowledged writes are lost that no majority of the members has.',
  about: 'members',
});

/** A node that is still catching up to become a member has no vote. */
export function excludesLearners(state: ReplicaState): boolean {
  return !hasBug(state.config, LEARNER_COUNTS);
}

export const CONFIG_NO_PHASE1 = bug('config-no-phase1', {
  meaning:
    'A leader goes on in the next epoch with the promises of the last: the new members have promised it nothing.',
  faults: ['members', 'partition', 'pause'],
  symptom: 'An old leader and a new one are both obeyed: acknowledged writes are lost.',
  about: 'members',
});

/** Every epoch starts with an election among its members. */
export function electsInEachEpoch(state: ReplicaState): boolean {
  return !hasBug(state.config, CONFIG_NO_PHASE1);
}

export const REMOVED_NODE_VOTES = bug('removed-node-votes', {
  meaning: 'Votes are counted without a look at who is still a member.',
  faults: ['members', 'partition', 'kill'],
  symptom: 'Commands are chosen by nodes that were removed, and lost with them.',
  about: 'members',
});

/** Only the votes of current members count. */
export function countedVoters(config: CoreConfig, { voters }: Membership): readonly NodeId[] {
  const ids = voters.map(({ id }) => id);
  return hasBug(config, REMOVED_NODE_VOTES) ? [...new Set([...ids, ...config.nodes])] : ids;
}
