import { LOG_PARTITIONS, type Workload } from '../../src/internal.js';
import { logFinal } from './final.js';
import { logLoad } from './load.js';
import { examineLog, LOG_FORMS, LOG_TRIAL } from './trial.js';

const RECORDS = '[[offset, value], ...]';

/** Appends unique records to the partitions of a log, which assigned readers and a consumer group follow. */
export const logWorkload: Workload = {
  name: 'log',
  description:
    'Sends unique records to three partitions, and reads them with both assigned readers and a consumer group. ' +
    'After healing, the log is read from the beginning at every node. Detects records that were lost, skipped, ' +
    'moved or never sent. A client with join and txn also gets transactions, some of which are aborted.',
  operations: {
    send: 'a record (a 32-bit integer) -> its offset, or null if the broker does not say',
    poll: `an offset, or 0 for the beginning -> ${RECORDS}: the next records from there on, or [] if there are none`,
    assign: 'an offset -> anything; moves a reader that keeps its own position',
    subscribe: 'the name of a group -> anything; joins the group, which starts at the beginning if it is new',
    consume: `the name of a group -> ${RECORDS}: the next records of the group, which count as committed`,
    trim: 'an offset -> anything; discards the records below it. With this, each private node gets a follower',
    tombstone: 'a record -> its offset; like send, but the system stores the record as a delete',
    oldest: 'null -> the oldest offset that remains; called after a poll has failed with the code "compacted"',
    join: '{"keys": [partition, ...], "group": name} -> anything; joins the group for which txn polls',
    txn:
      'up to four steps ["send", partition, record] and ["poll"], and perhaps ["abort"] -> the offset of each send, ' +
      `and {partition: ${RECORDS}} for each poll; commits the sends together with the offsets of the polls`,
  },
  optional: ['assign', 'subscribe', 'consume', 'trim', 'tombstone', 'oldest', 'join', 'txn'],
  readOnly: ['poll', 'oldest', 'assign', 'subscribe', 'consume', 'join'],
  concurrency: 6,
  generator: logLoad,
  final: (run, _keys, round = 0) => logFinal(run, round),
  audits: true,
  checkers: [{ checker: 'log' }, { checker: 'markers' }],
  fixedKeys: LOG_PARTITIONS,
  forms: LOG_FORMS,
  trial: LOG_TRIAL,
  examine: examineLog,
  onlyIfGrouped: true,
};
