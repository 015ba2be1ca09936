# Published bugs in systems that faultline had never run. Each list is committed before its first run.
#
# A bug qualifies if its report describes something that a client could notice, and if a package registry has a release
# with the bug and one with its fix. Whether faultline is likely to find it plays no part.
#
# The author of each client knew the versions, the feature that `uses` names and what the system promises, but not the
# bug. `client` is a file in the folder that `system` names. `counts` says which findings are this bug. It was written
# before the first run, but added here afterward.
- name: raft-493
  list: 1
  system: hashicorp-raft
  client: adapter.mjs
  broken: 1.3.6
  fixed: 1.3.7
  report: https://github.com/hashicorp/raft/pull/493
  symptom: After a failed leadership transfer, the leader refuses all writes.
  uses: A replicated map, with the library's administrative calls.
- name: raft-606
  list: 1
  system: hashicorp-raft
  client: adapter.mjs
  broken: 1.7.0
  fixed: 1.7.1
  report: https://github.com/hashicorp/raft/issues/606
  symptom: Two of three nodes are up, but stay without a leader, because one rejects the other's pre-votes.
  uses: A replicated map, with the library's administrative calls.
- name: ratis-1763
  list: 1
  system: ratis
  client: adapter.mjs
  broken: 2.4.1
  fixed: 2.5.0
  report: https://github.com/apache/ratis/pull/801
  symptom: A server does not start again, because a purge has left a gap between its log segments.
  uses: A replicated map with snapshots, whose log is purged except for its last entries.
- name: ratis-2056
  list: 1
  system: ratis
  client: adapter.mjs
  broken: 3.0.1
  fixed: 3.1.0
  report: https://github.com/apache/ratis/pull/1065
  symptom: A server that has installed a snapshot fails at its next purge, with an unexpected gap in its segments.
  uses: A replicated map with snapshots, whose log is purged except for its last entries.
- name: ratis-2345
  list: 1
  system: ratis
  client: adapter.mjs
  broken: 3.2.0
  fixed: 3.2.1
  report: https://github.com/apache/ratis/pull/1300
  symptom: A leader deadlocks when it steps down.
  uses: A replicated map with snapshots, whose log is purged except for its last entries.
- name: hazelcast-atomics
  list: 1
  system: hazelcast
  client: atomic.mjs
  broken: 3.8.3
  fixed: 3.12.13
  report: https://jepsen.io/analyses/hazelcast-3-8-3
  symptom: An atomic reference loses updates and returns stale values in a partition.
  uses: The atomic reference that each version recommends.
- name: hazelcast-5444
  list: 1
  system: hazelcast
  client: map.mjs
  broken: 3.6.8
  fixed: 3.7.8
  report: https://github.com/hazelcast/hazelcast/issues/5444
  symptom: A map with a backup loses entries if one member dies while partitions migrate.
  uses: A map with its default backup.
- name: redb-transient-error
  list: 1
  system: redb
  client: adapter.mjs
  broken: 2.1.1
  fixed: 2.1.2
  report: https://github.com/cberner/redb/blob/master/CHANGELOG.md#212---2024-08-25
  symptom: A transient I/O error in a commit corrupts the database, if it is then closed without an error.
  uses: A table.
- name: redb-resize
  list: 1
  system: redb
  client: adapter.mjs
  broken: 4.1.0
  fixed: 4.2.0
  report: https://github.com/cberner/redb/blob/master/CHANGELOG.md#420---2026-08-17
  symptom: After a crash while its file is resized, the database cannot be opened.
  uses: A table.
- name: fjall-112
  list: 1
  system: fjall-2
  client: adapter.mjs
  broken: 2.4.2
  fixed: 2.4.3
  report: https://github.com/fjall-rs/fjall/issues/112
  symptom: Writes are missing after the keyspace is opened again.
  uses: A keyspace with two partitions.
- name: fjall-308
  list: 1
  system: fjall-3
  client: batches.mjs
  broken: 3.1.8
  fixed: 3.1.9
  report: https://github.com/fjall-rs/fjall/issues/308
  symptom: Batches that are acknowledged after a failed write to the journal are missing after a restart.
  uses: Write batches.
- name: fjall-309
  list: 1
  system: fjall-3
  client: transactions.mjs
  broken: 3.1.8
  fixed: 3.1.9
  report: https://github.com/fjall-rs/fjall/pull/312
  symptom: A read panics in an optimistic transaction, because another transaction has released its snapshot.
  uses: Optimistic transactions.
- name: jraft-480
  list: 2
  system: jraft
  client: adapter.mjs
  broken: 1.3.2
  fixed: 1.3.3
  report: https://github.com/sofastack/sofa-jraft/issues/480
  symptom: After its machine goes down, a node does not start again because its snapshot's metadata file is empty.
  counts: >-
    After a power failure a node fails to start with an empty or cut `__raft_snapshot_meta` ("Fail to load snapshot
    meta"). An empty or lost `raft_meta` has the same cause and counts too. Damage to the test server's own unsynced
    snapshot data does not count.
  uses: A replicated state machine with log, metadata and snapshot storage configured.
- name: pysyncobj-202
  list: 2
  system: pysyncobj
  client: adapter.mjs
  broken: 0.3.15
  fixed: 0.3.16
  report: https://github.com/bakwc/PySyncObj/pull/202
  symptom: After all nodes restart together, acknowledged writes are overwritten and the nodes hold different data.
  counts: >-
    Lost acknowledged writes or diverging replicas after restarts, with terms going back. Process kills are enough. Loss
    of the unsynced journal in a power failure does not count: the fixed release has that too.
  uses: A replicated object with journalFile and fullDumpFile set.
- name: pysyncobj-197
  list: 2
  system: pysyncobj
  client: adapter.mjs
  broken: 0.3.15
  fixed: 0.3.16
  report: https://github.com/bakwc/PySyncObj/pull/197
  symptom: After a power failure, a node starts but stays stuck and never serves again.
  counts: >-
    A node (or the cluster) that stays stuck after a power failure, with a stored commit index beyond the last journal
    entry. Lost writes alone do not count.
  uses: A replicated object with journalFile and fullDumpFile set.
- name: pysyncobj-189
  list: 2
  system: pysyncobj
  client: adapter.mjs
  broken: 0.3.13
  fixed: 0.3.15
  report: https://github.com/bakwc/PySyncObj/issues/189
  symptom: A follower that forwards a write dies on an assertion and answers no more operations until it is restarted.
  counts: >-
    A node that stops serving, with that AssertionError in `_autoTickThread`.
  uses: A replicated object whose methods are called on any node.
- name: badger-2286
  list: 2
  system: badger
  client: adapter.mjs
  broken: 4.9.2
  fixed: 4.9.3
  report: https://github.com/dgraph-io/badger/issues/2286
  symptom: A deleted key comes back with its old value.
  counts: >-
    A key with an acknowledged delete and no later write is read with its old value, the value was in the value log, and
    GC ran. v4.9.2 and v4.9.3 both also have badger-2278, so the finding must depend on GC.
  uses: Keys and values, some above ValueThreshold, with the usual periodic call of RunValueLogGC.
- name: badger-2278
  list: 2
  system: badger
  client: adapter.mjs
  broken: 4.9.3
  fixed: 4.9.4
  report: https://github.com/dgraph-io/badger/pull/2278
  symptom: A deleted key comes back with its old value after background compaction.
  counts: >-
    A deleted key comes back (or an older value replaces a newer one) after compaction, on v4.9.3.
  uses: Keys and values in a database on disk.
- name: h2-499
  list: 2
  system: h2
  client: adapter.mjs
  broken: 1.4.195
  fixed: 1.4.196
  report: https://github.com/h2database/h2database/issues/499
  symptom: A row that nobody deleted disappears while concurrent transactions lock it with SELECT FOR UPDATE.
  counts: >-
    A committed row, never deleted, is missing, for a while or for good, under concurrent locking reads or updates.
  uses: A table and transactions, locking reads among them, with MVCC=TRUE and MULTI_THREADED=TRUE.
- name: h2-1180
  list: 2
  system: h2
  client: text-primary-key.mjs
  broken: 1.4.197
  fixed: 1.4.198
  report: https://github.com/h2database/h2database/issues/1180
  symptom: A row that nobody deleted disappears while concurrent clients update it.
  counts: >-
    A committed row, never deleted, is missing from queries, or updates of it change 0 rows, on 1.4.197.
  uses: A table with a text primary key, with MULTI_THREADED=TRUE.
# These bugs belong to no blind test, because the author of their clients knew them.
- name: rocksdb-4990
  system: rocksdb
  client: adapter.mjs
  broken: 6.6.4
  fixed: 11.14.0
  report: https://github.com/facebook/rocksdb/issues/4990
  symptom: After a failed sync of its manifest, the database does not open, because a table that it names was deleted.
  uses: Keys and values, with synced writes and manual compactions.
- name: surrealkv-380
  system: surrealkv
  client: adapter.mjs
  broken: 0.21.0
  fixed: 0.21.1
  report: https://github.com/surrealdb/surrealkv/pull/380
  symptom: A backward scan over a long run of deleted keys overflows the stack.
  uses: Transactions, deletes and scans in both directions.
