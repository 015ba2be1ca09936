import type { Workload } from '../../src/internal.js';
import { READS, transactions, transactionTrial, UPDATES } from '../shared/transactions.js';
import { A, B, C } from '../shared/trial.js';

/** Runs transactions on registers. Each write follows a read of its register, which shows the order of the writes. */
export const multiRegisterWorkload: Workload = {
  name: 'multi-register',
  description:
    'Runs transactions that read and write several registers, and read each register that they write. They must ' +
    'keep the isolation level that the system promises, by default strict serializability.',
  operations: {
    txn: {
      meaning:
        `steps such as ["r", register, null] and ["w", register, 5] -> the same steps, with each read's value filled ` +
        'in, null if never written; each key has its own registers',
      parameters: ['steps'],
      result: 'number',
    },
  },
  ...transactions('w', [UPDATES, UPDATES, READS]),
  audits: true,
  checkers: [{ checker: 'lost' }, { checker: 'isolation', options: { model: 'multi-register' } }],
  trial: transactionTrial(
    'the value, or null if the key is missing',
    [
      ['r', 'a', null],
      ['w', 'a', A],
      ['w', 'b', B],
    ],
    [
      ['r', 'a', A],
      ['w', 'a', C],
      ['r', 'a', C],
      ['r', 'b', B],
    ],
    [
      ['r', 'a', C],
      ['r', 'b', B],
    ],
  ),
  missesDuplicates: 'a register cannot reveal duplicate writes; the list-append workload can',
  onlyIfGrouped: true,
};
