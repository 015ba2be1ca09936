import { z } from 'zod';
import {
  defineNemesis,
  nodesInScope,
  STEERED,
  type FaultKind,
  type Nemesis,
  type RACE_KINDS,
} from '../../src/internal.js';
import { halfCaughtUp, halfRepaired, seesaw, staleAcks } from './logs.js';
import { RaceFault, type Race } from './race.js';
import { comeback, secondWinner, staleVotes, unheardWinner } from './votes.js';

const KILLING: Partial<FaultKind> = {
  needs: ['kill'],
  // A race may restart any of its nodes.
  when: (run) => nodesInScope(run).every(({ tier }) => tier?.whyNotStopped === undefined),
};

function kind(play: Race, description: string, more: Partial<FaultKind> = {}): FaultKind & { readonly play: Race } {
  return { play, description, minNodes: 3, ...more };
}

const KINDS = {
  'second-winner': kind(
    secondWinner,
    'Elects a node, restarts its voters, and lets the old leader ask them for their votes in the same term.',
    KILLING,
  ),
  'stale-votes': kind(staleVotes, 'Holds back the votes for a candidate until the other nodes have moved on.'),
  'half-repaired': kind(
    halfRepaired,
    "Lets a new leader begin to repair a follower's stale log entries, and then lets that follower's vote decide " +
      'the next election.',
  ),
  seesaw: kind(
    seesaw,
    'Lets the same voters alternate between two rival leaders that cannot reach each other, as in Figure 8 of ' +
      'the Raft paper.',
  ),
  'unheard-winner': kind(
    unheardWinner,
    "Holds back a new leader's messages until its voters have been restarted and have elected a rival.",
    KILLING,
  ),
  'stale-acks': kind(staleAcks, 'Holds back the replies to a leader until it has been replaced and elected again.', {
    minNodes: 5,
  }),
  'half-caught-up': kind(
    halfCaughtUp,
    'Makes two quorums overlap in only one node, which has just installed a snapshot.',
    KILLING,
  ),
  comeback: kind(
    comeback,
    'Restarts a new leader, and has it reelected by the nodes that missed its first election.',
    KILLING,
  ),
} satisfies Record<(typeof RACE_KINDS)[number], FaultKind>;

/** Steers elections by opening the links one direction at a time. */
export const raceNemesis: Nemesis = {
  ...defineNemesis({
    name: 'race',
    description: 'Steers elections: holds all messages back, and delivers them in an order that exposes races.',
    needs: ['links'],
    stateLabel: STEERED,
    kinds: KINDS,
    parameters: {
      schema: z.object({ electionMs: z.number().positive(), seed: z.int() }),
      draw: (_, random) => ({ seed: random.int(2 ** 32) }),
    },
    prepare: (start, run) => new RaceFault(run, start, KINDS[start.kind].play),
  }),
  steers: true,
};
