import { sameBallot } from '../ballot.js';
import type { ReplicaState } from '../state.js';
import type { Ballot } from '../types.js';
import { bugsIn, hasBug } from './bug.js';

const bug = bugsIn('learning');

export const COMMIT_INDEX_BLIND = bug('commit-index-blind', {
  meaning:
    'A follower that learns how far the log is chosen takes whatever it has accepted up to there ' +
    'for the chosen values.',
  faults: ['partition', 'pause'],
  symptom: 'Nodes differ; writes are lost when one that went wrong leads.',
});

/** A leader's commit index vouches only for values accepted in that leader's ballot. */
export function commitCovers(state: ReplicaState, acceptedIn: Ballot, leaderBallot: Ballot): boolean {
  return sameBallot(acceptedIn, leaderBallot) || hasBug(state.config, COMMIT_INDEX_BLIND);
}

export const SKIP_GAPS = bug('skip-gaps', {
  meaning: 'A follower that lacks a chosen value goes on with the next.',
  faults: ['partition', 'kill', 'pause'],
  symptom: 'Nodes differ; writes are lost when one that skipped leads.',
});

/** A follower stops at the first chosen value that it lacks. */
export function stopsAtGap(state: ReplicaState): boolean {
  return !hasBug(state.config, SKIP_GAPS);
}
