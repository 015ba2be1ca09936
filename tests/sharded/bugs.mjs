// The switchable bugs. Each adapts a published bug or limitation to this store's protocol, and none is a copy of it.
const TRANSACTIONS = ['list-append', 'bank'];
const ALL = [...TRANSACTIONS, 'register'];

/** Bugs that show when the shard gets a new leader. */
const FAILOVER_BUGS = [
  {
    name: 'ack-before-replication',
    meaning: 'A leader commits entries at once, and replicates them with its next heartbeat.',
    source: 'the write concerns below majority in "Jepsen: MongoDB" (2013)',
    symptom: 'Acknowledged writes are lost.',
    workloads: ALL,
  },
  {
    name: 'locks-lost-at-failover',
    meaning: 'A new leader knows the prepared transactions, but not their locks.',
    source: 'the unreplicated locks of cockroachdb/cockroach#75456',
    symptom: 'Reads miss a committed write, or a late commit overwrites newer ones.',
  },
  {
    name: 'decisions-lost-at-failover',
    meaning: 'A new leader does not know how earlier transactions ended.',
    source: "MongoDB's SERVER-55305",
    symptom: 'A repeated commit is executed twice, or other shards abort a committed transaction.',
  },
  {
    name: 'reads-before-catching-up',
    meaning: 'A new leader serves reads before it knows which entries are committed.',
    source: 'RedisLabs/redisraft#22',
    symptom: 'Reads miss the last writes of the former leader.',
    workloads: ALL,
  },
  {
    name: 'timeout-means-abort',
    meaning: 'A coordinator rolls a transaction back if the home shard does not answer its commit.',
    source: 'pingcap/tidb#3420',
    symptom: 'A transaction that failed is visible on one shard.',
    workloads: ALL,
  },
];

/** Bugs of a leader that has lost its followers, but still gets timestamps and reaches the other shards. */
const GROUP_CUT_BUGS = [
  {
    name: 'deposed-leader-reads',
    meaning: 'A leader serves reads without checking that it still leads.',
    source: '"Jepsen: MongoDB stale reads"',
    symptom: 'Reads are stale.',
    workloads: ALL,
  },
  {
    name: 'vote-before-replication',
    meaning: 'A leader votes to commit before its followers have the prepare record.',
    source: 'yugabyte/yugabyte-db#32503',
    symptom: 'A committed transaction is missing on one shard.',
  },
];

/** Bugs that need a move of a range. */
const MOVE_BUGS = [
  {
    name: 'move-ignores-locks',
    meaning: 'A shard releases a range while prepared transactions still have writes for it.',
    source: "MongoDB's SERVER-71219",
    symptom: 'A committed transaction is missing on one shard.',
  },
  {
    name: 'former-owner-reads',
    meaning: 'A shard serves reads of a range that it has given away and deleted.',
    source: 'dgraph-io/dgraph#4496',
    symptom: 'A read finds nothing in a key that has a value.',
    workloads: ALL,
  },
];

/** Bugs that need a fault in a narrow window inside one operation, a long fault or a long reader. */
const WINDOW_BUGS = [
  {
    name: 'read-timestamps-lost-at-failover',
    meaning: 'A new leader commits at timestamps at which its predecessor has already served reads.',
    source: 'tikv/tikv#8468',
    symptom: 'A read that begins between two prepares, just before a failover, sees only one of them.',
  },
  {
    name: 'abort-not-recorded',
    meaning: 'The home shard reports an undecided transaction as aborted, but still accepts its commit.',
    source: 'citusdata/citus#1030',
    symptom: 'If a commit is delayed beyond the lock timeout, only the home shard has its writes.',
  },
  {
    name: 'late-prepare',
    meaning: 'A shard prepares a transaction that it has already finished.',
    source: 'tikv/tikv#10600',
    symptom: 'If a prepare request arrives after its repetition has committed, its writes are applied twice.',
  },
  {
    name: 'move-loses-data-at-failover',
    meaning: 'A new leader completes a move without the data that its predecessor had yet to send.',
    source: 'valkey-io/valkey#2724',
    symptom: 'All keys of a range are empty.',
    faults: ['admin', 'partition', 'kill'],
    workloads: ALL,
  },
  {
    name: 'move-repeated',
    meaning: 'A shard adopts a range again when the request is repeated.',
    symptom: "If the new owner's reply is lost, the old data overwrites the writes since the move.",
    faults: ['admin', 'partition', 'kill'],
    workloads: ALL,
  },
  {
    name: 'decision-before-replication',
    meaning: 'The home shard announces the commit of a distributed transaction before its followers have it.',
    source: 'MartinKalema/horizontal-scaling-convex#101',
    symptom: 'If its leader fails just then, the transaction is missing on the home shard.',
    faults: ['partition', 'kill', 'pause'],
  },
  {
    name: 'disconnect-means-abort',
    meaning: 'A coordinator rolls a transaction back when its client disconnects, even if it has sent the commit.',
    source: 'a limitation in HarperFast/harper#2047',
    symptom: 'Only the home shard has the writes of an abandoned transaction.',
  },
  {
    name: 'lock-expires',
    meaning: 'A shard rolls a prepared transaction back if it cannot learn the decision for 4 s.',
    symptom: 'If a cut begins between the two phases, a committed transaction is missing on one shard.',
    faults: ['partition'],
  },
  {
    name: 'late-commit',
    meaning: 'A shard accepts the commit of a transaction that is so old that it has forgotten the outcome.',
    source: 'yugabyte/yugabyte-db#13171',
    symptom: 'If a coordinator is paused or cut off for over 15 s during a commit, its writes are applied twice.',
    faults: ['pause', 'partition'],
  },
  {
    name: 'decision-expires',
    meaning: 'The home shard forgets a decision after 15 s, without asking whether the other shards have it.',
    source: 'MartinKalema/horizontal-scaling-convex#151',
    symptom: 'A shard that is cut off that long between the two phases rolls a committed transaction back.',
    faults: ['partition'],
  },
  {
    name: 'gc-ignores-readers',
    meaning: 'A shard discards overwritten versions after 2 s, and serves older snapshots from what remains.',
    source: 'memgraph/memgraph#2368',
    symptom: 'A long reader sees writes that came after its snapshot. This needs no fault.',
    faults: [],
  },
];

function described(bugs, part, faults) {
  return bugs.map(({ meaning, source, ...bug }) => ({
    kind: 'safety',
    part,
    faults,
    workloads: TRANSACTIONS,
    meaning: source === undefined ? meaning : `${meaning} Modeled on ${source}.`,
    ...bug,
  }));
}

export const BUGS = [
  ...described(FAILOVER_BUGS, 'failover', ['partition', 'kill', 'pause']),
  ...described(GROUP_CUT_BUGS, 'cut within a group', ['partition']),
  ...described(MOVE_BUGS, 'move', ['admin']),
  ...described(WINDOW_BUGS, 'narrow window', ['partition', 'pause', 'slow']),
];
