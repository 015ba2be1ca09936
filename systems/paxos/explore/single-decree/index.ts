import { explore, type Exploration } from '../../../../src/internal.js';
import { synodModel } from './model.js';
import { SYNOD_MUTANTS, type SynodMutant, type SynodScope } from './scope.js';

/** `single-decree`: Lamport's specification of Paxos. */
export const synodExploration: Exploration = {
  name: 'single-decree',
  description:
    "Single-decree Paxos as specified in Lamport's Paxos.tla. Messages can be lost, " +
    'duplicated and reordered. Checks that at most one value is chosen.',
  numbers: {
    acceptors: { help: 'number of acceptors', min: 1, max: 8, defaultText: '3' },
    values: { help: 'number of values', min: 1, max: 15, defaultText: '2' },
    ballots: { help: 'number of ballots', min: 1, max: 8, defaultText: '2, or as the bug requires' },
    q1: { help: 'phase-1 quorum size', min: 1, max: 8, defaultText: 'a majority' },
    q2: { help: 'phase-2 quorum size', min: 1, max: 8, defaultText: 'a majority' },
  },
  switches: {
    ownValues: 'use one proposer for each of the n values, and assign ballot b to proposer b mod n',
    symmetry: 'merge states that differ only in the names of acceptors and values',
  },
  bugs: SYNOD_MUTANTS,
  begin({ numbers, switches, bug }) {
    const { acceptors = 3, values = 2 } = numbers;
    const majority = Math.floor(acceptors / 2) + 1;
    const mutant = SYNOD_MUTANTS.find(({ name }) => name === bug);
    const { ballots = mutant?.ballots ?? 2, q1 = majority, q2 = majority } = numbers;
    const scope = { acceptors, values, ballots, q1, q2, owned: switches.has('ownValues'), ...mutantOf(mutant?.name) };
    const symmetry = switches.has('symmetry');
    const model = synodModel(scope, symmetry);
    return {
      scope: { acceptors, values, ballots, q1, q2, ownValues: scope.owned, symmetry },
      run: (limits, surroundings) => explore(model, limits, surroundings),
    };
  },
};

function mutantOf(mutant: SynodMutant | undefined): Pick<SynodScope, 'mutant'> {
  return mutant === undefined ? {} : { mutant };
}
