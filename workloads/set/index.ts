import { DELETE_KEY, READ_REPLICA, type Workload } from '../../src/internal.js';
import { finalPhase } from '../shared/final-phase.js';
import { replicaOperation, replicaTrial } from '../shared/replicas.js';
import { ONE_READS, readsAndChanges } from '../shared/rotating-keys.js';
import { withShapes } from '../shared/shapes/load.js';
import { DELETE_OPERATION, deleteTrial } from '../shared/shapes/operations.js';
import { A, B, calls, readBack, readOperation, unwritten, writeOperation } from '../shared/trial.js';

/**
 * Adds unique elements to sets and reads whole sets. An acknowledged element must appear in every read that starts
 * later, and no read may contain duplicates or elements that were never added. Each key must be a linearizable set.
 */
export const setWorkload: Workload = {
  name: 'set',
  description:
    'Adds unique elements to several sets and reads the whole sets. ' +
    `Detects elements that were lost, duplicated or never added. ${ONE_READS}`,
  operations: {
    read: readOperation('unordered', 'null -> a list of all elements in any order, null or [] if nothing was added'),
    add: writeOperation('an element (a 32-bit integer) -> anything'),
    [DELETE_KEY]: DELETE_OPERATION,
    [READ_REPLICA]: replicaOperation('unordered'),
  },
  generator: (run) =>
    withShapes(
      run,
      'add',
      readsAndChanges(run, ({ serial }) => ({ f: 'add', value: serial })),
    ),
  takesSpareClients: true,
  final: (run, keys, round) => finalPhase(run, keys, { probe: (value) => ({ f: 'add', value }) }, round),
  audits: true,
  checkers: [{ checker: 'lost' }, { checker: 'linearizable', options: { model: 'set' } }],
  trial: [
    unwritten([]),
    ...calls('add', A, B),
    readBack([B, A], 'add', 'add keeps the other elements'),
    replicaTrial([B, A]),
    ...deleteTrial([], ...calls('add', A), readBack([A], 'add', 'add creates a deleted key again')),
  ],
};
