import { LOG_PARTITIONS, type Workload } from '../../src/internal.js';
import { logFinal } from './final.js';
import { logLoad } from './load.js';
import { OPERATIONS } from './operations.js';
import { examineLog, LOG_TRIAL } from './trial.js';

/** Appends unique records to the partitions of a log, which assigned readers and a consumer group follow. */
export const logWorkload: Workload = {
  name: 'log',
  description:
    'Sends unique records to three partitions, and reads them with both assigned readers and a consumer group. ' +
    'After healing, the log is read from the beginning at every node. Detects records that were lost, skipped, ' +
    'moved or never sent. A client with join and txn also gets transactions, some of which are aborted.',
  operations: OPERATIONS,
  concurrency: 6,
  generator: logLoad,
  final: (run, _keys, round = 0) => logFinal(run, round),
  audits: true,
  checkers: [{ checker: 'log' }, { checker: 'markers' }],
  fixedKeys: LOG_PARTITIONS,
  trial: LOG_TRIAL,
  examine: examineLog,
  onlyIfGrouped: true,
};
