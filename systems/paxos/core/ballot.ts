import type { Ballot } from './types.js';

/** An acceptor's initial promise, lower than any ballot a proposer can choose. */
export const NO_BALLOT: Ballot = { round: 0, node: 0 };

/**
 * The number of rounds per epoch. Every round of a later epoch is higher than all rounds of earlier ones, so a value
 * accepted after an epoch's stop-sign never outranks one accepted in the same slot in a later epoch.
 */
const EPOCH_ROUNDS = 2 ** 32;

/** The epoch that a ballot belongs to. */
export function epochOf({ round }: Ballot): number {
  return Math.floor(round / EPOCH_ROUNDS);
}

/** Returns the round after `round`, or the first round of the epoch if that is higher. */
export function nextRound(epoch: number, round: number): number {
  return Math.max(round, epoch * EPOCH_ROUNDS) + 1;
}

/** Compares by round, then by node. The result is negative if a < b, zero if they are equal, and positive if a > b. */
export function compareBallots(a: Ballot, b: Ballot): number {
  return a.round - b.round || a.node - b.node;
}

/** Whether both are the same ballot. */
export function sameBallot(a: Ballot, b: Ballot): boolean {
  return a.round === b.round && a.node === b.node;
}

/** Formats a ballot as `round.node`, or `epoch:round.node` after the first epoch. */
export function ballotText(ballot: Ballot): string {
  const epoch = epochOf(ballot);
  return `${epoch === 0 ? '' : `${epoch}:`}${ballot.round - epoch * EPOCH_ROUNDS}.${ballot.node}`;
}
