import type { Workload } from '../../src/internal.js';
import { MIXED, READS, transactions, transactionTrial, UPDATES } from '../shared/transactions.js';
import { A, B } from '../shared/trial.js';

/** Runs transactions on lists. A list shows the order of all writes to it, so every isolation level is decided. */
export const listAppendWorkload: Workload = {
  name: 'list-append',
  description:
    'Runs transactions that read and append to several lists. They must keep the isolation level that the system ' +
    'promises, by default strict serializability.',
  operations: {
    txn: {
      meaning:
        `steps such as ["r", list, null] and ["append", list, 5] -> the same steps, with each read's list filled in; ` +
        'each key has its own lists',
      parameters: ['steps'],
      result: 'list',
    },
  },
  ...transactions('append', [UPDATES, READS, MIXED]),
  audits: true,
  checkers: [{ checker: 'lost' }, { checker: 'isolation', options: { model: 'list-append' } }],
  trial: transactionTrial(
    'the list with its oldest element first',
    [
      ['r', 'a', []],
      ['append', 'a', A],
      ['append', 'b', B],
    ],
    [
      ['append', 'a', B],
      ['r', 'a', [A, B]],
      ['r', 'b', [B]],
    ],
    [
      ['r', 'a', [A, B]],
      ['r', 'b', [B]],
    ],
  ),
};
