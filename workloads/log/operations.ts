import { JOIN, type WorkloadOperations } from '../../src/internal.js';

const RECORDS = '[[offset, value], ...]';
/** A transaction makes several requests, and its driver must get the time to repeat one. */
const TRANSACTION_MS = 10_000;

const IN_GROUP = { optional: true, readOnly: true, atPrimary: true, mayNotWait: true };

/** The operations of a log, for its workload and for the followers that run beside another one. */
export const OPERATIONS: WorkloadOperations = {
  send: {
    meaning: 'a record (a 32-bit integer) -> its offset, or null if the broker does not say',
    parameters: ['partition', 'value'],
    synonyms: ['produce', 'publish'],
    result: 'offset',
  },
  poll: {
    meaning: `an offset, or 0 for the beginning -> ${RECORDS}: the next records from there on, or [] if there are none`,
    readOnly: true,
    parameters: ['partition', 'offset'],
    result: 'records',
    follows: 'assign',
    mayNotWait: true,
  },
  assign: {
    meaning: 'an offset -> anything; moves a reader that keeps its own position',
    optional: true,
    readOnly: true,
    parameters: ['partition', 'offset'],
    synonyms: ['seek'],
    result: 'ignored',
    mayNotWait: true,
  },
  subscribe: {
    meaning: 'the name of a group -> anything; joins the group, which starts at the beginning if it is new',
    ...IN_GROUP,
    parameters: ['partition', 'group'],
    isName: true,
    result: 'ignored',
  },
  consume: {
    meaning: `the name of a group -> ${RECORDS}: the next records of the group, which count as committed`,
    ...IN_GROUP,
    parameters: ['partition', 'group'],
    isName: true,
    result: 'records',
    follows: 'subscribe',
  },
  trim: {
    meaning: 'an offset -> anything; discards the records below it. With this, each private node gets a follower',
    optional: true,
    parameters: ['partition', 'offset'],
    result: 'ignored',
    follows: 'send',
  },
  tombstone: {
    meaning: 'a record -> its offset; like send, but the system stores the record as a delete',
    optional: true,
    parameters: ['partition', 'value'],
    result: 'offset',
    follows: 'send',
  },
  oldest: {
    meaning: 'null -> the oldest offset that remains; called after a poll has failed with the code "compacted"',
    optional: true,
    readOnly: true,
    parameters: ['partition'],
    result: 'offset',
    follows: 'poll',
  },
  join: {
    meaning: '{"keys": [partition, ...], "group": name} -> anything; joins the group for which txn polls',
    ...IN_GROUP,
    parameters: ['partitions', 'group'],
    result: 'ignored',
    spansPartitions: true,
    callTimeoutMs: TRANSACTION_MS,
  },
  txn: {
    meaning:
      'up to four steps ["send", partition, record] and ["poll"], and perhaps ["abort"] -> the offset of each send, ' +
      `and {partition: ${RECORDS}} for each poll; commits the sends together with the offsets of the polls`,
    optional: true,
    readOnly: false,
    parameters: ['steps'],
    spansPartitions: true,
    follows: JOIN,
    mayNotWait: true,
  },
};
