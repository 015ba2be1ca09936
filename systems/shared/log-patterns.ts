/** What the bundled systems and known databases print when they break. Words such as "corrupt" alone say too little. */
import type { LogPatterns } from '../../src/internal.js';

/** How Go's runtime ends a program. */
const GO = [/^panic: /, /^fatal error: /, /^SIG(SEGV|ABRT|BUS|ILL|FPE): /, 'WARNING: DATA RACE'];

/** For servers that abort on purpose, so that only their patterns tell. Process 1 gets SIGSEGV instead of SIGABRT. */
const ANY_ABORT = /^SIG(ABRT|SEGV)$/;

/** The Paxos and Synod servers. They exit on purpose if their disk fails. */
export const SERVICE_LOGS: LogPatterns = {
  logPatterns: [
    /\bthe (replica|node) failed: /,
    /^([a-z]+-server: )?\w*Error\b/,
    ' is corrupt: ',
    ' has lost records: ',
  ],
};

export const ETCD_LOGS: LogPatterns = {
  logPatterns: [...GO, 'walpb: crc mismatch', /data inconsistency detected|found data inconsistency with peers/],
  ignoredLogPatterns: [
    // An empty member got a heartbeat for the one that it replaces, whose address it has.
    /is out of range \[lastIndex\(0\)\]/,
    // Before 3.5.2, a member that replays the removal of another may exit this way.
    'unexpected removal of unknown remote peer',
  ],
};

/** NATS also calls a file corrupt if a kill has left it behind and it can be rebuilt. */
export const NATS_LOGS: LogPatterns = { logPatterns: GO };

export const REDIS_LOGS: LogPatterns = {
  logPatterns: [
    ' crashed by signal: ',
    /==> \S+:\d+ '.*' is not true/,
    'Guru Meditation: ',
    'Wrong RDB checksum',
    'Bad file format reading the append only file',
  ],
};

/** Erlang's crash reports are left out, because its processes are meant to crash and be restarted. */
export const RABBITMQ_LOGS: LogPatterns = {
  logPatterns: [
    'wal_checksum_validation_failure',
    'ra_log_segment_crc_check_failure',
    /(^|\s)Segmentation fault/,
    /\.c(pp)?:\d+:\w+\(\)(:? Assertion failed|: Internal error)/,
  ],
};

/** FATAL only ends a session, and signal 9 comes from a fault. */
export const POSTGRES_LOGS: LogPatterns = {
  logPatterns: [
    /\bPANIC: {2}|"error_severity":"PANIC"/,
    /^TRAP: /,
    /\(PID \d+\) was terminated by signal (4|6|7|8|11)\b/,
    /invalid page in block \d+|page verification failed|contains unexpected zero page/,
  ],
};

/** Signal 6 is left out: InnoDB and Galera abort on purpose, as after a long wait or a failed state transfer. */
export const MARIADB_LOGS: LogPatterns = {
  logPatterns: [
    / got signal (4|7|8|11)\b/,
    /Assertion failure(:| in )|Assertion [`'].*' failed/,
    // MySQL's reason for an abort, since 8.0 and in 5.7.
    /\[InnoDB\] \[FATAL\] |\dZ \d+ \[ERROR\] \[FATAL\] InnoDB: /,
    'Database page corruption on disk',
    ' is inconsistent with group',
  ],
  ignoredLogPatterns: [
    // MySQL reports every abort as an assertion too. The line before it says whether the abort is deliberate.
    /Assertion failure.*(ib::fatal|ut0ut\.cc)/,
    'Semaphore wait has lasted',
    'percent of the buffer pool is occupied by lock heaps',
    ANY_ABORT,
  ],
};

/** As process 1 of a container, a program that aborts gets signal 11 instead of 6. Galera aborts on purpose. */
export const GALERA_LOGS: LogPatterns = { ignoredLogPatterns: [/ got signal 11\b/] };

/** A "Fatal assertion" is left out: the server stops that way on purpose, as when it is too far behind to roll back. */
export const MONGODB_LOGS: LogPatterns = {
  logPatterns: ['Invariant failure', 'Invalid access at address', 'read checksum error'],
  ignoredLogPatterns: [ANY_ABORT, 'Fatal assertion'],
};
