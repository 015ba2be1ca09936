import { FaultlineError } from '../../../../src/index.js';

/** Each mutant drops one rule of single-decree Paxos. `ballots` is the number of ballots needed to expose it. */
export const SYNOD_MUTANTS = [
  { name: 'own-value', ballots: 2, meaning: 'A proposer proposes its own value whatever the promises report.' },
  {
    name: 'any-value',
    ballots: 3,
    meaning: 'A proposer takes the value of any promise that reports one, not that of the highest ballot.',
  },
  { name: 'lowest-ballot', ballots: 3, meaning: 'A proposer takes the value that was accepted in the lowest ballot.' },
  {
    name: 'two-values-per-ballot',
    ballots: 2,
    meaning: 'A proposer does not remember that it has proposed in its ballot, and proposes again on other promises.',
  },
  { name: 'promise-lower', ballots: 2, meaning: 'An acceptor promises ballots lower than what it has promised.' },
  {
    name: 'accept-below-promise',
    ballots: 2,
    meaning: 'An acceptor accepts in ballots lower than what it has promised.',
  },
  { name: 'accept-no-promise-bump', ballots: 3, meaning: 'An acceptor that accepts does not count that as a promise.' },
  {
    name: 'forget-promise',
    ballots: 2,
    meaning: 'An acceptor may lose its promise: it was not on the disk when it crashed.',
  },
  { name: 'forget-accepted', ballots: 2, meaning: 'An acceptor may lose what it has accepted.' },
  { name: 'forget-all', ballots: 2, meaning: 'An acceptor may lose everything, and goes on under the same name.' },
  {
    name: 'recover-from-all-others',
    ballots: 2,
    meaning:
      'An acceptor may lose everything, and takes over the highest promise and accepted value of all ' +
      'others before it goes on.',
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
    return problem(
      `${acceptors} acceptors are more than the ${MAX_ACCEPTORS} that a state has room for`,
      'Give fewer --acceptors.',
    );
  if (ballots > MAX_BALLOTS || ballots * values + 1 > WORD_BITS)
    return problem(
      `${ballots} ballots with ${values} values are more than a state has room for`,
      `Give at most ${MAX_BALLOTS} --ballots, and --ballots times --values at most ${WORD_BITS - 1}.`,
    );
  if (q1 > acceptors || q2 > acceptors)
    return problem(
      `a quorum of ${Math.max(q1, q2)} needs as many acceptors, and there are ${acceptors}`,
      'Give a smaller --q1 or --q2, or more --acceptors.',
    );
  return undefined;
}
