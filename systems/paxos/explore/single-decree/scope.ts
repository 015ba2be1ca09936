import { FaultlineError } from '../../../../src/internal.js';

/** Each mutant drops one rule of single-decree Paxos. `ballots` is the number of ballots needed to expose it. */
export const SYNOD_MUTANTS = [
  { name: 'own-value', ballots: 2, meaning: 'A proposer ignores reported values and proposes its own.' },
  {
    name: 'any-value',
    ballots: 3,
    meaning: 'A proposer adopts any reported value instead of the one with the highest ballot.',
  },
  { name: 'lowest-ballot', ballots: 3, meaning: 'A proposer adopts the reported value with the lowest ballot.' },
  {
    name: 'two-values-per-ballot',
    ballots: 2,
    meaning: 'A proposer forgets that it has proposed in its ballot, and proposes again based on other promises.',
  },
  { name: 'promise-lower', ballots: 2, meaning: 'An acceptor promises ballots below its current promise.' },
  {
    name: 'accept-below-promise',
    ballots: 2,
    meaning: 'An acceptor accepts values in ballots below its promise.',
  },
  { name: 'accept-no-promise-bump', ballots: 3, meaning: 'An acceptor does not raise its promise when it accepts.' },
  {
    name: 'forget-promise',
    ballots: 2,
    meaning: 'An acceptor can lose its promise in a crash, because it was not on disk.',
  },
  { name: 'forget-accepted', ballots: 2, meaning: 'An acceptor can lose its accepted value.' },
  { name: 'forget-all', ballots: 2, meaning: 'An acceptor can lose all state and continue under the same name.' },
  {
    name: 'recover-from-all-others',
    ballots: 2,
    meaning:
      'An acceptor can lose all state, and recovers by copying the highest ' +
      'promise and accepted value from all the others.',
  },
] as const;

/** Name of a mutant of the single-decree model. */
export type SynodMutant = (typeof SYNOD_MUTANTS)[number]['name'];

/** The bounds of the single-decree model, and the enabled mutant. */
export interface SynodScope {
  readonly acceptors: number;
  readonly values: number;
  readonly ballots: number;
  /** Sizes of the quorums of phase 1 and 2. */
  readonly q1: number;
  readonly q2: number;
  /**
   * If true, ballot b belongs to proposer b mod `values`, whose only own value has the same number. Otherwise any
   * ballot can introduce any value.
   */
  readonly owned: boolean;
  readonly mutant?: SynodMutant;
}

/** The number of bits in each word of a state. */
export const WORD_BITS = 32;
/** An acceptor's word has a byte for each of promise, accepted ballot and accepted value. */
const MAX_BALLOTS = 8;
const MAX_ACCEPTORS = 8;

/** Returns an error with a hint if the scope cannot be explored, or undefined. */
export function scopeProblem({ acceptors, values, ballots, q1, q2 }: SynodScope): FaultlineError | undefined {
  const problem = (message: string, hint: string): FaultlineError =>
    new FaultlineError('bad-option', message, { kind: 'usage', hint });
  if (acceptors > MAX_ACCEPTORS)
    return problem(`the model supports at most ${MAX_ACCEPTORS} acceptors, not ${acceptors}`, 'Lower --acceptors.');
  if (ballots > MAX_BALLOTS || ballots * values + 1 > WORD_BITS)
    return problem(
      `${ballots} ballots with ${values} values do not fit in the model's state`,
      `Use at most ${MAX_BALLOTS} --ballots, and keep --ballots times --values at ${WORD_BITS - 1} or less.`,
    );
  if (q1 > acceptors || q2 > acceptors)
    return problem(
      `a quorum of ${Math.max(q1, q2)} exceeds the number of acceptors (${acceptors})`,
      'Lower --q1 or --q2, or raise --acceptors.',
    );
  return undefined;
}
