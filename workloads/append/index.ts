import { DELETE_KEY, READ_REPLICA, type Workload } from '../../src/internal.js';
import { finalPhase } from '../shared/final-phase.js';
import { replicaOperation, replicaTrial } from '../shared/replicas.js';
import { ONE_READS, readsAndChanges } from '../shared/rotating-keys.js';
import { withShapes } from '../shared/shapes/load.js';
import { DELETE_OPERATION, deleteTrial } from '../shared/shapes/operations.js';
import { A, B, C, calls, readBack, readOperation, unwritten, writeOperation } from '../shared/trial.js';

/**
 * Appends unique elements to lists and reads whole lists. Unlike a register, a list keeps permanent evidence of an
 * operation that was duplicated, lost or reordered. Each key must be a linearizable list.
 */
export const appendWorkload: Workload = {
  name: 'append',
  description:
    'Appends unique elements to several lists and reads the whole lists. ' +
    `Detects duplicated, lost and reordered elements. ${ONE_READS}`,
  operations: {
    read: readOperation('list', 'null -> the list, null if never written'),
    append: writeOperation(
      'an element (a 32-bit integer) -> anything; the new length is checked if a built-in client returns it',
    ),
    [DELETE_KEY]: DELETE_OPERATION,
    [READ_REPLICA]: replicaOperation('list'),
  },
  generator: (run) =>
    withShapes(
      run,
      'append',
      readsAndChanges(run, ({ serial }) => ({ f: 'append', value: serial })),
    ),
  takesSpareClients: true,
  final: (run, keys, round) => finalPhase(run, keys, { probe: (value) => ({ f: 'append', value }) }, round),
  audits: true,
  checkers: [{ checker: 'append' }],
  trial: [
    unwritten([]),
    ...calls('append', A, B, C),
    readBack([A, B, C], 'append', 'the oldest element comes first'),
    replicaTrial([A, B, C]),
    ...deleteTrial([], ...calls('append', A), readBack([A], 'append', 'append creates a deleted key again')),
  ],
  // Its reads show the whole order of the writes, so it finds the most.
  preferred: true,
};
